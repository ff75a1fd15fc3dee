import { readDecimal128 } from "../../core/binary/decimal128";
import { formatUuid } from "../../core/binary/uuid";
import { Decimal, type Decoded, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { Reader } from "../reader";
import { decimalDigits, isoTime } from "../times";
import { type Entries, withEntry } from "./entries";

/** https://bsonspec.org/spec.html */
export function decodeBson(bytes: Uint8Array, budget: Budget): Decoded {
  const reader = new Reader(bytes, budget);
  const value = document(reader);
  reader.end();
  return value;
}

function document(reader: Reader): Entries {
  let fields: Entries = new Map();
  reader.budget.nest(elements, reader, (name: string | Uint8Array, value: Decoded) => {
    fields = withEntry(fields, name, value);
  });
  return fields;
}

function list(reader: Reader): readonly Decoded[] {
  const items: Decoded[] = [];
  reader.budget.nest(elements, reader, (_: string | Uint8Array, value: Decoded) => items.push(value));
  return items;
}

function elements(reader: Reader, add: (name: string | Uint8Array, value: Decoded) => void): void {
  const { at } = reader;
  const size = reader.int32(true);
  if (size < 5 || size > reader.left + 4 || reader.bytes[at + size - 1] !== 0) throw reader.error(at);
  const end = at + size - 1;
  while (reader.at < end) {
    reader.budget.spend();
    const start = reader.at;
    const read = TYPES.get(reader.uint8());
    if (!read) throw reader.error(start);
    add(name(reader), read(reader));
  }
  if (reader.uint8() !== 0 || reader.at !== end + 1) throw reader.error(end);
}

/** Text up to a byte 0. */
function name(reader: Reader): string | Uint8Array {
  const end = reader.bytes.indexOf(0, reader.at);
  if (end < 0) throw reader.error();
  const text = reader.text(end - reader.at);
  reader.at++;
  return text;
}

function string(reader: Reader): string | Uint8Array {
  const { at } = reader;
  const text = reader.text(reader.int32(true) - 1);
  if (reader.uint8() !== 0) throw reader.error(at);
  return text;
}

const objectId = (reader: Reader): Decoded => new Tagged("ObjectId", Buffer.from(reader.take(12)).toString("hex"));

function binary(reader: Reader): Decoded {
  const size = reader.int32(true);
  const kind = reader.uint8();
  const bytes = reader.take(size);
  if (kind === 4 && size === 16) return formatUuid(bytes);
  return kind === 0 ? bytes : new Tagged(`binary ${kind}`, bytes);
}

const TYPES: ReadonlyMap<number, (reader: Reader) => Decoded> = new Map<number, (reader: Reader) => Decoded>([
  [0x01, (reader) => reader.float64(true)],
  [0x02, string],
  [0x03, document],
  [0x04, list],
  [0x05, binary],
  [0x06, () => new Tagged("undefined", null)],
  [0x07, objectId],
  [
    0x08,
    (reader) => {
      const value = reader.uint8();
      if (value > 1) throw reader.error(reader.at - 1);
      return value === 1;
    },
  ],
  [0x09, (reader) => isoTime(reader.int64(true), 3)],
  [0x0a, () => null],
  [0x0b, (reader) => new Tagged("regex", [name(reader), name(reader)])],
  [0x0c, (reader) => new Tagged("DBPointer", [string(reader), objectId(reader)])],
  [0x0d, (reader) => new Tagged("code", string(reader))],
  [0x0e, (reader) => new Tagged("symbol", string(reader))],
  [
    0x0f,
    (reader) => {
      // The size of both together
      reader.take(4);
      return new Tagged("code", [string(reader), document(reader)]);
    },
  ],
  [0x10, (reader) => reader.int32(true)],
  [
    0x11,
    (reader) => {
      const counter = reader.uint32(true);
      return new Tagged("timestamp", [isoTime(reader.uint32(true), 0), counter]);
    },
  ],
  [0x12, (reader) => reader.int64(true)],
  [
    0x13,
    (reader) => {
      const digits = decimal128(reader.take(16));
      return /\d/.test(digits) ? new Decimal(digits) : digits;
    },
  ],
  [0x7f, () => new Tagged("max key", null)],
  [0xff, () => new Tagged("min key", null)],
]);

/** `NaN` and `Infinity` are no digits. */
function decimal128(bytes: Uint8Array): string {
  const read = readDecimal128(bytes);
  return typeof read === "string" ? read : `${read.sign}${decimalDigits(read.digits, -read.exponent)}`;
}
