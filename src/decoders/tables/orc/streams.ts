import { exactInteger } from "../../../core/decoded";
import { text } from "../../../core/text";
import { DecodeError, metadataTooLarge } from "../../budget";

/** Only the beginning of a stream is here, and the rows go on behind it. */
export class NeedsMore extends Error {}

/** of the footer of a file or stripe, stored or decompressed */
export const MAX_FOOTER_BYTES = 64 * 1024 * 1024;

export type Decompress = (chunk: Uint8Array) => Uint8Array;

/** The bytes of one stream of a column: compressed chunks are unpacked when they are reached. */
export class ByteStream {
  private chunk: Uint8Array = new Uint8Array();
  private at = 0;
  /** in the bytes as they stand in the file */
  private position = 0;

  /**
   * @param isWhole false: these are only the first bytes of the stream
   * @param unpack absent where the file is not compressed
   */
  constructor(
    private readonly bytes: Uint8Array,
    private readonly isWhole: boolean,
    private readonly decompress: Decompress | undefined,
  ) {}

  byte(): number {
    if (this.at >= this.chunk.length) this.nextChunk();
    return this.chunk[this.at++] ?? 0;
  }

  take(length: number): Uint8Array {
    if (length <= this.chunk.length - this.at) {
      this.at += length;
      return this.chunk.subarray(this.at - length, this.at);
    }
    const parts: Uint8Array[] = [];
    for (let left = length; left > 0; ) {
      if (this.at >= this.chunk.length) this.nextChunk();
      const part = this.chunk.subarray(this.at, this.at + left);
      this.at += part.length;
      left -= part.length;
      parts.push(part);
    }
    return Buffer.concat(parts);
  }

  /** An unsigned number in groups of seven bits; decimals have up to 128 bits. */
  varint(): bigint {
    const first = this.byte();
    if (first < 0x80) return BigInt(first);
    let value = BigInt(first & 0x7f);
    for (let shift = 7n; shift < 182n; shift += 7n) {
      const byte = this.byte();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    throw damaged();
  }

  /** The whole rest, of metadata. */
  rest(): Uint8Array {
    const parts: Uint8Array[] = [];
    for (let length = 0; this.position < this.bytes.length; ) {
      this.nextChunk();
      length += this.chunk.length;
      if (length > MAX_FOOTER_BYTES) throw metadataTooLarge(MAX_FOOTER_BYTES);
      parts.push(this.chunk);
    }
    return Buffer.concat(parts);
  }

  private nextChunk(): void {
    do {
      if (this.position >= this.bytes.length) throw this.ended();
      this.chunk = this.decompress ? this.unpacked(this.decompress) : this.bytes;
      if (!this.decompress) this.position = this.bytes.length;
    } while (this.chunk.length === 0);
    this.at = 0;
  }

  /** Three bytes before each chunk say its length, and whether it is compressed at all. */
  private unpacked(decompress: Decompress): Uint8Array {
    const [low = 0, middle = 0, high = 0] = this.bytes.subarray(this.position, this.position + 3);
    const begin = this.position + 3;
    const end = begin + ((high << 15) | (middle << 7) | (low >> 1));
    if (end > this.bytes.length) throw this.ended();
    this.position = end;
    const chunk = this.bytes.subarray(begin, end);
    return low & 1 ? chunk : decompress(chunk);
  }

  private ended(): Error {
    return this.isWhole ? new DecodeError(text("Unexpected end of data.")) : new NeedsMore();
  }
}

const damaged = () => new DecodeError(text("A column in the file is corrupt."));

/** Values that are written in runs. */
export class Runs<T> {
  private run: readonly T[] = [];
  private at = 0;

  /** @param read the next run; never empty */
  constructor(private readonly read: () => readonly T[]) {}

  next(): T {
    if (this.at >= this.run.length) {
      this.run = this.read();
      this.at = 0;
    }
    const value = this.run[this.at++];
    if (value === undefined) throw damaged();
    return value;
  }
}

/** Bytes: 3 to 130 times the same, or up to 128 as they are. */
export const byteRuns = (stream: ByteStream): Runs<number> =>
  new Runs(() => {
    const control = stream.byte();
    return control < 128 ? new Array<number>(control + 3).fill(stream.byte()) : Array.from(stream.take(256 - control));
  });

const BITS = [7, 6, 5, 4, 3, 2, 1, 0];

export function booleanRuns(stream: ByteStream): Runs<boolean> {
  const bytes = byteRuns(stream);
  return new Runs(() => {
    const byte = bytes.next();
    return BITS.map((bit) => ((byte >> bit) & 1) === 1);
  });
}

export type Integer = number | bigint;

const unzigzag = (value: bigint): bigint => (value >> 1n) ^ -(value & 1n);

/** Whole numbers of the first version: runs with a fixed difference, or numbers as they are. */
export function integerRunsV1(stream: ByteStream, isSigned: boolean): Runs<Integer> {
  const one = () => (isSigned ? unzigzag(stream.varint()) : stream.varint());
  return new Runs(() => {
    const control = stream.byte();
    if (control >= 128) return Array.from({ length: 256 - control }, () => exactInteger(one()));
    const difference = BigInt((stream.byte() << 24) >> 24);
    const first = one();
    return Array.from({ length: control + 3 }, (_, index) => exactInteger(first + difference * BigInt(index)));
  });
}

/** Bits of a packed number by their code: 1 to 24 are themselves. */
const WIDTHS = [...Array.from({ length: 24 }, (_, index) => index + 1), 26, 28, 30, 32, 40, 48, 56, 64];
const decodeBitWidth = (code: number): number => WIDTHS[code] ?? 64;

/** Whole numbers of the second version, in four kinds of runs. */
export function integerRunsV2(stream: ByteStream, isSigned: boolean): Runs<Integer> {
  const exact = (value: bigint) => exactInteger(isSigned ? unzigzag(value) : value);
  const plain = (value: Integer): Integer => {
    if (!isSigned) return value;
    return typeof value === "number" && value < 2 ** 31 ? (value >>> 1) ^ -(value & 1) : exact(BigInt(value));
  };
  return new Runs(() => {
    const first = stream.byte();
    const kind = first >> 6;
    if (kind === 0) {
      const value = exact(bigEndian(stream.take(((first >> 3) & 7) + 1)));
      return new Array<Integer>((first & 7) + 3).fill(value);
    }
    const code = (first >> 1) & 31;
    const length = (((first & 1) << 8) | stream.byte()) + 1;
    if (kind === 1) return packed(stream, length, decodeBitWidth(code)).map(plain);
    return kind === 3 ? deltas(stream, length, code, isSigned) : patched(stream, length, decodeBitWidth(code));
  });
}

function deltas(stream: ByteStream, length: number, code: number, isSigned: boolean): Integer[] {
  let value = isSigned ? unzigzag(stream.varint()) : stream.varint();
  const first = unzigzag(stream.varint());
  const steps = code === 0 ? undefined : packed(stream, Math.max(0, length - 2), decodeBitWidth(code));
  const out = [exactInteger(value)];
  for (let index = 1; index < length; index++) {
    const step = index === 1 || !steps ? first : BigInt(steps[index - 2] ?? 0);
    value += index > 1 && steps && first < 0n ? -step : step;
    out.push(exactInteger(value));
  }
  return out;
}

/** Small numbers above a base, with the highest bits of a few of them in a list of patches. */
function patched(stream: ByteStream, length: number, width: number): Integer[] {
  const [third, fourth] = [stream.byte(), stream.byte()];
  const patchWidth = decodeBitWidth(third & 31);
  const baseBytes = stream.take((third >> 5) + 1);
  const sign = 1n << BigInt(baseBytes.length * 8 - 1);
  const encoded = bigEndian(baseBytes);
  const base = encoded & sign ? -(encoded & (sign - 1n)) : encoded;
  const values = packed(stream, length, width).map(BigInt);
  const patchBits = patchWidth + (fourth >> 5) + 1;
  const patches = packed(stream, fourth & 31, WIDTHS.find((one) => one >= patchBits) ?? 64).map(BigInt);
  let at = 0;
  for (const patch of patches) {
    at += Number(patch >> BigInt(patchWidth));
    const value = values[at];
    if (value !== undefined) values[at] = value | ((patch & ((1n << BigInt(patchWidth)) - 1n)) << BigInt(width));
  }
  return values.map((value) => exactInteger(base + value));
}

/** Numbers of `width` bits each, one behind the other, the highest bit first. */
function packed(stream: ByteStream, length: number, width: number): Integer[] {
  const bytes = stream.take(Math.ceil((length * width) / 8));
  return width <= 24 ? packedSmall(bytes, length, width) : packedLarge(bytes, length, width);
}

function packedSmall(bytes: Uint8Array, length: number, width: number): number[] {
  const out = new Array<number>(length);
  const mask = (1 << width) - 1;
  let held = 0;
  let bits = 0;
  let at = 0;
  for (let index = 0; index < length; index++) {
    for (; bits < width; bits += 8) held = (held << 8) | (bytes[at++] ?? 0);
    bits -= width;
    out[index] = (held >>> bits) & mask;
  }
  return out;
}

function packedLarge(bytes: Uint8Array, length: number, width: number): Integer[] {
  const mask = (1n << BigInt(width)) - 1n;
  let held = 0n;
  let bits = 0;
  let at = 0;
  return Array.from({ length }, () => {
    for (; bits < width; bits += 8) held = (held << 8n) | BigInt(bytes[at++] ?? 0);
    bits -= width;
    const value = (held >> BigInt(bits)) & mask;
    held &= (1n << BigInt(bits)) - 1n;
    return exactInteger(value);
  });
}

const bigEndian = (bytes: Uint8Array): bigint => BigInt(`0x${Buffer.from(bytes).toString("hex")}`);
