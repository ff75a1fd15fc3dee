// The ordered types, each with a numbering of all its values. `ranges.ts` searches these numbers.

import type { SparkExpression } from "../../core/contract/spark";
import { DAY_MS } from "../../core/time-units";
import { Decimal, type Decoded, exactInteger } from "../../core/values/decoded";
import { shortFloat } from "../../decoders/short-float";
import { decimalDigits, isoDate, isoTime } from "../../decoders/times";
import { parseAmount } from "../../features/count/amount";
import type { CellType, TimeType } from "./cell-types";
import { cast, literal } from "./expressions";

export interface Domain {
  /** The ordinals of the first and the last value. */
  readonly min: bigint;
  readonly max: bigint;
  /** True if the type has further values, such as the years after 9999. */
  readonly isPartial?: boolean;
  /** The ordinal of a number, or of a time in nanoseconds since 1970. It may be off by one. */
  locate(kind: "number" | "time", digits: string): bigint | undefined;
  /** The value as our own reader gives it. */
  decode(ordinal: bigint): Decoded;
  toLiteral(ordinal: bigint): SparkExpression;
}

const MAX_LONG = 2n ** 63n - 1n;
/** 0000-01-01 and 9999-12-31, in days since 1970. */
const [FIRST_DAY, LAST_DAY] = [-719_528n, 2_932_896n];
const DAY_NANOS = BigInt(DAY_MS) * 1_000_000n;

/** A number in units of 10^-scale, without its further digits. */
function toUnits(digits: string, scale: number): bigint | undefined {
  const amount = parseAmount(/^\s*0[box]/i.test(digits) ? `${BigInt(digits)}` : digits);
  return amount && (amount.units * 10n ** BigInt(scale)) / 10n ** BigInt(amount.scale);
}

const INTEGERS: Domain = {
  min: -MAX_LONG - 1n,
  max: 2n ** 64n - 1n,
  locate: (kind, digits) => (kind === "number" ? toUnits(digits, 0) : undefined),
  decode: exactInteger,
  toLiteral: (ordinal) => (ordinal > MAX_LONG ? cast(`${ordinal}`, "decimal(20,0)") : literal(ordinal)),
};

export const decimals = (precision: number, scale: number): Domain => ({
  min: 1n - 10n ** BigInt(precision),
  max: 10n ** BigInt(precision) - 1n,
  locate: (kind, digits) => (kind === "number" ? toUnits(digits, scale) : undefined),
  decode: (ordinal) => new Decimal(decimalDigits(ordinal, scale)),
  toLiteral: (ordinal) =>
    cast(parseAmount(decimalDigits(ordinal, scale))?.normalized() ?? "", `decimal(${precision},${scale})`),
});

/** The bits of positive floating-point numbers are in the order of their values. NaN has no ordinal. */
function floatingPoint(bits: 32 | 64): Domain {
  const view = new DataView(new ArrayBuffer(8));
  const toOrdinal = (number: number) => {
    view[bits === 32 ? "setFloat32" : "setFloat64"](0, Math.abs(number));
    return BigInt(Math.sign(number)) * (view.getBigUint64(0) >> BigInt(64 - bits));
  };
  const toNumber = (ordinal: bigint) => {
    view.setBigUint64(0, (ordinal < 0n ? -ordinal : ordinal) << BigInt(64 - bits));
    return (ordinal < 0n ? -1 : 1) * (bits === 32 ? shortFloat(view.getFloat32(0)) : view.getFloat64(0));
  };
  return {
    min: toOrdinal(Number.NEGATIVE_INFINITY),
    max: toOrdinal(Number.POSITIVE_INFINITY),
    locate: (kind, digits) =>
      kind === "number" && !Number.isNaN(Number(digits)) ? toOrdinal(Number(digits)) : undefined,
    decode: toNumber,
    toLiteral: (ordinal) =>
      bits === 32 ? cast(literal({ double: toNumber(ordinal) }), "float") : literal({ double: toNumber(ordinal) }),
  };
}

const DATES: Domain = {
  min: FIRST_DAY,
  max: LAST_DAY,
  isPartial: true,
  locate: (kind, nanos) => (kind === "time" ? BigInt(nanos) / DAY_NANOS : undefined),
  decode: isoDate,
  toLiteral: (ordinal) => cast(isoDate(ordinal), "date"),
};

/** A literal names its zone, so that the zone of Spark's session does not matter. */
export function times({ held, zone }: Pick<TimeType, "held" | "zone">): Domain {
  const digits = held === "nanoseconds" ? 9 : 6;
  const unit = digits === 9 ? 1n : 1_000n;
  const extent =
    digits === 9
      ? { min: -MAX_LONG - 1n, max: MAX_LONG }
      : { min: (FIRST_DAY * DAY_NANOS) / unit, max: ((LAST_DAY + 1n) * DAY_NANOS) / unit - 1n, isPartial: true };
  return {
    ...extent,
    locate: (kind, nanos) => (kind === "time" ? BigInt(nanos) / unit : undefined),
    decode: (ordinal) => isoTime(ordinal, digits, zone),
    toLiteral: (ordinal) =>
      digits === 9 ? literal(ordinal) : cast(isoTime(ordinal, 6, held === "timestamp" ? "Z" : ""), held),
  };
}

/** Undefined if the values of the type are not numbers or times. */
export function findDomain(type: CellType): Domain | undefined {
  if (type.kind === "integer") return INTEGERS;
  if (type.kind === "decimal") return decimals(type.precision, type.scale);
  if (type.kind === "float" || type.kind === "double") return floatingPoint(type.kind === "float" ? 32 : 64);
  if (type.kind === "date") return DATES;
  return type.kind === "time" ? times(type) : undefined;
}
