import type { EntryStart } from "../../core/contract/entries";
import { parseMoment } from "../../core/input/moment";
import { parseNumber } from "../../core/input/number";
import { halfWidth } from "../../core/input/punctuation";
import type { TimeZone } from "../../core/input/time";
import { type Text, text } from "../../core/text";

/** Where to begin, or why the input is invalid. */
export type ParsedStart = { readonly start: EntryStart } | { readonly problem: Text };

export function parsePosition(input: string): ParsedStart {
  const typed = halfWidth(input).trim();
  // Rows show positions with thousands separators.
  if (/^(\d{1,15}|\d{1,3}(,\d{3}){1,4})$/.test(typed))
    return { start: { position: Number(typed.replaceAll(",", "")) } };
  return { problem: text("Enter a whole number from 0.") };
}

export function parseScore(input: string): ParsedStart {
  const score = parseNumber(input);
  return typeof score === "number" ? { start: { score } } : { problem: score };
}

export function parseStreamStart(input: string, zone: TimeZone, now = Date.now()): ParsedStart {
  const typed = halfWidth(input).trim();
  const isId = /^\d{1,20}(-\d{1,20})?$/.test(typed) && typed.split("-").every((part) => BigInt(part) < 2n ** 64n);
  if (isId) return { start: { id: typed } };
  const time = parseMoment(input, zone, now);
  if (typeof time === "number") return { start: { id: `${Math.max(0, time)}` } };
  return { problem: text("“{0}” {1}.", input, time) };
}
