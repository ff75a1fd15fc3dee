// The one parser of the fields and flags that take a time. It adds the forms that depend on the present to those of `time.ts`.

import { type Text, text } from "../text";
import { DAY_MS } from "../time-units";
import { parseDuration } from "./duration";
import { halfWidth } from "./punctuation";
import { offsetAt, parseTime, readTypedTime, type TimeZone } from "./time";
import { TIME_EXAMPLES } from "./time-examples";

export const TIME_HELP: Text = text("A time such as {0}.", TIME_EXAMPLES);

const NOW = /^(now|现在)$/i;
const AGO = /^-|\s*(ago|前)$/gi;
/** Matches the name of a day, or the start of a time of day that has none. */
const DAY = /^(?:today|今天|(yesterday|昨天)|(tomorrow|明天)|(?=(?:[上下]午\s?)?\d\d?:\d\d))\s*/i;
/** Matches a time as a narrow column shows it: `03-04 10:30:15`. */
const WITHOUT_YEAR = /^\d\d-\d\d\s\d\d?:\d\d/;
const IN_A_LEAP_YEAR = Date.UTC(2000, 5);

/**
 * Parses a date, a duration ago, a day's name or a time of day into milliseconds since 1970, or returns the reason as
 * `parseTime` does. A time of day is today's even if that is still to come, so that `17:00` to `18:00` is a range at 17:30.
 */
export function parseMoment(typed: string, zone: TimeZone, now: number): number | Text {
  const input = halfWidth(typed).trim();
  if (NOW.test(input)) return now;
  // A number without a unit may be an offset or a Unix time.
  const ago = /\p{L}/u.test(input) && parseDuration(input.replace(AGO, ""));
  return typeof ago === "number"
    ? now - ago
    : parseTime(addDate(addYear(input, zone, now), zone, now), zone, TIME_EXAMPLES);
}

/** Whether the input is a time whose meaning depends on when it is parsed. */
export const isRelativeTime = (typed: string): boolean =>
  typeof parseMoment(typed, "UTC", IN_A_LEAP_YEAR) === "number" && typeof parseTime(typed, "UTC") !== "number";

export const lacksYear = (input: string): boolean => WITHOUT_YEAR.test(input);

/** Writes `03-04 10:30` with the current year, the only one that a column leaves out. Other input is returned as it is. */
export const addYear = (input: string, zone: TimeZone, now: number): string =>
  lacksYear(input) ? `${new Date(now + offsetAt(now, zone)).getUTCFullYear()}-${input}` : input;

/** Writes `yesterday 17:25` or `17:25` with its date. Other input is returned as it is. */
function addDate(input: string, zone: TimeZone, now: number): string {
  const [day, yesterday, tomorrow] = DAY.exec(input) ?? [];
  if (day === undefined) return input;
  const onDayOf = (wallClock: number) => `${new Date(wallClock).toISOString().slice(0, 10)} ${input.slice(day.length)}`;
  // `17:25Z` is on today's date in UTC, which may differ from the local one.
  const written = readTypedTime(onDayOf(now));
  const offset = (typeof written === "object" ? written.offset : undefined) ?? offsetAt(now, zone);
  return onDayOf(now + offset + (yesterday ? -DAY_MS : tomorrow ? DAY_MS : 0));
}
