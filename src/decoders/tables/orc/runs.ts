// The run-length encodings of https://orc.apache.org/specification/ORCv1/

import { exactInteger } from "../../../core/values/decoded";
import type { Reader } from "../../reader";
import type { Arrays } from "../../scratch";
import type { ByteStream } from "./streams";

/** 130 bytes of booleans are the longest run. */
const MAX_RUN = 130 * 8;
/** 512 numbers of 64 bits, with a header and patches. */
const MAX_RUN_BYTES = 4_400;

/** Signed integers of 64 bits, without a `bigint` for each. */
export interface Integers {
  /** the nearest doubles */
  readonly doubles: Float64Array;
  /** What rounding took from each integer beyond 2^53. The entries of the others mean nothing. */
  readonly rests: Int32Array | undefined;
}

export function getInteger({ doubles, rests }: Integers, at: number): number | bigint {
  const double = doubles[at] as number;
  return Math.abs(double) <= Number.MAX_SAFE_INTEGER ? double : BigInt(double) + BigInt(rests?.[at] ?? 0);
}

/** The run that was decoded last. All streams share it, and copy it before they wait. */
const RUN = { doubles: new Float64Array(MAX_RUN), rests: new Int32Array(MAX_RUN), hasRests: false };
const { doubles: DOUBLES, rests: RESTS } = RUN;

/** Decodes a run into `RUN`, and returns its length. */
type DecodeRun = (reader: Reader, isSigned: boolean) => number;

/** Reads any number of values at a time from a stream of runs. */
export class Runs {
  /** the end of the last run, which was not requested yet */
  private held: Integers = { doubles: new Float64Array(), rests: undefined };

  constructor(
    private readonly stream: ByteStream,
    private readonly decodeRun: DecodeRun,
    private readonly isSigned = false,
  ) {}

  async read(count: number, arrays: Arrays): Promise<Integers> {
    const { stream, held } = this;
    const target = { doubles: arrays.float64(count), rests: held.rests && arrays.int32(count) };
    target.doubles.set(held.doubles.subarray(0, count));
    if (held.rests) target.rests?.set(held.rests.subarray(0, count));
    this.held = { doubles: held.doubles.subarray(count), rests: held.rests?.subarray(count) };
    for (let filled = held.doubles.length; filled < count;) {
      await stream.load(MAX_RUN_BYTES);
      try {
        filled = this.fill(target, filled, arrays);
      } catch (error) {
        throw stream.explain(error);
      }
    }
    return target;
  }

  /** Decodes the runs that are at hand, and returns how many values `target` then has. */
  private fill(target: { doubles: Float64Array; rests?: Int32Array }, from: number, arrays: Arrays): number {
    const { stream, decodeRun, isSigned } = this;
    const { doubles } = target;
    let filled = from;
    while (filled < doubles.length && stream.has(MAX_RUN_BYTES)) {
      RUN.hasRests = false;
      const length = decodeRun(stream.reader, isSigned);
      const taken = Math.min(length, doubles.length - filled);
      if (taken > 64) doubles.set(DOUBLES.subarray(0, taken), filled);
      else for (let at = 0; at < taken; at++) doubles[filled + at] = DOUBLES[at] as number;
      if (RUN.hasRests) {
        target.rests ??= arrays.int32(doubles.length);
        target.rests.set(RESTS.subarray(0, taken), filled);
      }
      filled += taken;
      if (taken < length)
        this.held = { doubles: DOUBLES.slice(taken, length), rests: target.rests && RESTS.slice(taken, length) };
    }
    return filled;
  }
}

function put(at: number, value: number | bigint): void {
  if (typeof value === "number") DOUBLES[at] = value;
  else putHalves(at, Number(BigInt.asIntN(32, value >> 32n)), Number(BigInt.asIntN(32, value)));
}

function putHalves(at: number, high: number, low: number): void {
  const double = high * 2 ** 32 + (low >>> 0);
  const rest = (low >>> 0) - (double - high * 2 ** 32);
  DOUBLES[at] = double;
  RESTS[at] = rest;
  if (rest !== 0) RUN.hasRests = true;
}

function add(one: number | bigint, other: number | bigint): number | bigint {
  const isSafe = typeof one === "number" && typeof other === "number" && Math.abs(one + other) < 2 ** 53;
  return isSafe ? one + other : BigInt(one) + BigInt(other);
}

function putSequence(first: number | bigint, step: number | bigint, length: number): number {
  if (typeof first === "number" && typeof step === "number" && Math.abs(first) + Math.abs(step) * length < 2 ** 53)
    for (let at = 0; at < length; at++) DOUBLES[at] = first + at * step;
  else for (let at = 0, value = first; at < length; at++, value = add(value, step)) put(at, value);
  return length;
}

/** Bytes: 3 to 130 times the same, or up to 128 as they are. */
export const decodeBytes: DecodeRun = (reader, isSigned) => {
  const control = reader.uint8();
  if (control < 128) return putSequence(isSigned ? reader.int8() : reader.uint8(), 0, control + 3);
  for (let at = 0; at < 256 - control; at++) DOUBLES[at] = isSigned ? reader.int8() : reader.uint8();
  return 256 - control;
};

export const decodeBits: DecodeRun = (reader) => {
  const length = 8 * decodeBytes(reader, false);
  for (let at = length - 1; at >= 0; at--) DOUBLES[at] = ((DOUBLES[at >> 3] as number) >> (~at & 7)) & 1;
  return length;
};

const readVarint = (reader: Reader, isSigned: boolean) => (isSigned ? reader.zigzag() : reader.varint());

/** Integers of the first version: runs with a fixed difference, or numbers as they are. */
export const decodeIntegersV1: DecodeRun = (reader, isSigned) => {
  const control = reader.uint8();
  if (control < 128) {
    const step = reader.int8();
    return putSequence(readVarint(reader, isSigned), step, control + 3);
  }
  for (let at = 0; at < 256 - control; at++) put(at, readVarint(reader, isSigned));
  return 256 - control;
};

/** Bits of a packed number by their code: 1 to 24 are themselves. */
const WIDTHS = [...Array.from({ length: 24 }, (_, index) => index + 1), 26, 28, 30, 32, 40, 48, 56, 64];
const [SHORT_REPEAT, DIRECT, PATCHED_BASE] = [0, 1, 2];

/** Integers of the second version, in four kinds of runs. */
export const decodeIntegersV2: DecodeRun = (reader, isSigned) => {
  const first = reader.uint8();
  const kind = first >> 6;
  if (kind === SHORT_REPEAT) {
    unpack(reader, 0, 1, (first & 0x38) + 8, isSigned);
    return putSequence(getInteger(RUN, 0), 0, (first & 7) + 3);
  }
  const code = (first >> 1) & 31;
  const width = WIDTHS[code] as number;
  const length = (((first & 1) << 8) | reader.uint8()) + 1;
  if (kind === DIRECT) unpack(reader, 0, length, width, isSigned);
  else if (kind === PATCHED_BASE) decodePatched(reader, length, width);
  else if (code === 0) putSequence(readVarint(reader, isSigned), reader.zigzag(), length);
  else decodeDeltas(reader, length, width, isSigned);
  return length;
};

/** The first difference has the sign of all. */
function decodeDeltas(reader: Reader, length: number, width: number, isSigned: boolean): void {
  const [first, step] = [readVarint(reader, isSigned), reader.zigzag()];
  putSequence(first, step, 2);
  unpack(reader, 2, Math.max(2, length), width, false);
  for (let at = 2, value = add(first, step); at < length; at++) {
    const delta = getInteger(RUN, at);
    value = add(value, step < 0 ? -delta : delta);
    put(at, value);
  }
}

/** Small numbers above a base, with the highest bits of a few of them in a list of patches. */
function decodePatched(reader: Reader, length: number, width: number): void {
  const [third, fourth] = [reader.uint8(), reader.uint8()];
  const patchWidth = WIDTHS[third & 31] as number;
  const baseWidth = 8 * ((third >> 5) + 1);
  unpack(reader, 0, 1, baseWidth, false);
  const stored = BigInt(getInteger(RUN, 0));
  const size = BigInt.asUintN(baseWidth - 1, stored);
  const base = exactInteger(size === stored ? size : -size);
  const end = length + (fourth & 31);
  unpack(reader, 0, length, width, false);
  unpack(reader, length, end, WIDTHS.find((bits) => bits > patchWidth + (fourth >> 5)) ?? 64, false);
  for (let index = length, at = 0; index < end; index++) {
    const patch = BigInt.asUintN(64, BigInt(getInteger(RUN, index)));
    at += Number(patch >> BigInt(patchWidth));
    if (at < length) put(at, BigInt(getInteger(RUN, at)) | (BigInt.asUintN(patchWidth, patch) << BigInt(width)));
  }
  for (let at = 0; at < length; at++) put(at, add(base, getInteger(RUN, at)));
}

/** Numbers of `width` bits each, the highest bit first. Signed ones are in zigzag order. */
function unpack(reader: Reader, from: number, to: number, width: number, isSigned: boolean): void {
  const start = reader.advance(((to - from) * width + 7) >> 3);
  (width < 32 ? unpackBits : unpackBytes)(reader.bytes, start, from, to, width, +isSigned);
}

function unpackBits(bytes: Uint8Array, start: number, from: number, to: number, width: number, zigzag: number): void {
  const mask = (1 << width) - 1;
  // `last` is the byte that was read last, of which `spare` bits are unused.
  for (let at = from, next = start, last = 0, spare = 0; at < to; at++) {
    let earlier = 0;
    for (; spare < width; spare += 8) {
      earlier = (earlier << 8) | last;
      last = bytes[next++] as number;
    }
    spare -= width;
    const value = ((earlier << (8 - spare)) | (last >> spare)) & mask;
    DOUBLES[at] = (value >> zigzag) ^ -(value & zigzag);
  }
}

function unpackBytes(bytes: Uint8Array, start: number, from: number, to: number, width: number, zigzag: number): void {
  for (let at = from, next = start; at < to; at++) {
    let high = 0;
    let low = 0;
    for (let bits = 32; bits < width; bits += 8) high = (high << 8) | (bytes[next++] as number);
    for (let bits = 0; bits < 32; bits += 8) low = (low << 8) | (bytes[next++] as number);
    const sign = -(low & zigzag);
    putHalves(at, (high >>> zigzag) ^ sign, ((low >>> zigzag) | ((high & zigzag) << 31)) ^ sign);
  }
}
