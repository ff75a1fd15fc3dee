// Parsers of the values of flags. Each takes the flag as it was typed, for its error.

import type { ApiFieldCondition, ApiPosition } from "../api";
import type { ImportFormat } from "../core/contract/transfer";
import { FORMAT_TITLES, isImportFormat } from "../core/edits/import-formats";
import { parseDuration } from "../core/input/duration";
import { parseMoment } from "../core/input/moment";
import { halfWidth } from "../core/input/punctuation";
import { offsetAt, type TimeZone } from "../core/input/time";
import { english, render } from "../core/text";
import { checkRuleId, type IgnoreEntry } from "../features/rules/policy";
import { UsageError } from "./usage-error";

const DIGITS = /^(\d+|\d{1,3}(,\d{3})+)$/;
/** A longer number without `offset:` could be a date, or seconds since 1970. */
const MAX_BARE_OFFSET_DIGITS = 7;

export function parseCount(flag: string, typed: string): number {
  const digits = halfWidth(typed).trim();
  if (DIGITS.test(digits)) return Number(digits.replaceAll(",", ""));
  throw new UsageError(`${flag} must be a whole number.`);
}

/** Splits at commas. `\,` is a comma in a name. */
export function parseList(flag: string, typed: string): readonly string[] {
  const items = typed.split(/(?<!\\),/).map((item) => item.replaceAll("\\,", ",").trim());
  if (items.includes("")) throw new UsageError(`${flag} has an empty name.`);
  return items;
}

/** @returns milliseconds */
export function parseTimeSpan(flag: string, typed: string, max: { ms: number; text: string }): number {
  const ms = parseDuration(typed, "30s, 2m, 1m30s");
  if (typeof ms !== "number") throw new UsageError(`${flag}: ${render(ms, english())}`);
  if (ms < 1 || ms > max.ms) throw new UsageError(`${flag} must be from 1ms to ${max.text}.`);
  return ms;
}

/** `FIELD=VALUE` or `FIELD~TEXT`. The search compares values as text, so only null needs a type. */
export function parseCondition(flag: string, typed: string): ApiFieldCondition {
  const [, field, operator, spaced = ""] = /^\s*([^=~<>!]*[^=~<>!\s])(\s+[=~]\s*|[=~])(?!=)(.*)$/s.exec(typed) ?? [];
  if (!field)
    throw new UsageError(`${flag} must be FIELD=VALUE or FIELD~TEXT. For other comparisons, use --expression.`);
  return operator?.trim() === "~" ? { field, contains: spaced } : { field, equals: parseScalar(spaced) };
}

/** A constant, or a number in its shortest form. `007` and `1.10` stay text, since their spelling may matter. */
function parseScalar(typed: string): string | number | boolean | null {
  if (/^(?:null|true|false)$/.test(typed)) return JSON.parse(typed);
  return /^-?\d/.test(typed) && `${Number(typed)}` === typed ? Number(typed) : typed;
}

export function checkTimeZone(zone: TimeZone): TimeZone {
  try {
    offsetAt(0, zone);
    return zone;
  } catch {
    throw new UsageError("--time-zone must be the name of a zone, such as UTC or Asia/Shanghai.");
  }
}

/** The choices of the Search panel's range: a time, a day, a duration ago, an offset, or a group's committed offset. */
export function parsePosition(flag: string, typed: string, zone: TimeZone, now: number): ApiPosition {
  const [, group] = /^group:(.+)$/s.exec(typed) ?? [];
  if (group) return { group };
  const input = halfWidth(typed).trim();
  const number = input.replace(/^offset:/, "");
  if (DIGITS.test(number) && (number !== input || number.length <= MAX_BARE_OFFSET_DIGITS || number.includes(","))) {
    const offset = BigInt(number.replaceAll(",", ""));
    if (offset < 2n ** 63n) return { offset };
  }
  const [, idTime] = /^(\d{13})-\d+$/.exec(input) ?? [];
  if (idTime) throw new UsageError(`${flag} takes the time of a stream ID, without its sequence number: ${idTime}.`);
  const time = parseMoment(input, zone, now);
  if (typeof time === "number") return time;
  const others = "Other positions look like offset:1042 or group:billing.";
  throw new UsageError(`${flag} “${typed}” ${render(time, english())}. ${others}`);
}

export function parseImportFormat(typed: string | undefined): ImportFormat | undefined {
  if (typed === undefined || isImportFormat(typed)) return typed;
  throw new UsageError(`--as must be one of ${Object.keys(FORMAT_TITLES).join(", ")}.`);
}

/** Reads `RULE[:SUBJECT]`. The subject may have colons and commas of its own. */
export function parseIgnore(value: string): IgnoreEntry {
  const [, rule = "", subject] = /^([^:]*)(?::(.*))?$/s.exec(value) ?? [];
  const problem = checkRuleId(rule);
  if (problem) throw new UsageError(`--ignore needs a rule. ${render(problem, english())}`);
  if (subject?.trim() === "")
    throw new UsageError("--ignore needs a subject after the colon. Without the colon, it ignores the whole rule.");
  return { rule, subject, reason: "--ignore" };
}
