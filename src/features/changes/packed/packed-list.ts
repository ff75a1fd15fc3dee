import { toDataView } from "../../../core/bytes";

const FIRST_BLOCK_BYTES = 4 * 1024;
const MAX_BLOCK_BYTES = 1024 * 1024;
const MORE = 0x80;

/** A position in bytes, which each read or write advances. */
export class ByteCursor {
  readonly view: DataView;
  at = 0;

  constructor(readonly bytes: Buffer) {
    this.view = toDataView(bytes);
  }

  /** Writes a whole number below 2^31 in one to five bytes. */
  writeCount(count: number): void {
    let rest = count;
    for (; rest >= MORE; rest >>>= 7) this.bytes[this.at++] = rest | MORE;
    this.bytes[this.at++] = rest;
  }

  readCount(): number {
    for (let count = 0, shift = 0; ; shift += 7) {
      const byte = this.bytes[this.at++] as number;
      count |= (byte & ~MORE) << shift;
      if (byte < MORE) return count;
    }
  }

  writeDouble(value: number): void {
    this.view.setFloat64(this.skip(8), value, true);
  }

  readDouble(): number {
    return this.view.getFloat64(this.skip(8), true);
  }

  /** Writes bytes after their length. */
  writePart(part: Uint8Array | null): void {
    this.writeCount(part ? part.length + 1 : 0);
    if (part) this.bytes.set(part, this.skip(part.length));
  }

  readPart(): Buffer | null {
    const length = this.readCount() - 1;
    return length < 0 ? null : this.bytes.subarray(this.skip(length), this.at);
  }

  skipPart(): this {
    this.skip(Math.max(0, this.readCount() - 1));
    return this;
  }

  /** Returns the position before the skipped bytes. */
  skip(length: number): number {
    this.at += length;
    return this.at - length;
  }
}

/** The most that `writePart` takes. */
export const measurePart = (part: Uint8Array | null): number => 5 + (part?.length ?? 0);

/** Numbered entries of any length in large blocks. A buffer for each would take 100 bytes more. */
export class PackedList {
  size = 0;
  private readonly blocks: ByteCursor[] = [];
  private blockIndexes = new Uint16Array(16);
  private offsets = new Int32Array(16);
  private used = 0;

  /** Where to write the next entry. One that is larger than a block gets its own. */
  begin(maxBytes: number): ByteCursor {
    let block = this.blocks.at(-1);
    if (!block || this.used + maxBytes > block.bytes.length) {
      const usual = Math.min(block ? block.bytes.length * 2 : FIRST_BLOCK_BYTES, MAX_BLOCK_BYTES);
      block = new ByteCursor(Buffer.allocUnsafeSlow(Math.max(maxBytes, usual)));
      this.blocks.push(block);
      this.used = 0;
    }
    block.at = this.used;
    return block;
  }

  /** Adds what was written since `begin`, and returns its index. */
  commit({ at }: ByteCursor): number {
    const { size } = this;
    if (size === this.offsets.length) {
      this.offsets = copyInto(new Int32Array(2 * size), this.offsets);
      this.blockIndexes = copyInto(new Uint16Array(2 * size), this.blockIndexes);
    }
    this.offsets[size] = this.used;
    this.blockIndexes[size] = this.blocks.length - 1;
    this.used = at;
    return this.size++;
  }

  /** The start of an entry. The cursor is shared, so it is valid until the next call. */
  seek(index: number): ByteCursor {
    const block = this.blocks[this.blockIndexes[index] as number] as ByteCursor;
    block.at = this.offsets[index] as number;
    return block;
  }
}

export function copyInto<Numbers extends Int32Array | Uint16Array>(larger: Numbers, numbers: Numbers): Numbers {
  larger.set(numbers);
  return larger;
}
