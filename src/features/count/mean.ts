import { type Amount, parseAmount } from "./amount";

/** The significant digits of a mean, which a double holds without loss. */
const DIGITS = 15;
/** A table shows a mean with this many more decimals than its sum, and with at least this many significant digits. */
const SHOWN = { moreDecimals: 2, digits: 3 };

/** The mean of `numbers` numbers as decimal text. It is exact to the decimals that a table shows. */
export function formatMean(sum: Amount, numbers: number): string {
  // The quotient has at most as many zeros after its point as the divisor has digits.
  const precise = sum.dividedBy(numbers, sum.scale + `${numbers}`.length + DIGITS);
  const scale = Math.max(sum.scale + SHOWN.moreDecimals, findScale(precise, DIGITS));
  return dropZeros(sum.dividedBy(numbers, scale), sum.scale);
}

/** A group's mean with the digits that a table has room for. */
export function shortenMean(group: { readonly sum?: string; readonly mean?: string }): string | undefined {
  const sum = parseAmount(group.sum ?? null);
  const mean = parseAmount(group.mean ?? null);
  if (!sum || !mean) return undefined;
  const scale = sum.scale + SHOWN.moreDecimals;
  return dropZeros(mean.dividedBy(1, Math.max(scale, findScale(mean, SHOWN.digits))), scale);
}

/** The decimals with which an amount has this many significant digits. */
const findScale = ({ units, scale }: Amount, digits: number): number =>
  units === 0n ? 0 : scale + digits - `${units < 0n ? -units : units}`.length;

function dropZeros(amount: Amount, minScale: number): string {
  const written = `${amount}`;
  const firstOptional = written.length - (amount.scale - minScale);
  let end = written.length;
  while (end > firstOptional && written[end - 1] === "0") end--;
  return written.slice(0, written[end - 1] === "." ? end - 1 : end);
}
