import { randomBytes } from "node:crypto";
import { formatUuid, parseUuid } from "../../../core/binary/uuid";
import { isAmbiguousEpoch, parseIsoDate } from "./dates";
import { parseDecimal } from "./decimal";
import { type BsonElement, type BsonValue, numberIn, readElements, stringIn, TYPE } from "./elements";
import { LEGACY_FORMS, LEGACY_UUID, type LegacyForm, legacyValue, STANDARD_UUID, uuidIn } from "./uuids";
import { binaryValue, doubleValue, encodeValue, int32, int64Value, stringValue } from "./write";

/** The values that JSON lacks: as `{"$oid": "…"}` in Extended JSON, and as `ObjectId("…")` in MongoDB's shells. */

/** The value of a literal; undefined if it is none of this type. */
type FromText = (written: string) => BsonValue | undefined;

const objectId: FromText = (written) =>
  /^[\da-f]{24}$/i.test(written) ? { type: TYPE.objectId, bytes: Buffer.from(written, "hex") } : undefined;

export function newObjectId(): BsonValue {
  const bytes = randomBytes(12);
  bytes.writeUInt32BE(Math.floor(Date.now() / 1_000));
  return { type: TYPE.objectId, bytes };
}

const uuid: FromText = (written) => {
  const bytes = parseUuid(written);
  return bytes && binaryValue(bytes, STANDARD_UUID);
};

const legacyUuid =
  (order: LegacyForm["order"]): FromText =>
  (written) => {
    const bytes = parseUuid(written);
    return bytes && legacyValue(bytes, { order });
  };

const int64: FromText = (written) => {
  const value = /^[+-]?\d{1,19}$/.test(written) ? BigInt(written.replace("+", "")) : undefined;
  return value !== undefined && BigInt.asIntN(64, value) === value ? int64Value(value) : undefined;
};

const integer32: FromText = (written) => {
  const value = /^[+-]?\d{1,10}$/.test(written) ? Number(written) : Number.NaN;
  return value === (value | 0) ? { type: TYPE.int32, bytes: int32(value) } : undefined;
};

const decimal: FromText = (written) => {
  const bytes = parseDecimal(written);
  return bytes && { type: TYPE.decimal, bytes };
};

/** Undefined for digits that would overflow to Infinity or underflow to 0. */
export const parseDouble: FromText = (written) => {
  const value = Number(written);
  if (/^(NaN|-?Infinity)$/.test(written)) return doubleValue(value);
  const [, mantissa] = /^[+-]?(\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.exec(written) ?? [];
  const fits = mantissa && Number.isFinite(value) && (value !== 0 || !/[1-9]/.test(mantissa));
  return fits ? doubleValue(value) : undefined;
};

const base64 = (written: string, subtype: number): BsonValue | undefined =>
  /^[\w+/-]*={0,2}$/.test(written) && written.replaceAll("=", "").length % 4 !== 1 && subtype >= 0 && subtype <= 255
    ? binaryValue(Buffer.from(written, "base64"), subtype)
    : undefined;

const timestamp = (seconds: number, increment: number): BsonValue | undefined =>
  isUint32(seconds) && isUint32(increment)
    ? int64Value(BigInt.asIntN(64, (BigInt(seconds) << 32n) | BigInt(increment)), TYPE.timestamp)
    : undefined;

const isUint32 = (value: number): boolean => value === value >>> 0;

/** The server compares options as they are stored: in alphabetical order. */
export function regexValue(pattern: string, options: string): BsonValue | undefined {
  if (`${pattern}${options}`.includes("\0") || !/^[a-z]*$/.test(options)) return undefined;
  const sorted = [...options].sort().join("");
  return { type: TYPE.regex, bytes: Buffer.from(`${pattern}\0${sorted}\0`) };
}

const EMPTY = Buffer.alloc(0);
const minKey: BsonValue = { type: TYPE.minKey, bytes: EMPTY };
const maxKey: BsonValue = { type: TYPE.maxKey, bytes: EMPTY };
const undefinedValue: BsonValue = { type: TYPE.undefined, bytes: EMPTY };

const written = (value: BsonValue | undefined): string | undefined => stringIn(value)?.toString();

/** A whole number of any type; NaN for any other value. */
function wholeNumber(value: BsonValue | undefined): number {
  if (value?.type === TYPE.int32) return value.bytes.readInt32LE(0);
  return value?.type === TYPE.int64 ? Number(value.bytes.readBigInt64LE(0)) : Number.NaN;
}

/** By the names of their fields. Each gets the values of these fields. */
const WRAPPERS: ReadonlyMap<string, (...values: readonly BsonValue[]) => BsonValue | undefined> = new Map<
  string,
  (...values: readonly BsonValue[]) => BsonValue | undefined
>([
  ["$oid", fromString(objectId)],
  ["$uuid", fromString(uuid)],
  ["$numberLong", fromString(int64)],
  ["$numberInt", fromString(integer32)],
  ["$numberDouble", fromString(parseDouble)],
  ["$numberDecimal", fromString(decimal)],
  ["$symbol", fromString((code) => stringValue(Buffer.from(code), TYPE.symbol))],
  ["$code", fromString((code) => stringValue(Buffer.from(code), TYPE.code))],
  ["$code $scope", (code, scope) => codeWithScope(written(code), scope)],
  ["$date", (value) => parseDate(value, "utc")],
  ["$minKey", () => minKey],
  ["$maxKey", () => maxKey],
  ["$undefined", () => undefinedValue],
  ["$binary", (value) => withFields(value, ["base64", "subType"], parseBinary)],
  ["$binary $legacyUuid", annotatedUuid],
  ["$timestamp", parseTimestamp],
  [
    "$regularExpression",
    (value) =>
      withFields(value, ["pattern", "options"], (pattern, options) =>
        regexValue(written(pattern) ?? "\0", written(options) ?? "\0"),
      ),
  ],
  ["$dbPointer", (value) => withFields(value, ["$ref", "$id"], dbPointer)],
]);

/**
 * The value that an object of Extended JSON stands for; undefined for any other object.
 * @returns "wrong" if its value cannot be one of that type
 */
export function wrapped(elements: readonly BsonElement[]): BsonValue | "wrong" | undefined {
  if (elements.length > 2 || elements[0]?.name[0] !== 0x24) return undefined;
  const read = WRAPPERS.get(elements.map(({ name }) => name.toString()).join(" "));
  return read && (read(...elements) ?? "wrong");
}

/** Binary data in the first version of Extended JSON, which older drivers log. Undefined for any other object. */
export const legacyBinary = (bytes: Buffer): BsonValue | undefined =>
  withFields({ type: TYPE.document, bytes }, ["$binary", "$type"], parseBinary);

function fromString(read: FromText): (value: BsonValue | undefined) => BsonValue | undefined {
  return (value) => {
    const string = written(value);
    return string === undefined ? undefined : read(string);
  };
}

function withFields(
  value: BsonValue | undefined,
  names: readonly string[],
  read: (one: BsonValue, other: BsonValue) => BsonValue | undefined,
): BsonValue | undefined {
  const fields = value?.type === TYPE.document ? readElements(value.bytes) : [];
  const [one, other] = names.map((name) => fields.find((field) => field.name.toString() === name));
  return one && other && fields.length === 2 ? read(one, other) : undefined;
}

const parseBinary = (content: BsonValue, subtype: BsonValue): BsonValue | undefined =>
  base64(written(content) ?? "?", Number(`0x${written(subtype) ?? ""}`));

/** A legacy UUID as an editor shows it. If only its text or only its bytes were changed, neither is taken. */
function annotatedUuid(binary: BsonValue | undefined, texts: BsonValue | undefined): BsonValue | undefined {
  const value = withFields(binary, ["base64", "subType"], parseBinary);
  const stored = value && uuidIn(value, LEGACY_UUID);
  if (!stored || texts?.type !== TYPE.document) return undefined;
  const agrees = (field: BsonElement) =>
    LEGACY_FORMS.some(({ name, order }) => name === `${field.name}` && written(field) === formatUuid(stored, order));
  return readElements(texts.bytes).every(agrees) ? value : undefined;
}

function dbRef([collection, id, db]: readonly BsonValue[]): BsonValue | undefined {
  const isValid = collection?.type === TYPE.string && id && (!db || db.type === TYPE.string);
  return isValid ? encodeValue({ $ref: collection, $id: id, $db: db }) : undefined;
}

function dbPointer(collection: BsonValue, id: BsonValue): BsonValue | undefined {
  const isPointer = collection.type === TYPE.string && id.type === TYPE.objectId;
  return isPointer ? { type: TYPE.dbPointer, bytes: Buffer.concat([collection.bytes, id.bytes]) } : undefined;
}

function codeWithScope(code: string | undefined, scope: BsonValue | undefined): BsonValue | undefined {
  if (code === undefined || scope?.type !== TYPE.document) return undefined;
  const parts = [stringValue(Buffer.from(code)).bytes, scope.bytes];
  const length = parts.reduce((sum, part) => sum + part.length, 4);
  return { type: TYPE.codeWithScope, bytes: Buffer.concat([int32(length), ...parts]) };
}

function parseTimestamp(value: BsonValue | undefined): BsonValue | undefined {
  return withFields(value, ["t", "i"], (t, i) => timestamp(wholeNumber(t), wholeNumber(i)));
}

function parseDate(value: BsonValue | undefined, defaultZone: "utc" | "local"): BsonValue | undefined {
  if (value?.type === TYPE.int64) return { type: TYPE.date, bytes: value.bytes };
  const time = value?.type === TYPE.int32 ? wholeNumber(value) : parseIsoDate(written(value) ?? "", defaultZone);
  return time === undefined ? undefined : int64Value(BigInt(time), TYPE.date);
}

export interface CallArgument extends BsonValue {
  /** of a number literal, as typed: a double would round them */
  readonly digits?: string;
}

type Call = (values: readonly CallArgument[]) => BsonValue | undefined;

/** An ignored argument would give another value than the shell does: `Long(1, 2)`. */
const upTo =
  (maxArguments: number, call: Call): Call =>
  (values) =>
    values.length <= maxArguments ? call(values) : undefined;

/** For calls that take a number or a text: `NumberLong(5)`. */
const fromDigits = (read: FromText): Call =>
  upTo(1, ([value]) => {
    const number = numberIn(value);
    // `NumberLong(1e3)`, `Double(NaN)`
    const isExact = number !== undefined && (Number.isSafeInteger(number) || !Number.isFinite(number));
    return read(value?.digits ?? written(value) ?? "") ?? (isExact ? read(`${number}`) : undefined);
  });

const dateCall = (defaultZone: "utc" | "local"): Call =>
  upTo(1, ([value]) =>
    isAmbiguousEpoch(value?.digits ?? "") ? undefined : parseDate(value ?? int64Value(BigInt(Date.now())), defaultZone),
  );

const regexCall = upTo(2, ([pattern, flags]) =>
  regexValue(written(pattern) ?? "\0", flags ? (written(flags) ?? "\0") : ""),
);

/** What the shells call to make a value. */
export const calls: ReadonlyMap<string, Call> = new Map<string, Call>([
  ["ObjectId", (values) => (values.length ? fromDigits(objectId)(values) : newObjectId())],
  ["ObjectID", fromDigits(objectId)],
  ["ISODate", dateCall("utc")],
  ["Date", dateCall("local")],
  ["UUID", fromDigits(uuid)],
  ...LEGACY_FORMS.map(({ call, order }): [string, Call] => [call, fromDigits(legacyUuid(order))]),
  // Robo 3T's name for .NET, and for bytes of unknown order.
  ["NUUID", fromDigits(legacyUuid("csharp"))],
  ["LUUID", fromDigits(legacyUuid("standard"))],
  ["DBRef", upTo(3, dbRef)],
  ["NumberLong", fromDigits(int64)],
  ["Long", fromDigits(int64)],
  ["NumberInt", fromDigits(integer32)],
  ["Int32", fromDigits(integer32)],
  ["Double", fromDigits(parseDouble)],
  ["NumberDecimal", fromDigits(decimal)],
  ["Decimal128", fromDigits(decimal)],
  ["BinData", upTo(2, ([subtype, content]) => base64(written(content) ?? "?", wholeNumber(subtype)))],
  [
    "Binary.createFromBase64",
    upTo(2, ([content, subtype]) => base64(written(content) ?? "?", subtype ? wholeNumber(subtype) : 0)),
  ],
  ["RegExp", regexCall],
  ["BSONRegExp", regexCall],
  ["Timestamp", upTo(2, ([t, i]) => (i ? timestamp(wholeNumber(t), wholeNumber(i)) : parseTimestamp(t)))],
  ["MinKey", () => minKey],
  ["MaxKey", () => maxKey],
]);

export const constants: ReadonlyMap<string, BsonValue> = new Map<string, BsonValue>([
  ["null", { type: TYPE.null, bytes: EMPTY }],
  ["true", { type: TYPE.boolean, bytes: Buffer.of(1) }],
  ["false", { type: TYPE.boolean, bytes: Buffer.of(0) }],
  ["undefined", undefinedValue],
  ["NaN", doubleValue(Number.NaN)],
  ["Infinity", doubleValue(Number.POSITIVE_INFINITY)],
  ["-Infinity", doubleValue(Number.NEGATIVE_INFINITY)],
  ["MinKey", minKey],
  ["MaxKey", maxKey],
]);
