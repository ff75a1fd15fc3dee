import type { Interval } from "../../core/contract/constraint";
import {
  offsetAt,
  readTime,
  readTypedTime,
  resolveInstant,
  type TimeZone,
  type WrittenTime,
} from "../../core/input/time";
import { DAY_MS } from "../../core/time-units";

/** The time that a condition names. A value without a zone is taken to be in the zone of the search. */
export interface TimeOperand {
  /** bounds of the values that it includes or equals, in milliseconds since 1970; a value without a zone counts as UTC */
  readonly from: number;
  readonly to: number;
  /** Its digits after the milliseconds. */
  readonly nanos: number;
  /** The whole milliseconds that it includes, for values with a zone and for those without. */
  readonly instants: Interval<number>;
  readonly localTimes: Interval<number>;
  /** Negative if the value is earlier. */
  compare(value: WrittenTime): number;
  /** Whether the value is within the day, minute or second that was typed. */
  includes(value: WrittenTime): boolean;
}

/** Undefined unless the input is a time. */
export function timeOperand(input: string, zone: TimeZone): TimeOperand | undefined {
  const time = readTypedTime(input) ?? epochTime(input);
  if (typeof time !== "object") return undefined;
  const instant = resolveInstant(time, zone);
  if (typeof instant !== "number") return clockOperand(time, zone);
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
    nanos,
    instants: { from: instant, to: instant + Math.max(0, lengthMs - 1) },
    localTimes: { from: local, to: local + Math.max(0, precisionMs - 1) },
    compare,
    includes(value) {
      const after = compare(value);
      return after === 0 || (after > 0 && after < (value.offset === undefined ? precisionMs : lengthMs));
    },
  };
}

/**
 * A local time that a clock change skips or repeats. It is compared with what the clock shows, so a stored time without a
 * zone is found wherever the search runs, and an instant in both of the repeated hours.
 */
function clockOperand({ wallClock, nanos, precisionMs }: WrittenTime, zone: TimeZone): TimeOperand {
  const compare = (value: WrittenTime): number => {
    const instant = value.wallClock - (value.offset ?? 0);
    const shown = value.offset === undefined ? instant : instant + offsetAt(instant, zone);
    return shown - wallClock + (value.nanos - nanos) / 1e6;
  };
  const candidates = [-DAY_MS, DAY_MS].map((shift) => wallClock - offsetAt(wallClock + shift, zone));
  const rest = Math.max(0, precisionMs - 1);
  return {
    from: Math.min(wallClock, ...candidates),
    to: Math.max(wallClock, ...candidates) + precisionMs + 1,
    nanos,
    instants: { from: Math.min(...candidates), to: Math.max(...candidates) + rest },
    localTimes: { from: wallClock, to: wallClock + rest },
    compare,
    includes(value) {
      const after = compare(value);
      return after === 0 || (after > 0 && after < precisionMs);
    },
  };
}

/** Whether typed input is a time with an offset. */
export function namesInstant(input: string): boolean {
  const time = readTypedTime(input);
  return typeof time === "object" && time.offset !== undefined;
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
