// Points in time as programs store them.

import { text } from "../../../../core/text";
import { DAY_MS } from "../../../../core/time-units";
import type { Cell } from "./flat-value";

export const YEAR = 365 * DAY_MS;

const UNITS = [
  { id: "s", ms: 1_000, title: text("in seconds") },
  { id: "ms", ms: 1, title: text("in milliseconds") },
  { id: "us", ms: 1e-3, title: text("in microseconds") },
  { id: "ns", ms: 1e-6, title: text("in nanoseconds") },
] as const;

export type TimeUnit = (typeof UNITS)[number];

/** The unit in which a number is a time within ten years of now. */
export const findUnit = (amount: number, now: number): TimeUnit | undefined =>
  amount > 1e9 ? UNITS.find(({ ms }) => Math.abs(amount * ms - now) < 10 * YEAR) : undefined;

export const isDate = ({ type }: Cell): boolean => type === "date" || type === "dateText";

/** The number in a cell, or the milliseconds of its date; otherwise NaN. */
export function readAmount({ type, content }: Cell): number {
  if (type !== "dateText") return Number(content);
  // JavaScript reads a year after 9999 only with a sign and six digits.
  return Date.parse(`${content}`.replace(/^\+?(\d{5,6})/, (_, year: string) => `+${year.padStart(6, "0")}`));
}

/** Milliseconds since 1970; NaN if the cell holds no time. */
export function readTime(cell: Cell, now: number): number {
  const amount = readAmount(cell);
  return isDate(cell) ? amount : amount * (findUnit(amount, now)?.ms ?? Number.NaN);
}

export const isTime = (cell: Cell, now: number): boolean => !Number.isNaN(readTime(cell, now));
