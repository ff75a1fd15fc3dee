/** The powers of ten whose product with a number of 32 bits is exact. */
const POWERS = Array.from({ length: 13 }, (_, exponent) => Number(`1e${exponent}`));

/**
 * A number of 32 bits as its writer wrote it, and as Java, Spark and Hive show it: 0.1 instead of the 0.10000000149011612
 * that these bits are as one of 64.
 */
export function shortFloat(value: number): number {
  // Whole numbers are short, and what is no number of 32 bits was shortened before.
  if (Number.isInteger(value) || Math.fround(value) !== value) return value;
  const wholeDigits = Math.floor(Math.log10(Math.abs(value))) + 1;
  for (let digits = 6; ; digits++) {
    const power = POWERS[digits - wholeDigits];
    // Rounding by way of text takes several times as long.
    const short = power
      ? (Math.sign(value) * Math.round(Math.abs(value) * power)) / power
      : Number(value.toPrecision(digits));
    if (digits === 9 || Math.fround(short) === value) return short;
  }
}
