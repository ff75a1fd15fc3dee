import { text } from "../../core/text";
import type { Input } from "./json-input";
import { InputError } from "./problems";

/** The number `unscaled` × 10^-scale. */
export interface ScaledInteger {
  readonly unscaled: bigint;
  readonly scale: number;
}

/** A power of ten with millions of digits takes minutes. */
const MAX_DIGITS = 10_000;

/** Keeps the typed decimals: `1.50` has the scale 2. */
export function requireDecimal(input: Input): ScaledInteger {
  const typed = input.type === "number" && input.digits.length <= MAX_DIGITS ? input.digits : "";
  const [, whole, fraction = "", exponent = "0"] = /^(-?\d+)(?:\.(\d+))?(?:e([+-]?\d{1,9}))?$/i.exec(typed) ?? [];
  if (whole === undefined) throw new InputError(input, text("Expected a number."));
  return { unscaled: BigInt(whole + fraction), scale: fraction.length - Number(exponent) };
}

/** The unscaled number for a decimal type. Never rounds. */
export function requireUnscaled(input: Input, scale: number, precision = MAX_DIGITS): bigint {
  const typed = requireDecimal(input);
  if (typed.unscaled === 0n) return 0n;
  const shift = scale - typed.scale;
  const factor = 10n ** BigInt(Math.min(Math.abs(shift), MAX_DIGITS + 1));
  if (shift < 0 && typed.unscaled % factor !== 0n)
    throw new InputError(input, text("The number has more than {0} decimals.", scale));
  const unscaled = shift < 0 ? typed.unscaled / factor : typed.unscaled * factor;
  const maxDigits = Math.min(precision, MAX_DIGITS);
  if (digitCount(unscaled) <= maxDigits) return unscaled;
  throw new InputError(input, text("The number has more than {0} digits, including {1} decimals.", maxDigits, scale));
}

export const digitCount = (value: bigint): number => (value < 0n ? -value : value).toString().length;

/** Big-endian, in the fewest bytes that keep the sign, but at least `minSize`. */
export function twosComplement(value: bigint, minSize = 1): Uint8Array {
  const magnitude = value < 0n ? ~value : value;
  const size = Math.max(minSize, (magnitude.toString(2).length >> 3) + 1);
  const digits = BigInt.asUintN(size * 8, value).toString(16);
  return Buffer.from(digits.padStart(size * 2, "0"), "hex");
}
