// Formats dates and times in ISO 8601, exact to the nanosecond. Beyond JavaScript's years, the number itself is shown.

import { Decimal } from "../core/values/decoded";

const DAY = 86_400;
/** The units in a second, by the number of digits in the fraction. */
const UNITS = { 0: 1, 3: 1e3, 6: 1e6, 9: 1e9 };

type Digits = keyof typeof UNITS;

/** Formats a number of days since 1970-01-01 as a date. */
export const isoDate = (days: number | bigint): string => formatDay(Number(days)) ?? `${days} days since 1970-01-01`;

/** Formatted days, by their low bits. A table seldom spans more than these eleven years. */
const knownDays: ({ readonly day: number; readonly written: string } | undefined)[] = new Array(4096);

/** Formats a day since 1970. Returns undefined if it is beyond the range of `Date`. */
function formatDay(day: number): string | undefined {
  const slot = day & (knownDays.length - 1);
  const known = knownDays[slot];
  if (known?.day === day) return known.written;
  const date = new Date(day * DAY * 1_000);
  if (Number.isNaN(date.getTime())) return undefined;
  const written = date.toISOString().replace(/T.*/, "");
  knownDays[slot] = { day, written };
  return written;
}

const TWO_DIGITS = Array.from({ length: 60 }, (_, number) => String(number).padStart(2, "0"));

/** Formats the seconds since midnight as `03:04:05`. */
function formatClock(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  return `${TWO_DIGITS[Math.floor(minutes / 60)]}:${TWO_DIGITS[minutes % 60]}:${TWO_DIGITS[seconds % 60]}`;
}

/**
 * Formats a time as `2026-01-02T03:04:05.000006Z`. A time without a zone has no Z.
 * @param value The time since 1970, in units of 10^-digits seconds.
 */
export function isoTime(value: number | bigint, digits: Digits, zone: "Z" | "" = "Z"): string {
  const { seconds, fraction } = split(value, digits);
  const day = Math.floor(seconds / DAY);
  const date = formatDay(day);
  if (date === undefined) return `${value} × 10^-${digits} s since 1970`;
  return `${date}T${formatClock(seconds - day * DAY)}${fraction}${zone}`;
}

/**
 * Formats a time of day as `03:04:05.000006`.
 * @param value The time since midnight, in units of 10^-digits seconds.
 */
export function isoTimeOfDay(value: number | bigint, digits: Digits): string {
  const { seconds, fraction } = split(value, digits);
  if (seconds < 0 || seconds >= DAY) return `${value} × 10^-${digits} s since midnight`;
  return formatClock(seconds) + fraction;
}

/** The kind of date or time that a number stands for. The unit of a time is 10^-digits seconds. */
export type TimeType =
  { readonly kind: "date" } | { readonly kind: "time" | "timestamp" | "local-timestamp"; readonly digits: 3 | 6 | 9 };

export function timeText(value: number | bigint, type: TimeType): string {
  if (type.kind === "date") return isoDate(value);
  if (type.kind === "time") return isoTimeOfDay(value, type.digits);
  return isoTime(value, type.digits, type.kind === "timestamp" ? "Z" : "");
}

/** Splits a time into seconds and their fraction, which is empty if it is zero, and otherwise has 3, 6 or 9 digits. */
function split(value: number | bigint, digits: Digits): { readonly seconds: number; readonly fraction: string } {
  const unit = UNITS[digits];
  const number = Number(value);
  if (typeof value === "bigint" && !Number.isSafeInteger(number)) {
    const big = BigInt(unit);
    const rest = ((value % big) + big) % big;
    return { seconds: Number((value - rest) / big), fraction: formatFraction(Number(rest), digits) };
  }
  // A division first would round up what is just below a whole second.
  const remainder = number % unit;
  const borrowed = remainder < 0 ? 1 : 0;
  return {
    seconds: (number - remainder) / unit - borrowed,
    fraction: formatFraction(remainder + borrowed * unit, digits),
  };
}

function formatFraction(rest: number, digits: number): string {
  if (rest === 0) return "";
  return rest % 1_000 === 0 ? formatFraction(rest / 1_000, digits - 3) : `.${`${rest}`.padStart(digits, "0")}`;
}

/** The most zeros that are written out, since crafted bytes may ask for a billion. */
const MAX_ZEROS = 100;

/** The digits of `unscaled` × 10^-scale, as JSON writes them: `-0.01` for -1 and 2, `5e-300` for 5 and 300. */
export function decimalDigits(unscaled: number | bigint, scale: number): string {
  const integer = unscaled.toString();
  if (scale === 0 || integer === "0") return scale > 0 && scale <= MAX_ZEROS ? `0.${"0".repeat(scale)}` : integer;
  if (scale < -MAX_ZEROS || scale > integer.length + MAX_ZEROS) return `${integer}e${-scale}`;
  if (scale < 0) return `${integer}${"0".repeat(-scale)}`;
  const sign = integer.startsWith("-") ? "-" : "";
  const digits = integer.slice(sign.length).padStart(scale + 1, "0");
  return `${sign}${digits.slice(0, -scale)}.${digits.slice(-scale)}`;
}

/**
 * The largest number that is converted to decimal digits. A larger one can take seconds.
 * @limit Decoded values | A binary decimal | {count} bytes
 */
const MAX_NUMBER_BYTES = 4096;

/** Reads a decimal from its unscaled number in two's complement. Returns the bytes themselves if they are too many. */
export const decimalOfBytes = (unscaled: Uint8Array, scale: number): Decimal | Uint8Array =>
  unscaled.length <= MAX_NUMBER_BYTES
    ? new Decimal(decimalDigits(readSafeInteger(unscaled) ?? signedInteger(unscaled), scale))
    : unscaled;

/** Like `signedInteger`, and much faster. Undefined if a `number` might not be exact. */
function readSafeInteger(bytes: Uint8Array): number | undefined {
  let value = ((bytes[0] ?? 0) << 24) >> 24;
  for (let at = 1; at < bytes.length; at++) value = value * 256 + (bytes[at] as number);
  return Number.isSafeInteger(value) ? value : undefined;
}

/** Reads a big-endian integer in two's complement. */
export function signedInteger(bytes: Uint8Array): bigint {
  if (bytes.length === 0) return 0n;
  const value = BigInt(`0x${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex")}`);
  return BigInt.asIntN(bytes.length * 8, value);
}
