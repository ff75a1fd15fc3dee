import { duration, type Text, text } from "../../../core/text";
import { unusable } from "../edits";

/** @param ttl milliseconds; -1: never expires */
export const ttlText = (ttl: number): Text => (ttl < 0 ? text("no TTL") : text("TTL {0}", duration(ttl)));

const UNITS: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};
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
const TERM = new RegExp(`(${NUMBER})(ms|s|min|m|h|d)`, "gy");
const EXAMPLES = "90s, 10m, 1.5h, 7d, 1h30m, 1500ms";

/**
 * The one syntax of typed durations: `90` (seconds), `1500ms`, `90s`, `10m`, `1.5h`, `7d` or `1d12h`. Returns whole
 * milliseconds, or why the input is invalid.
 * @param examples for the message about invalid input
 */
export function parseDuration(typed: string, examples: string = EXAMPLES): number | Text {
  const input = typed
    .trim()
    .toLowerCase()
    .replace(/(?<=\d)\s+(?=[a-z])|(?<=[a-z])\s+(?=\d)/g, "");
  if (/\d\s*M(?![a-zA-Z])/.test(typed))
    return text("could mean minutes or months: write 10m for minutes, or 30d for days");
  if (SECONDS.test(input)) {
    if (Number(input) < MIN_TIMESTAMP) return Math.round(Number(input) * 1_000);
    return text("could be a timestamp or a duration: add a unit, as in {0}", "90s, 10m, 2h, 7d");
  }
  if (input === "" || input.replace(TERM, "") !== "") return text("must look like {0}", examples);
  let sum = 0;
  for (const [, number, unit = ""] of input.matchAll(TERM)) sum += Number(number) * (UNITS[unit] ?? 0);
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
  if (ms <= 0) return text("must be greater than 0; to remove the key now, delete it");
  return ms <= MAX_TTL_MS ? ms : text("is longer than 1,000 years");
}
