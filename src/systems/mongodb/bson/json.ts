import { MAX_ISO_TIME_MS } from "../../../core/decoded";
import { formatUuid } from "../../../core/uuid";
import { decimalText } from "./decimal";
import { type BsonValue, damaged, eachOffset, MAX_VALUES, TYPE, tooManyValues } from "./elements";

/** most levels of nesting; the server allows 180 */
const MAX_DEPTH = 250;

/**
 * A document as Extended JSON in one line. It is relaxed where that is exact, so that `parseJson` makes the same bytes
 * of it: `5` is a 32-bit integer, `5.0` a double, and a 64-bit integer is `{"$numberLong":…}` where its digits alone
 * would mean another type, or more than JavaScript can count.
 */
export const formatJson = (document: Buffer): string => jsonOfValue({ type: TYPE.document, bytes: document });

/** JSON that stands in place of values, by their offsets. */
export type Replaced = ReadonlyMap<number, string>;

export function jsonOfValue({ type, bytes }: BsonValue, replaced?: Replaced): string {
  const out: string[] = [];
  write(type, bytes, 0, bytes.length, out, 0, replaced);
  return out.join("");
}

/** Writes the value between two offsets. */
function write(
  type: number,
  all: Buffer,
  begin: number,
  end: number,
  out: string[],
  depth: number,
  replaced?: Replaced,
): void {
  if (type !== TYPE.document && type !== TYPE.array) {
    out.push(replaced?.get(begin) ?? scalar(type, all, begin, end, depth));
    return;
  }
  if (depth > MAX_DEPTH) throw damaged();
  const isDocument = type === TYPE.document;
  let before = isDocument ? "{" : "[";
  eachOffset(all, begin, end, (inner, name, from, to) => {
    if (out.length > 4 * MAX_VALUES) throw tooManyValues();
    out.push(before);
    if (isDocument) out.push(JSON.stringify(all.toString("utf8", name, from - 1)), ":");
    write(inner, all, from, to, out, depth + 1, replaced);
    before = ",";
  });
  if (before !== ",") out.push(before);
  out.push(isDocument ? "}" : "]");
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
    default:
      return special(type, all.subarray(begin, end), depth);
  }
}

/** The values that JSON lacks. */
function special(type: number, bytes: Buffer, depth: number): string {
  switch (type) {
    case TYPE.int64:
      return int64(bytes.readBigInt64LE(0));
    case TYPE.objectId:
      return tagged("oid", bytes.toString("hex"));
    case TYPE.date:
      return date(bytes.readBigInt64LE(0));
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

const date = (value: bigint): string =>
  value >= 0n && value <= MAX_ISO_TIME_MS
    ? tagged("date", new Date(Number(value)).toISOString())
    : `{"$date":${tagged("numberLong", value.toString())}}`;

const binary = (bytes: Buffer, subtype: number): string =>
  subtype === 4 && bytes.length === 16
    ? tagged("uuid", formatUuid(bytes))
    : `{"$binary":{"base64":"${bytes.toString("base64")}","subType":"${subtype.toString(16).padStart(2, "0")}"}}`;

/** The length of both together, the code, and a document with the values that it uses. */
function codeWithScope(bytes: Buffer, depth: number): string {
  const scope = bytes.length >= 14 ? 8 + bytes.readInt32LE(4) : -1;
  if (scope < 9 || scope > bytes.length - 5) throw damaged();
  const out: string[] = [];
  write(TYPE.document, bytes, scope, bytes.length, out, depth + 1);
  return `{"$code":${JSON.stringify(bytes.toString("utf8", 8, scope - 1))},"$scope":${out.join("")}}`;
}
