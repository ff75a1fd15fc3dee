// Finds the short periods in which a topic got far more records than usual. It reads nothing: the groups' histories have the ends.
import { at, type LagSeries } from "./series";
import type { GroupLag } from "./snapshot";

/** A burst has at least this many records, which arrive at `MIN_FACTOR` times the median rate or faster. */
const MIN_RECORDS = 1_000;
const MIN_FACTOR = 10;
/** The records per second that stand in for a lower median, since a quiet topic gets none between most samples. */
const MIN_USUAL_RATE = 0.2;

interface Interval {
  readonly from: number;
  readonly to: number;
  readonly records: number;
}

interface Burst extends Interval {
  readonly topic: string;
}

const measureRate = ({ from, to, records }: Interval): number => (1_000 * records) / (to - from);

/** Lists the bursts that have ended. Those of a topic come from the first group whose history shows any. */
export function listBursts(groups: readonly GroupLag[]): readonly Burst[] {
  const byTopic = new Map<string, readonly Burst[]>();
  for (const { sample, series } of groups) {
    if (sample.kind !== "group" || !series) continue;
    for (const [topic, rows] of Map.groupBy(
      [...sample.partitions.keys()],
      (row) => sample.partitions[row]?.topic ?? "",
    ))
      if (!byTopic.get(topic)?.length)
        byTopic.set(
          topic,
          findBursts(series, rows).map((one) => ({ ...one, topic })),
        );
  }
  return [...byTopic.values()].flat();
}

/** Finds the bursts that have ended in the sum of some partitions, oldest first. */
export function findBursts(series: LagSeries, rows: readonly number[], minRecords = MIN_RECORDS): readonly Interval[] {
  const written = rows.reduce((sum, row) => sum + (at(series.ends, series.cell(row, series.head)) || 0), 0);
  if (written < minRecords) return [];
  const intervals = listIntervals(series, rows);
  const minRate = MIN_FACTOR * Math.max(findMedianRate(intervals), MIN_USUAL_RATE);
  const bursts: Interval[] = [];
  for (const interval of intervals.filter((one) => measureRate(one) >= minRate)) {
    const before = bursts.at(-1)?.to === interval.from ? bursts.pop() : undefined;
    bursts.push(before ? { ...before, to: interval.to, records: before.records + interval.records } : interval);
  }
  return bursts.filter(({ to, records }) => records >= minRecords && to !== intervals.at(-1)?.to);
}

/** The records between each two samples, oldest first. A time in which no end is known is left out. */
function listIntervals(series: LagSeries, rows: readonly number[]): readonly Interval[] {
  const intervals: Interval[] = [];
  for (let age = series.kept - 1; age > 0; age--) {
    const [older, newer] = [series.slot(age), series.slot(age - 1)];
    let records: number | undefined;
    for (const row of rows) {
      const added = at(series.ends, series.cell(row, newer)) - at(series.ends, series.cell(row, older));
      if (added >= 0) records = (records ?? 0) + added;
    }
    const [from, to] = [at(series.times, older), at(series.times, newer)];
    if (records !== undefined && from < to) intervals.push({ from, to, records });
  }
  return intervals;
}

/** The median rate, weighted by time, since recent samples are closer together. */
function findMedianRate(intervals: readonly Interval[]): number {
  let left = intervals.reduce((sum, { from, to }) => sum + to - from, 0) / 2;
  for (const interval of intervals.toSorted((one, other) => measureRate(one) - measureRate(other))) {
    left -= interval.to - interval.from;
    if (left <= 0) return measureRate(interval);
  }
  return 0;
}
