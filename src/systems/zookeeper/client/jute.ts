/** ZooKeeper's encoding: big-endian numbers, and texts and bytes after their length. */

export const int = (value: number): Buffer => {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
};

export const long = (value: bigint): Buffer => {
  const bytes = Buffer.alloc(8);
  bytes.writeBigInt64BE(value);
  return bytes;
};

export const flag = (value: boolean): Buffer => Buffer.of(value ? 1 : 0);

export const buffer = (value: string | Uint8Array): Buffer => {
  const bytes = Buffer.from(value);
  return Buffer.concat([int(bytes.length), bytes]);
};

/** Reads an answer. Throws a RangeError if it is shorter than it claims. */
export class JuteReader {
  private at = 0;

  constructor(private readonly bytes: Buffer) {}

  int(): number {
    return this.bytes.readInt32BE(this.skip(4));
  }

  long(): bigint {
    return this.bytes.readBigInt64BE(this.skip(8));
  }

  flag(): boolean {
    return this.bytes.readUInt8(this.skip(1)) !== 0;
  }

  /** Null is written as the length -1. */
  buffer(): Buffer {
    const length = Math.max(0, this.int());
    return this.bytes.subarray(this.skip(length), this.at);
  }

  text(): string {
    return this.buffer().toString();
  }

  /** The number of elements of a list. Each has at least four bytes, so that a claim is bounded by the answer. */
  count(): number {
    const count = Math.max(0, this.int());
    if (count * 4 > this.bytes.length - this.at) throw new RangeError("a list is longer than its answer");
    return count;
  }

  list<T>(element: () => T): readonly T[] {
    return Array.from({ length: this.count() }, element);
  }

  private skip(length: number): number {
    const begin = this.at;
    if (length > this.bytes.length - begin) throw new RangeError("an answer ends too early");
    this.at = begin + length;
    return begin;
  }
}

/**
 * larger than the answer to `getChildren2` for a million znodes
 * @limit Servers | A response of ZooKeeper | {size}
 */
const MAX_FRAME_BYTES = 128 * 1024 * 1024;

/** Splits what arrives into frames, which begin with their length. */
export class Frames {
  private chunks: Buffer[] = [];
  private length = 0;
  private needed = 4;

  /** Throws a RangeError if the length of a frame is impossible; then `head` has the first bytes. */
  *take(chunk: Buffer): Generator<Buffer> {
    this.chunks.push(chunk);
    this.length += chunk.length;
    while (this.length >= this.needed) {
      const [first = chunk, ...others] = this.chunks;
      const all = others.length ? Buffer.concat(this.chunks) : first;
      this.chunks = [all];
      const size = all.readInt32BE();
      if (size < 0 || size > MAX_FRAME_BYTES) throw new RangeError(`an answer has an impossible length (${size})`);
      this.needed = 4 + size;
      if (all.length < this.needed) return;
      const rest = all.subarray(this.needed);
      this.chunks = rest.length ? [rest] : [];
      this.length = rest.length;
      this.needed = 4;
      yield all.subarray(4, 4 + size);
    }
  }

  get head(): Uint8Array {
    return this.chunks[0] ?? new Uint8Array();
  }
}
