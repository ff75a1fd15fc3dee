import { parseMoment } from "../../core/input/moment";
import { inEnglish } from "../../core/text";
import { InvalidOption } from "./input";

/** The first time with 13 digits. A smaller number could be a duration, or seconds since 1970. */
const MIN_TIME = 1e12;

/**
 * Parses the start of a period that lasts until now. The result is itself a valid input.
 * @param name The name of the option as its user writes it, for messages.
 */
export function parseSince(name: string, given: string | number, now: number): number {
  const since = parseMoment(`${given}`, undefined, now);
  if (typeof since !== "number")
    throw new InvalidOption(`${name} is not a duration with a unit, such as 15m, 1h or 1d, and ${inEnglish(since)}.`);
  if (since >= now) throw new InvalidOption(`${name} must be in the past. For the last hour, use 1h.`);
  return Math.max(MIN_TIME, since);
}
