import { formatUuid } from "../../core/binary/uuid";
import type { SearchFilter } from "../../core/contract/search";
import { isFailure } from "../../core/failure";
import { withIsoDates } from "../../core/values/extended-dates";
import { type Respell, withRespelling } from "../kit/search/respell";
import { parseIsoDate } from "./bson/dates";
import type { BsonValue } from "./bson/elements";
import { jsonOfValue } from "./bson/json";
import { parseValue } from "./bson/parse";
import { LEGACY_FORMS } from "./bson/uuids";
import { listForms } from "./listing/other-forms";

/**
 * Lets a text search find values by what programs log and rows show, where Extended JSON has another text:
 * `ObjectId('…')`, `2026-03-04 10:30:00`, a part of a legacy UUID.
 */
export function withLoggedForms(filter: SearchFilter): SearchFilter {
  const wanted = filter.text;
  if (!wanted) return filter;
  const logged = compileCall(wanted) ?? compileTime(wanted);
  const respell = logged ?? compileUuidPart(wanted);
  if (!respell) return filter;
  // A document with a legacy UUID is not plain, so the literal never rules it out.
  return { ...withRespelling(filter, respell), literal: logged ? undefined : filter.literal };
}

function replaceAny(patterns: readonly string[], wanted: string): Respell | undefined {
  const any = new RegExp(patterns.join("|"));
  return patterns.length ? (json) => json.replace(any, () => wanted) : undefined;
}

/** Matches a value's JSON in any layout. */
const toPattern = (value: BsonValue): string =>
  jsonOfValue(value)
    .replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")
    .replace(/\\[{}]|[:,]/g, "\\s*$&\\s*")
    .replace(/^\\s\*|\\s\*$/g, "")
    .replace(/^-?\d+$/, "(?<![\\w.-])$&(?![\\w.])");

/** A value as MongoDB's shell and drivers print it: `Decimal128('1234.50')`, `DBRef('users', ObjectId('…'))`. */
function compileCall(wanted: string): Respell | undefined {
  const [, name, inner] = /^(?:new )?([A-Z][\w.]*)\((.*)\)$/s.exec(wanted) ?? [];
  if (!name || inner === undefined) return /^\/.+\/[imsux]*$/.test(wanted) ? compileValues(wanted, []) : undefined;
  const argument = inner.replace(/^(["'])(.*)\1$/, "$2");
  if (name.endsWith("Date")) return compileTime(argument, wanted);
  // A program logs `UUID(…)` however its driver stores it.
  const forms = /^(ObjectId|\w*UUID)$/i.test(name) ? listForms(argument).map(({ value }) => value) : [];
  return compileValues(wanted, forms);
}

/** @param forms the values that the text stands for; empty: the one that it is parsed to */
function compileValues(wanted: string, forms: readonly BsonValue[]): Respell | undefined {
  try {
    return replaceAny((forms.length ? forms : [parseValue(wanted)]).map(toPattern), wanted);
  } catch (error) {
    if (isFailure(error)) return undefined;
    throw error;
  }
}

/** Milliseconds since 1970, or a date with a time of day. Without an offset, programs log UTC or local time. */
function compileTime(time: string, wanted = time): Respell | undefined {
  const isEpoch = /^\d{13}$/.test(time);
  const [, seconds, fraction] = /[T ]\d\d?:\d\d(:\d\d([.,]\d+)?)?/.exec(time) ?? [];
  if (!isEpoch && wanted === time && !/\d:\d\d/.test(time)) return undefined;
  // Only JavaScript's own parser reads the six digits of a year after 9999.
  const instants = /^[+-]\d{6}-/.test(time)
    ? [Date.parse(time) || undefined]
    : isEpoch
      ? [Number(time)]
      : [parseIsoDate(time, "utc"), parseIsoDate(time, "local")];
  // A time without its smaller units stands for the whole second or minute.
  const length = isEpoch || fraction ? 23 : seconds ? 19 : 16;
  const prefixes = instants.flatMap((at) => (at === undefined ? [] : new Date(at).toISOString().slice(0, length)));
  const respell = replaceAny(
    prefixes.map((prefix) => `\\{\\s*"\\$date":\\s*"${prefix.replace(/[.+]/g, "\\$&")}[^"]*"\\s*\\}`),
    wanted,
  );
  return respell && ((json) => respell(withIsoDates(json)));
}

const LEGACY_UUID_JSON = /\{\s*"\$binary":\s*\{\s*"base64":\s*"([\w+/]{22}==)",\s*"subType":\s*"03"\s*\}\s*\}/g;

/** At least as much as the first group, which logs often keep. Shorter parts would match by chance in another order. */
function compileUuidPart(wanted: string): Respell | undefined {
  if (!/^[\da-f-]{8,35}$/i.test(wanted)) return undefined;
  const part = wanted.toLowerCase();
  return (json) =>
    json.replace(LEGACY_UUID_JSON, (stored, base64: string) => {
      const texts = LEGACY_FORMS.map(({ order }) => formatUuid(Buffer.from(base64, "base64"), order));
      return texts.find((uuid) => uuid.includes(part))?.replace(part, wanted) ?? stored;
    });
}
