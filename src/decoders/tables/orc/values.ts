// The stored values of ORC's scalar types. Nothing is converted until it is requested, and no conversion fails.

import { isAscii, isUtf8 } from "node:buffer";
import { isContinuation, toDataView } from "../../../core/bytes";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import { buildNumeric, MAX_SCALE, toDecimals, toFloats } from "../../column-numbers";
import type { TextRanges, Values } from "../../column-scan";
import { Reader } from "../../reader";
import type { Arrays } from "../../scratch";
import { shortFloat } from "../../short-float";
import { decimalDigits } from "../../times";
import { getInteger, type Integers } from "./runs";

/** digits of a decimal */
const MAX_DIGITS = 38;

export const buildIntegers = (integers: Integers): Values =>
  buildNumeric(
    integers.doubles.length,
    (slot) => getInteger(integers, slot),
    () => ({ kind: "nearest", doubles: integers.doubles, scale: 0 }),
  );

export function buildFloats(bytes: Uint8Array, width: 4 | 8, arrays: Arrays): Values {
  const view = toDataView(bytes);
  const count = bytes.length / width;
  const read = (slot: number) => (width === 8 ? view.getFloat64(8 * slot, true) : view.getFloat32(4 * slot, true));
  return buildNumeric(count, width === 8 ? read : (slot) => shortFloat(read(slot)), () => {
    const doubles = arrays.float64(count);
    for (let slot = 0; slot < count; slot++) doubles[slot] = read(slot);
    return width === 8 ? { kind: "nearest", doubles } : toFloats(doubles);
  });
}

/** Decimals of the second version of the format, which are integers with the scale of their type. */
export const buildShortDecimals = (units: Integers, scale: number): Values =>
  buildNumeric(
    units.doubles.length,
    (slot) => new Decimal(decimalDigits(getInteger(units, slot), scale)),
    scale > MAX_SCALE ? undefined : () => toDecimals(units.doubles.slice(), scale),
  );

/** Values of any length, one behind the other. */
export interface Ranges {
  readonly bytes: Uint8Array;
  /** where each starts, and where the last ends */
  readonly offsets: Int32Array;
}

/** Varints with a scale each. Writers in Java leave out zeros at the end, which belong to the type's `scale`. */
export function buildDecimals(varints: Ranges, scales: Float64Array, scale: number, arrays: Arrays): Values {
  const value = (slot: number) => {
    const stored = scales[slot] as number;
    const zeros = Math.min(Math.max(scale - stored, 0), MAX_DIGITS);
    const near = estimateUnits(varints, slot, zeros);
    const units = Number.isSafeInteger(near) ? near : readUnits(varints, slot) * 10n ** BigInt(zeros);
    return new Decimal(decimalDigits(units, stored + zeros));
  };
  const compute = () => toDecimals(estimateAllUnits(varints, scales, scale, arrays.float64(scales.length)), scale);
  return buildNumeric(scales.length, value, scale > MAX_SCALE ? undefined : compute);
}

function estimateAllUnits(varints: Ranges, scales: Float64Array, scale: number, doubles: Float64Array): Float64Array {
  for (let slot = 0; slot < doubles.length; slot++) {
    const zeros = scale - (scales[slot] as number);
    doubles[slot] = zeros >= 0 && zeros <= MAX_DIGITS ? estimateUnits(varints, slot, zeros) : Number.NaN;
  }
  return doubles;
}

/** Exact below 2^53. */
function estimateUnits({ bytes, offsets }: Ranges, slot: number, zeros: number): number {
  const start = offsets[slot] as number;
  const first = (bytes[start] as number) & 0x7f;
  let size = 0;
  for (let at = (offsets[slot + 1] as number) - 1; at > start; at--) size = size * 128 + ((bytes[at] as number) & 0x7f);
  size = size * 64 + ((first + 1) >> 1);
  for (let left = zeros; left > 0; left--) size *= 10;
  return first & 1 ? -size : size;
}

function readUnits({ bytes, offsets }: Ranges, slot: number): bigint {
  const groups = bytes.subarray(offsets[slot], offsets[slot + 1]);
  const stored = groups.reduceRight((sum, byte) => (sum << 7n) | BigInt(byte & 0x7f), 0n);
  return (stored >> 1n) ^ -(stored & 1n);
}

/** Strings or binary values. Those of a dictionary are decoded once. */
export class Words implements Values {
  readonly count: number;
  private readonly reader: Reader;
  private readonly known: (Decoded | undefined)[] | undefined;
  private ranges: TextRanges | undefined;

  constructor(
    private readonly stored: Ranges,
    private readonly isText: boolean,
    isDictionary: boolean,
  ) {
    this.count = stored.offsets.length - 1;
    this.reader = new Reader(stored.bytes);
    this.known = isDictionary ? new Array(this.count) : undefined;
  }

  get text(): TextRanges | undefined {
    if (this.isText) this.ranges ??= findText(this.stored);
    return this.ranges;
  }

  value(slot: number): Decoded {
    const { known } = this;
    if (!known) return this.decode(slot);
    known[slot] ??= this.decode(slot);
    return known[slot];
  }

  private decode(slot: number): Decoded {
    const { reader, stored } = this;
    reader.at = stored.offsets[slot] as number;
    const length = (stored.offsets[slot + 1] as number) - reader.at;
    const value = this.isText ? reader.text(length) : reader.take(length);
    // A view would keep the bytes of the whole batch in memory.
    return typeof value === "string" ? value : new Uint8Array(value);
  }
}

function findText({ bytes: stored, offsets }: Ranges): TextRanges {
  const bytes = Buffer.from(stored.buffer, stored.byteOffset, stored.length);
  const [starts, ends] = [offsets.subarray(0, -1), offsets.subarray(1)];
  if (isAscii(bytes) || (isUtf8(bytes) && !starts.some((start) => isContinuation(bytes[start]))))
    return { bytes, starts, ends };
  const irregular = Uint8Array.from(starts, (start, slot) => +!isUtf8(bytes.subarray(start, ends[slot])));
  return { bytes, starts, ends, irregular };
}
