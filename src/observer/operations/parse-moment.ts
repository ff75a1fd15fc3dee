import { halfWidth } from "../../core/input/punctuation";
import { DAY_MS, offsetAt, parseTime, type TimeZone } from "../../core/input/time";
import { inEnglish, type Text } from "../../core/text";
import { parseDuration } from "../../systems/kit/keys/ttl";
import { InvalidOption } from "./input";

/** Parses a time, a day or a duration ago into milliseconds since 1970, or returns the reason as `parseTime` does. */
export function parseMoment(typed: string, zone: TimeZone, now: number): number | Text {
  const input = halfWidth(typed).trim();
  if (input.toLowerCase() === "now") return now;
  const ago = /\p{L}/u.test(input) && parseDuration(input.replace(/^-|\s*ago$/gi, ""));
  if (typeof ago === "number") return now - ago;
  const daysAgo = ["today", "yesterday"].indexOf(input.toLowerCase());
  const day = new Date(now + offsetAt(now, zone) - daysAgo * DAY_MS).toISOString().slice(0, 10);
  return parseTime(daysAgo < 0 ? input : day, zone);
}

/** The first time with 13 digits. A smaller number could be a duration, or seconds since 1970. */
const MIN_TIME = 1e12;

/**
 * Parses the start of a period that lasts until now. The result is itself a valid input.
 * @param name the option as its user writes it
 */
export function parseSince(name: string, given: string | number, now: number): number {
  const since = parseMoment(`${given}`, undefined, now);
  if (typeof since !== "number")
    throw new InvalidOption(`${name} is not a duration with a unit, such as 15m, 1h or 1d, and ${inEnglish(since)}.`);
  if (since >= now) throw new InvalidOption(`${name} must be in the past. For the last hour, use 1h.`);
  return Math.max(MIN_TIME, since);
}
