import { parseTimeBytes } from "../../core/input/time-bytes";
import type { DecimalMark } from "../../core/values/number-format";
import type { TextRanges, Values } from "../../decoders/column-scan";
import { NEW_ARRAYS } from "../../decoders/scratch";
import { DIGITS_ERROR, Digits } from "./digits";

export type EstimateKind = "number" | "time";

/** Values as doubles, which decide all comparisons but the close ones. NaN: unknown. */
export interface Estimates {
  readonly doubles: Float64Array;
  /** max error, as a share of the size */
  readonly error: number;
}

/** How far from `pivot` an estimate must be for its value to be on the same side, even if `pivot` is an estimate too. */
export const findMargin = (kind: EstimateKind, error: number, pivot: number): number =>
  kind === "time" ? 3 : Math.min(Math.abs(pivot), Number.MAX_VALUE) * error * 4;

/** @param readsText whether text that is a number or a time counts as one */
export function estimateValues(
  values: Values,
  kind: EstimateKind,
  readsText: boolean,
  decimal?: DecimalMark,
): Estimates | undefined {
  const numbers = values.numbers?.();
  if (numbers) {
    if ((numbers.kind === "time") !== (kind === "time")) return undefined;
    return { doubles: numbers.doubles, error: numbers.kind === "approximate" ? 2 ** -22 : 0 };
  }
  const text = (readsText ? values.text : undefined) ?? (kind === "number" ? values.json : undefined);
  return (
    text && {
      doubles: parseAll(text, (values.arrays ?? NEW_ARRAYS).float64(values.count), kind, decimal),
      error: DIGITS_ERROR,
    }
  );
}

function parseAll(
  { bytes, starts, ends, irregular }: TextRanges,
  doubles: Float64Array,
  kind: EstimateKind,
  decimal: DecimalMark | undefined,
): Float64Array {
  const digits = new Digits(decimal);
  for (let slot = 0; slot < doubles.length; slot++) {
    const start = starts[slot] as number;
    const end = ends[slot] as number;
    if (irregular?.[slot]) doubles[slot] = Number.NaN;
    else if (kind === "time") doubles[slot] = parseTimeBytes(bytes, start, end);
    else doubles[slot] = digits.readText(bytes, start, end) ? digits.double : Number.NaN;
  }
  return doubles;
}
