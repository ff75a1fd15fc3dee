// Durations and times of day, which are shown as text but ordered by value. A time of day is its duration since midnight.
import { DURATION_UNITS, normalizeDuration } from "../input/duration";

export interface Duration {
  /** Months are kept apart, because they have no fixed length. A day counts as 24 hours. */
  readonly months: bigint;
  readonly nanos: bigint;
  /** The nanoseconds that a time of day stands for: `09:30` is a whole minute. 1 for all others. */
  readonly precision: bigint;
}

const MAX_LENGTH = 100;
const SECOND = 1_000_000_000n;
const [MINUTE, HOUR, DAY] = [60n * SECOND, 3_600n * SECOND, 86_400n * SECOND];

const NANOS: ReadonlyMap<string, bigint> = new Map([
  ...Object.entries(DURATION_UNITS).map(([unit, ms]) => [unit, BigInt(ms) * 1_000_000n] as const),
  ["us", 1_000n],
  ["ns", 1n],
]);
const MONTHS: ReadonlyMap<string, bigint> = new Map([
  ...["y", "year", "years"].map((unit) => [unit, 12n] as const),
  ...["mo", "month", "months"].map((unit) => [unit, 1n] as const),
]);

const CLOCK = /(?:^|,? )(\d+):([0-5]\d)(?::([0-5]\d(?:\.\d{1,9})?))?(?: ?([AP])M)?$/i;
const ISO = /^P(?=.*\d)(?:(\d+)Y)?(?:(\d+)M)?(?:(\d+)W)?(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(-?[\d.]+)S)?)?$/;
const ISO_UNITS = ["y", "mo", "w", "d", "h", "min", "s"];
const PART = /(-?\d+(?:\.\d{1,9})?)([a-z]+)/gy;

/** Reads `09:30`, `9:30:32.5 PM`, `1h30m`, `2 days 01:30:00` or `PT1.5S`. Undefined for other text. */
export function readDuration(written: string): Duration | undefined {
  if (written.length > MAX_LENGTH || !/^-?(?:\d+(?:\.\d+)? ?[:\p{L}]|P[\dT])/u.test(written)) return undefined;
  const unsigned = written.replace(/^-/, "");
  const [clock = "", hours, minutes = 0, seconds, half] = CLOCK.exec(unsigned) ?? [];
  const iso = ISO.exec(unsigned);
  const units = iso
    ? ISO_UNITS.map((unit, at) => (iso[at + 1] ? `${iso[at + 1]}${unit}` : "")).join("")
    : unsigned.slice(0, unsigned.length - clock.length);
  // `5M` may be months or millions, and `12D` is rather a seat.
  const sum = /[A-Z]/.test(units) ? undefined : sumParts(normalizeDuration(units));
  if (!sum || (half && Number(hours) > 12)) return undefined;
  const hour = half ? (BigInt(hours ?? 0) % 12n) + (half.toUpperCase() === "P" ? 12n : 0n) : BigInt(hours ?? 0);
  const nanos = sum.nanos + hour * HOUR + BigInt(minutes) * MINUTE + multiply(seconds ?? "0", SECOND);
  const sign = unsigned === written ? 1n : -1n;
  const precision = clock !== written || seconds?.includes(".") ? 1n : seconds ? SECOND : MINUTE;
  return { months: sign * sum.months, nanos: sign * nanos, precision };
}

function sumParts(parts: string): Pick<Duration, "months" | "nanos"> | undefined {
  let [months, nanos, length] = [0n, 0n, 0];
  for (const [part, amount = "", unit = ""] of parts.matchAll(PART)) {
    const [inMonths, inNanos] = [MONTHS.get(unit), NANOS.get(unit)];
    if (inNanos) nanos += multiply(amount, inNanos);
    else if (inMonths && !amount.includes(".")) months += BigInt(amount) * inMonths;
    else return undefined;
    length += part.length;
  }
  return length === parts.length ? { months, nanos } : undefined;
}

function multiply(decimal: string, unit: bigint): bigint {
  const [whole, fraction = ""] = decimal.split(".");
  return (BigInt(`${whole}${fraction}`) * unit) / 10n ** BigInt(fraction.length);
}

/** Negative if the first is shorter. Undefined if that depends on the length of a month, as for `1mo` and `30d`. */
export function compareDurations(one: Duration, other: Duration): number | undefined {
  const [months, nanos] = [one.months - other.months, one.nanos - other.nanos];
  const [ifShort, ifLong] = [28n, 31n].map((days) => Math.sign(Number(months * days * DAY + nanos)));
  return ifShort === ifLong ? ifShort : undefined;
}

/** The seconds of a duration, for sorting. A month counts as 30 days, as it does in SQL. */
export function approximateDuration(written: string): number | undefined {
  const duration = readDuration(written);
  return duration && Number(duration.months * 30n * DAY + duration.nanos) / Number(SECOND);
}

/** Whether a text is the wanted duration, or a time of day within the minute or second that was typed. */
export function isWithin(wanted: Duration, written: string): boolean {
  const value = readDuration(written);
  return (
    value?.months === wanted.months && value.nanos >= wanted.nanos && value.nanos < wanted.nanos + wanted.precision
  );
}
