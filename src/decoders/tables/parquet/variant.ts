/** Parquet's VARIANT: a binary encoding of JSON-like values, parts of which may be "shredded" into typed columns. */

import { formatUuid } from "../../../core/binary/uuid";
import { text } from "../../../core/text";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import { type Budget, DecodeError, doesNotFit } from "../../budget";
import { Reader } from "../../reader";
import { decimalDigits, isoDate, isoTime, isoTimeOfDay, signedInteger } from "../../times";

type NameLookup = (id: number) => Decoded;

/** The value of a group of `metadata`, `value` and `typed_value`. */
export function decodeVariant(group: ReadonlyMap<Decoded, Decoded>, budget: Budget): Decoded {
  const metadata = group.get("metadata");
  if (!(metadata instanceof Uint8Array)) throw doesNotFit(0);
  return unshred(group, readNames(new Reader(metadata, budget)), budget) ?? null;
}

/** Undefined for a field that its object lacks. */
function unshred(group: Decoded, lookUpName: NameLookup, budget: Budget): Decoded | undefined {
  if (!(group instanceof Map)) return undefined;
  const [encoded, typed]: readonly (Decoded | undefined)[] = [group.get("value"), group.get("typed_value")];
  const rest = encoded instanceof Uint8Array ? readValue(new Reader(encoded, budget), lookUpName) : undefined;
  if (Array.isArray(typed)) return typed.map((item) => unshred(item, lookUpName, budget) ?? null);
  if (!(typed instanceof Map)) return typed ?? rest;
  const fields: [Decoded, Decoded][] = rest instanceof Map ? [...rest] : [];
  for (const [name, field] of typed) {
    const value = unshred(field, lookUpName, budget);
    if (value !== undefined) fields.push([name, value]);
  }
  // Encoded objects are sorted by name, and shredding must not change how a value looks.
  return new Map(fields.sort(([one], [other]) => (String(one) < String(other) ? -1 : 1)));
}

function readNames(reader: Reader): NameLookup {
  const header = reader.uint8();
  if ((header & 15) !== 1) throw new DecodeError(text("The encoding {0} is not supported.", `VARIANT ${header & 15}`));
  const width = (header >> 6) + 1;
  const count = unsigned(reader, width);
  const offsets = reader.at;
  return (id) => {
    if (id >= count) throw reader.error();
    reader.at = offsets + id * width;
    const [start, end] = [unsigned(reader, width), unsigned(reader, width)];
    reader.at = offsets + (count + 1) * width + start;
    return reader.text(counted(reader, end - start));
  };
}

const KINDS = { primitive: 0, shortString: 1, object: 2 } as const;
/** A map takes about as much memory as this many numbers in a list. */
const CONTAINER_COST = 8;

function readValue(reader: Reader, lookUpName: NameLookup): Decoded {
  const byte = reader.uint8();
  const [kind, header] = [byte & 3, byte >> 2];
  if (kind === KINDS.shortString) return reader.text(counted(reader, header));
  if (kind === KINDS.primitive) {
    const read = PRIMITIVES[header];
    if (!read) throw reader.error(reader.at - 1);
    return read(reader);
  }
  const isObject = kind === KINDS.object;
  const length = unsigned(reader, header & (isObject ? 16 : 4) ? 4 : 1);
  reader.budget.spend(length + CONTAINER_COST);
  const numbers = (count: number, width: number) => Array.from({ length: count }, () => unsigned(reader, width));
  const ids = isObject ? numbers(length, ((header >> 2) & 3) + 1) : [];
  const offsets = numbers(length + 1, (header & 3) + 1);
  const start = reader.at;
  const items = offsets.slice(0, -1).map((offset) => {
    reader.at = start + offset;
    return reader.budget.nest(readValue, reader, lookUpName);
  });
  return isObject ? new Map(ids.map((id, index) => [lookUpName(id), items[index] ?? null])) : items;
}

const unsigned = (reader: Reader, width: number): number =>
  reader.take(width).reduceRight((sum, byte) => sum * 256 + byte, 0);

/** Many offsets can point at the same bytes, so each use counts. */
function counted(reader: Reader, length: number): number {
  reader.budget.decompress(Math.min(length, reader.left));
  return length;
}

const decimal = (width: number) => (reader: Reader) => {
  const scale = reader.uint8();
  return new Decimal(decimalDigits(signedInteger(reader.take(width).toReversed()), scale));
};

/** By type id. */
const PRIMITIVES: readonly ((reader: Reader) => Decoded)[] = [
  () => null,
  () => true,
  () => false,
  (reader) => reader.int8(),
  (reader) => reader.int16(true),
  (reader) => reader.int32(true),
  (reader) => reader.int64(true),
  (reader) => reader.float64(true),
  decimal(4),
  decimal(8),
  decimal(16),
  (reader) => isoDate(reader.int32(true)),
  (reader) => isoTime(reader.int64(true), 6),
  (reader) => isoTime(reader.int64(true), 6, ""),
  (reader) => reader.float32(true),
  (reader) => reader.take(counted(reader, reader.uint32(true))),
  (reader) => reader.text(counted(reader, reader.uint32(true))),
  (reader) => isoTimeOfDay(reader.int64(true), 6),
  (reader) => isoTime(reader.int64(true), 9),
  (reader) => isoTime(reader.int64(true), 9, ""),
  (reader) => formatUuid(reader.take(16)),
];
