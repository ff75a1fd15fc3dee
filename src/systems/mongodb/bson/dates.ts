import { getUserZone } from "../../../core/input/shown-zones";
import { readTypedTime, resolveInstant } from "../../../core/input/time";

const EXPORTED_TIME = /^[1-9]\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,3})?Z$/;
/** JavaScript's `toUTCString`, with which Mongoose logs dates, and its `toString`. */
const UTC_STRING = /^[A-Z][a-z]{2}, (\d\d?) (\w{3}) (\d{4} [\d:]+ GMT)$/;
const LOCAL_STRING = /^[A-Z][a-z]{2} (\w{3} \d\d) (\d{4} [\d:]+ GMT[+-]\d{4})(?: \(.*\))?$/;

/**
 * Milliseconds since 1970; undefined unless the text names exactly one instant.
 * @param defaultZone for a time without an offset. An ISO date without a time is always UTC, as in JavaScript.
 */
export function parseIsoDate(input: string, defaultZone: "utc" | "local"): number | undefined {
  // Exports have millions of times in this form. `Date.parse` accepts February 30, so the day is checked.
  const exported = EXPORTED_TIME.test(input) ? new Date(input) : undefined;
  if (exported?.getUTCDate() === Number(input.slice(8, 10))) return exported.getTime();
  const time = readTypedTime(input.replace(UTC_STRING, "$2 $1, $3").replace(LOCAL_STRING, "$1, $2"));
  if (typeof time !== "object") return undefined;
  const isLocal = defaultZone === "local" && !/^\d{4}-\d\d-\d\d$/.test(input);
  const instant = resolveInstant(time, isLocal ? getUserZone() : "UTC");
  return typeof instant === "number" ? instant : undefined;
}

/** Whether milliseconds could also be Unix seconds, yyyyMMdd or yyyyMMddHHmmss. */
export const isAmbiguousEpoch = (digits: string): boolean => /^(\d{10}|(19|20)\d{6}(\d{6})?)$/.test(digits);
