import { randomInt } from "node:crypto";
import { hashBytes } from "../../../core/binary/hash-bytes";
import { ByteCursor, copyInto, PackedList } from "./packed-list";

export const ABSENT = -1;

/** Random, so that no data can be prepared to collide. */
const SEED = randomInt(2 ** 31);
/** For shorter keys, a native copy costs more than a loop. */
const MAX_LOOPED_BYTES = 48;
const MAX_LOAD = 2;

const scratch = new ByteCursor(Buffer.allocUnsafeSlow(64 * 1024));

/** Where to write a key, which then consists of all bytes before the cursor. It is valid until the next call. */
export function beginKey(maxBytes: number): ByteCursor {
  scratch.at = 0;
  return maxBytes <= scratch.bytes.length ? scratch : new ByteCursor(Buffer.allocUnsafeSlow(maxBytes));
}

/** A `PackedList` whose entries are found by a key. Each begins with the length of its key, and the key. */
export class PackedTable {
  private readonly entries = new PackedList();
  /** The last entry of each bucket. */
  private buckets = new Int32Array(8).fill(ABSENT);
  /** For each entry: its hash, and the previous entry of its bucket. */
  private links = new Int32Array(8 * MAX_LOAD * 2);
  private lastHash = 0;

  get size(): number {
    return this.entries.size;
  }

  find(key: ByteCursor): number {
    const { buckets, links } = this;
    const hash = hashBytes(SEED, key.view, 0, key.at);
    this.lastHash = hash;
    let index = buckets[hash & (buckets.length - 1)] as number;
    while (index !== ABSENT && !(links[2 * index] === hash && this.hasKey(index, key)))
      index = links[2 * index + 1] as number;
    return index;
  }

  /** Begins an entry for the key that the last `find` has missed. Returns where to write its value. */
  begin({ bytes, at: length }: ByteCursor, maxValueBytes: number): ByteCursor {
    const entry = this.entries.begin(5 + length + maxValueBytes);
    entry.writeCount(length);
    const start = entry.skip(length);
    if (length > MAX_LOOPED_BYTES) bytes.copy(entry.bytes, start, 0, length);
    else for (let at = 0; at < length; at++) entry.bytes[start + at] = bytes[at] as number;
    return entry;
  }

  commit(entry: ByteCursor): number {
    const index = this.entries.commit(entry);
    if (2 * index === this.links.length) {
      this.links = copyInto(new Int32Array(2 * this.links.length), this.links);
      this.buckets = new Int32Array(2 * this.buckets.length).fill(ABSENT);
      for (let earlier = 0; earlier < index; earlier++) this.link(earlier);
    }
    this.links[2 * index] = this.lastHash;
    this.link(index);
    return index;
  }

  readKeyText(index: number): string {
    const entry = this.entries.seek(index);
    return entry.bytes.toString(undefined, entry.skip(entry.readCount()), entry.at);
  }

  seekKey(index: number): ByteCursor {
    const entry = this.entries.seek(index);
    entry.readCount();
    return entry;
  }

  seekValue(index: number): ByteCursor {
    const entry = this.entries.seek(index);
    entry.skip(entry.readCount());
    return entry;
  }

  private link(index: number): void {
    const { buckets, links } = this;
    const bucket = (links[2 * index] as number) & (buckets.length - 1);
    links[2 * index + 1] = buckets[bucket] as number;
    buckets[bucket] = index;
  }

  private hasKey(index: number, { bytes, at: length }: ByteCursor): boolean {
    const entry = this.entries.seek(index);
    if (entry.readCount() !== length) return false;
    const { bytes: stored, at: start } = entry;
    if (length > MAX_LOOPED_BYTES) return stored.compare(bytes, 0, length, start, start + length) === 0;
    for (let at = 0; at < length; at++) if (stored[start + at] !== bytes[at]) return false;
    return true;
  }
}
