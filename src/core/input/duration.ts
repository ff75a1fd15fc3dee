import { type Text, text } from "../text";
import { halfWidth } from "./punctuation";

/** The spellings of each unit, including those of the Chinese interface. Months and years have no fixed length. */
const SPELLINGS: Readonly<Record<string, RegExp>> = {
  ms: /^(msecs?|millis|milliseconds?|毫秒)$/,
  s: /^(secs?|seconds?|秒钟?)$/,
  min: /^(m|mins|minutes?|分钟?)$/,
  h: /^(hrs?|hours?|小时)$/,
  d: /^(days?|天)$/,
  w: /^(wks?|weeks?|周|星期)$/,
};

/** Milliseconds by the short name of a unit. */
export const DURATION_UNITS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
};

/** Rewrites a typed duration with short units and without spaces around them: `1 Day 12 hours` becomes `1d12h`. */
export const normalizeDuration = (typed: string): string =>
  halfWidth(typed)
    .trim()
    .toLowerCase()
    .replace(/\p{L}+/gu, (word) => Object.keys(SPELLINGS).find((unit) => SPELLINGS[unit]?.test(word)) ?? word)
    .replace(/(?<=\d)\s+(?=[a-z])|(?<=[a-z])\s+(?=\d)/g, "");

/** Whether a typed duration has the unit `M`, which is minutes in some programs and months in others. */
export const hasAmbiguousUnit = (typed: string): boolean => /\d\s*M(?![a-zA-Z])/.test(halfWidth(typed));

/**
 * The smallest number without a unit that could be a timestamp. As seconds it is 31 years; as a Unix time, which
 * EXPIREAT and Memcached take, it is in 2001.
 */
const MIN_TIMESTAMP = 1_000_000_000;

/** At most two decimals, since the point in 1.500 may be a thousands separator. */
const NUMBER = /\d+(?:\.\d{1,2})?/.source;
const SECONDS = new RegExp(`^${NUMBER}$`);
/** Sticky, so that the terms of a sum are matched without gaps. */
const TERM = new RegExp(`(${NUMBER})(${Object.keys(DURATION_UNITS).join("|")})`, "gy");
export const DURATION_EXAMPLES = "90s, 10m, 1.5h, 3 days, 1h30m, 1500ms";

/**
 * The one syntax of typed durations: `90` (seconds), `1500ms`, `90s`, `10m`, `1.5h`, `3 days` or `1d12h`. Returns
 * whole milliseconds, or why the input is invalid.
 * @param examples for the message about invalid input
 */
export function parseDuration(typed: string, examples: string = DURATION_EXAMPLES): number | Text {
  const input = normalizeDuration(typed);
  if (hasAmbiguousUnit(typed)) return text("“M” could mean minutes or months. Write 10m for minutes, or 30d for days.");
  if (SECONDS.test(input)) {
    if (Number(input) < MIN_TIMESTAMP) return Math.round(Number(input) * 1_000);
    return text("This could be a timestamp or a duration. Add a unit, as in {0}.", "90s, 10m, 2h, 7d");
  }
  if (input === "" || input.replace(TERM, "") !== "") return text("Enter a duration such as {0}.", examples);
  let sum = 0;
  for (const [, number, unit = ""] of input.matchAll(TERM)) sum += Number(number) * (DURATION_UNITS[unit] ?? 0);
  return Math.round(sum);
}
