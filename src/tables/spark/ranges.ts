// Translates a comparison with numbers or times without repeating its rules. The result of our own test changes at a
// few values only. It is asked near each value that the operand may mean, and bisection finds the exact bounds.

import type { SparkExpression } from "../../core/contract/spark";
import { MINUTE_MS } from "../../core/time-units";
import type { Decoded } from "../../core/values/decoded";
import { formatValue } from "../../core/values/format-value";
import type { Outline, Truth } from "../../features/search/condition";
import type { Domain } from "./domains";
import { and, call, isNotNull, or, TRUE } from "./expressions";
import { any, certainly, possibly, type Verdict } from "./verdict";

/** Zones differ by multiples of this, so a clock change begins and ends at one. */
const ZONE_STEP_MS = 15 * MINUTE_MS;
/** A number since 1970 is a time if it has ten digits of seconds, and this many more. */
const EPOCH_DIGITS = [0, 3, 6, 9];

/** The values from `from` to `to`, which all have the same result. */
export interface Range {
  readonly from: bigint;
  readonly to: bigint;
  readonly result: boolean | "undecided";
}

/** The numbers, and the times in nanoseconds, near which the result may change. */
function listLandmarks({ candidates, time }: Outline): readonly (readonly ["number" | "time", string])[] {
  const bounds = <Bound>(intervals: readonly { from?: Bound; to?: Bound }[] = []) =>
    intervals.flatMap(({ from, to }) => [from ?? [], to ?? []].flat() as Bound[]);
  const instants = [...bounds(candidates?.times), ...bounds(candidates?.localTimes)];
  const nanos = instants.flatMap((ms) =>
    [0, time?.nanos ?? 0, 1e6].map((more) => BigInt(ms) * 1_000_000n + BigInt(more)),
  );
  const steps: bigint[] = [];
  for (let ms = time?.from ?? 0; ms < (time?.to ?? 0); ms += ZONE_STEP_MS) steps.push(BigInt(ms) * 1_000_000n);
  const asEpoch = time ? [10n ** 18n, 10n ** 19n, ...nanos, ...steps] : [];
  return [
    ...["0", ...bounds(candidates?.numbers)].map((digits) => ["number", digits] as const),
    ...EPOCH_DIGITS.flatMap((more) => asEpoch.map((at) => ["number", `${at}e${more - 9}`] as const)),
    ...[...nanos, ...steps].map((at) => ["time", `${at}`] as const),
  ];
}

/** Divides all values of a domain by the result of a test. */
export function findRanges(domain: Domain, test: (value: Decoded) => Truth, outline: Outline): readonly Range[] {
  const { min, max } = domain;
  const ask = (ordinal: bigint): Range["result"] => {
    const truth = test(domain.decode(ordinal));
    return typeof truth === "boolean" ? truth : "undecided";
  };
  const near = listLandmarks(outline).flatMap(([kind, digits]) => {
    const at = domain.locate(kind, digits);
    return at === undefined ? [] : [at - 1n, at, at + 1n];
  });
  const samples = [...new Set([min + 1n, ...near, max - 1n, max])].filter((at) => at > min && at <= max);
  const ranges: Range[] = [];
  let current = { from: min, to: min, result: ask(min) };
  for (const sample of samples.sort((one, other) => (one < other ? -1 : 1))) {
    while (ask(sample) !== current.result) {
      let other = sample;
      while (other - current.to > 1n) {
        const middle = (other + current.to) >> 1n;
        if (ask(middle) === current.result) current.to = middle;
        else other = middle;
      }
      ranges.push(current);
      current = { from: other, to: other, result: ask(other) };
    }
    current.to = sample;
  }
  return [...ranges, current];
}

/** The verdict for the values of a domain. It does not hold for null. */
export function toRangeVerdict(value: SparkExpression, domain: Domain, ranges: readonly Range[]): Verdict {
  const { min, max, isPartial } = domain;
  const length = (ordinal: bigint) => formatValue(domain.decode(ordinal)).replace(/0+$/, "").length;
  // `> 300` reads better than `>= 300.00000000000006`.
  const bound = (ordinal: bigint, sign: "<" | ">") => {
    const outside = sign === "<" ? ordinal + 1n : ordinal - 1n;
    if (outside < min || outside > max) return isPartial ? call(`${sign}=`, value, domain.toLiteral(ordinal)) : TRUE;
    return length(outside) < length(ordinal)
      ? call(sign, value, domain.toLiteral(outside))
      : call(`${sign}=`, value, domain.toLiteral(ordinal));
  };
  const within = ({ from, to }: Range) => {
    if (from === to) return call("==", value, domain.toLiteral(from));
    const bounds = and(bound(from, ">"), bound(to, "<"));
    return bounds === TRUE ? isNotNull(value) : bounds;
  };
  const join = (result: Range["result"]) => or(...ranges.filter((range) => range.result === result).map(within));
  const beyond = isPartial ? [call("<", value, domain.toLiteral(min)), call(">", value, domain.toLiteral(max))] : [];
  return any(certainly(join(true)), possibly(or(join("undecided"), ...beyond)));
}
