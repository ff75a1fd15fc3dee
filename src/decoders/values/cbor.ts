import { formatUuid } from "../../core/binary/uuid";
import { Decimal, type Decoded, exactInteger, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { float16 } from "../float16";
import { Reader } from "../reader";
import { decimalDigits, isoTime, signedInteger } from "../times";
import { type Entries, withEntry } from "./entries";

/** RFC 8949 */
export function decodeCbor(bytes: Uint8Array, budget: Budget): Decoded {
  const reader = new Reader(bytes, budget);
  const value = read(reader);
  reader.end();
  return value;
}

const BREAK = 0xff;
/** Its length is not told: it ends with a `BREAK`. */
const OPEN = 31;

function read(reader: Reader): Decoded {
  const { at } = reader;
  reader.budget.spend();
  const head = reader.uint8();
  const type = head >> 5;
  const low = head & 31;
  if (type === 7) return simple(reader, low);
  const open = low === OPEN && type >= 2 && type <= 5;
  if (low > 27 && !open) throw reader.error(at);
  const number = open ? 0 : argument(reader, low);
  switch (type) {
    case 0:
      return number;
    case 1:
      return exactInteger(-1n - BigInt(number));
    case 2:
      return open ? Buffer.concat(pieces(reader, 2)) : reader.take(reader.size(number));
    case 3:
      return open ? joinText(pieces(reader, 3)) : reader.text(reader.size(number));
    case 4:
      return reader.budget.nest(list, reader, open ? Number.POSITIVE_INFINITY : reader.size(number));
    case 5:
      return reader.budget.nest(map, reader, open ? Number.POSITIVE_INFINITY : reader.size(number));
    default:
      return tagged(number, reader.budget.nest(read, reader));
  }
}

function argument(reader: Reader, low: number): number | bigint {
  if (low < 24) return low;
  if (low === 24) return reader.uint8();
  if (low === 25) return reader.uint16();
  return low === 26 ? reader.uint32() : reader.uint64();
}

function simple(reader: Reader, low: number): Decoded {
  const at = reader.at - 1;
  switch (low) {
    case 20:
      return false;
    case 21:
      return true;
    case 22:
      return null;
    case 23:
      return new Tagged("undefined", null);
    case 24: {
      const number = reader.uint8();
      if (number < 32) throw reader.error(at);
      return new Tagged("simple", number);
    }
    case 25:
      return float16(reader.uint16());
    case 26:
      return reader.float32();
    case 27:
      return reader.float64();
  }
  if (low > 27) throw reader.error(at);
  return new Tagged("simple", low);
}

/** The parts of bytes or of a text whose length is not told. */
function pieces(reader: Reader, type: number): Uint8Array[] {
  const parts: Uint8Array[] = [];
  while (!ends(reader)) {
    reader.budget.spend();
    const { at } = reader;
    const head = reader.uint8();
    if (head >> 5 !== type || (head & 31) > 27) throw reader.error(at);
    parts.push(reader.take(reader.size(argument(reader, head & 31))));
  }
  return parts;
}

function joinText(parts: readonly Uint8Array[]): string | Uint8Array {
  const bytes = Buffer.concat(parts);
  return new Reader(bytes).text(bytes.length);
}

/** Takes the `BREAK` where it is next. */
function ends(reader: Reader): boolean {
  if (reader.bytes[reader.at] !== BREAK) return false;
  reader.at++;
  return true;
}

function list(reader: Reader, size: number): readonly Decoded[] {
  const items: Decoded[] = [];
  for (let left = size; left > 0; left--) {
    if (left === Number.POSITIVE_INFINITY && ends(reader)) break;
    items.push(read(reader));
  }
  return items;
}

function map(reader: Reader, size: number): Entries {
  let entries: Entries = new Map();
  for (let left = size; left > 0; left--) {
    if (left === Number.POSITIVE_INFINITY && ends(reader)) break;
    entries = withEntry(entries, read(reader), read(reader));
  }
  return entries;
}

/** bytes of a number that is worth its digits: writing out a million of them takes minutes */
const MAX_NUMBER_BYTES = 4096;

/** https://www.iana.org/assignments/cbor-tags */
function tagged(tag: number | bigint, value: Decoded): Decoded {
  if (tag === 0 && typeof value === "string") return value;
  if (tag === 1 && typeof value === "number" && Math.abs(value) < 1e11)
    return Number.isInteger(value) ? isoTime(value, 0) : isoTime(Math.round(value * 1e6), 6);
  if ((tag === 2 || tag === 3) && value instanceof Uint8Array && value.length <= MAX_NUMBER_BYTES) {
    const number = signedInteger(Buffer.concat([Uint8Array.of(0), value]));
    return exactInteger(tag === 2 ? number : -1n - number);
  }
  if (tag === 4 && Array.isArray(value)) {
    const [exponent, mantissa] = value;
    if (typeof exponent === "number" && (typeof mantissa === "number" || typeof mantissa === "bigint"))
      return new Decimal(decimalDigits(mantissa, -exponent));
  }
  if (tag === 37 && value instanceof Uint8Array && value.length === 16) return formatUuid(value);
  if (tag === 258 && Array.isArray(value)) return new Tagged("set", value);
  // "This is CBOR"
  return tag === 55799 ? value : new Tagged(`tag ${tag}`, value);
}
