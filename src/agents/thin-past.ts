import type { ApiLagPoint } from "../api";

/** A part keeps its lowest and its highest point, and a null before, between and after them. */
const MAX_PART_POINTS = 5;

/** At most `max` points of a curve, but at least its ends and extremes. A null remains between any two that had one between them. */
export function thinPast(past: readonly ApiLagPoint[], max: number): readonly ApiLagPoint[] {
  const points = past.filter(({ lag }, at) => lag !== past[at - 1]?.lag || lag !== past[at + 1]?.lag);
  if (points.length <= max) return points;
  const hasGaps = points.some(({ lag }, at) => at > 1 && lag === null);
  const parts = Math.max(1, Math.floor((max - 4) / (hasGaps ? MAX_PART_POINTS : 2)));
  const known = points.filter(({ lag }) => lag !== null);
  const size = Math.ceil(known.length / parts);
  const kept = new Set([known[0], known.at(-1)]);
  for (let start = 0; start < known.length; start += size) {
    const sorted = known.slice(start, start + size).sort((one, other) => Number(one.lag) - Number(other.lag));
    kept.add(sorted[0]).add(sorted.at(-1));
  }
  return points
    .filter((point) => point.lag === null || kept.has(point))
    .filter(({ lag }, at, all) => lag !== null || all[at - 1]?.lag !== null);
}
