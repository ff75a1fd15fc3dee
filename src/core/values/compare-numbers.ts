const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i;
/** Hashes and account IDs are often written as `0x…`, with far more digits than a double has. */
const RADIX_PREFIX = /^0[box]/i;
/** Converting a longer one would take too long. */
const MAX_RADIX_LENGTH = 10_000;

export const isNumber = (input: string): boolean => input.trim() !== "" && !Number.isNaN(Number(input));

/** Negative, zero or positive, exact at any number of digits. Both texts must pass `isNumber`. */
export function compareNumbers(one: string, other: string): number {
  if (Number(one) !== Number(other)) return Number(one) - Number(other);
  const [first, second] = [normalizeNumber(one), normalizeNumber(other)];
  // Both are beyond the range of a double, and `Infinity` is beyond all digits.
  if (!first || !second) return Math.sign(Number(one)) * (Number(!first) - Number(!second));
  if (first.sign !== second.sign) return first.sign - second.sign;
  return first.sign * (first.exponent - second.exponent || compareTexts(first.digits, second.digits));
}

export const compareTexts = (one: string, other: string): number => (one < other ? -1 : one > other ? 1 : 0);

/** Limits for the significant digits of `listSpellings`. Fewer occur everywhere, and more make too many spellings. */
const [MIN_SPELLED_DIGITS, MAX_SPELLED_DIGITS] = [4, 20];

/**
 * Texts of which one occurs in every spelling of a number, in lower case: its significant digits, with a point at any
 * place, and its digits in other bases. Undefined if they would not rule out much.
 */
export function listSpellings(number: string): readonly string[] | undefined {
  const { digits = "", exponent = 0 } = normalizeNumber(number) ?? {};
  const { length } = digits;
  if (length < MIN_SPELLED_DIGITS || length > MAX_SPELLED_DIGITS || exponent > MAX_SPELLED_DIGITS) return undefined;
  const pointed = Array.from(digits, (_, at) => (at ? `${digits.slice(0, at)}.${digits.slice(at)}` : digits));
  if (exponent < length) return pointed;
  const integer = BigInt(digits.padEnd(exponent, "0"));
  return [...pointed, ...[16, 8, 2].map((radix) => integer.toString(radix))];
}

/** A number as sign × 0.digits × 10^exponent. */
export function normalizeNumber(number: string): { sign: number; exponent: number; digits: string } | undefined {
  const written = number.trim();
  const decimal = RADIX_PREFIX.test(written) && written.length <= MAX_RADIX_LENGTH ? `${BigInt(written)}` : written;
  const [, sign, whole, fraction = "", exponent = 0] = DECIMAL.exec(decimal) ?? [];
  if (whole === undefined) return undefined;
  const significant = /[1-9](?:\d*[1-9])?/.exec(whole + fraction);
  if (!significant) return { sign: 0, exponent: 0, digits: "" };
  return {
    sign: sign === "-" ? -1 : 1,
    exponent: whole.length - significant.index + Number(exponent),
    digits: significant[0],
  };
}
