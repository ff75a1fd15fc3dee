import { DAY_MS } from "../../core/input/time";
import { text } from "../../core/text";
import { type TimeType, timeText } from "../times";
import { requireInteger } from "./input-values";
import type { Input } from "./json-input";
import { InputError } from "./problems";

const DATE = /(?<date>(?:\d{4}|[+-]\d{6})-\d\d-\d\d)/.source;
const CLOCK = /(?<hours>[01]\d|2[0-3]):(?<minutes>[0-5]\d):(?<seconds>[0-5]\d)(?:\.(?<fraction>\d{1,9}))?/.source;
const ZONE = /(?<zone>Z|[+-](?:[01]\d|2[0-3]):[0-5]\d)/.source;

const PATTERNS: Readonly<Record<TimeType["kind"], RegExp>> = {
  date: new RegExp(`^${DATE}$`),
  time: new RegExp(`^${CLOCK}$`),
  timestamp: new RegExp(`^${DATE}T${CLOCK}${ZONE}$`),
  "local-timestamp": new RegExp(`^${DATE}T${CLOCK}$`),
};

/** The stored number for a date or time as `timeText` writes it. The number itself is accepted, too. */
export function requireTime(input: Input, type: TimeType, bits: 32 | 64): bigint {
  if (input.type === "number") return requireInteger(input, bits);
  const value = input.type === "string" ? parseTime(input.value, type) : undefined;
  if (value !== undefined && BigInt.asIntN(bits, value) === value) return value;
  throw invalidTime(input, type);
}

export function invalidTime(input: Input, type: TimeType): InputError {
  const example = JSON.stringify(timeExample(type, Date.UTC(2026, 0, 31, 13, 45, 30)));
  return new InputError(
    input,
    type.kind === "date"
      ? text("Expected a date such as {0}.", example)
      : text("Expected a time such as {0}, with at most {1} decimals.", example, type.digits),
  );
}

/** @param now milliseconds since 1970 */
export function timeExample(type: TimeType, now: number): string {
  if (type.kind === "date") return timeText(Math.floor(now / DAY_MS), type);
  const seconds = Math.floor((type.kind === "time" ? now % DAY_MS : now) / 1_000);
  return timeText(BigInt(seconds) * 10n ** BigInt(type.digits), type);
}

/** Undefined if the text is not such a time, or is more precise than the type. */
export function parseTime(typed: string, type: TimeType): bigint | undefined {
  // Values beyond the calendar are shown as their number and unit.
  const [count] = /^-?\d{1,30}(?= )/.exec(typed) ?? [];
  if (count) return timeText(BigInt(count), type) === typed ? BigInt(count) : undefined;
  const groups = PATTERNS[type.kind].exec(typed)?.groups;
  if (!groups) return undefined;
  const { date = "1970-01-01", hours, minutes, seconds, fraction = "", zone = "Z" } = groups;
  const midnight = new Date(`${date}T00:00:00Z`);
  // Date turns February 30 into a day in March.
  if (midnight.getUTCDate() !== Number(date.slice(-2))) return undefined;
  if (type.kind === "date") return BigInt(midnight.getTime() / DAY_MS);
  if (/[1-9]/.test(fraction.slice(type.digits))) return undefined;
  const offset = Date.parse(`1970-01-01T00:00:00${zone}`);
  const whole = (midnight.getTime() + offset) / 1_000 + Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds);
  return BigInt(whole) * 10n ** BigInt(type.digits) + BigInt(fraction.padEnd(type.digits, "0").slice(0, type.digits));
}
