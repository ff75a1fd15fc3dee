// Turns stored numbers into the `Numbers` of a column scan, in place.

import { DAY_MS } from "../core/time-units";
import type { Numbers, Values } from "./column-scan";

/** Times from 1900 to 9999. Earlier ones may be in a legacy calendar, and later ones are written in another way. */
const [MIN_TIME, MAX_TIME] = [-2_208_988_800_000 + DAY_MS, 253_402_300_800_000 - DAY_MS];
/** 10^22 is the largest power of ten that a double holds exactly. */
export const MAX_SCALE = 22;
/** Smaller floats have fewer bits. */
const MIN_NORMAL_FLOAT = 2 ** -126;

export function toFloats(doubles: Float64Array): Numbers {
  for (let slot = 0; slot < doubles.length; slot++)
    if (doubles[slot] !== 0 && Math.abs(doubles[slot] as number) < MIN_NORMAL_FLOAT) doubles[slot] = Number.NaN;
  return { kind: "approximate", doubles };
}

export function toDecimals(doubles: Float64Array, scale: number): Numbers {
  const power = Number(`1e${scale}`);
  let isExact = true;
  for (let slot = 0; slot < doubles.length; slot++) {
    const units = doubles[slot] as number;
    if (Math.abs(units) > Number.MAX_SAFE_INTEGER) isExact = false;
    doubles[slot] = units / power;
  }
  return { kind: isExact ? "nearest" : "approximate", doubles, scale };
}

/** @param unit in milliseconds */
export function toTimes(doubles: Float64Array, unit: number): Numbers {
  for (let slot = 0; slot < doubles.length; slot++) {
    const time = (doubles[slot] as number) * unit;
    doubles[slot] = time >= MIN_TIME && time <= MAX_TIME ? time : Number.NaN;
  }
  return { kind: "time", doubles };
}

/** @param compute is called at most once; undefined if the values have no doubles */
export function buildNumeric(count: number, value: Values["value"], compute: (() => Numbers) | undefined): Values {
  let known: Numbers | undefined;
  return { count, value, numbers: compute && (() => (known ??= compute())) };
}
