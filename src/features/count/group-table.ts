import { randomInt } from "node:crypto";
import { hashBytes } from "../../core/binary/hash-bytes";
import { toDataView } from "../../core/bytes";

/** A group's position: the index of its chunk in the high bits, and its offset in the low ones. Never 0. */
export type GroupHandle = number;

const CHUNK_BITS = 20;
const CHUNK_BYTES = 1 << CHUNK_BITS;
/** An entry has a count of four bytes, the length of its key in one, the key, and the caller's extra bytes. */
const KEY = 5;
/** The first byte of a key is passed as a number, so that the others can stay where they are. */
const HEAD = 1;
/** Max ranges in one call of `countRanges`. */
export const MAX_RANGES = 256;
/** The index is split into this many tables, so that growing one of them never blocks the event loop. */
const SHARDS = 256;
const MIN_SLOTS = 8;
/** Growing reads every key again, so it is done seldom. The last step ends at the size that 5,000,000 groups need. */
const GROWTH = 16;
/** A slot has a handle, and above it three bits of the hash, which save most reads of other keys. */
const HANDLE_BITS = 29;
const HANDLE_MASK = 2 ** HANDLE_BITS - 1;
const MAX_LOAD = 0.75;
/** The entries between two yields of `visit`. A visitor may format each of them. */
const VISITED_BYTES = 16 * 1024;

type Visitor = (handle: GroupHandle, count: number) => void;

export interface Chunk {
  readonly bytes: Buffer;
  readonly view: DataView;
  end: number;
}

/**
 * A hash table from short keys to counts, without an object for each entry. A `Map` of 5,000,000 strings would take
 * more than twice the memory, and stop the event loop for half a second each time that it grows. The caller keeps it
 * below 512 MB, which a handle can address.
 */
export class GroupTable {
  size = 0;
  /** memory in use */
  bytes = 0;
  /** The result of reads that only fetch memory. Storing it keeps the compiler from dropping them. */
  touched = 0;
  private readonly chunks: Chunk[] = [];
  private readonly shards = Array.from({ length: SHARDS }, () => new Int32Array(MIN_SLOTS));
  private readonly sizes = new Uint32Array(SHARDS);
  private readonly hashes = new Int32Array(MAX_RANGES);
  private readonly candidates = new Int32Array(4 * MAX_RANGES);
  private lastKey: Uint8Array | undefined;
  private lastView: DataView = new DataView(new ArrayBuffer(0));
  /** Random, so that no data can be prepared to collide. */
  private readonly seed = randomInt(2 ** 31);

  /** @param extraBytes what each entry has room for behind its key, initially zero */
  constructor(private readonly extraBytes: number) {}

  /** The entry of a key of up to 255 bytes. If there is none, it is added if `mayAdd`; otherwise the result is 0. */
  locate(key: Uint8Array, length: number, mayAdd: boolean): GroupHandle {
    if (key !== this.lastKey) [this.lastKey, this.lastView] = [key, toDataView(key)];
    const head = readHead(key, 0, length);
    const view = this.lastView;
    return this.locateHashed(this.hash(head, view, HEAD, length), head, view, HEAD, length, mayAdd);
  }

  /**
   * Counts one item for each of some byte ranges, whose keys are a byte with `tag` and their length, and then their bytes.
   */
  countRanges(tag: number, view: DataView, starts: Int32Array, lengths: Int32Array, count: number): void {
    const { hashes } = this;
    for (let at = 0; at < count; at++) {
      const start = starts[at] as number;
      const length = lengths[at] as number;
      hashes[at] = this.hash(tag | length, view, start, start + length);
    }
    this.prefetch(count);
    for (let at = 0; at < count; at++) {
      const length = lengths[at] as number;
      const head = tag | length;
      this.increment(this.locateHashed(hashes[at] as number, head, view, starts[at] as number, HEAD + length, true), 1);
    }
  }

  /**
   * Reads the slots of the first `hashes`, and the entries that they will be compared with. In loops that do nothing
   * else, the processor fetches many at once, instead of waiting for the memory once for each key.
   */
  private prefetch(count: number): void {
    const { hashes, shards, candidates } = this;
    let touched = 0;
    for (let at = 0; at < count; at++) {
      const hash = hashes[at] as number;
      const slots = shards[hash >>> 24] as Int32Array;
      touched |= (slots[hash & (slots.length - 1)] as number) | (slots[(hash + 8) & (slots.length - 1)] as number);
    }
    let found = 0;
    for (let at = 0; at < count; at++) {
      const hash = hashes[at] as number;
      const slots = shards[hash >>> 24] as Int32Array;
      const mark = toMark(hash);
      for (let slot = hash, taken = 1; taken !== 0 && found < candidates.length - 1; slot++) {
        taken = slots[slot & (slots.length - 1)] as number;
        candidates[found] = taken & HANDLE_MASK;
        found += +(taken !== 0) & +((taken & ~HANDLE_MASK) === mark);
      }
    }
    for (let at = 0; at < found; at++) touched |= this.count(candidates[at] as number);
    this.touched = touched;
  }

  /** @param start where the bytes after the key's head are in `view` */
  private locateHashed(hash: number, head: number, view: DataView, start: number, length: number, mayAdd: boolean) {
    const shard = hash >>> 24;
    const slots = this.shards[shard] as Int32Array;
    let slot = hash & (slots.length - 1);
    const mark = toMark(hash);
    for (let taken = slots[slot]; taken; taken = slots[slot]) {
      const handle = taken & HANDLE_MASK;
      if ((taken & ~HANDLE_MASK) === mark && this.hasKey(handle, head, view, start, length)) return handle;
      slot = (slot + 1) & (slots.length - 1);
    }
    if (!mayAdd) return 0;
    const handle = this.append(head, view, start, length);
    slots[slot] = mark | handle;
    this.sizes[shard] = (this.sizes[shard] as number) + 1;
    if ((this.sizes[shard] as number) > slots.length * MAX_LOAD) this.shards[shard] = this.grow(slots);
    return handle;
  }

  chunk(handle: GroupHandle): Chunk {
    return this.chunks[handle >>> CHUNK_BITS] as Chunk;
  }

  count(handle: GroupHandle): number {
    return this.chunk(handle).view.getUint32(toOffset(handle), true);
  }

  increment(handle: GroupHandle, by: number): void {
    const { view } = this.chunk(handle);
    view.setUint32(toOffset(handle), view.getUint32(toOffset(handle), true) + by, true);
  }

  key(handle: GroupHandle): Buffer {
    return this.chunk(handle).bytes.subarray(toOffset(handle) + KEY, this.extraOffset(handle));
  }

  /** The offset of an entry's extra bytes in its chunk. */
  extraOffset(handle: GroupHandle): number {
    const at = toOffset(handle) + KEY;
    return at + (this.chunk(handle).bytes[at - 1] as number);
  }

  /** Visits the entries in the order in which they were added, and yields after every few. */
  *visit(visitor: Visitor): Generator<void> {
    for (const [index, { end }] of this.chunks.entries())
      for (let at = 1; at < end;) {
        at = this.visitRange(index, at, Math.min(end, at + VISITED_BYTES), visitor);
        yield;
      }
  }

  /** Visits the entries of a chunk that begin in a range. Returns the offset of the next one. */
  private visitRange(index: number, from: number, to: number, visitor: Visitor): number {
    const { bytes, view } = this.chunks[index] as Chunk;
    let at = from;
    for (; at < to; at += KEY + (bytes[at + KEY - 1] as number) + this.extraBytes)
      visitor(index * CHUNK_BYTES + at, view.getUint32(at, true));
    return at;
  }

  private hasKey(handle: GroupHandle, head: number, source: DataView, start: number, length: number): boolean {
    const { bytes, view } = this.chunk(handle);
    const key = toOffset(handle) + KEY;
    if (bytes[key - 1] !== length || readHead(bytes, key, length) !== head) return false;
    let at = 0;
    for (; HEAD + at + 4 <= length; at += 4)
      if (view.getInt32(key + HEAD + at, true) !== source.getInt32(start + at, true)) return false;
    for (; HEAD + at < length; at++) if (bytes[key + HEAD + at] !== source.getUint8(start + at)) return false;
    return true;
  }

  private append(head: number, source: DataView, start: number, length: number): GroupHandle {
    const entryBytes = KEY + length + this.extraBytes;
    let chunk = this.chunks.at(-1);
    if (!chunk || chunk.end + entryBytes > CHUNK_BYTES) {
      const bytes = Buffer.alloc(CHUNK_BYTES);
      chunk = { bytes, view: new DataView(bytes.buffer), end: 1 };
      this.chunks.push(chunk);
      this.bytes += CHUNK_BYTES;
    }
    const { bytes, view, end } = chunk;
    const key = end + KEY;
    bytes[key - 1] = length;
    if (length > 0) bytes[key] = head;
    let at = 0;
    for (; HEAD + at + 4 <= length; at += 4) view.setInt32(key + HEAD + at, source.getInt32(start + at, true), true);
    for (; HEAD + at < length; at++) bytes[key + HEAD + at] = source.getUint8(start + at);
    chunk.end += entryBytes;
    this.size++;
    return (this.chunks.length - 1) * CHUNK_BYTES + end;
  }

  private grow(slots: Int32Array): Int32Array<ArrayBuffer> {
    const larger = new Int32Array(slots.length * GROWTH);
    for (let at = 0; at < slots.length; at++) {
      const handle = (slots[at] as number) & HANDLE_MASK;
      if (!handle) continue;
      const { bytes, view } = this.chunk(handle);
      const key = toOffset(handle) + KEY;
      const length = bytes[key - 1] as number;
      let slot = this.hash(readHead(bytes, key, length), view, key + HEAD, key + length) & (larger.length - 1);
      while (larger[slot]) slot = (slot + 1) & (larger.length - 1);
      larger[slot] = slots[at] as number;
    }
    this.bytes += larger.byteLength - slots.byteLength;
    return larger;
  }

  private hash(head: number, view: DataView, start: number, end: number): number {
    return hashBytes(this.seed ^ head, view, start, end);
  }
}

const toMark = (hash: number): number => (hash >>> 21) << HANDLE_BITS;

const readHead = (bytes: Uint8Array, start: number, length: number): number => (length ? (bytes[start] as number) : 0);

const toOffset = (handle: GroupHandle): number => handle & (CHUNK_BYTES - 1);
