import { text } from "../text";
import { DAY_MS } from "../time-units";

const TEN_YEARS_MS = 10 * 365 * DAY_MS;

/** The units in which programs count the time since 1970. */
const UNITS = [
  { id: "s", ms: 1_000, title: text("in seconds") },
  { id: "ms", ms: 1, title: text("in milliseconds") },
  { id: "us", ms: 1e-3, title: text("in microseconds") },
  { id: "ns", ms: 1e-6, title: text("in nanoseconds") },
] as const;

export type TimeUnit = (typeof UNITS)[number];

/** The unit in which a number is a time within ten years of now. */
export const findUnit = (amount: number, now: number): TimeUnit | undefined =>
  amount > 1e9 ? UNITS.find(({ ms }) => Math.abs(amount * ms - now) < TEN_YEARS_MS) : undefined;
