// Parsers of the values of flags. Each takes the flag as it was typed, for its error.

import type { ApiFieldCondition } from "../api";
import type { ImportFormat } from "../core/contract/transfer";
import { FORMAT_TITLES, isImportFormat } from "../core/edits/import-formats";
import { parseDuration } from "../core/input/duration";
import { halfWidth } from "../core/input/punctuation";
import { english, render } from "../core/text";
import { checkRuleId, type IgnoreEntry } from "../features/rules/policy";
import { DIGITS } from "../observer/operations/parse-position";
import { UsageError } from "./usage-error";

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
