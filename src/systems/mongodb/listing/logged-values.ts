// Finds what a filter has probably lost on its way through a log. Such a filter is valid, but matches nothing.
import { clip, shown } from "../../../core/bytes";
import { isFailure } from "../../../core/failure";
import { escapePattern } from "../../../core/names/matcher";
import {
  type BsonElement,
  type BsonValue,
  documentIn,
  numberIn,
  readElements,
  TYPE,
  textIn,
  valueAt,
} from "../bson/elements";
import { jsonOfValue } from "../bson/json";
import { parseValue } from "../bson/parse";
import { joinElements } from "../bson/write";

const MAX_SHOWN_LENGTH = 120;

/** What query shapes, redacted logs, traces and loggers with a depth limit have in place of a value. */
const PLACEHOLDER =
  /^(?:\?(?:string|number|date|objectId|bool|binData|object|array<.*>)?|###|\[(?:Object|Array|object Object)\])$/;

export interface RestoredFilter {
  readonly filter: Buffer;
  /** the replaced values as a user writes them */
  readonly forms: readonly string[];
  readonly placeholder?: string;
}

/** The filter with the values that were probably meant. It is only used to check a hint. */
export function restoreValues(query: Buffer): RestoredFilter {
  const forms: string[] = [];
  let placeholder: string | undefined;
  const restore = (document: Buffer): Buffer =>
    joinElements(
      readElements(document).map((element) => {
        if (PLACEHOLDER.test(textIn(element))) placeholder ??= textIn(element);
        const form = guessForm(element);
        const value = form && tryParse(form);
        if (value) forms.push(shown(clip(form, MAX_SHOWN_LENGTH)));
        const inner = documentIn(element);
        return { ...element, ...(value || (inner && { bytes: restore(inner) })) };
      }),
    );
  return { filter: restore(query), forms, placeholder };
}

function guessForm(element: BsonElement): string | undefined {
  if (element.type === TYPE.string) return guessFromString(textIn(element));
  if (element.type === TYPE.document) return guessFromDocument(element);
  if (element.type !== TYPE.date || /^[$\d]/.test(`${element.name}`)) return undefined;
  // Mongoose logs dates without their milliseconds.
  const ms = Number(element.bytes.readBigInt64LE());
  const [from, to] = [ms, ms + 1_000].map((time) => `ISODate("${new Date(time).toJSON()}")`);
  return ms % 1_000 === 0 ? `{ $gte: ${from}, $lt: ${to} }` : undefined;
}

function guessFromString(string: string): string | undefined {
  if (/^\d{4}-\d\d-\d\d/.test(string)) return `ISODate(${JSON.stringify(string)})`;
  if (/^(?:(?:new )?[A-Z]\w+\(.+\)|\/.+\/[im]*)$/.test(string)) return string;
  // The text log of MongoDB 4.2 cuts off long strings.
  return /.\.{3}$/.test(string) ? `RegExp(${JSON.stringify(`^${escapePattern(string.slice(0, -3))}`)})` : undefined;
}

function guessFromDocument({ bytes }: BsonValue): string | undefined {
  const fields = readElements(bytes);
  // `JSON.stringify` writes a Buffer and a Long like this.
  const data = textIn(valueAt(bytes, "type")) === "Buffer" && documentIn(valueAt(bytes, "data"));
  if (data)
    return `BinData(0, "${Buffer.from(readElements(data).map((byte) => numberIn(byte) ?? 0)).toString("base64")}")`;
  const [high, low] = [valueAt(bytes, "high"), valueAt(bytes, "low")];
  if (high?.type === TYPE.int32 && low?.type === TYPE.int32)
    return `NumberLong("${Buffer.concat([low.bytes, high.bytes]).readBigInt64LE()}")`;
  // Prisma writes operators without their dollar sign.
  if (!fields.length || !fields.every(({ name }) => /^(?:eq|ne|[gl]te?|n?in|exists|regex)$/.test(`${name}`)))
    return undefined;
  return `{ ${fields.map((field) => `$${field.name}: ${jsonOfValue(field)}`).join(", ")} }`;
}

function tryParse(form: string): BsonValue | undefined {
  try {
    return parseValue(form);
  } catch (error) {
    if (isFailure(error)) return undefined;
    throw error;
  }
}
