import { type Text, text } from "../text";
import { halfWidth } from "./punctuation";

/** Reads a typed double, including `inf` and `-inf`, or says why it is none. An integer is never rounded. */
export function parseNumber(input: string): number | Text {
  const typed = halfWidth(input).trim();
  if (/^[+-]?inf(inity)?$/i.test(typed)) return typed.startsWith("-") ? -Infinity : Infinity;
  const number = Number(typed);
  if (!/^[+-]?(\d+\.?\d*|\.\d+)(e[+-]?\d+)?$/i.test(typed) || !Number.isFinite(number))
    return text("Enter a number such as 42 or -1.5, without separators.");
  if (/^[+-]?\d+$/.test(typed) && BigInt(typed) !== BigInt(number))
    return text("Integers are exact only up to 2^53. To accept rounding, write it with an exponent, as in 1.23e18.");
  return number;
}
