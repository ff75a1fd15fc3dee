import type { Balance } from "../../core/contract/health";
import type { JudgedBalance } from "./snapshot";

/** A node stands out above this many times the mean, or below the mean divided by it. */
const OUTLIER_FACTOR = 1.5;

/** Smaller differences from the mean are no imbalance: four leaders cannot be spread over three brokers. */
const MIN_DIFFERENCE: Readonly<Record<Balance["unit"], number>> = { count: 1, bytes: 1 << 20, percent: 0 };

/** A few connections are those of tools, including this one. */
const MIN_CONNECTIONS_DIFFERENCE = 3;

/** An overloaded node is named before an idle one, since it fails first. */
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
