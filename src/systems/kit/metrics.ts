// What the sources of the Overview share.
import type { Missing } from "../../core/contract/lag";
import type { Counter, Gauge, HitRate, Totals } from "../../core/contract/overview";
import { type Failure, formatReason, isFailure, isUnanswered } from "../../core/failure";
import { type Text, text, verbatim } from "../../core/text";

/** A plain string is the name that the system's own tool has for a metric. */
type Note = Text | string;

const toText = (note: Note): Text => (typeof note === "string" ? verbatim(note) : note);

export const buildGauge = (
  id: string,
  label: Text,
  value: Gauge["value"],
  note: Note,
  unit: Gauge["unit"] = "count",
): Gauge => ({ id, label, value, note: toText(note), unit });

export const buildCounter = (id: string, label: Text, totals: Totals, note: Note): Counter => ({
  id,
  label,
  totals,
  note: toText(note),
  unit: "counter",
});

/** @param source the names that the system's own tool has for the two counters */
export const buildHitRate = (hits: Totals, misses: Totals, source: string): HitRate => ({
  id: "hitRate",
  label: text("Hit rate"),
  hits,
  misses,
  note: text("{0}, since the previous reading", source),
  unit: "hitRate",
});

export const parseTotal = (digits = ""): bigint | undefined => (/^\d{1,20}$/.test(digits) ? BigInt(digits) : undefined);

/** Undefined if any part is unknown, since the rest would pass for the whole. */
export function sumAll(parts: readonly (bigint | undefined)[]): bigint | undefined {
  return parts.every((part) => part !== undefined) ? parts.reduce((sum, part) => sum + part, 0n) : undefined;
}

/** For `catch`: a request that the server has refused only makes its metrics unknown. */
export function orRefusal(error: unknown): Failure {
  if (!isFailure(error) || isUnanswered(error) || error.code === "cancelled" || error.code === "authentication")
    throw error;
  return error;
}

/** The reasons of the results that are failures. */
export const listRefusals = (...results: readonly unknown[]): Missing[] =>
  results.filter(isFailure).map((failure) => ({ what: text("Some metrics"), why: formatReason(failure) }));
