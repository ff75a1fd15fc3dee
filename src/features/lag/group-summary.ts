import type { Rule } from "./facts";
import type { JudgedPartition } from "./judged";
import { LEFT } from "./rules/rules";
import { ONE_SHORT } from "./rules/standing-rules";
import { type Rates, type TimeLag, VERDICTS, verdictRank } from "./snapshot";

/** The records per second below which a partition never counts as hot. */
const HOT_RATE = 1;

/**
 * The position of a partition's rule when the worst one is chosen. A crash loop explains why other partitions have no
 * consumer, and a commit that is too low matters more than a plain OK.
 */
function rankRule(rule: Rule): number {
  if (rule.explainsPhase) return verdictRank("STOPPED") - 0.5;
  return verdictRank(rule.state) - (rule === ONE_SHORT ? 0.5 : 0);
}

/** The totals of a group over its partitions, computed in one pass. */
export class GroupSummary {
  /** absent, not 0, if no partition's lag is known */
  total?: bigint;
  leftLag?: bigint;
  complete = true;
  worst = -1;
  timeLag?: TimeLag;
  private worstRank: number = VERDICTS.length;
  private worstNear = false;
  private worstWeight: bigint | number = -1n;
  private in = 0;
  private out = 0;
  private rated = false;
  private allRead = true;
  private readonly writes: Float64Array;

  constructor(rows: number) {
    this.writes = new Float64Array(rows);
  }

  add({ facts, decided, rates }: JudgedPartition, row: number): void {
    const { sample, seen } = facts;
    const { lag } = sample;
    const isLeft = decided === LEFT;
    this.writes[row] = rates.in === undefined || isLeft ? Number.NaN : rates.in;
    // Nothing can wait in a partition without records, whether something was committed or not.
    if (lag === undefined)
      this.complete &&= !sample.problem && sample.end !== undefined && (isLeft || sample.end === sample.logStart);
    else if (lag || this.total === undefined) this.total = (this.total ?? 0n) + lag;
    if (isLeft) {
      if (lag) this.leftLag = (this.leftLag ?? 0n) + lag;
      return;
    }
    this.addRates(rates, lag !== undefined);
    const { timeLag } = seen ?? {};
    if (timeLag && timeLag.ms > (this.timeLag?.ms ?? -1)) this.timeLag = timeLag;
    // In a crash loop, the lags overtake each other, so the partition that stopped first is named.
    const weight = decided?.explainsPhase ? -(seen?.standingSince ?? 0) : (lag ?? -1n);
    if (decided) this.compare(row, rankRule(decided), seen?.loss?.near ?? false, weight);
  }

  /** Consumption is measured by commits, so a partition without one adds only to what is produced. */
  private addRates(rates: Rates, hasCommit: boolean): void {
    if (rates.in === undefined) return;
    this.rated = true;
    this.in += rates.in;
    if (!hasCommit) return;
    if (rates.out === undefined) this.allRead = false;
    else this.out += rates.out;
  }

  private compare(row: number, rank: number, near: boolean, weight: bigint | number): void {
    const isWorse =
      rank !== this.worstRank ? rank < this.worstRank : near !== this.worstNear ? near : weight > this.worstWeight;
    if (this.worst >= 0 && !isWorse) return;
    this.worst = row;
    this.worstRank = rank;
    this.worstNear = near;
    this.worstWeight = weight;
  }

  /** Compares the writes within each topic, whose rows are adjacent. A large lag alone may only mean that a partition is stuck. */
  markHot(partitions: readonly JudgedPartition[]): void {
    for (let first = 0, end = 1; end <= partitions.length; end++) {
      if (partitions[end]?.sample.topic === partitions[first]?.sample.topic) continue;
      for (const index of hotIndexes(this.writes.subarray(first, end), HOT_RATE)) {
        const partition = partitions[first + index];
        if (partition) partition.hot = true;
      }
      first = end;
    }
  }

  rates(): Rates {
    if (!this.rated) return {};
    return this.allRead && this.total !== undefined ? { in: this.in, out: this.out } : { in: this.in };
  }
}

/**
 * A hot partition has at least these multiples of the median and of the mean. Twice the median is common; four times
 * indicates one key that everybody writes.
 */
const TIMES_MEDIAN = 4;
const TIMES_MEAN = 2;
/** Min partitions for one of them to stand out. */
const MIN_PARTITIONS = 3;

/**
 * The indexes of values that are much larger than the others. Compared with the median, which a few hot ones do not move
 * as they would move mean and deviation. @param min values below it are never hot; NaN is not known
 */
export function hotIndexes(values: Float64Array, min: number): readonly number[] {
  let [sum, known, max] = [0, 0, 0];
  for (const value of values) {
    if (Number.isNaN(value)) continue;
    sum += value;
    known++;
    max = Math.max(max, value);
  }
  const share = (TIMES_MEAN * sum) / known;
  if (known < MIN_PARTITIONS || max < min || max < share) return [];
  const sorted = values.filter((value) => !Number.isNaN(value)).sort();
  const bound = Math.max(min, share, TIMES_MEDIAN * (sorted[Math.floor((known - 1) / 2)] ?? 0));
  const hot: number[] = [];
  for (const [index, value] of values.entries()) if (value >= bound) hot.push(index);
  return hot;
}
