import type { Interval } from "../../core/contract/constraint";
import {
  DAY_MS,
  offsetAt,
  readTime,
  readTypedTime,
  resolveInstant,
  type TimeZone,
  type WrittenTime,
} from "../../core/input/time";

/** The time that a condition names. A value without a zone is taken to be in the zone of the search. */
export interface TimeOperand {
  /** bounds of the values that it includes or equals, in milliseconds since 1970; a value without a zone counts as UTC */
  readonly from: number;
  readonly to: number;
  /** The whole milliseconds that it includes, for values with a zone and for those without. */
  readonly instants: Interval<number>;
  readonly localTimes: Interval<number>;
  /** Negative if the value is earlier. */
  compare(value: WrittenTime): number;
  /** Whether the value is within the day, minute or second that was typed. */
  includes(value: WrittenTime): boolean;
}

/** Undefined unless the input is exactly one time. */
export function timeOperand(input: string, zone: TimeZone): TimeOperand | undefined {
  const time = readTypedTime(input) ?? epochTime(input);
  if (typeof time !== "object") return undefined;
  const instant = resolveInstant(time, zone);
  if (typeof instant !== "number") return undefined;
  const { nanos, precisionMs } = time;
  const local = instant + offsetAt(instant, zone);
  // A day with a clock change does not have 24 hours.
  const nextDay = precisionMs === DAY_MS && resolveInstant({ ...time, wallClock: time.wallClock + DAY_MS }, zone);
  const lengthMs = typeof nextDay === "number" ? nextDay - instant : precisionMs;
  const compare = (value: WrittenTime): number =>
    value.wallClock - (value.offset === undefined ? local : value.offset + instant) + (value.nanos - nanos) / 1e6;
  return {
    from: Math.min(local, instant),
    to: Math.max(local, instant) + Math.max(precisionMs, lengthMs) + 1,
    instants: { from: instant, to: instant + Math.max(0, lengthMs - 1) },
    localTimes: { from: local, to: local + Math.max(0, precisionMs - 1) },
    compare,
    includes(value) {
      const after = compare(value);
      return after === 0 || (after > 0 && after < (value.offset === undefined ? precisionMs : lengthMs));
    },
  };
}

/** The time that a value holds as text or as a number. */
export function timeIn(value: string): WrittenTime | undefined {
  const time = readTime(value) ?? epochTime(value);
  return typeof time === "object" ? time : undefined;
}

/** Seconds, milliseconds, microseconds or nanoseconds since 1970, which differ in length from 2001 to 2286. */
function epochTime(digits: string): WrittenTime | undefined {
  const [, seconds, below = "", fraction = ""] = /^([1-9]\d{9})((?:\d{3}){0,3})(?:\.(\d+))?$/.exec(digits) ?? [];
  if (!seconds) return undefined;
  const nanos = (below + fraction).padEnd(9, "0");
  return {
    wallClock: Number(seconds + nanos.slice(0, 3)),
    nanos: Number(nanos.slice(3, 9)),
    offset: 0,
    precisionMs: 0,
  };
}

/** Completes a month or an hour, which may be the bound of a range: `2026-03`, `2026-03-04T10`. */
export const completeTime = (input: string): string =>
  input.replace(/^\d{4}-(?:0[1-9]|1[0-2])$/, "$&-01").replace(/^\d{4}-\d\d-\d\dT\d\d$/, "$&:00");
