import { DAY_MS, HOUR_MS, MINUTE_MS } from "../time-units";

/** Rounds to one unit, so that a time to live that was just set looks as it does in the code: `1 h`, not `59 min 58 s`. */
export function roundDuration(ms: number): number {
  const unit = [DAY_MS, HOUR_MS, MINUTE_MS].find((one) => ms >= 2 * one || Math.abs(ms - one) < one / 50) ?? 1;
  return Math.round(ms / unit) * unit;
}
