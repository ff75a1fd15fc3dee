import { formatUuid } from "../../../core/binary/uuid";
import { MAX_ISO_TIME_MS } from "../../../core/values/decoded";
import { isoTime } from "../../../decoders/times";
import { decimalText } from "./decimal";
import { type BsonValue, damaged, eachOffset, MAX_VALUES, TYPE, tooManyValues } from "./elements";
import { JsonBytes } from "./json-bytes";

/** most levels of nesting; the server allows 180 */
const MAX_DEPTH = 250;
const [COMMA, COLON] = [0x2c, 0x3a];

/**
 * A document as Extended JSON in one line. It is relaxed where that is exact, so that `parseJson` makes the same bytes
 * of it: `5` is a 32-bit integer, `5.0` a double, and a 64-bit integer is `{"$numberLong":…}` where its digits alone
 * would mean another type, or more than JavaScript can count.
 */
export const formatJson = (document: Buffer): string => jsonOfValue({ type: TYPE.document, bytes: document });

/** JSON that stands in place of values, by their offsets. */
export type Replaced = ReadonlyMap<number, string>;

export function jsonOfValue({ type, bytes }: BsonValue, replaced?: Replaced, depth = 0): string {
  if (type !== TYPE.document && type !== TYPE.array)
    return replaced?.get(0) ?? scalar(type, bytes, 0, bytes.length, depth);
  const out = new JsonBytes(2 * bytes.length);
  write(type, 0, bytes.length, depth, { all: bytes, out, replaced, values: 0 });
  return out.bytes.toString();
}

/** Adds the UTF-8 of `jsonOfValue`. */
export function writeDocument(all: Buffer, out = new JsonBytes(2 * all.length), replaced?: Replaced): JsonBytes {
  write(TYPE.document, 0, all.length, 0, { all, out, replaced, values: 0 });
  return out;
}

interface Writing {
  readonly all: Buffer;
  readonly out: JsonBytes;
  readonly replaced: Replaced | undefined;
  values: number;
}

/** Writes the document or array between two offsets. */
function write(type: number, begin: number, end: number, depth: number, writing: Writing): void {
  if (depth > MAX_DEPTH) throw damaged();
  const { all, out, replaced } = writing;
  const isDocument = type === TYPE.document;
  out.addJson(isDocument ? "{" : "[");
  const start = out.length;
  eachOffset(all, begin, end, (inner, name, from, to) => {
    // An item of an array has no name, and so half the tokens.
    writing.values += isDocument ? 2 : 1;
    if (writing.values > 2 * MAX_VALUES) throw tooManyValues();
    if (out.length > start) out.addByte(COMMA);
    if (isDocument) {
      out.addString(all, name, from - 1);
      out.addByte(COLON);
    }
    const other = replaced?.get(from);
    if (inner === TYPE.document || inner === TYPE.array) write(inner, from, to, depth + 1, writing);
    else if (inner === TYPE.string && other === undefined) out.addString(all, from + 4, to - 1);
    else out.addJson(other ?? scalar(inner, all, from, to, depth + 1));
  });
  out.addJson(isDocument ? "}" : "]");
}

function scalar(type: number, all: Buffer, begin: number, end: number, depth: number): string {
  switch (type) {
    case TYPE.string:
      return JSON.stringify(all.toString("utf8", begin + 4, end - 1));
    case TYPE.int32:
      return all.readInt32LE(begin).toString();
    case TYPE.double:
      return double(all.readDoubleLE(begin));
    case TYPE.boolean:
      return all[begin] ? "true" : "false";
    case TYPE.null:
      return "null";
    case TYPE.objectId:
      return `{"$oid":"${all.toString("hex", begin, end)}"}`;
    case TYPE.date: {
      const iso = formatIsoDate(all, begin);
      return iso ? `{"$date":"${iso}"}` : `{"$date":${tagged("numberLong", `${all.readBigInt64LE(begin)}`)}}`;
    }
    default:
      return special(type, all.subarray(begin, end), depth);
  }
}

/** The values that JSON lacks. */
function special(type: number, bytes: Buffer, depth: number): string {
  switch (type) {
    case TYPE.int64:
      return int64(bytes.readBigInt64LE(0));
    case TYPE.decimal:
      return tagged("numberDecimal", decimalText(bytes));
    case TYPE.binary:
      return binary(bytes.subarray(5), bytes[4] ?? 0);
    case TYPE.timestamp:
      return `{"$timestamp":{"t":${bytes.readUInt32LE(4)},"i":${bytes.readUInt32LE(0)}}}`;
    case TYPE.regex: {
      const end = bytes.indexOf(0);
      const [pattern, options] = [bytes.toString("utf8", 0, end), bytes.toString("utf8", end + 1, bytes.length - 1)];
      return `{"$regularExpression":${JSON.stringify({ pattern, options })}}`;
    }
    case TYPE.code:
      return tagged("code", bytes.toString("utf8", 4, bytes.length - 1));
    case TYPE.symbol:
      return tagged("symbol", bytes.toString("utf8", 4, bytes.length - 1));
    case TYPE.codeWithScope:
      return codeWithScope(bytes, depth);
    case TYPE.dbPointer: {
      const id = tagged("oid", bytes.toString("hex", bytes.length - 12));
      return `{"$dbPointer":{"$ref":${JSON.stringify(bytes.toString("utf8", 4, bytes.length - 13))},"$id":${id}}}`;
    }
    case TYPE.undefined:
      return '{"$undefined":true}';
    default:
      return type === TYPE.minKey ? '{"$minKey":1}' : '{"$maxKey":1}';
  }
}

const tagged = (tag: string, value: string): string => `{"$${tag}":${JSON.stringify(value)}}`;

function int64(value: bigint): string {
  const isPlain = BigInt.asIntN(32, value) !== value && BigInt.asIntN(54, value) === value;
  return isPlain ? value.toString() : tagged("numberLong", value.toString());
}

function double(value: number): string {
  if (!Number.isFinite(value)) return tagged("numberDouble", `${value}`);
  const digits = Object.is(value, -0) ? "-0" : value.toString();
  return /[.e]/.test(digits) ? digits : `${digits}.0`;
}

/** Undefined outside the years 1970 to 9999, where Extended JSON has a number. */
export function formatIsoDate(bytes: Buffer, at: number): string | undefined {
  const time = bytes.readInt32LE(at + 4) * 2 ** 32 + bytes.readUInt32LE(at);
  if (time < 0 || time > MAX_ISO_TIME_MS) return undefined;
  return isoTime(time, 3, "") + (time % 1_000 === 0 ? ".000Z" : "Z");
}

const binary = (bytes: Buffer, subtype: number): string =>
  subtype === 4 && bytes.length === 16
    ? tagged("uuid", formatUuid(bytes))
    : `{"$binary":{"base64":"${bytes.toString("base64")}","subType":"${subtype.toString(16).padStart(2, "0")}"}}`;

/** The length of both together, the code, and a document with the values that it uses. */
function codeWithScope(bytes: Buffer, depth: number): string {
  const scope = bytes.length >= 14 ? 8 + bytes.readInt32LE(4) : -1;
  if (scope < 9 || scope > bytes.length - 5) throw damaged();
  const values = jsonOfValue({ type: TYPE.document, bytes: bytes.subarray(scope) }, undefined, depth + 1);
  return `{"$code":${JSON.stringify(bytes.toString("utf8", 8, scope - 1))},"$scope":${values}}`;
}
