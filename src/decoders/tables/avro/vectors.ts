// Presents the values that the walker has found as the vectors of a scan.

import { toDataView } from "../../../core/bytes";
import { getOrCreate } from "../../../core/collections/group-by";
import { DAY_MS } from "../../../core/time-units";
import { Budget } from "../../budget";
import { buildNumeric, MAX_SCALE, toDecimals, toFloats, toTimes } from "../../column-numbers";
import { BOOLEANS, NULL_SLOT, type Numbers, type TextRanges, type Values, type Vector } from "../../column-scan";
import { Reader } from "../../reader";
import { type AvroLayout, getPlainLayout } from "../../schemas/avro-layout";
import type { Arrays } from "../../scratch";
import { isUtf8Range, NOWHERE, type Step } from "./walker";

/** The records of a batch. */
export interface Records {
  readonly bytes: Buffer;
  readonly count: number;
  /** where each starts and ends, and which have a string that is not UTF-8 */
  readonly ranges: TextRanges;
  readonly arrays: Arrays;
  /** the sum of `Walker.items` */
  readonly items: number;
}

/** The walker has checked the limits of each record, and reading a cell must not fail. */
const NO_LIMITS = new Budget({ values: Number.POSITIVE_INFINITY, time: Number.POSITIVE_INFINITY });

/** Reads the value that starts at the offset of a slot. */
export function bindReader<T>(bytes: Buffer, starts: Int32Array, read: (reader: Reader) => T): (slot: number) => T {
  const reader = new Reader(bytes, NO_LIMITS);
  return (slot) => {
    reader.at = starts[slot] as number;
    return read(reader);
  };
}

const dictionaries = new WeakMap<readonly string[], Values>();

/** The values of a step that has `starts`. A row without one is null. */
export function buildVector({ read, starts: found }: Step, { bytes, count, arrays }: Records): Vector {
  const all = (found as Int32Array).subarray(0, count);
  const layout = getPlainLayout(read);
  if (layout?.kind === "boolean")
    return { values: BOOLEANS, slots: all.map((start) => (start === NOWHERE ? NULL_SLOT : (bytes[start] as number))) };
  if (layout?.kind === "enum") {
    const { symbols } = layout;
    const readIndex = bindReader(bytes, all, (reader) => Number(reader.zigzag()));
    return {
      values: getOrCreate(dictionaries, symbols, () => ({
        count: symbols.length,
        value: (slot: number) => symbols[slot],
      })),
      slots: all.map((start, at) => (start === NOWHERE ? NULL_SLOT : readIndex(at))),
    };
  }
  const slots = all.includes(NOWHERE) ? arrays.int32(count) : undefined;
  const starts = slots ? dropNulls(all, slots, arrays.int32(count)) : all;
  const value = bindReader(bytes, starts, read);
  if (layout?.meaning?.kind === "string")
    return { values: { count: starts.length, value, text: findText(bytes, starts, arrays) }, slots };
  return { values: buildNumeric(starts.length, value, layout && compileNumbers(layout, bytes, starts, arrays)), slots };
}

function dropNulls(all: Int32Array, slots: Int32Array, starts: Int32Array): Int32Array {
  let count = 0;
  for (let at = 0; at < all.length; at++) {
    starts[count] = all[at] as number;
    slots[at] = all[at] === NOWHERE ? NULL_SLOT : count++;
  }
  return starts.subarray(0, count);
}

function findText(bytes: Buffer, offsets: Int32Array, arrays: Arrays): TextRanges {
  const [starts, ends] = [arrays.int32(offsets.length), arrays.int32(offsets.length)];
  const reader = new Reader(bytes);
  let irregular: Uint8Array | undefined;
  for (let slot = 0; slot < offsets.length; slot++) {
    reader.at = offsets[slot] as number;
    const start = reader.advance(reader.zigzag() as number);
    starts[slot] = start;
    ends[slot] = reader.at;
    if (isUtf8Range(bytes, start, reader.at)) continue;
    irregular ??= arrays.uint8(offsets.length);
    irregular[slot] = 1;
  }
  return { bytes, starts, ends, irregular };
}

function compileNumbers(
  layout: AvroLayout,
  bytes: Buffer,
  starts: Int32Array,
  arrays: Arrays,
): (() => Numbers) | undefined {
  const { meaning } = layout;
  const view = toDataView(bytes);
  const collect = (read: (reader: Reader) => number) =>
    readDoubles(new Reader(bytes), starts, read, arrays.float64(starts.length));
  switch (meaning?.kind) {
    case "integer":
      return () => ({ kind: "nearest", doubles: collect(readInteger), scale: 0 });
    case "double":
      return () => ({ kind: "nearest", doubles: collect(({ at }) => view.getFloat64(at, true)) });
    case "float":
      return () => toFloats(collect(({ at }) => view.getFloat32(at, true)));
    case "date":
      return () => toTimes(collect(readInteger), DAY_MS);
    case "timestamp":
    case "local-timestamp":
      return () => toTimes(collect(readInteger), 10 ** (3 - meaning.digits));
    case "decimal": {
      const size = layout.kind === "fixed" ? layout.size : undefined;
      const read = (reader: Reader) => readUnits(reader, size ?? readInteger(reader));
      return meaning.scale > MAX_SCALE ? undefined : () => toDecimals(collect(read), meaning.scale);
    }
    default:
      return undefined;
  }
}

function readDoubles(reader: Reader, starts: Int32Array, read: (reader: Reader) => number, doubles: Float64Array) {
  for (let slot = 0; slot < starts.length; slot++) {
    reader.at = starts[slot] as number;
    doubles[slot] = read(reader);
  }
  return doubles;
}

const readInteger = (reader: Reader): number => Number(reader.zigzag());

/** A whole number in two's complement, the highest byte first. It is exact up to 2^53. */
function readUnits({ bytes, at }: Reader, size: number): number {
  let units = size > 0 && (bytes[at] as number) >= 0x80 ? -1 : 0;
  for (let index = 0; index < size; index++) units = units * 256 + (bytes[at + index] as number);
  return units;
}
