import type { Balance } from "../../core/contract/health";
import type { JudgedBalance } from "./snapshot";

/** A node is an outlier if its value is above the mean times this factor, or below the mean divided by it. */
const OUTLIER_FACTOR = 1.5;

/**
 * The smallest difference from the mean that can be an imbalance: four leaders cannot be spread evenly over three
 * brokers.
 */
const MIN_DIFFERENCE: Readonly<Record<Balance["unit"], number>> = { count: 1, bytes: 1 << 20, percent: 0 };

/** The same limit for connections, a few of which belong to tools such as this one. */
const MIN_CONNECTIONS_DIFFERENCE = 3;

/** Finds the outlier of a balance. An overloaded node is named before an idle one, since it fails first. */
export function judgeBalance(balance: Balance): JudgedBalance {
  const { what, shares, unit } = balance;
  const minDifference = what === "connections" ? MIN_CONNECTIONS_DIFFERENCE : MIN_DIFFERENCE[unit];
  const mean = shares.reduce((sum, { value }) => sum + value, 0) / shares.length;
  const sorted = [...shares].sort((one, other) => other.value - one.value);
  const outlier = [sorted[0], sorted.at(-1)].find(
    (share) =>
      share &&
      Math.abs(share.value - mean) > minDifference &&
      (share.value >= mean * OUTLIER_FACTOR || share.value <= mean / OUTLIER_FACTOR),
  );
  return outlier ? { ...balance, outlier: { node: outlier.node, factor: outlier.value / mean } } : balance;
}
