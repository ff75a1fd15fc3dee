import { type Text, text } from "../../core/text";
import { shortFloat } from "../short-float";
import { requireFloat } from "./input-values";
import type { Input } from "./json-input";
import type { Problems } from "./problems";

/** Like `requireFloat`, with a warning if the type cannot hold the typed digits. */
export function readFloat(input: Input, bits: 32 | 64, problems: Problems): number {
  const value = requireFloat(input, bits);
  const warning = input.type === "number" ? describeRounding(input.digits, bits) : undefined;
  if (warning) problems.warn(input, warning);
  return value;
}

/** The most digits that `toPrecision` writes. */
const MAX_PRECISION = 100;

/**
 * Warns that a number is rounded. Returns undefined if the nearest float or double is printed with the typed digits, as
 * 0.1 is.
 */
export function describeRounding(typed: string, bits: 32 | 64): Text | undefined {
  const value = bits === 32 ? Math.fround(Number(typed)) : Number(typed);
  const wanted = normalize(typed);
  // The zeros at the end of an integer count: 16777217000 is not 16777217024.
  const precision = /^-?\d+$/.test(typed) ? wanted.exponent : wanted.digits.length;
  const printed = [String(value), value.toPrecision(Math.min(Math.max(precision, 1), MAX_PRECISION))].map(normalize);
  if (printed.some(({ digits, exponent }) => digits === wanted.digits && exponent === wanted.exponent))
    return undefined;
  const [nearest, type] = bits === 32 ? [shortFloat(value), "float"] : [value, "double"];
  return text("The number is rounded to {0}, the nearest {1}.", String(nearest), type);
}

/** The magnitude of a number as 0.`digits` × 10^`exponent`, without zeros at either end of the digits. */
function normalize(number: string): { readonly digits: string; readonly exponent: number } {
  const [, whole = "", fraction = "", power = "0"] = /^-?(\d*)(?:\.(\d*))?(?:e(.*))?$/i.exec(number) ?? [];
  const all = whole + fraction;
  const start = all.search(/[1-9]/);
  if (start < 0) return { digits: "", exponent: 0 };
  let end = all.length;
  while (all[end - 1] === "0") end--;
  return { digits: all.slice(start, end), exponent: whole.length - start + Number(power) };
}
