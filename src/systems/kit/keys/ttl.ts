import { DURATION_UNITS, hasAmbiguousUnit, normalizeDuration } from "../../../core/input/duration";
import { duration, type Text, text } from "../../../core/text";
import { unusable } from "../edits";

/** @param ttl milliseconds; -1: never expires */
export const ttlText = (ttl: number): Text => (ttl < 0 ? text("no TTL") : text("TTL {0}", duration(ttl)));

/** The longest time to live, 1,000 years. Larger values might overflow when they are added to the server's time. */
const MAX_TTL_MS = 1_000 * 365 * 86_400_000;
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
const EXAMPLES = "90s, 10m, 1.5h, 3 days, 1h30m, 1500ms";

/**
 * The one syntax of typed durations: `90` (seconds), `1500ms`, `90s`, `10m`, `1.5h`, `3 days` or `1d12h`. Returns
 * whole milliseconds, or why the input is invalid.
 * @param examples for the message about invalid input
 */
export function parseDuration(typed: string, examples: string = EXAMPLES): number | Text {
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

/** A time to live: the milliseconds of a duration, or "none". Returns the reason if the input is invalid. */
export function parseTtl(typed: string): number | "none" | Text {
  if (typed.trim().toLowerCase() === "none") return "none";
  const ms = parseDuration(typed, `${EXAMPLES}, none`);
  return typeof ms === "number" ? checked(ms) : ms;
}

export const isTtl = (parsed: number | "none" | Text): parsed is number | "none" =>
  typeof parsed === "number" || parsed === "none";

/** Why a server cannot store a time to live of `ttl` milliseconds; undefined if it can. */
type TtlLimit = (ttl: number) => Text | undefined;

function parseWithin(typed: string, limit?: TtlLimit): number | "none" | Text {
  const parsed = parseTtl(typed);
  return (typeof parsed === "number" && limit?.(parsed)) || parsed;
}

/** `parseTtl` as the check of an input. */
export function ttlProblem(typed: string, limit?: TtlLimit): Text | undefined {
  const parsed = parseWithin(typed, limit);
  return isTtl(parsed) ? undefined : parsed;
}

/** Like `parseTtl`, but throws an "invalid" failure. */
export function requireTtl(typed: string, limit?: TtlLimit): number | "none" {
  const parsed = parseWithin(typed, limit);
  if (isTtl(parsed)) return parsed;
  throw unusable(typed, parsed);
}

function checked(ms: number): number | Text {
  if (ms <= 0) return text("The time to live must be greater than 0. To remove the key now, delete it.");
  return ms <= MAX_TTL_MS ? ms : text("The time to live can be at most 1,000 years.");
}
