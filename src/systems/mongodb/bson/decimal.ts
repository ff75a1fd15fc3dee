import { EXPONENT_ZERO, readDecimal128 } from "../../../core/binary/decimal128";

const MAX_EXPONENT = 6111;
const MAX_DIGITS = 34;
/** characters of a written number: the longest that fits has fewer */
const MAX_LENGTH = 7_000;
const INFINITY = 0x7800000000000000n;
const NAN = 0x7c00000000000000n;

/** The number as MongoDB's shells write it, from which `parseDecimal` makes the same bytes: `12.50`, `1E+3`, `NaN`. */
export function decimalText(bytes: Buffer): string {
  const read = readDecimal128(bytes);
  if (typeof read === "string") return read;
  const { sign, exponent } = read;
  const digits = read.digits.toString();
  const scientific = exponent + digits.length - 1;
  if (exponent > 0 || scientific < -6) {
    const fraction = digits.length > 1 ? `.${digits.slice(1)}` : "";
    return `${sign}${digits[0]}${fraction}E${scientific < 0 ? "" : "+"}${scientific}`;
  }
  if (exponent === 0) return sign + digits;
  const padded = digits.padStart(1 - exponent, "0");
  return `${sign}${padded.slice(0, exponent)}.${padded.slice(exponent)}`;
}

/** The 16 bytes of a number; undefined if it is none, or if it has more digits than fit. */
export function parseDecimal(written: string): Buffer | undefined {
  const special = /^([+-]?)(?:(inf(?:inity)?)|nan)$/i.exec(written);
  if (special) return encodeWords(special[2] ? INFINITY : NAN, 0n, special[1] === "-" && special[2] !== undefined);
  const [, sign, whole = "", fraction = "", power = "0"] =
    /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,9}))?$/i.exec(written) ?? [];
  if (sign === undefined || written.length > MAX_LENGTH) return undefined;
  let digits = (whole + fraction).replace(/^0+(?=\d)/, "");
  let exponent = Number(power) - fraction.length;
  if (digits === "0") exponent = Math.min(Math.max(exponent, -EXPONENT_ZERO), MAX_EXPONENT);
  for (; exponent > MAX_EXPONENT && digits.length < MAX_DIGITS; exponent--) digits += "0";
  while ((digits.length > MAX_DIGITS || exponent < -EXPONENT_ZERO) && /\d0$/.test(digits)) {
    digits = digits.slice(0, -1);
    exponent++;
  }
  if (digits.length > MAX_DIGITS || exponent < -EXPONENT_ZERO || exponent > MAX_EXPONENT) return undefined;
  const value = BigInt(digits);
  return encodeWords((BigInt(exponent + EXPONENT_ZERO) << 49n) | (value >> 64n), value, sign === "-");
}

function encodeWords(high: bigint, low: bigint, isNegative: boolean): Buffer {
  const bytes = Buffer.alloc(16);
  bytes.writeBigUInt64LE(BigInt.asUintN(64, low));
  bytes.writeBigUInt64LE(high | (isNegative ? 1n << 63n : 0n), 8);
  return bytes;
}
