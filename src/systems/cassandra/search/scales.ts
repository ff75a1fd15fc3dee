// Numbers the values of each ordered key type in Cassandra's order, so that one piece of code handles all their ranges.
// UUIDs and texts have no scale: conditions order them in another way than the server.

import type { Candidates, Interval } from "../../../core/contract/constraint";
import { DAY_MS } from "../../../core/time-units";
import { Decimal } from "../../../core/values/decoded";
import { signedInteger } from "../../../decoders/times";
import { integerBytes } from "../client/keys";
import { decodeCell } from "../client/values";

export interface Scale {
  /** The ranks of all values that may be candidates. */
  listRanges(candidates: Candidates): readonly Interval<bigint>[];
  /** Undefined if the bytes are not of this type. */
  rank(cell: Uint8Array): bigint | undefined;
  /** Undefined if the type has no value of this rank. */
  encode(rank: bigint): Buffer | undefined;
  /** True: different bytes can have one rank, as 1.5 and 1.50 do. They are different partitions. */
  readonly hasSynonyms?: boolean;
}

type ToRank<Bound> = (bound: Bound, isUpper: boolean) => bigint | undefined;

const toRanges = <Bound>(intervals: readonly Interval<Bound>[], toRank: ToRank<Bound>): Interval<bigint>[] =>
  intervals.map(({ from, to }) => ({
    from: from === undefined ? undefined : toRank(from, false),
    to: to === undefined ? undefined : toRank(to, true),
  }));

/** The nearest whole number inside a bound. A larger number may have been rounded, and so is no bound. */
const roundInward: ToRank<number> = (bound, isUpper) =>
  Math.abs(bound) < Number.MAX_SAFE_INTEGER ? BigInt(isUpper ? Math.floor(bound) : Math.ceil(bound)) : undefined;

const createIntegerScale = (length?: number): Scale => ({
  listRanges: ({ numbers }) =>
    toRanges(numbers, (bound, isUpper) =>
      /^-?\d+$/.test(bound) ? BigInt(bound) : roundInward(Number(bound), isUpper),
    ),
  rank: (cell) => (cell.length ? signedInteger(cell) : undefined),
  encode: (rank) => integerBytes(`${rank}`, length),
  hasSynonyms: length === undefined,
});

/** The bits of a float grow with its magnitude, so those of negative ones are mirrored. It is its own inverse. */
const mirror = (bits: bigint, length: number): bigint =>
  bits < 0n ? bits ^ (2n ** BigInt(length * 8 - 1) - 1n) : bits;

function rankFloat(value: number, isUpper: boolean, length: number): bigint {
  const bytes = Buffer.alloc(length);
  // Cassandra sorts -0 before 0, while conditions take them as equal.
  const bound = (length === 4 ? Math.fround(value) : value) || (isUpper ? 0 : -0);
  if (length === 4) bytes.writeFloatBE(bound);
  else bytes.writeDoubleBE(bound);
  return mirror(signedInteger(bytes), length);
}

const createFloatScale = (length: number): Scale => ({
  listRanges: ({ numbers }) => toRanges(numbers, (bound, isUpper) => rankFloat(Number(bound), isUpper, length)),
  rank: (cell) => (cell.length === length ? mirror(signedInteger(cell), length) : undefined),
  encode: (rank) => integerBytes(`${mirror(rank, length)}`, length),
});

const DOUBLE = createFloatScale(8);

/** A decimal has the rank of the nearest double. Its bounds are one rank wider, to include what was rounded. */
const DECIMAL: Scale = {
  listRanges: ({ numbers }) =>
    toRanges(numbers, (bound, isUpper) => rankFloat(Number(bound), isUpper, 8) + (isUpper ? 1n : -1n)),
  rank(cell) {
    const value = decodeCell(cell, { name: "decimal", of: [] }, new Map());
    return value instanceof Decimal ? rankFloat(Number(value.digits), true, 8) : undefined;
  },
  encode(rank) {
    const written = DOUBLE.encode(rank)?.readDoubleBE().toExponential() ?? "";
    const [, whole = "", fraction = "", exponent] = /^(-?\d)\.?(\d*)e(.+)$/.exec(written) ?? [];
    const [scale, digits] = [integerBytes(`${fraction.length - Number(exponent)}`, 4), integerBytes(whole + fraction)];
    return scale && digits && Buffer.concat([scale, digits]);
  },
  hasSynonyms: true,
};

/** An operand that is not read as a time can still equal the text of a time that is beyond the calendar. */
const orAnyTime = (times: readonly Interval<number>[]): readonly Interval<number>[] => (times.length ? times : [{}]);

/** A date counts its days from 2^31 days before 1970, which flips the highest bit. */
const flipSign = (bytes: Uint8Array): Buffer => Buffer.from(bytes.map((byte, at) => (at ? byte : byte ^ 0x80)));

const DATE: Scale = {
  listRanges: ({ localTimes }) =>
    toRanges(orAnyTime(localTimes), (bound, isUpper) => roundInward(bound / DAY_MS, isUpper)),
  rank: (cell) => (cell.length === 4 ? signedInteger(flipSign(cell)) : undefined),
  encode(rank) {
    const days = integerBytes(`${rank}`, 4);
    return days && flipSign(days);
  },
};

/** By the name of a type. */
export const SCALES: ReadonlyMap<string, Scale> = new Map<string, Scale>([
  ["tinyint", createIntegerScale(1)],
  ["smallint", createIntegerScale(2)],
  ["int", createIntegerScale(4)],
  ["bigint", createIntegerScale(8)],
  ["varint", createIntegerScale()],
  ["float", createFloatScale(4)],
  ["double", DOUBLE],
  ["decimal", DECIMAL],
  ["timestamp", { ...createIntegerScale(8), listRanges: ({ times }) => toRanges(orAnyTime(times), roundInward) }],
  ["date", DATE],
]);
