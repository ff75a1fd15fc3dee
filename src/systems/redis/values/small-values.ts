// Reads the stored bytes of many keys, for searches, counts and marks. Each response has a known bound before it is
// requested. What is too large for that is read with `whole-read.ts`.

import { type Failure, hasCode } from "../../../core/failure";
import { ByteList } from "../../kit/names/byte-list";
import type { Command } from "../allowed";
import { type BulkReader, type BulkReplies, numberAt } from "./bulk-reader";
import { ReplyReader } from "./encoding";
import { COLLECTIONS, isCollection, isUnordered, MAX_ELEMENTS, MAX_STRING_BYTES, TYPES } from "./types";

/** Max size in the server's memory of a collection that is read with one command. */
const MAX_COLLECTION_BYTES = 128 * 1024;
/** Max expected bytes of one pipeline, and the bytes of values after which a call sends no further one. */
const MAX_PIPELINE_BYTES = 4 * 1024 * 1024;
const MAX_TOTAL_BYTES = 8 * 1024 * 1024;
/** Without MEMORY USAGE: the max number of elements that are requested, and the size that is assumed for them. */
const MAX_UNMEASURED_ELEMENTS = 100;
const ASSUMED_BYTES = 16 * 1024;

/** By default the server samples five elements, and would overlook a huge one among the others. */
const EXACT_MEMORY: Command = ["MEMORY", "USAGE", "SAMPLES", `${MAX_ELEMENTS}`];
/** How the last reply of HSCAN or SSCAN begins: with the cursor 0. */
const LAST_STEP = Buffer.from("*2\r\n$1\r\n0\r\n");
const ONE_EMPTY_STRING = Buffer.from("*1\r\n$0\r\n\r\n");
/** Equal constants are compared without looking at their characters. */
const TYPE_NAMES = new Map(Object.keys(TYPES).map((type) => [type, type]));

/**
 * The bytes of a string or a JSON key, or all elements of a collection as an encoded array in the server's order. They
 * are a view of a whole response. Or else why there are none:
 * - "large": it has to be read in parts.
 * - "deferred": the call had no room left. Every call decides on at least one key.
 * - "changed": it was deleted after its type was read.
 * - undefined: its type cannot be read.
 */
export type StoredValue = Buffer | "large" | "deferred" | "changed" | Failure | undefined;

/** The type of each key; "" for a failure. This does not count as a use of the key. */
export async function readTypes(
  bulk: BulkReader,
  keys: ByteList,
): Promise<{ readonly types: readonly string[] } & Pick<BulkReplies, "failures">> {
  const { list, failures } = await bulk.send(["TYPE"], keys);
  // Slicing one string is several times faster than decoding each type.
  const all = list.bytes.toString("latin1");
  const types: string[] = [];
  for (let at = 0; at < keys.length; at++) {
    const type = all.slice(list.start(at), list.end(at));
    types.push(TYPE_NAMES.get(type) ?? type);
  }
  return { types, failures };
}

/**
 * The first `maxBytes` + 1 bytes of each string; empty for another type or a failure. MGET would be faster, but has no
 * size limit: a thousand large values would block the server and fill its memory.
 */
export async function readShortStrings(
  bulk: BulkReader,
  keys: ByteList,
  types: readonly string[],
  maxBytes: number,
): Promise<ByteList> {
  // GETRANGE on another type would count in the server's error statistics.
  const strings = new ByteList(keys.bytes);
  for (let at = 0; at < keys.length; at++) if (types[at] === "string") strings.push(keys.start(at), keys.end(at));
  // Where the longest possible response has no room, the real lengths allow larger pipelines.
  const isTight = strings.length * maxBytes > (await bulk.findRoom(strings));
  const lengths = isTight ? (await bulk.send(["STRLEN"], strings)).list : undefined;
  const sizeAt = (at: number) => Math.min(maxBytes, (lengths && numberAt(lengths, at)) ?? maxBytes);
  const { list: read } = await bulk.send(["GETRANGE", "0", `${maxBytes}`], strings, { sizeAt });
  if (strings.length === keys.length) return read;
  const values = new ByteList(read.bytes);
  for (let at = 0, next = 0, end = 0; at < keys.length; at++) {
    const start = types[at] === "string" ? read.start(next) : end;
    if (types[at] === "string") end = read.end(next++);
    values.push(start, end);
  }
  return values;
}

/** The whole values of keys of any type, after asking for their sizes. */
export async function readValues(
  bulk: BulkReader,
  keys: ByteList,
  types: readonly string[],
): Promise<readonly StoredValue[]> {
  const values = types.map((type): StoredValue => (TYPES[type]?.readSmall ? "deferred" : undefined));
  let room = MAX_TOTAL_BYTES;
  for (const [type, indexes] of Map.groupBy(types.keys(), (index) => types[index] as string)) {
    if (!TYPES[type]?.readSmall || room <= 0) continue;
    const sizes = await measureValues(bulk, keys.select(indexes), type);
    const maxBytes = Math.min(type === "string" ? MAX_STRING_BYTES : MAX_COLLECTION_BYTES, await bulk.findRoom(keys));
    for (let next = 0; next < indexes.length && room > 0;) {
      const admitted: number[] = [];
      const admittedSizes: number[] = [];
      for (let bytes = 0; next < indexes.length && bytes < MAX_PIPELINE_BYTES; next++) {
        const size = sizes[next] ?? Number.POSITIVE_INFINITY;
        values[indexes[next] as number] = "large";
        if (size > maxBytes) continue;
        admitted.push(indexes[next] as number);
        admittedSizes.push(size);
        bytes += size;
      }
      const read = await readAdmitted(bulk, keys.select(admitted), type, (at) => admittedSizes[at] as number);
      for (let at = 0; at < read.values.length; at++) values[admitted[at] as number] = read.values[at];
      room -= read.bytes;
    }
  }
  return values;
}

/** The bytes of each value; undefined if it has too many elements, or nothing is known. */
async function measureValues(bulk: BulkReader, keys: ByteList, type: string): Promise<(number | undefined)[]> {
  const command = TYPES[type]?.length;
  const counted = command ? (await bulk.send([command], keys)).list : undefined;
  const lengths: (number | undefined)[] = [];
  const short: number[] = [];
  for (let at = 0; at < keys.length; at++) {
    lengths.push(counted ? numberAt(counted, at) : 1);
    if ((lengths[at] ?? 0) < MAX_ELEMENTS) short.push(at);
  }
  if (type === "string") return lengths;
  const { list } = await bulk.send(EXACT_MEMORY, keys.select(short));
  const sizes = new Array<number | undefined>(keys.length).fill(undefined);
  for (let at = 0; at < short.length; at++) sizes[short[at] as number] = numberAt(list, at);
  const few = short.filter((at) => sizes[at] === undefined && (lengths[at] ?? MAX_ELEMENTS) <= MAX_UNMEASURED_ELEMENTS);
  const sums = type === "hash" ? await measureHashes(bulk, keys.select(few)).catch(ifTooLarge) : undefined;
  for (const [at, index] of few.entries()) sizes[index] = type === "hash" ? sums?.[at] : ASSUMED_BYTES;
  return sizes;
}

/** The bytes of all fields of each hash, without MEMORY USAGE. Infinite if the server does not tell. */
async function measureHashes(bulk: BulkReader, keys: ByteList): Promise<readonly number[]> {
  const { list } = await bulk.send(["HKEYS"], keys);
  const fields = new ByteList(list.bytes);
  const owners: number[] = [];
  const sums: number[] = [];
  for (let at = 0; at < keys.length; at++) {
    sums.push(list.size(at) || Number.POSITIVE_INFINITY);
    if (list.size(at)) new ReplyReader(list.bytes, list.start(at)).listStrings(fields);
    while (owners.length < fields.length) owners.push(at);
  }
  const { list: lengths } = await bulk.send(["HSTRLEN"], keys.select(owners), { fields });
  for (const [at, owner] of owners.entries())
    sums[owner] = (sums[owner] as number) + (numberAt(lengths, at) ?? Number.POSITIVE_INFINITY);
  return sums;
}

function ifTooLarge(error: unknown): undefined {
  if (!hasCode(error, "tooLarge")) throw error;
}

async function readAdmitted(
  bulk: BulkReader,
  keys: ByteList,
  type: string,
  sizeAt: (index: number) => number,
): Promise<{ readonly values: readonly StoredValue[]; readonly bytes: number }> {
  // A value may have grown meanwhile, or be compressed in the server's memory.
  const replies = await bulk.send(TYPES[type]?.readSmall as Command, keys, { sizeAt }).catch(ifTooLarge);
  if (!replies) return { values: [], bytes: MAX_TOTAL_BYTES };
  const { list, failures } = replies;
  const values: StoredValue[] = [];
  const empty: number[] = [];
  for (let at = 0; at < keys.length; at++) {
    values.push(failures.get(at) ?? toValue(type, list, at));
    if (type === "string" && list.size(at) === 0 && !failures.has(at)) empty.push(at);
  }
  // GETRANGE returns an empty string for a missing key, too.
  const { list: again } = await bulk.send(["MGET"], keys.select(empty));
  for (const [at, index] of empty.entries())
    if (again.size(at) > 0 && !again.at(at).equals(ONE_EMPTY_STRING)) values[index] = "changed";
  return { values, bytes: list.bytes.length };
}

function toValue(type: string, list: ByteList, index: number): StoredValue {
  const size = list.size(index);
  if (type === "string") return size > MAX_STRING_BYTES ? "large" : list.at(index);
  if (size === 0) return "changed";
  if (size > 2 * MAX_COLLECTION_BYTES) return "large";
  if (!isCollection(type)) return list.at(index);
  let start = list.start(index);
  if (isUnordered(type))
    for (let at = 0; at < LAST_STEP.length; at++) if (list.bytes[start++] !== LAST_STEP[at]) return "large";
  const length = new ReplyReader(list.bytes, start).readLength();
  if (length >= MAX_ELEMENTS * COLLECTIONS[type].width) return "large";
  return length > 0 || type === "stream" ? list.bytes.subarray(start, list.end(index)) : "changed";
}
