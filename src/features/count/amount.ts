import { Decimal, type Decoded } from "../../core/values/decoded";
import { unwrap } from "../search/unwrap";

const NUMBER = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d{1,4}))?$/i;
/** Max digits of an amount, before and after its point. Every double has fewer. */
const MAX_DIGITS = 1_000;

/** An exact decimal number: `units` × 10^-`scale`. */
export class Amount {
  constructor(
    readonly units: bigint,
    readonly scale: number,
  ) {}

  plus(other: Amount): Amount {
    const scale = Math.max(this.scale, other.scale);
    return new Amount(this.unitsAt(scale) + other.unitsAt(scale), scale);
  }

  times(factor: number): Amount {
    return new Amount(this.units * BigInt(factor), this.scale);
  }

  /** The quotient, rounded half away from zero to `scale` digits after the point. */
  dividedBy(divisor: number, scale: number): Amount {
    const dividend = this.units * 10n ** BigInt(Math.max(0, scale - this.scale));
    const whole = BigInt(divisor) * 10n ** BigInt(Math.max(0, this.scale - scale));
    return new Amount((2n * dividend + (dividend < 0n ? -whole : whole)) / (2n * whole), scale);
  }

  isBelow(other: Amount): boolean {
    const scale = Math.max(this.scale, other.scale);
    return this.unitsAt(scale) < other.unitsAt(scale);
  }

  /** All digits, with the zeros at the end of the fraction and without an exponent. */
  toString(): string {
    const digits = `${this.units < 0n ? -this.units : this.units}`.padStart(this.scale + 1, "0");
    const whole = digits.slice(0, digits.length - this.scale);
    return `${this.units < 0n ? "-" : ""}${whole}${this.scale ? `.${digits.slice(whole.length)}` : ""}`;
  }

  /** The same text for all amounts of equal value. */
  normalized(): string {
    return this.scale ? this.toString().replace(/\.?0+$/, "") : this.toString();
  }

  private unitsAt(scale: number): bigint {
    return scale === this.scale ? this.units : this.units * 10n ** BigInt(scale - this.scale);
  }
}

/** A number, or text that is one. A double counts with the digits that it is shown with, so 0.1 + 0.2 is 0.3. */
export function parseAmount(wrapped: Decoded): Amount | undefined {
  const value = unwrap(wrapped);
  if (typeof value === "bigint") return new Amount(value, 0);
  const written = value instanceof Decimal ? value.digits : typeof value === "number" ? `${value}` : value;
  if (typeof written !== "string" || written.length > MAX_DIGITS) return undefined;
  const [, sign, whole, fraction = "", exponent = 0] = NUMBER.exec(written.trim()) ?? [];
  const scale = fraction.length - Number(exponent);
  if (whole === undefined || Math.abs(scale) > MAX_DIGITS) return undefined;
  return new Amount(BigInt(`${sign}${whole}${fraction}${"0".repeat(Math.max(0, -scale))}`), Math.max(0, scale));
}
