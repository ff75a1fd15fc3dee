import type { CommitLog } from "../../../../core/contract/lag-past";
import { HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../../core/time-units";

/** The number of leading times that the rules need. */
export const ESSENTIAL_TIMES = 16;
/** A commit that follows a longer pause ends a peak of the lag. */
const MIN_PAUSE_MS = 20 * SECOND_MS;
const MAX_PEAKS = 24;
const MAX_GROUP_PEAKS = 4;

/**
 * The times at which to look up the ends, the most useful first. Wherever the budget cuts the list, the whole period is
 * covered.
 * @param groups the commits of each group
 */
export function chooseTimes(since: number, until: number, groups: readonly (readonly CommitLog[])[]): number[] {
  // Without a commit, an end gives no lag.
  const known = groups.flat().reduce((first, { times }) => Math.min(first, times[0] ?? first), until);
  const from = Math.ceil(Math.max(since, known));
  const every = (step: number, span: number) =>
    Array.from({ length: Math.min(span, until - from) / step }, (_, index) => until - (index + 1) * step);
  const coarse = 4 * MINUTE_MS * Math.max(1, Math.round((until - from) / HOUR_MS));
  const times = [
    [from],
    every(10 * SECOND_MS, MINUTE_MS),
    every(MINUTE_MS, 10 * MINUTE_MS),
    every(2 * coarse, Infinity),
    findPeaks(from, groups),
    every(coarse, Infinity),
    every(coarse / 2, Infinity),
    every(30 * SECOND_MS, 15 * MINUTE_MS),
    every(coarse / 4, Infinity),
    every(30 * SECOND_MS, HOUR_MS),
    every(10 * SECOND_MS, 15 * MINUTE_MS),
    every(coarse / 8, Infinity),
    every(5 * SECOND_MS, 15 * MINUTE_MS),
  ];
  return [...new Set(times.flat().map(Math.floor))].filter((at) => at >= from && at < until);
}

/** The moments just before the commits that passed the most records after a pause. Each group gets its highest first. */
function findPeaks(from: number, groups: readonly (readonly CommitLog[])[]): number[] {
  const peaks = groups.flatMap((logs) => {
    const weights = new Map<number, number>();
    for (const { times, offsets } of logs) {
      for (let index = 1; index < times.length; index++) {
        const at = times[index] as number;
        const pause = at - (times[index - 1] as number);
        if (pause < MIN_PAUSE_MS || at <= from) continue;
        const passed = Number((offsets[index] as bigint) - (offsets[index - 1] as bigint));
        weights.set(at, (weights.get(at) ?? 0) + pause * passed);
      }
    }
    const highest = [...weights].sort((one, other) => other[1] - one[1]).slice(0, MAX_GROUP_PEAKS);
    return highest.map(([at, weight], rank) => ({ at: at - 1, weight, rank }));
  });
  peaks.sort((one, other) => one.rank - other.rank || other.weight - one.weight);
  return peaks.slice(0, MAX_PEAKS).map(({ at }) => at);
}
