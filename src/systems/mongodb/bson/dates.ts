import { readTypedTime, resolveInstant } from "../../../core/input/time";

const EXPORTED_TIME = /^[1-9]\d{3}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,3})?Z$/;

/**
 * Milliseconds since 1970; undefined unless the text names exactly one instant.
 * @param defaultZone for a time without an offset. An ISO date without a time is always UTC, as in JavaScript.
 */
export function parseIsoDate(input: string, defaultZone: "utc" | "local"): number | undefined {
  // Exports have millions of times in this form. `Date.parse` accepts February 30, so the day is checked.
  const exported = EXPORTED_TIME.test(input) ? new Date(input) : undefined;
  if (exported?.getUTCDate() === Number(input.slice(8, 10))) return exported.getTime();
  const time = readTypedTime(input);
  if (typeof time !== "object") return undefined;
  const isLocal = defaultZone === "local" && !/^\d{4}-\d\d-\d\d$/.test(input);
  const instant = resolveInstant(time, isLocal ? undefined : "UTC");
  return typeof instant === "number" ? instant : undefined;
}

/** Whether milliseconds could also be Unix seconds, yyyyMMdd or yyyyMMddHHmmss. */
export const isAmbiguousEpoch = (digits: string): boolean => /^(\d{10}|(19|20)\d{6}(\d{6})?)$/.test(digits);

/** `Date.now()`, plus or minus products of integers. */
export const RELATIVE_TIME = /Date\.now\(\s*\)((?:\s*[+-]\s*[1-9]\d{0,14}(?:\s*\*\s*[1-9]\d{0,14}){0,9}){0,9})/y;

/** @param terms the group of `RELATIVE_TIME`: `- 3600 * 1000` */
export function relativeTime(terms: string): bigint {
  const product = (term: string) => term.split("*").reduce((result, factor) => result * BigInt(factor), 1n);
  return terms
    .replace(/\s/g, "")
    .split(/(?=[+-])/)
    .reduce((sum, term) => sum + product(term), BigInt(Date.now()));
}
