// Points in time as programs store them.

import { DAY_MS } from "../../../../core/time-units";
import { findUnit } from "../../../../core/values/epoch-units";
import type { Cell } from "./flat-value";

export const YEAR = 365 * DAY_MS;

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
