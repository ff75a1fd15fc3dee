// What the tests of one comparison of fields share, and the words and conditions of their results.
import { type Text, verbatim } from "../../core/text";
import type { FieldSummary } from "../fields/summary";
import { AbsenceTests, FALSE_ALARMS, type Share, ShareTests, toFraction } from "./chance";
import type { Difference, DifferenceSide, Pair } from "./difference";

export class FieldTests {
  readonly structure = new AbsenceTests<Difference>(FALSE_ALARMS.structure);
  readonly values = new AbsenceTests<Difference>(FALSE_ALARMS.values);
  readonly shares = new ShareTests<Difference>(FALSE_ALARMS.shares);
  /** What all items of one side have, and none of the other. It counts even among three items. */
  readonly certain: Difference[] = [];
}

/** A field that both sides have. */
export interface SharedField {
  readonly path: string;
  readonly field: Pair<FieldSummary>;
  /** The number of all items of each side. */
  readonly items: Pair<number>;
}

/** The number of items that have a value other than null. A list may have both. */
export const countFilled = ({ present, nulls, isRepeated }: FieldSummary): number =>
  isRepeated ? present : present - nulls;

/** Only nothing is 0%, and only everything is 100%. */
export function formatShare(share: Share): Text {
  const percent = 100 * toFraction(share);
  const distance = Math.min(percent, 100 - percent);
  const decimals = distance === 0 ? 0 : Math.max(1, Math.ceil(-Math.log10(distance)));
  return verbatim(`${Number(percent.toFixed(decimals))}%`);
}

export const toShareSide = (share: Share, condition: string | undefined): DifferenceSide => ({
  shown: formatShare(share),
  value: toFraction(share),
  condition,
});

/** The share of all items that a change of a share affects. */
export function measureShift(shares: Pair<Share>, items: Pair<number>): number {
  const scope = Math.max(shares.a.of / items.a, shares.b.of / items.b);
  return Math.abs(toFraction(shares.a) - toFraction(shares.b)) * Math.min(1, scope);
}
