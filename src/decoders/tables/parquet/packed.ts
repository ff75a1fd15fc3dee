import { toDataView } from "../../../core/bytes";
import { endsEarly } from "../../budget";
import type { Reader } from "../../reader";

/** Reads numbers of `width` bits that are written as runs: one value many times, or packed in groups of eight. */
export class RunReader {
  /** values that remain of the current run */
  private left = 0;
  private repeated: number | undefined;
  /** the next bit of a packed run */
  private bit = 0;

  constructor(
    private readonly reader: Reader,
    private readonly width: number,
  ) {
    if (width > 32) throw reader.error();
  }

  next(): number {
    while (this.left === 0) this.startRun();
    this.left--;
    if (this.repeated !== undefined) return this.repeated;
    const { bit, width, reader } = this;
    this.bit += width;
    if (this.bit > reader.bytes.length * 8) throw endsEarly(reader.bytes.length);
    return bitsAt(reader.bytes, bit, width);
  }

  /** Passes over some numbers. With a width of 1, it returns how many of them are 1. */
  skip(count: number): number {
    const { reader, width } = this;
    let ones = 0;
    for (let left = count; left > 0;) {
      while (this.left === 0) this.startRun();
      const passed = Math.min(left, this.left);
      if (this.repeated !== undefined) ones += this.repeated * passed;
      else {
        const end = this.bit + passed * width;
        if (end > reader.bytes.length * 8) throw endsEarly(reader.bytes.length);
        if (width === 1) ones += countOnes(reader.bytes, this.bit, end);
        this.bit = end;
      }
      this.left -= passed;
      left -= passed;
    }
    return ones;
  }

  private startRun(): void {
    const { reader, width } = this;
    const head = reader.size(reader.varint());
    if (head % 2 === 0) {
      this.left = head / 2;
      this.repeated = bitsAt(reader.take(Math.ceil(width / 8)), 0, width);
      return;
    }
    const groups = (head - 1) / 2;
    this.left = groups * 8;
    this.repeated = undefined;
    this.bit = reader.at * 8;
    // Some writers leave out what is unused of the last group.
    reader.at += Math.min(groups * width, reader.left);
  }
}

function countOnes(bytes: Uint8Array, from: number, to: number): number {
  let ones = 0;
  for (let bit = from; bit < to; bit = (bit | 7) + 1) {
    let byte = ((bytes[bit >>> 3] as number) >> (bit & 7)) & ((1 << Math.min(8, to - bit)) - 1);
    byte -= (byte >> 1) & 0x55;
    byte = (byte & 0x33) + ((byte >> 2) & 0x33);
    ones += (byte + (byte >> 4)) & 15;
  }
  return ones;
}

/** Like `RunReader`, for all numbers of a page at once. Returns the largest. */
export function readRuns(reader: Reader, width: number, numbers: Int32Array): number {
  if (width > MAX_BULK_WIDTH) throw reader.error();
  const { bytes } = reader;
  const view = toDataView(bytes);
  let largest = 0;
  for (let done = 0; done < numbers.length;) {
    // Most runs have a head of one byte.
    const head = (bytes[reader.at] ?? 0x80) < 0x80 ? (bytes[reader.at++] as number) : reader.size(reader.varint());
    const isPacked = head % 2 === 1;
    const end = Math.min(numbers.length, done + (isPacked ? (head - 1) * 4 : head / 2));
    if (isPacked) {
      if ((end - done) * width > reader.left * 8) throw endsEarly(bytes.length);
      largest = Math.max(largest, unpack(view, reader.at, width, numbers, done, end));
      // Some writers leave out what is unused of the last group.
      reader.at += Math.min(((head - 1) / 2) * width, reader.left);
    } else {
      const size = (width + 7) >> 3;
      if (size > reader.left) throw endsEarly(bytes.length);
      const repeated =
        size === 1 ? (bytes[reader.at] as number) & ((1 << width) - 1) : bitsAt(bytes, reader.at * 8, width);
      reader.at += size;
      for (let at = done; at < end; at++) numbers[at] = repeated;
      if (end > done) largest = Math.max(largest, repeated);
    }
    done = end;
  }
  return largest;
}

/** Wider numbers, with the bits before them, do not fit in 32 bits. */
const MAX_BULK_WIDTH = 24;

function unpack(view: DataView, start: number, width: number, numbers: Int32Array, from: number, to: number): number {
  const mask = (1 << width) - 1;
  const lastWord = view.byteLength - 4;
  let largest = 0;
  for (let index = from, bit = 0; index < to; index++, bit += width) {
    const at = start + (bit >>> 3);
    const word = at <= lastWord ? view.getInt32(at, true) : readLastWord(view, at);
    const number = (word >> (bit & 7)) & mask;
    numbers[index] = number;
    if (number > largest) largest = number;
  }
  return largest;
}

function readLastWord(view: DataView, at: number): number {
  let word = 0;
  for (let byte = view.byteLength - 1; byte >= at; byte--) word = (word << 8) | view.getUint8(byte);
  return word;
}

/**
 * Whole numbers by their differences, in blocks of parts that have a width of their own. After the last one, the reader
 * stands behind them.
 * @param bits of the numbers, beyond which they begin anew
 */
export function* readDeltas(reader: Reader, bits: 32 | 64): Generator<number | bigint, undefined> {
  const block = reader.size(reader.varint());
  const parts = reader.size(reader.varint());
  const count = reader.size(reader.varint());
  let last = reader.zigzag();
  const length = block / parts;
  if (!Number.isInteger(length) || length === 0) throw reader.error();
  reader.budget.fits((count * bits) / 8);
  if (count > 0) yield last;
  const add = bits === 32 ? addSmall : addLarge;
  for (let done = 1; done < count;) {
    const minDelta = reader.zigzag();
    const widths = reader.take(parts);
    for (let part = 0; part < parts && done < count; part++) {
      const width = widths[part] ?? 0;
      if (width > bits) throw reader.error();
      const bytes = reader.take((length * width) / 8);
      for (let at = 0; at < length && done < count; at++, done++) {
        last = add(last, minDelta, bytes, at * width, width);
        yield last;
      }
    }
  }
}

type Add = (
  last: number | bigint,
  minDelta: number | bigint,
  bytes: Uint8Array,
  at: number,
  width: number,
) => number | bigint;

const addSmall: Add = (last, minDelta, bytes, at, width) =>
  (Number(last) + Number(minDelta) + bitsAt(bytes, at, width)) | 0;

const addLarge: Add = (last, minDelta, bytes, at, width) => {
  const low = BigInt(bitsAt(bytes, at, Math.min(width, 32)));
  const more = width > 32 ? low | (BigInt(bitsAt(bytes, at + 32, width - 32)) << 32n) : low;
  return BigInt.asIntN(64, BigInt(last) + BigInt(minDelta) + more);
};

/** The number in `width` bits (32 at most) from the bit `at` on, the lowest first. */
function bitsAt(bytes: Uint8Array, at: number, width: number): number {
  if (width === 0) return 0;
  let byte = Math.floor(at / 8);
  if (width <= 24) {
    let word = 0;
    for (let have = 0; have < (at & 7) + width; have += 8) word |= (bytes[byte++] ?? 0) << have;
    return (word >>> (at & 7)) & ((1 << width) - 1);
  }
  let value = (bytes[byte] ?? 0) >> (at % 8);
  for (let have = 8 - (at % 8); have < width; have += 8) value += (bytes[++byte] ?? 0) * 2 ** have;
  return value % 2 ** width;
}
