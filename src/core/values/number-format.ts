// Numbers as delimited text writes them: `1,234.50` or `1.234,50`.

import type { ValueShape } from "../contract/search";
import type { Decoded } from "./decoded";

/** What precedes the fraction. The other mark, a space or an apostrophe may separate groups of digits. */
export type DecimalMark = "point" | "comma";

const MAX_LENGTH = 100;

/** The second form with a point is India's: `12,34,567`. */
const FORMATS: Readonly<Record<DecimalMark, RegExp>> = {
  point: /^[-+]?[1-9](?:\d{0,2}([,'’\p{Zs}])\d{3}(?:\1\d{3})*|\d?(?:,\d\d)+,\d{3})(?:\.\d+)?$/u,
  comma: /^[-+]?(?:[1-9]\d{0,2}([.'’\p{Zs}])\d{3}(?:\1\d{3})*(?:,\d+)?|\d*,\d+(?:[eE][-+]?\d+)?)$/u,
};

/**
 * A number of this format in the form `1234.50`. Any other value is returned as it is, so `12.5`, which has only one
 * meaning, stays a number in a file with a decimal comma.
 */
export function toPlainNumber<Cell extends Decoded>(cell: Cell, decimal: DecimalMark | undefined): Cell | string {
  if (!decimal || typeof cell !== "string") return cell;
  const written = cell.trim();
  if (written.length > MAX_LENGTH || !FORMATS[decimal].test(written)) return cell;
  return decimal === "point" ? written.replace(/[^-+\d.]/g, "") : written.replace(/[^-+\d,eE]/g, "").replace(",", ".");
}

/** Whether the value of a number depends on the decimal mark: `1.200`, `1,200`. */
export const isAmbiguousNumber = (written: string): boolean => /^[-+]?[1-9]\d{0,2}[.,]\d{3}$/.test(written);

/** Whether an item is a row of delimited text. */
export const isTextRow = (shape: ValueShape | undefined): boolean => shape === "padded" || shape === "padded-comma";

export const findDecimalMark = (shape: ValueShape | undefined): DecimalMark | undefined =>
  shape === "padded" ? "point" : shape === "padded-comma" ? "comma" : undefined;
