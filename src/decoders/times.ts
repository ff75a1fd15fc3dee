import { Decimal } from "../core/decoded";

/** Dates and times as text by ISO 8601, exact to the nanosecond. Beyond the years that JavaScript knows: the number itself. */

const DAY = 86_400;

/** @param days since 1970-01-01 */
export const isoDate = (days: number | bigint): string => formatDay(Number(days)) ?? `${days} days since 1970-01-01`;

let last: { readonly day: number; readonly written: string } | undefined;

/** Undefined where JavaScript knows no such day. Times of a table mostly are of the same one. */
function formatDay(day: number): string | undefined {
  if (last?.day === day) return last.written;
  const date = new Date(day * DAY * 1_000);
  if (Number.isNaN(date.getTime())) return undefined;
  last = { day, written: date.toISOString().replace(/T.*/, "") };
  return last.written;
}

const TWO_DIGITS = Array.from({ length: 60 }, (_, number) => String(number).padStart(2, "0"));

/** @param seconds of a day */
function formatClock(seconds: number): string {
  const minutes = Math.floor(seconds / 60);
  return `${TWO_DIGITS[Math.floor(minutes / 60)]}:${TWO_DIGITS[minutes % 60]}:${TWO_DIGITS[seconds % 60]}`;
}

/**
 * A point in time, `2026-01-02T03:04:05.000006Z`; without the Z where it belongs to no time zone.
 * @param value since 1970, in units of 10^-digits seconds
 */
export function isoTime(value: number | bigint, digits: 0 | 3 | 6 | 9, zone: "Z" | "" = "Z"): string {
  const { seconds, fraction } = split(value, digits);
  const day = Math.floor(seconds / DAY);
  const date = formatDay(day);
  if (date === undefined) return `${value} × 10^-${digits} s since 1970`;
  return `${date}T${formatClock(seconds - day * DAY)}${fraction}${zone}`;
}

/** A time of day, `03:04:05.000006`. @param value since midnight, in units of 10^-digits seconds */
export function isoTimeOfDay(value: number | bigint, digits: 0 | 3 | 6 | 9): string {
  const { seconds, fraction } = split(value, digits);
  if (seconds < 0 || seconds >= DAY) return `${value} × 10^-${digits} s since midnight`;
  return formatClock(seconds) + fraction;
}

/** What a number stands for. `digits`: its unit is 10^-digits seconds. */
export type TimeType =
  | { readonly kind: "date" }
  | { readonly kind: "time" | "timestamp" | "local-timestamp"; readonly digits: 3 | 6 | 9 };

export function timeText(value: number | bigint, type: TimeType): string {
  if (type.kind === "date") return isoDate(value);
  if (type.kind === "time") return isoTimeOfDay(value, type.digits);
  return isoTime(value, type.digits, type.kind === "timestamp" ? "Z" : "");
}

/** The fraction is left out where it is zero, and has 3, 6 or 9 digits otherwise. */
function split(value: number | bigint, digits: number): { readonly seconds: number; readonly fraction: string } {
  if (typeof value === "bigint") {
    const unit = 10n ** BigInt(digits);
    const rest = ((value % unit) + unit) % unit;
    return { seconds: Number((value - rest) / unit), fraction: formatFraction(Number(rest), digits) };
  }
  const unit = 10 ** digits;
  // A division first would round up what is just below a whole second.
  const rest = ((value % unit) + unit) % unit;
  return { seconds: (value - rest) / unit, fraction: formatFraction(rest, digits) };
}

function formatFraction(rest: number, digits: number): string {
  if (rest === 0) return "";
  const fraction = rest.toString().padStart(digits, "0");
  return `.${digits === 3 ? fraction : fraction.padEnd(9, "0").replace(/(000)+$/, "")}`;
}

/** zeros that are written out at most: crafted bytes may ask for a thousand million */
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

/** bytes of a number that are counted out in decimal digits at most: more take seconds, and nobody reads them */
const MAX_NUMBER_BYTES = 4096;

/** A decimal by its unscaled number in two's complement; the bytes themselves where they are beyond all reason. */
export const decimalOfBytes = (unscaled: Uint8Array, scale: number): Decimal | Uint8Array =>
  unscaled.length <= MAX_NUMBER_BYTES ? new Decimal(decimalDigits(signedInteger(unscaled), scale)) : unscaled;

/** A whole number in two's complement, the highest byte first. */
export function signedInteger(bytes: Uint8Array): bigint {
  if (bytes.length === 0) return 0n;
  const value = BigInt(`0x${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex")}`);
  return BigInt.asIntN(bytes.length * 8, value);
}
