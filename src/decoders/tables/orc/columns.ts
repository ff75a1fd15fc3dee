// Reads the streams of a column in batches. Rows, picks and scans all take their cells from here.

import { type Decoded, Tagged } from "../../../core/values/decoded";
import { endsEarly, nestedTooDeeply } from "../../budget";
import { BOOLEANS, NULL_SLOT, readCell, type Vector } from "../../column-scan";
import { type Arrays, NEW_ARRAYS } from "../../scratch";
import { type Entries, withEntry } from "../../values/entries";
import { decodeBits, decodeBytes, decodeIntegersV1, decodeIntegersV2, Runs } from "./runs";
import { type ByteStream, damagedColumn, damagedFooter } from "./streams";
import type { Room, StreamKind, Stripe } from "./stripe";
import { buildDates, buildLocalTimes, WriterClock } from "./times";
import { listMembers, MAX_DEPTH, type OrcType } from "./types";
import { buildDecimals, buildFloats, buildIntegers, buildShortDecimals, type Ranges, Words } from "./values";

/** About the memory of a stored value, and of a word in a dictionary, without their text. */
const [VALUE_BYTES, WORD_BYTES] = [8, 32];
/** The varint of a decimal has 19 bytes, unless its writer is wrong. */
const MAX_VARINT_BYTES = 26;

export interface OrcVector extends Vector {
  /** The columns in a struct, list or map, by their ids. A struct's have a position for each of its slots. */
  readonly inner?: ReadonlyMap<number, OrcVector>;
  /** By the slot of a list or map, the position of its first item in `inner`, and then the number of items. */
  readonly offsets?: Int32Array;
}

/** Reads the next `count` values of a column. */
type ColumnReader = (count: number, room: Room) => Promise<OrcVector>;

function openColumn(stripe: Stripe, id: number, depth = 0): ColumnReader {
  const type = stripe.types[id];
  if (!type) throw damagedFooter();
  if (depth > MAX_DEPTH) throw nestedTooDeeply(MAX_DEPTH);
  const read = openValues(stripe, id, type, depth);
  const present = stripe.hasStream(id, "present") && new Runs(stripe.openStream(id, "present"), decodeBits);
  return async (count, room) => {
    room.budget.decompress(VALUE_BYTES * count);
    if (!present) return read(count, room);
    const slots = room.arrays.int32(count);
    const stored = numberPresent((await present.read(count, room.arrays)).doubles, slots);
    const vector = await read(stored, room);
    return stored === count ? vector : { ...vector, slots: followSlots(slots, vector.slots, slots) };
  };
}

/** Gives each value that is not null the next slot, and returns their number. */
function numberPresent(bits: Float64Array, slots: Int32Array): number {
  let count = 0;
  for (let at = 0; at < bits.length; at++) slots[at] = bits[at] ? count++ : NULL_SLOT;
  return count;
}

/** The slots of `inner` at the positions in `outer`. */
export function followSlots(outer: Int32Array, inner: Int32Array | undefined, target?: Int32Array): Int32Array {
  if (!inner) return outer;
  const slots = target ?? new Int32Array(outer.length);
  for (let at = 0; at < outer.length; at++) {
    const position = outer[at] as number;
    slots[at] = position === NULL_SLOT ? NULL_SLOT : (inner[position] as number);
  }
  return slots;
}

const openIntegers = (stripe: Stripe, id: number, kind: StreamKind, isSigned = false): Runs =>
  new Runs(
    stripe.openStream(id, kind),
    (stripe.encodings[id] ?? 0) >= 2 ? decodeIntegersV2 : decodeIntegersV1,
    isSigned,
  );

/** Reads the values that are not null. */
function openValues(stripe: Stripe, id: number, type: OrcType, depth: number): ColumnReader {
  const { kind } = type;
  switch (kind) {
    case "boolean": {
      const bits = new Runs(stripe.openStream(id, "data"), decodeBits);
      return async (count, { arrays }) => ({ values: BOOLEANS, slots: await readSlots(bits, count, 2, arrays) });
    }
    case "tinyint": {
      const bytes = new Runs(stripe.openStream(id, "data"), decodeBytes, true);
      return async (count, { arrays }) => ({ values: buildIntegers(await bytes.read(count, arrays)) });
    }
    case "smallint":
    case "int":
    case "bigint":
    case "timestamp_ntz":
    case "date": {
      const data = openIntegers(stripe, id, "data", true);
      const build = kind === "date" ? buildDates : kind === "timestamp_ntz" ? buildLocalTimes : buildIntegers;
      return async (count, { arrays }) => ({ values: build(await data.read(count, arrays), stripe.isLegacyCalendar) });
    }
    case "float":
    case "double": {
      const data = stripe.openStream(id, "data");
      const width = kind === "float" ? 4 : 8;
      return async (count, { arrays }) => ({ values: buildFloats(await data.take(width * count), width, arrays) });
    }
    case "string":
    case "varchar":
    case "char":
    case "binary":
      return openWords(stripe, id, kind !== "binary");
    case "timestamp":
      return openTimes(
        stripe,
        id,
        new WriterClock(stripe.zone, stripe.isLegacyCalendar, stripe.hasInstants ? "Z" : ""),
      );
    case "timestamp with local time zone":
      return openTimes(stripe, id, new WriterClock("UTC", stripe.isLegacyCalendar, "Z"));
    case "decimal":
      return openDecimals(stripe, id, type.size[1] ?? 0);
    case "struct":
      return openStruct(stripe, type, depth);
    case "array":
    case "map":
      return openCollection(stripe, id, type, depth);
    case "uniontype":
      return openUnion(stripe, id, type, depth);
  }
}

/** Reads numbers below `bound`. */
const readSlots = async (runs: Runs, count: number, bound: number, arrays: Arrays): Promise<Int32Array> =>
  toSlots((await runs.read(count, arrays)).doubles, bound, arrays.int32(count));

function toSlots(doubles: Float64Array, bound: number, slots: Int32Array): Int32Array {
  for (let at = 0; at < slots.length; at++) {
    const slot = doubles[at] as number;
    if (slot < 0 || slot >= bound) throw damagedColumn();
    slots[at] = slot;
  }
  return slots;
}

/** Fills in where each value starts, and returns the sum. The offsets are only valid if a budget admits it. */
function addLengths(lengths: Float64Array, offsets: Int32Array): number {
  let sum = 0;
  for (let at = 0; at < lengths.length; at++) {
    const length = lengths[at] as number;
    if (length < 0) throw damagedColumn();
    sum += length;
    offsets[at + 1] = sum;
  }
  return sum;
}

/** Text and bytes, one by one or by their number in a dictionary. */
function openWords(stripe: Stripe, id: number, isText: boolean): ColumnReader {
  const hasDictionary = (stripe.encodings[id] ?? 0) % 2 === 1;
  const lengths = openIntegers(stripe, id, "length");
  const data = stripe.openStream(id, hasDictionary ? "dictionary" : "data");
  const read = async (count: number, { budget, arrays }: Room) => {
    if (hasDictionary) budget.decompress(WORD_BYTES * count);
    const offsets = arrays.int32(count + 1);
    const size = addLengths((await lengths.read(count, arrays)).doubles, offsets);
    budget.decompress(size);
    return new Words({ bytes: await data.take(size), offsets }, isText, hasDictionary);
  };
  if (!hasDictionary) return async (count, room) => ({ values: await read(count, room) });
  const indexes = openIntegers(stripe, id, "data");
  let values: Words | undefined;
  return async (count, { arrays }) => {
    values ??= await read(stripe.dictionaries[id] ?? 0, { budget: stripe.dictionaryBudget, arrays: NEW_ARRAYS });
    return { values, slots: await readSlots(indexes, count, values.count, arrays) };
  };
}

function openTimes(stripe: Stripe, id: number, clock: WriterClock): ColumnReader {
  const [seconds, nanos] = [openIntegers(stripe, id, "data", true), openIntegers(stripe, id, "secondary")];
  return async (count, { arrays }) => ({
    values: clock.buildTimes((await seconds.read(count, arrays)).doubles, (await nanos.read(count, arrays)).doubles),
  });
}

function openDecimals(stripe: Stripe, id: number, scale: number): ColumnReader {
  const data = stripe.openStream(id, "data");
  if (!stripe.hasStream(id, "secondary")) {
    const units = new Runs(data, decodeIntegersV2, true);
    return async (count, { arrays }) => ({ values: buildShortDecimals(await units.read(count, arrays), scale) });
  }
  const scales = openIntegers(stripe, id, "secondary", true);
  return async (count, { arrays, budget }) => {
    if (!data.has(count * MAX_VARINT_BYTES)) await data.load(2 * count * MAX_VARINT_BYTES);
    const varints = splitVarints(data, arrays.int32(count + 1));
    budget.decompress(varints.bytes.length);
    return { values: buildDecimals(varints, (await scales.read(count, arrays)).doubles, scale, arrays) };
  };
}

function splitVarints(stream: ByteStream, offsets: Int32Array): Ranges {
  const { bytes, at: start } = stream.reader;
  let at = start;
  for (let slot = 1; slot < offsets.length; slot++) {
    const limit = at + MAX_VARINT_BYTES;
    while (at < bytes.length && (bytes[at] as number) >= 0x80) at++;
    if (at >= limit) throw damagedColumn();
    if (at === bytes.length) throw stream.explain(endsEarly());
    offsets[slot] = ++at - start;
  }
  return { bytes: stream.reader.take(at - start), offsets };
}

/** Reads the same number of values of several columns. */
export function openColumns(stripe: Stripe, ids: readonly number[], depth = 0) {
  const readers = ids.map((id) => ({ id, read: openColumn(stripe, id, depth) }));
  return async (count: number, room: Room): Promise<ReadonlyMap<number, OrcVector>> => {
    const vectors = new Map<number, OrcVector>();
    for (const { id, read } of readers) vectors.set(id, await read(count, room));
    return vectors;
  };
}

const readItem = (vector: Vector | undefined, at: number): Decoded => readCell(vector as Vector, at) ?? null;

function openStruct(stripe: Stripe, type: OrcType, depth: number): ColumnReader {
  const members = listMembers(type).filter(({ id }) => stripe.wanted.has(id));
  const ids = members.map(({ id }) => id);
  const read = openColumns(stripe, ids, depth + 1);
  return async (count, room) => {
    const inner = await read(count, room);
    const value = (slot: number) => {
      const struct = new Map<Decoded, Decoded>();
      for (const { id, name } of members) struct.set(name, readItem(inner.get(id), slot));
      return struct;
    };
    return { values: { count, value }, inner };
  };
}

function openCollection(stripe: Stripe, id: number, type: OrcType, depth: number): ColumnReader {
  if (type.inner.length !== (type.kind === "map" ? 2 : 1)) throw damagedFooter();
  const lengths = openIntegers(stripe, id, "length");
  const read = openColumns(stripe, type.inner, depth + 1);
  return async (count, room) => {
    const offsets = room.arrays.int32(count + 1);
    const total = addLengths((await lengths.read(count, room.arrays)).doubles, offsets);
    room.budget.spend(total);
    const inner = await read(total, room);
    const [first, second] = inner.values();
    const readList = (slot: number) => {
      const list: Decoded[] = [];
      for (let at = offsets[slot] as number; at < (offsets[slot + 1] as number); at++) list.push(readItem(first, at));
      return list;
    };
    const readMap = (slot: number) => {
      let entries: Entries = new Map();
      for (let at = offsets[slot] as number; at < (offsets[slot + 1] as number); at++)
        entries = withEntry(entries, readItem(first, at), readItem(second, at));
      return entries;
    };
    return { values: { count, value: second ? readMap : readList }, inner, offsets };
  };
}

function openUnion(stripe: Stripe, id: number, type: OrcType, depth: number): ColumnReader {
  const data = new Runs(stripe.openStream(id, "data"), decodeBytes);
  const readers = type.inner.map((inner) => openColumn(stripe, inner, depth + 1));
  return async (count, room) => {
    const tags = await readSlots(data, count, readers.length, room.arrays);
    const counts = readers.map(() => 0);
    const positions = tags.map((tag) => (counts[tag] as number)++);
    const branches: Vector[] = [];
    for (const [tag, read] of readers.entries()) branches.push(await read(counts[tag] as number, room));
    const value = (slot: number) =>
      new Tagged(`${tags[slot]}`, readItem(branches[tags[slot] as number], positions[slot] as number));
    return { values: { count, value } };
  };
}
