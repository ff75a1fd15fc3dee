// Writes and reads the times that are selected in the histogram.
import { type Clock, moment } from "../format";
import type { Bound } from "../protocol/search";

/** With its offset, since a local time occurs twice when clocks go back. */
export function wallTime(time: number, utc: boolean): string {
  const behind = utc ? 0 : new Date(time).getTimezoneOffset() * 60_000;
  const offset = `${behind > 0 ? "-" : "+"}${new Date(Math.abs(behind)).toISOString().slice(11, 16)}`;
  return new Date(time - behind).toISOString().replace(/(\.000)?Z/, behind ? offset : "Z");
}

/** The time of a bound that `wallTime` has written. What the user types is parsed only by the host. */
export function readWallTime(bound: Bound): number | undefined {
  if (bound.kind !== "time") return undefined;
  const time = Date.parse(bound.at);
  return !Number.isNaN(time) && [true, false].some((utc) => wallTime(time, utc) === bound.at) ? time : undefined;
}

/** "14:00:00 – 14:02:00", with dates and milliseconds where they are needed. */
export function formatPeriod(from: number, to: number, clock: Clock): string {
  const fraction = (time: number) => (from % 1_000 || to % 1_000 ? new Date(time).toISOString().slice(-5, -1) : "");
  return `${moment(from, clock, Date.now())}${fraction(from)} – ${moment(to, clock, from)}${fraction(to)}`;
}
