import { toDataView } from "../bytes";

/** A number of IEEE 754 in 128 bits is `digits` × 10^`exponent`; `NaN`, `Infinity` and `-Infinity` have no digits. */
export type Decimal128 = string | { readonly sign: "" | "-"; readonly digits: bigint; readonly exponent: number };

/** what the exponent is counted from */
export const EXPONENT_ZERO = 6176;

/** @param bytes 16, the lowest first */
export function readDecimal128(bytes: Uint8Array): Decimal128 {
  const view = toDataView(bytes);
  const [low, high] = [view.getBigUint64(0, true), view.getBigUint64(8, true)];
  const sign = high >> 63n ? "-" : "";
  const kind = (high >> 58n) & 31n;
  if (kind === 31n) return "NaN";
  if (kind === 30n) return `${sign}Infinity`;
  // The second form holds digits beyond what is allowed, and means 0.
  const isSecond = ((high >> 61n) & 3n) === 3n;
  const exponent = Number((high >> (isSecond ? 47n : 49n)) & 0x3fffn) - EXPONENT_ZERO;
  return { sign, digits: isSecond ? 0n : ((high & 0x1ffffffffffffn) << 64n) | low, exponent };
}
