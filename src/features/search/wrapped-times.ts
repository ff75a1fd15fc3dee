// The times and durations that Python and Jackson store as lists of numbers, in ISO 8601.
import type { Decoded } from "../../core/values/decoded";

const NANOS_PER_SECOND = 1_000_000_000n;

/** The nanoseconds in each of NumPy's units, by the number that pandas pickles. Before pandas 2, there is none. */
const PANDAS_UNITS = new Map<Decoded | undefined, bigint>([
  [7, NANOS_PER_SECOND],
  [8, 1_000_000n],
  [9, 1_000n],
  [10, 1n],
  [undefined, 1n],
]);

const isInteger = (value: Decoded | undefined): value is number | bigint =>
  typeof value === "bigint" || Number.isSafeInteger(value);

const formatFraction = (nanos: bigint | number): string => `.${`${nanos}`.padStart(9, "0")}`.replace(/\.?0+$/, "");

function formatDuration(nanos: bigint): string {
  const size = nanos < 0n ? -nanos : nanos;
  return `PT${nanos < 0n ? "-" : ""}${size / NANOS_PER_SECOND}${formatFraction(size % NANOS_PER_SECOND)}S`;
}

export function openTimeDelta([days, seconds, micros]: readonly Decoded[]): Decoded | undefined {
  if (!isInteger(days) || !isInteger(seconds) || !isInteger(micros)) return undefined;
  return formatDuration((BigInt(days) * 86_400n + BigInt(seconds)) * NANOS_PER_SECOND + BigInt(micros) * 1_000n);
}

function toNanos(amount: Decoded | undefined, unit: Decoded | undefined): bigint | undefined {
  const nanos = PANDAS_UNITS.get(unit);
  return nanos && isInteger(amount) ? BigInt(amount) * nanos : undefined;
}

export function openPandasTimedelta([amount, unit]: readonly Decoded[]): Decoded | undefined {
  const nanos = toNanos(amount, unit);
  return nanos === undefined ? undefined : formatDuration(nanos);
}

/** With a zone, the amount is an instant. Without one, it is a local time. */
export function openPandasTimestamp([amount, , zone, unit]: readonly Decoded[]): Decoded | undefined {
  const nanos = toNanos(amount, unit);
  if (nanos === undefined) return undefined;
  const fraction = ((nanos % NANOS_PER_SECOND) + NANOS_PER_SECOND) % NANOS_PER_SECOND;
  const second: string | null = new Date(Number((nanos - fraction) / 1_000_000n)).toJSON();
  return second?.replace(".000Z", `${formatFraction(fraction)}${zone === null ? "" : "Z"}`);
}

/** A LocalDate or LocalDateTime as Jackson writes it by default: `[2026, 3, 4, 10, 30]`. It drops zeros after the minute. */
export function openJacksonTime(parts: readonly Decoded[]): string | undefined {
  if (parts.length < 3 || !parts.every(isInteger)) return undefined;
  const [year, month, day, hour, minute = "00", second = "00"] = parts.map((part) => `${part}`.padStart(2, "0"));
  const date = `${year?.padStart(4, "0")}-${month}-${day}`;
  return hour === undefined ? date : `${date}T${hour}:${minute}:${second}${formatFraction(parts[6] ?? 0)}`;
}
