import { hasCode } from "../../../core/failure";
import { groupBy } from "../../../core/group-by";
import { ByteList } from "../../kit/names/byte-list";
import type { Command } from "../allowed";
import { ReplyReader } from "../changes/encoding";
import { GET_JSON } from "../documents/document";
import { MAX_ELEMENTS } from "../documents/key-reader";
import { TYPES } from "../tree/keys";
import { type BulkReader, numberAt, textAt } from "./bulk-reader";

/** Collections up to this size in the server's memory are read with one command. */
export const SMALL_BYTES = 128 * 1024;
/** Max bytes of the collections that `readSmallCollections` reads in one call. */
const MAX_TOTAL_BYTES = 16 * 1024 * 1024;

/** Reads a whole value of fewer than `MAX_ELEMENTS` elements. */
export const READS: ReadonlyMap<string, Command> = new Map([
  ["hash", ["HSCAN", "0", "COUNT", `${MAX_ELEMENTS}`]],
  ["set", ["SSCAN", "0", "COUNT", `${MAX_ELEMENTS}`]],
  ["list", ["LRANGE", "0", `${MAX_ELEMENTS - 1}`]],
  ["zset", ["ZRANGE", "0", `${MAX_ELEMENTS - 1}`, "WITHSCORES"]],
  ["stream", ["XRANGE", "-", "+", "COUNT", `${MAX_ELEMENTS}`]],
  ["ReJSON-RL", GET_JSON],
]);

/** By default the server samples five elements, and would overlook a huge one among the others. */
const EXACT_MEMORY: Command = ["MEMORY", "USAGE", "SAMPLES", `${MAX_ELEMENTS}`];
const FLAT_TYPES = ["hash", "set", "list", "zset"] as const;
const STRING = Buffer.from("string");
/** How the last reply of HSCAN or SSCAN begins: with the cursor 0. */
const LAST_STEP = Buffer.from("*2\r\n$1\r\n0\r\n");

export interface SmallCollection {
  readonly type: (typeof FLAT_TYPES)[number];
  /** All elements in the server's order, as an encoded array. */
  readonly value: Buffer;
}

/** Where the array of elements begins in a reply to one of `READS`. Undefined if the collection may have more. */
export function findElements(type: string, reply: Buffer): number | undefined {
  if (type === "hash" || type === "set")
    return LAST_STEP.every((byte, at) => reply[at] === byte) ? LAST_STEP.length : undefined;
  return new ReplyReader(reply).readLength() < MAX_ELEMENTS * (type === "zset" ? 2 : 1) ? 0 : undefined;
}

/**
 * The first `maxBytes` + 1 bytes of each string; empty for another type or a failure. MGET would be faster, but has no
 * size limit: a thousand large values would block the server and fill its memory.
 */
export async function readShortStrings(bulk: BulkReader, keys: ByteList, maxBytes: number): Promise<ByteList> {
  // GETRANGE on another type would count in the server's error statistics.
  const { list: types } = await bulk.send(["TYPE"], keys);
  const strings = new ByteList(keys.bytes);
  for (let at = 0; at < keys.length; at++) if (isString(types, at)) strings.push(keys.start(at), keys.end(at));
  const { list: read } = await bulk.send(["GETRANGE", "0", `${maxBytes}`], strings);
  if (strings.length === keys.length) return read;
  const values = new ByteList(read.bytes);
  for (let at = 0, next = 0; at < keys.length; at++) {
    if (isString(types, at)) values.push(read.start(next), read.end(next++));
    else values.push(read.end(next - 1), read.end(next - 1));
  }
  return values;
}

/** The collections that are known to be small and were read whole, by the indexes of their keys. */
export async function readSmallCollections(
  bulk: BulkReader,
  keys: ByteList,
): Promise<ReadonlyMap<number, SmallCollection>> {
  const send = async (command: Command, indexes: readonly number[]) =>
    (await bulk.send(command, keys.select(indexes))).list;
  const all = Array.from({ length: keys.length }, (_, index) => index);
  const types = await send(["TYPE"], all);
  const byType = groupBy(all, (index) => textAt(types, index));
  const found = new Map<number, SmallCollection>();
  let room = MAX_TOTAL_BYTES;
  for (const type of FLAT_TYPES) {
    const own = byType.get(type) ?? [];
    const lengths = await send([TYPES[type]?.length ?? ""], own);
    const short = own.filter((_, at) => (numberAt(lengths, at) ?? MAX_ELEMENTS) < MAX_ELEMENTS);
    const sizes = await send(EXACT_MEMORY, short);
    const small = short.filter((_, at) => {
      const bytes = numberAt(sizes, at);
      if (bytes === undefined || bytes > Math.min(SMALL_BYTES, room)) return false;
      room -= bytes;
      return true;
    });
    const replies = await send(READS.get(type) as Command, small).catch((error: unknown) => {
      // A value may have grown meanwhile, or be compressed in the server's memory.
      if (!hasCode(error, "tooLarge")) throw error;
    });
    for (const [at, index] of small.entries()) {
      const reply = replies?.at(at);
      if (!reply?.length || reply.length > 2 * SMALL_BYTES) continue;
      const start = findElements(type, reply);
      if (start !== undefined && new ReplyReader(reply, start).readLength() > 0)
        found.set(index, { type, value: reply.subarray(start) });
    }
  }
  return found;
}

function isString(types: ByteList, index: number): boolean {
  const start = types.start(index);
  for (let at = 0; at < STRING.length; at++) if (types.bytes[start + at] !== STRING[at]) return false;
  return types.size(index) === STRING.length;
}
