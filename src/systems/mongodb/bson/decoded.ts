import type { Decoded } from "../../../core/values/decoded";
import { parseGeneratedJson } from "../../kit/search/read-value";
import { eachOffset, TYPE } from "./elements";
import { formatIsoDate, jsonOfValue } from "./json";

/** Larger and deeper values are left to the JSON parser, which has a budget. */
export const MAX_DIRECT_BYTES = 256 * 1024;
export const MAX_DIRECT_DEPTH = 32;

/** The subtypes between these are MongoDB's own: UUIDs, digests, encrypted values. */
export const isProgramsOwn = (subtype = 0): boolean => subtype === 0 || subtype >= 0x80;

/**
 * A value as parsing its Extended JSON would return it. Undefined if that JSON is needed after all: for binary data that
 * a decoder may know, or for names that are repeated or look like a tag.
 */
export function decodeValue(type: number, bytes: Buffer, begin: number, end: number, depth = 0): Decoded | undefined {
  if (type === TYPE.string) return bytes.toString("utf8", begin + 4, end - 1);
  if (type === TYPE.int32) return bytes.readInt32LE(begin);
  if (type === TYPE.boolean) return bytes[begin] !== 0;
  if (type === TYPE.objectId) return new Map().set("$oid", bytes.toString("hex", begin, end));
  if (type === TYPE.document || type === TYPE.array) {
    if (depth >= MAX_DIRECT_DEPTH || end - begin > MAX_DIRECT_BYTES) return undefined;
    return (type === TYPE.array ? decodeArray : decodeDocument)(bytes, begin, end, depth + 1);
  }
  if (type === TYPE.double) {
    const value = bytes.readDoubleLE(begin);
    if (Number.isFinite(value) && !Number.isInteger(value)) return value;
  }
  const date = type === TYPE.date && formatIsoDate(bytes, begin);
  if (date) return new Map().set("$date", date);
  if (type === TYPE.binary && isProgramsOwn(bytes[begin + 4])) return undefined;
  return parseGeneratedJson(jsonOfValue({ type, bytes: bytes.subarray(begin, end) }));
}

/** Like `decodeValue`, for the fields of a document that have these names. */
export const pickFields = (document: Buffer, names: ReadonlySet<string>): Decoded | undefined =>
  names.size ? decodeDocument(document, 0, document.length, 1, names) : new Map();

function decodeDocument(bytes: Buffer, from: number, to: number, depth: number, names?: ReadonlySet<string>) {
  const fields = new Map<Decoded, Decoded>();
  let isComplete = true;
  eachOffset(bytes, from, to, (type, nameAt, begin, end) => {
    const name = readName(bytes, nameAt, begin - 1);
    if (names && !names.has(name)) return false;
    const value = fields.has(name) ? undefined : decodeValue(type, bytes, begin, end, depth);
    if (value === undefined || (name[0] === "$" && fields.size === 0 && typeof value === "object")) isComplete = false;
    else fields.set(name, value);
    return !isComplete;
  });
  return isComplete ? fields : undefined;
}

function decodeArray(bytes: Buffer, from: number, to: number, depth: number) {
  const items: (Decoded | undefined)[] = [];
  eachOffset(bytes, from, to, (type, _name, begin, end) => items.push(decodeValue(type, bytes, begin, end, depth)));
  return items.every((item) => item !== undefined) ? items : undefined;
}

/** Recent ASCII names, by a hash. Creating a string for each name of a document would cost more than all the rest. */
const NAMES: string[] = Array(1_024).fill("");
const MAX_CACHED_NAME = 64;

export function readName(bytes: Buffer, from: number, to: number): string {
  let hash = 0;
  for (let at = from; at < to; at++) hash = (hash * 33 + (bytes[at] as number)) & (NAMES.length - 1);
  const known = NAMES[hash] as string;
  if (known.length === to - from) {
    let same = 0;
    while (same < known.length && known.charCodeAt(same) === bytes[from + same]) same++;
    if (same === known.length) return known;
  }
  const name = bytes.toString("utf8", from, to);
  if (name.length === to - from && name.length <= MAX_CACHED_NAME) NAMES[hash] = name;
  return name;
}
