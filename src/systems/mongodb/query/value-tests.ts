// The candidates of a comparison as MongoDB's operators. Each operator is a range of an index.
import type { Candidates, Interval, Spellings } from "../../../core/contract/constraint";
import { escapePattern } from "../../../core/names/matcher";
import { listWholeEncodings } from "../../../core/names/stored-forms";
import { MAX_ISO_TIME_MS } from "../../../core/values/decoded";
import { type BsonValue, TYPE } from "../bson/elements";
import { LEGACY_UUID, STANDARD_UUID } from "../bson/uuids";
import { binaryValue, doubleValue, type Fields, int64Value, type Written } from "../bson/write";

/** A value of these types may stand for a scalar, as `{ "$numberLong": "7" }` does. A field of scalars has none. */
const WRAPPER_TYPES = [
  "object",
  "regex",
  "timestamp",
  "javascript",
  "javascriptWithScope",
  "dbPointer",
  "minKey",
  "maxKey",
];
const UUID_SUBTYPES = [LEGACY_UUID, STANDARD_UUID];
/** Binary data sorts by its length, and then by its subtype. */
export const UUID_RANGE = {
  from: binaryValue(Buffer.alloc(16), LEGACY_UUID),
  to: binaryValue(Buffer.alloc(16, 0xff), STANDARD_UUID),
};
/** Binary data may be decoded to anything, unless it is a UUID. */
const NO_UUID = [{ $lt: UUID_RANGE.from }, { $gt: UUID_RANGE.to }];
const MIN_ISO_TIME_MS = Date.parse("0000-01-01T00:00:00Z");

export const toRegex = (pattern: string): BsonValue => ({ type: TYPE.regex, bytes: Buffer.from(`${pattern}\0\0`) });
const toDate = (ms: number | undefined) => (ms === undefined ? undefined : int64Value(BigInt(ms), TYPE.date));

export const listDateTests = ({ times }: Candidates): readonly Fields[] =>
  times.flatMap(({ from, to }): Fields[] => {
    if (from === undefined && to === undefined) return [{ $type: "date" }];
    // A date whose year does not have four digits leaves `<` and `>` undecided.
    if (from === undefined) return [{ $lte: toDate(to) }, { $gt: toDate(MAX_ISO_TIME_MS) }];
    return [{ $gte: toDate(from), $lte: toDate(to) }, ...(to === undefined ? [{ $lt: toDate(MIN_ISO_TIME_MS) }] : [])];
  });

/** Each candidate passes one of these tests. For an equality, the first one lists the values that are usually meant. */
export function listValueTests(candidates: Candidates): readonly Fields[] {
  const { numbers, times, texts, spellings, identifiers, constants } = candidates;
  // The condition may then also hold for an empty list, which no test for a type finds.
  if (texts === "any" && numbers.some(isUnbounded) && times.some(isUnbounded)) return [{ $exists: true }];
  const listed: Written[] = [
    ...numbers.filter(isExact).map(({ from }) => Number(from)),
    ...(texts === "any" ? [] : texts),
    ...(identifiers === "any" ? [] : identifiers.flatMap(toIdentifiers)),
    ...constants.filter((constant) => constant !== null),
  ];
  const types = [
    ...WRAPPER_TYPES,
    ...(texts === "any" ? ["string", "symbol"] : []),
    ...(identifiers === "any" ? ["objectId", "binData"] : []),
    ...(constants.includes(null) ? ["null"] : []),
    // Extended JSON writes a very distant date as a number.
    ...(numbers.some(({ from }) => Math.abs(Number(from)) > MAX_ISO_TIME_MS) ? ["date"] : []),
  ];
  return [
    ...(listed.length ? [{ $in: listed }] : []),
    ...numbers.filter((interval) => !isExact(interval)).map(toNumberTest),
    ...listDateTests(candidates),
    ...(texts === "any" ? [] : spellings.flatMap(listSpellingTests)),
    ...(numbers.length ? spellings.flatMap(listObjectIdTests) : []),
    ...(identifiers === "any" ? [] : NO_UUID),
    { $type: types },
  ];
}

/** Like `listValueTests`, for an `_id` that is compared by its name. Undefined if any may match. */
export function listKeyTests(candidates: Candidates): readonly Fields[] | undefined {
  const { texts } = candidates;
  // The name of the string 7 is "7", with the quotes.
  if (texts === "any" || texts.some((text) => text.startsWith('"'))) return undefined;
  const encoded = texts.flatMap(listWholeEncodings).map(({ bytes }) => bytes.toString("latin1"));
  return [
    ...listValueTests({ ...candidates, texts: [...texts, ...encoded], times: [{}], constants: [true, false, null] }),
    // Such a name may be escaped or serialized.
    { $not: toRegex("^[ !#$&-z|-~]*$"), $type: "string" },
  ];
}

const BYTE_ORDER_MARK = "\ufeff";

/** Unlike most ranges of strings, a regular expression does not depend on the collation. */
function listSpellingTests({ prefixes, pattern }: Spellings): readonly Fields[] {
  const whole = { $regex: pattern, $options: "i" };
  const $in = prefixes
    .filter((prefix) => prefix !== BYTE_ORDER_MARK)
    .map((prefix) => toRegex(`^${escapePattern(prefix)}`));
  // For this prefix, the server would write a bound of invalid UTF-8 to `system.profile`, which drivers then cannot read.
  const marked = prefixes.includes(BYTE_ORDER_MARK) ? [{ ...whole, $gte: BYTE_ORDER_MARK, $lt: "\uff00" }] : [];
  return [{ ...whole, $in }, ...marked];
}

/** The digits of an ObjectId can spell a number. */
const listObjectIdTests = ({ prefixes }: Spellings): readonly Fields[] =>
  prefixes
    .filter((prefix) => /^\d{1,24}$/.test(prefix))
    .map((prefix) => {
      const [$gte, $lte] = ["0", "f"].flatMap((digit) => toIdentifiers(Buffer.from(prefix.padEnd(24, digit), "hex")));
      return { $gte, $lte };
    });

const isUnbounded = ({ from, to }: Interval<unknown>): boolean => from === undefined && to === undefined;

const isExact = ({ from, to }: Interval<string>): boolean => from === to && /^-?\d{1,15}$/.test(from ?? "");

/** The server compares exact values, in which the double 0.1 and the decimal 0.1 differ. So the bounds are widened. */
export function widenBound(bound: number, direction: 1 | -1): BsonValue | undefined {
  const widened = bound + direction * (2 * Number.EPSILON * Math.abs(bound) + Number.MIN_VALUE);
  return Number.isFinite(widened) ? doubleValue(widened) : undefined;
}

function toNumberTest({ from, to }: Interval<string>): Fields {
  const range = { $gte: widenBound(Number(from), -1), $lte: widenBound(Number(to), 1) };
  return range.$gte || range.$lte ? range : { $type: "number" };
}

function toIdentifiers(bytes: Uint8Array): readonly BsonValue[] {
  if (bytes.length === 12) return [{ type: TYPE.objectId, bytes: Buffer.from(bytes) }];
  return bytes.length === 16 ? UUID_SUBTYPES.map((subtype) => binaryValue(bytes, subtype)) : [];
}
