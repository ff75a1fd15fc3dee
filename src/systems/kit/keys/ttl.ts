import { DURATION_EXAMPLES, parseDuration } from "../../../core/input/duration";
import { parseMoment } from "../../../core/input/moment";
import { findZoneDoubt, getUserZone } from "../../../core/input/shown-zones";
import { duration, type Text, text } from "../../../core/text";
import { unusable } from "../edits";

/** @param ttl milliseconds; -1: never expires */
export const ttlText = (ttl: number): Text => (ttl < 0 ? text("no TTL") : text("TTL {0}", duration(ttl)));

/** The longest time to live, 1,000 years. Larger values might overflow when they are added to the server's time. */
const MAX_TTL_MS = 1_000 * 365 * 86_400_000;

/** A time to live: the milliseconds of a duration or until a time, or "none". Returns the reason if the input is invalid. */
export function parseTtl(typed: string, now = Date.now()): number | "none" | Text {
  if (typed.trim().toLowerCase() === "none") return "none";
  const ms = parseDuration(typed, `${DURATION_EXAMPLES}, tomorrow 09:00, none`);
  if (typeof ms === "number") return checked(ms);
  // A bare number could be a duration in another unit, so it is not read as a Unix time.
  const end = Number.isNaN(Number(typed)) && parseMoment(typed, getUserZone() ?? "UTC", now);
  if (typeof end !== "number") return ms;
  const doubt = findZoneDoubt(typed, now);
  if (doubt) return doubt;
  return end > now ? checked(end - now) : text("That time has passed. For the next day, begin with “tomorrow”.");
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
