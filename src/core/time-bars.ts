// Divides a span of time into the bars of a histogram.
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "./time-units";

/** Round steps, so that bars begin at full minutes and hours. */
const STEPS = [
  ...[1, 10, 50, 100, 500],
  ...[SECOND_MS, MINUTE_MS].flatMap((unit) => [1, 2, 5, 10, 30].map((units) => units * unit)),
  ...[1, 2, 6, 12].map((hours) => hours * HOUR_MS),
];

/** The narrowest round width in milliseconds at which so many bars cover a span. */
export function chooseStep(spanMs: number, bars: number): number {
  const minStep = spanMs / bars;
  return STEPS.find((step) => step >= minStep) ?? Math.ceil(minStep / DAY_MS) * DAY_MS;
}

/** Fewer records, or records within a shorter time, have no distribution that a chart could show. */
export const isWorthCharting = (records: number, spanMs: number): boolean => records >= 10 && spanMs >= SECOND_MS;
