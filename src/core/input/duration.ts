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
