import { DAY_MS } from "../../../core/time-units";
import { MAX_SCALE, toDecimals, toFloats, toTimes } from "../../column-numbers";
import type { Numbers } from "../../column-scan";
import type { Int96Meaning } from "./dialect";
import { fixedWidth } from "./encodings";
import type { Field } from "./schema";

/**
 * @param doubles is filled, one for each value
 * @param ends of values that start with their length: where each one ends
 */
type ReadNumbers = (view: DataView, doubles: Float64Array, ends: Int32Array | undefined) => Numbers;

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, us: 1e-3, ns: 1e-6 };
const MAX_DECIMAL_BYTES = 32;

/**
 * How PLAIN values become doubles; undefined if they are neither numbers nor times.
 * @param name of their type, from `interpretField`
 */
export function compileNumbers({ element, dialect }: Field, name: string): ReadNumbers | undefined {
  const { type } = element;
  const isWhole = type === "INT32" || type === "INT64";
  const readWhole = (view: DataView, doubles: Float64Array, isUnsigned = false) =>
    (type === "INT32" ? readInt32 : readInt64)(view, doubles, isUnsigned);
  if (name === "double") return (view, doubles) => ({ kind: "nearest", doubles: readDoubles(view, doubles) });
  if (name === "float") return (view, doubles) => toFloats(readFloats(view, doubles));
  if (/^u?int/.test(name) && isWhole)
    return (view, doubles) => ({ kind: "nearest", doubles: readWhole(view, doubles, name[0] === "u"), scale: 0 });
  if (type === "INT96") return (view, doubles) => toTimes(readInt96(view, doubles, dialect.int96), 1);
  const unit = name === "date" ? DAY_MS : UNIT_MS[/^timestamp\[(\w+)/.exec(name)?.[1] ?? ""];
  if (unit) return (view, doubles) => toTimes(readWhole(view, doubles), unit);
  const scale = Number(/^decimal\(.*, (\d+)\)$/.exec(name)?.[1]);
  if (!(scale <= MAX_SCALE)) return undefined;
  const width = fixedWidth(element) ?? 0;
  return (view, doubles, ends) =>
    toDecimals(isWhole ? readWhole(view, doubles) : readBigEndian(view, doubles, width, ends), scale);
}

function readDoubles(view: DataView, doubles: Float64Array): Float64Array {
  for (let slot = 0; slot < doubles.length; slot++) doubles[slot] = view.getFloat64(slot * 8, true);
  return doubles;
}

function readFloats(view: DataView, doubles: Float64Array): Float64Array {
  for (let slot = 0; slot < doubles.length; slot++) doubles[slot] = view.getFloat32(slot * 4, true);
  return doubles;
}

function readInt32(view: DataView, doubles: Float64Array, isUnsigned: boolean): Float64Array {
  if (isUnsigned) for (let slot = 0; slot < doubles.length; slot++) doubles[slot] = view.getUint32(slot * 4, true);
  else for (let slot = 0; slot < doubles.length; slot++) doubles[slot] = view.getInt32(slot * 4, true);
  return doubles;
}

function readInt64(view: DataView, doubles: Float64Array, isUnsigned: boolean): Float64Array {
  for (let slot = 0; slot < doubles.length; slot++) {
    const high = view.getInt32(slot * 8 + 4, true);
    doubles[slot] = (isUnsigned ? high >>> 0 : high) * 2 ** 32 + view.getUint32(slot * 8, true);
  }
  return doubles;
}

/** Milliseconds since 1970, from the nanoseconds of a day and its Julian number. */
function readInt96(view: DataView, doubles: Float64Array, meaning: Int96Meaning | undefined): Float64Array {
  for (let slot = 0; slot < doubles.length; slot++) {
    const nanos = view.getInt32(slot * 12 + 4, true) * 2 ** 32 + view.getUint32(slot * 12, true);
    doubles[slot] = (view.getInt32(slot * 12 + 8, true) - 2_440_588) * DAY_MS + nanos / 1e6;
  }
  if (meaning?.kind === "converted")
    for (const [slot, millis] of doubles.entries())
      doubles[slot] = millis + meaning.offsets.at(Math.floor(millis / 1_000)) * 1_000;
  return doubles;
}

/** Whole numbers in two's complement, the highest byte first. They are exact up to 2^53. */
function readBigEndian(
  view: DataView,
  doubles: Float64Array,
  width: number,
  ends: Int32Array | undefined,
): Float64Array {
  for (let slot = 0, end = 0; slot < doubles.length; slot++) {
    let at = ends ? end + 4 : end;
    end = ends ? (ends[slot] as number) : end + width;
    if (end === at || end - at > MAX_DECIMAL_BYTES) {
      doubles[slot] = Number.NaN;
      continue;
    }
    const hasWords = ((end - at) & 3) === 0;
    let units = hasWords ? view.getInt32(at) : view.getInt8(at);
    for (at += hasWords ? 4 : 1; (end - at) & 3; at++) units = units * 256 + view.getUint8(at);
    for (; at < end; at += 4) units = units * 2 ** 32 + view.getUint32(at);
    doubles[slot] = units;
  }
  return doubles;
}
