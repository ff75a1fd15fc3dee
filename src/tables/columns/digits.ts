import type { DecimalMark } from "../../core/values/number-format";

const PLUS = 0x2b;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
/** 10^22 is the largest power of ten that a double holds exactly. */
const MAX_SCALE = 22;
/** The weight of `high`. Millions of such parts add up exactly in a double. */
export const LIMB = 1e9;
/** Max error of `double`, as a share of its size. */
export const DIGITS_ERROR = 2 ** -49;
/** A rounding that is closer than this to a tie is left to the exact path. */
const DOUBT = 1e-6;

export const POWERS = Float64Array.from({ length: MAX_SCALE + 1 }, (_, power) => Number(`1e${power}`));
const bits = new DataView(new ArrayBuffer(8));

/**
 * Reads numbers of up to 18 digits without an allocation. After a method returns true, the number is
 * (`high` × `LIMB` + `low`) × 10^-`scale`. False says only that it needs the general path.
 */
export class Digits {
  high = 0;
  low = 0;
  scale = 0;
  double = 0;

  /** the bytes before the fraction and between thousands */
  private readonly mark: number;
  private readonly separator: number;

  /** @param decimal absent: text has no separators between thousands */
  constructor(decimal?: DecimalMark) {
    this.mark = decimal === "comma" ? COMMA : POINT;
    this.separator = decimal ? COMMA + POINT - this.mark : -1;
  }

  /** Reads text such as `-12.50`, or `1.234,50` with a decimal comma. */
  readText(bytes: Uint8Array, start: number, end: number): boolean {
    const sign = bytes[start];
    const begin = sign === MINUS || sign === PLUS ? start + 1 : start;
    // The first 15 significant digits, and up to three more.
    let head = 0;
    let tail = 0;
    let tailDigits = 0;
    let point = -1;
    for (let at = begin; at < end; at++) {
      const digit = (bytes[at] as number) - ZERO;
      if (digit < 0 || digit > 9) {
        if (point >= 0 || at === begin) return false;
        if (digit === this.mark - ZERO) point = at;
        else if (digit !== this.separator - ZERO || !separatesThousands(bytes, begin, at, end)) return false;
      } else if (head < 1e14) head = head * 10 + digit;
      else if (++tailDigits > 3) return false;
      else tail = tail * 10 + digit;
    }
    const scale = point < 0 ? 0 : end - 1 - point;
    if (begin >= end || end - begin > 2 * MAX_SCALE || scale > MAX_SCALE || point === end - 1) return false;
    return this.setText(sign === MINUS ? -1 : 1, head, tail, tailDigits, scale);
  }

  /** Kept apart, so that `readText` is small enough to be inlined. */
  private setText(factor: number, head: number, tail: number, tailDigits: number, scale: number): true {
    const shift = POWERS[tailDigits] as number;
    const split = POWERS[9 - tailDigits] as number;
    const high = head < split ? 0 : Math.floor(head / split);
    this.high = factor * high;
    this.low = factor * ((head - high * split) * shift + tail);
    this.scale = scale;
    this.double = (factor * (head * shift + tail)) / (POWERS[scale] as number);
    return true;
  }

  /** Reads the double that is nearest to a number with `scale` digits after its point. */
  readScaled(double: number, scale: number): boolean {
    const units = Math.floor(double * (POWERS[scale] as number) + 0.5);
    return Math.abs(units) < 1e15 && this.set(double, units, 0, scale);
  }

  /** Reads the digits with which a double is shown: the fewest that identify it, and of those the nearest. */
  readDouble(double: number): boolean {
    const size = Math.abs(double);
    if (!(size < 1e15 && (size >= 1e-5 || size === 0))) return false;
    let scale = 20;
    while (size * (POWERS[scale] as number) >= 1e15) scale--;
    if (isWholeAt(double, scale)) {
      let shortest = 0;
      while (!isWholeAt(double, shortest)) shortest++;
      return this.readScaled(double, shortest);
    }
    bits.setFloat64(0, size);
    bits.setUint32(0, bits.getUint32(0) & 0x7ff00000);
    bits.setUint32(4, 0);
    const binade = bits.getFloat64(0);
    // Below a power of two, doubles are twice as dense.
    if (binade === size) return false;
    for (const last = scale + 2; ++scale <= last;) {
      const power = POWERS[scale] as number;
      const product = double * power;
      const whole = Math.round(product);
      const rest = product - whole + productError(double, power, product);
      const correction = Math.round(rest);
      const distance = Math.abs(rest - correction);
      const reach = binade * 2 ** -53 * power;
      if (distance > 0.5 - DOUBT || Math.abs(distance - reach) < DOUBT) return false;
      if (distance < reach) return this.set(double, whole, correction, scale);
    }
    return false;
  }

  private set(double: number, units: number, correction: number, scale: number): true {
    this.high = Math.trunc(units / LIMB);
    this.low = units - this.high * LIMB + correction;
    this.scale = scale;
    this.double = double;
    return true;
  }
}

const isDigit = (byte: number | undefined): boolean => (byte as number) >= ZERO && (byte as number) <= ZERO + 9;

/** Whether at most three digits are before a separator, without a leading zero, and exactly three behind it. */
const separatesThousands = (bytes: Uint8Array, begin: number, at: number, end: number): boolean =>
  bytes[begin] !== ZERO &&
  (at - begin <= 3 || bytes[at - 4] === bytes[at]) &&
  at + 4 <= end &&
  isDigit(bytes[at + 1]) &&
  isDigit(bytes[at + 2]) &&
  isDigit(bytes[at + 3]) &&
  (at + 4 === end || !isDigit(bytes[at + 4]));

const isWholeAt = (double: number, scale: number): boolean =>
  Math.floor(double * (POWERS[scale] as number) + 0.5) / (POWERS[scale] as number) === double;

/** What rounding took from a product, exactly (Dekker). */
function productError(one: number, other: number, product: number): number {
  const [oneHigh, otherHigh] = [upperHalf(one), upperHalf(other)];
  const [oneLow, otherLow] = [one - oneHigh, other - otherHigh];
  return oneHigh * otherHigh - product + oneHigh * otherLow + oneLow * otherHigh + oneLow * otherLow;
}

function upperHalf(double: number): number {
  const spread = double * (2 ** 27 + 1);
  return spread - (spread - double);
}
