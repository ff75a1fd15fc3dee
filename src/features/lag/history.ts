import type { GroupSample, PartitionSample } from "../../core/contract/lag";
import { moveConclusions, NO_CONCLUSIONS, withoutStuck } from "./conclusions";
import { Timeline } from "./past/timeline";
import type { Rates } from "./snapshot";

/** The `firstEnd` of a row whose end has not been seen. */
const NO_END = -1n;

/** A commit that moved backward. It is kept until the commit reaches its earlier offset again. */
export interface Rewind {
  readonly from: bigint;
  readonly to: bigint;
  readonly at: number;
  /** True: only the server's past shows it. It starts a new trend, but is no verdict, which would hide a stop or stall. */
  readonly isPast?: boolean;
}

/** The first open transaction of a partition: its first offset, and since when it has been seen there. */
export interface OpenTransaction {
  readonly offset: bigint;
  readonly since: number;
}

/** The log start was `from` at `since` and has moved `moves` times. */
export interface StartMoves {
  readonly from: bigint;
  readonly since: number;
  readonly moves: number;
}

/** The oldest pending entry of a stream's group, and since when it has been seen as the oldest. */
export interface Hold {
  readonly id: string;
  readonly since: number;
  /** True: a sample shortly before had another entry or none, so the group was moving until then. */
  readonly followsProgress: boolean;
}

/** The first record at or after a position, as it was read. Without a `timestamp`, no record was left before `end`. */
export interface KnownRecord {
  readonly offset: bigint;
  readonly end: bigint;
  readonly timestamp?: number;
  /** the offset of that record */
  readonly found?: bigint;
  readonly mayBeAborted?: boolean;
  readonly hiddenUntil?: number;
}

/**
 * The history of one group's partitions. Samples are kept as numbers in typed arrays: each row has `slots` consecutive
 * cells, the newest at `head`. Each row also has the times that the rules need. Row i is the i-th partition of the last
 * sample.
 */
export class GroupHistory {
  readonly rows: number;
  /** milliseconds since 1970 of each slot */
  readonly times: Float64Array;
  /** the sum of the lags at each slot; NaN where it was not known */
  readonly totals: Float64Array;
  /** by `cell`: the end as the distance from the row's first known end (exact below 2^53); NaN where not known */
  readonly ends: Float64Array;
  readonly lags: Float64Array;
  readonly firstEnd: BigInt64Array;
  /** the newest sample of each row in which its commit and its end were known */
  readonly known: (PartitionSample | undefined)[];
  /**
   * Time of the first known sample. This and the following times are by row, in milliseconds since 1970, and NaN if the
   * event never happened.
   */
  readonly watchedSince: Float64Array;
  /** time of the first sample with the current commit, if it was seen to move; and the same for the previous commit */
  readonly committedSince: Float64Array;
  readonly committedBefore: Float64Array;
  /** time of the first sample in which records waited after the current commit; and the end offset in that sample */
  readonly waitingSince: Float64Array;
  readonly endThen: BigInt64Array;
  /** time of the sample before `waitingSince`: the wait began between the two */
  readonly waitingAfter: Float64Array;
  /** Like `waitingSince`, but it does not start again when consumers start after a stop. */
  readonly standingSince: Float64Array;
  /** When the commit last moved, if that is known to a few seconds. */
  readonly progressAt: Float64Array;
  /** When the server's commits showed that the group had just read more than was waiting. */
  readonly keptUpAt: Float64Array;
  /** The number of commits that left exactly one offset unread. */
  readonly shortCommits: Float64Array;
  /** until when the row's consumer counts as working through a backlog, after its last commit in one */
  readonly busyUntil: Float64Array;
  /** time of the first `assignedAt` since records began to wait */
  readonly firstAssignedAt: Float64Array;
  /** time of the last sample with lag 0 */
  readonly zeroAt: Float64Array;
  /** the longest recent time, in milliseconds, that records waited for a commit */
  readonly gap: Float64Array;
  /**
   * The number of consecutive commits at which many more records had been written than read since the previous commit.
   * Negative if many more had been read; NaN if neither. One conclusive commit counts as several.
   */
  readonly drift: Float64Array;
  readonly rewinds = new Map<number, Rewind>();
  readonly open = new Map<number, OpenTransaction>();
  readonly starts = new Map<number, StartMoves>();
  readonly records = new Map<number, KnownRecord>();
  readonly holds = new Map<number, Hold>();
  head = -1;
  /** the slot of the previous sample, which may equal `head` */
  lastSlot = 0;
  kept = 0;
  takenAt = Number.NaN;
  /** The first sample that was not replayed from the server's past, and the first after the last pause in sampling. */
  sampledSince = Number.POSITIVE_INFINITY;
  resumedAt = Number.NaN;
  /** When its consumers last started after a stop, according to the server's past. */
  startedAt = 0;
  /** The fewest records in a kept batch of a streaming query. */
  smallestBatch?: bigint;
  /** What the last judgment has concluded. Everything else here was observed. */
  concluded = NO_CONCLUSIONS;
  phase?: GroupSample["phase"];
  phaseSince = Number.NaN;
  /** time of the first sample after the last rebalance that was noticed */
  assignedAt = Number.NaN;
  /** commits that are first seen until this time come from the user's edit, not from a consumer */
  editedUntil = 0;
  /** the ids of the members when they were last read, if the group has been stable since */
  memberIds?: ReadonlySet<string>;

  constructor(
    readonly partitions: readonly PartitionSample[],
    readonly slots: number,
    readonly timeline = new Timeline(),
  ) {
    this.rows = partitions.length;
    const byRow = () => new Float64Array(this.rows).fill(Number.NaN);
    this.times = new Float64Array(slots);
    this.totals = new Float64Array(slots);
    this.ends = new Float64Array(slots * this.rows);
    this.lags = new Float64Array(slots * this.rows);
    this.firstEnd = new BigInt64Array(this.rows).fill(NO_END);
    this.endThen = new BigInt64Array(this.rows);
    this.known = new Array<PartitionSample | undefined>(this.rows).fill(undefined);
    this.watchedSince = byRow();
    this.committedSince = byRow();
    this.committedBefore = byRow();
    this.waitingSince = byRow();
    this.zeroAt = byRow();
    this.gap = byRow();
    this.drift = byRow();
    this.waitingAfter = byRow();
    this.standingSince = byRow();
    this.progressAt = byRow();
    this.keptUpAt = byRow();
    this.shortCommits = byRow();
    this.busyUntil = byRow();
    this.firstAssignedAt = byRow();
  }

  /** Whether the history has this number of slots, and these partitions as its rows in the same order. */
  fits(partitions: readonly PartitionSample[], slots: number): boolean {
    if (partitions.length !== this.rows || slots !== this.slots) return false;
    for (let row = 0; row < this.rows; row++) {
      const one = partitions[row];
      const other = this.partitions[row];
      if (one?.partition !== other?.partition || one?.topic !== other?.topic) return false;
    }
    return true;
  }

  /**
   * The same history for other partitions or another number of slots: drops removed partitions, and starts new ones
   * empty.
   */
  moved(partitions: readonly PartitionSample[], slots: number): GroupHistory {
    const moved = new GroupHistory(partitions, slots, this.timeline);
    const { takenAt, phase, phaseSince, assignedAt, startedAt, editedUntil, memberIds, sampledSince, resumedAt } = this;
    moved.kept = Math.min(this.kept, slots);
    moved.head = moved.kept - 1;
    Object.assign(moved, { takenAt, phase, phaseSince, assignedAt, editedUntil, memberIds });
    Object.assign(moved, { sampledSince, resumedAt, startedAt, smallestBatch: this.smallestBatch });
    moved.ends.fill(Number.NaN);
    moved.lags.fill(Number.NaN);
    const old = this.rowsByKey();
    const rows = partitions.map((partition) => old.get(partitionKey(partition)));
    moved.concluded = moveConclusions(this.concluded, rows);
    for (let age = 0; age < moved.kept; age++) {
      const [from, to] = [this.slot(age), moved.slot(age)];
      moved.times[to] = at(this.times, from);
      moved.totals[to] = at(this.totals, from);
      for (const [row, before] of rows.entries()) {
        if (before === undefined) continue;
        moved.ends[moved.cell(row, to)] = at(this.ends, this.cell(before, from));
        moved.lags[moved.cell(row, to)] = at(this.lags, this.cell(before, from));
      }
    }
    for (const [row, before] of rows.entries()) if (before !== undefined) moved.takeRow(row, this, before);
    return moved;
  }

  /** For a history that was replayed: takes what only samples show from the one with the same rows that it replaces. */
  takeOver(sampled: GroupHistory): void {
    const { resumedAt, editedUntil } = sampled;
    Object.assign(this, { sampledSince: resumedAt, resumedAt, editedUntil });
    this.concluded = withoutStuck(sampled.concluded);
    for (const [row, rewind] of this.rewinds) this.rewinds.set(row, { ...rewind, isPast: true });
    const theirs = sampled.rare();
    for (const [n, map] of this.rare().entries()) for (const [row, entry] of theirs[n] ?? []) map.set(row, entry);
  }

  /** Moves the start of a row's wait to an earlier time. @param after see `waitingAfter` */
  backdateWait(row: number, since: number, after: number | undefined, endThen: bigint): void {
    this.waitingSince[row] = since;
    this.waitingAfter[row] = after ?? Number.NaN;
    this.standingSince[row] = Math.min(since, knownAt(this.standingSince, row) ?? since);
    this.endThen[row] = endThen;
  }

  cell(row: number, slot: number): number {
    return row * this.slots + slot;
  }

  /** The slot of the newest sample (age 0) or an older one. */
  slot(age: number): number {
    return (this.head - age + this.slots) % this.slots;
  }

  /**
   * The slot for a new sample: it overwrites the newest one if that is closer to its predecessor than the spacing of
   * the history.
   */
  nextSlot(takenAt: number): number {
    const crowded = this.kept > 1 && at(this.times, this.head) - at(this.times, this.slot(1)) < spacingFor(this.slots);
    this.lastSlot = Math.max(this.head, 0);
    if (!crowded) {
      this.head = (this.head + 1) % this.slots;
      this.kept = Math.min(this.kept + 1, this.slots);
    }
    this.times[this.head] = takenAt;
    return this.head;
  }

  /** An end offset as `ends` keeps it. The first one of a row becomes its origin. */
  toDistance(row: number, end: bigint): number {
    if (this.firstEnd[row] === NO_END) this.firstEnd[row] = end;
    return Number(end - (this.firstEnd[row] ?? 0n));
  }

  /** Forgets a row: its log was recreated or truncated. */
  forgetRow(row: number): void {
    this.ends.fill(Number.NaN, this.cell(row, 0), this.cell(row + 1, 0));
    this.lags.fill(Number.NaN, this.cell(row, 0), this.cell(row + 1, 0));
    this.known[row] = undefined;
    this.firstEnd[row] = NO_END;
    for (const array of this.moments()) array[row] = Number.NaN;
    for (const map of this.rare()) map.delete(row);
  }

  private takeRow(row: number, from: GroupHistory, before: number): void {
    this.known[row] = from.known[before];
    this.firstEnd[row] = from.firstEnd[before] ?? 0n;
    this.endThen[row] = from.endThen[before] ?? 0n;
    const theirs = from.moments();
    for (const [n, array] of this.moments().entries()) array[row] = theirs[n]?.[before] ?? Number.NaN;
    const copy = <T>(to: Map<number, T>, entry: T | undefined) => entry !== undefined && to.set(row, entry);
    copy(this.rewinds, from.rewinds.get(before));
    copy(this.open, from.open.get(before));
    copy(this.starts, from.starts.get(before));
    copy(this.records, from.records.get(before));
    copy(this.holds, from.holds.get(before));
  }

  private moments(): readonly Float64Array[] {
    const { watchedSince, committedSince, committedBefore, waitingSince, zeroAt, gap, drift } = this;
    const ofStalls = [this.waitingAfter, this.busyUntil, this.firstAssignedAt];
    const ofCommits = [this.standingSince, this.progressAt, this.keptUpAt, this.shortCommits];
    return [watchedSince, committedSince, committedBefore, waitingSince, zeroAt, gap, drift, ...ofStalls, ...ofCommits];
  }

  private rare(): readonly Map<number, unknown>[] {
    return [this.rewinds, this.open, this.starts, this.records, this.holds];
  }

  private rowsByKey(): Map<string, number> {
    return new Map(this.partitions.map((partition, row) => [partitionKey(partition), row]));
  }
}

/** A unique key, since a topic's name has no slash. */
export const partitionKey = ({ topic, partition }: PartitionSample): string => `${topic}/${partition}`;

export const at = (array: Float64Array, index: number): number => array[index] ?? Number.NaN;

/** Like `at`, but undefined for NaN. */
export function knownAt(array: Float64Array, index: number): number | undefined {
  const value = at(array, index);
  return Number.isNaN(value) ? undefined : value;
}

/** Updates `GroupHistory.gap`. A long gap decays slowly; otherwise, one quick commit would make the next pause look like a stall. */
export const decayGap = (longest: number, gap: number): number => (gap < longest ? longest - (longest - gap) / 8 : gap);

/**
 * Max points in the history. A point is 16 bytes (end and lag of one partition at one time), so the history takes at
 * most about 32 MB, plus about 150 bytes for each partition. Up to 5,000 partitions keep an hour in steps of 10 s;
 * 100,000 keep 12 min in steps of 37 s. It grows further only beyond 250,000 partitions.
 */
const POINTS = 2_000_000;
/**
 * Possible numbers of slots, from few partitions to many. The steps are coarse, so that one more partition does not
 * move everything.
 */
const SLOTS = [360, 240, 160, 120, 80, 60, 40, 30, 20, 16, 12, 8] as const;
const FEWEST = 8;
/** Milliseconds of history that are kept if there is room. */
const SPAN = 3_600_000;
/** Max milliseconds between two kept samples: the rules look back 10 min and need several points there. */
const WIDEST = 37_500;

/** The number of samples to keep for each partition, given the number of partitions. */
export function slotsFor(partitions: number): number {
  return SLOTS.find((slots) => slots * partitions <= POINTS) ?? FEWEST;
}

/** milliseconds between two samples that are kept; the newest is kept in any case */
export function spacingFor(slots: number): number {
  return Math.min(SPAN / slots, WIDEST);
}

export interface LagTrend {
  /** milliseconds from the oldest point to the newest */
  readonly span: number;
  readonly points: number;
  /** change of the lag over the span in records, by a least-squares line through the points */
  readonly change: number;
  /** records per second written and read */
  readonly in: number;
  readonly out: number;
}

/** The trend of a row since a moment; undefined where fewer than two samples of that time are known. */
export function trendSince(history: GroupHistory, row: number, since: number): LagTrend | undefined {
  const newest = at(history.times, history.head);
  let [points, sumT, sumL, sumTT, sumTL] = [0, 0, 0, 0, 0];
  let oldest = history.head;
  for (let age = 0; age < history.kept; age++) {
    const slot = history.slot(age);
    const time = at(history.times, slot);
    if (time < since) break;
    const lag = at(history.lags, history.cell(row, slot));
    if (Number.isNaN(lag)) continue;
    // Seconds back from now: small numbers keep the sums exact enough.
    const t = (time - newest) / 1000;
    points++;
    sumT += t;
    sumL += lag;
    sumTT += t * t;
    sumTL += t * lag;
    oldest = slot;
  }
  const span = newest - at(history.times, oldest);
  const spread = points * sumTT - sumT * sumT;
  if (points < 2 || span <= 0 || spread <= 0) return undefined;
  const slope = (points * sumTL - sumT * sumL) / spread;
  const { in: written = 0, out = 0 } = between(history, row, oldest);
  return { span, points, change: (slope * span) / 1000, in: written, out };
}

const NO_RATES: Rates = {};
const STILL: Rates = { in: 0, out: 0 };

/** Min milliseconds for a rate: a little less than one refresh of the panel. */
const MIN_RATE_SPAN = 4_000;

/** Records per second since the oldest sample that still counts. */
export function computeRates(history: GroupHistory, row: number, oldestSlot: number): Rates {
  const { head } = history;
  if (at(history.times, head) - at(history.times, oldestSlot) < MIN_RATE_SPAN) return NO_RATES;
  const same =
    at(history.ends, history.cell(row, head)) === at(history.ends, history.cell(row, oldestSlot)) &&
    at(history.lags, history.cell(row, head)) === at(history.lags, history.cell(row, oldestSlot));
  if (same) return STILL;
  // A partition may be new, or have its first commit, since the oldest sample.
  const withLag = findRateStart(history, history.lags, row, oldestSlot);
  if (withLag !== undefined) return between(history, row, withLag);
  const withEnd = findRateStart(history, history.ends, row, oldestSlot);
  return withEnd === undefined ? NO_RATES : between(history, row, withEnd);
}

/** The first slot from `oldestSlot` on in which a row's value is known, if that is long enough ago for a rate. */
function findRateStart(
  history: GroupHistory,
  values: Float64Array,
  row: number,
  oldestSlot: number,
): number | undefined {
  const { head, times, slots } = history;
  if (Number.isNaN(at(values, history.cell(row, head)))) return undefined;
  let slot = oldestSlot;
  while (Number.isNaN(at(values, history.cell(row, slot)))) slot = (slot + 1) % slots;
  return at(times, head) - at(times, slot) < MIN_RATE_SPAN ? undefined : slot;
}

/** The slot of the oldest sample that is not older than `since`; the newest slot if there is no other. */
export function oldestSlotSince(history: GroupHistory, since: number): number {
  let slot = history.head;
  for (let age = 1; age < history.kept; age++) {
    const older = history.slot(age);
    if (at(history.times, older) < since) break;
    slot = older;
  }
  return slot;
}

function between(history: GroupHistory, row: number, oldestSlot: number): Rates {
  const { head } = history;
  const seconds = (at(history.times, head) - at(history.times, oldestSlot)) / 1000;
  const written = at(history.ends, history.cell(row, head)) - at(history.ends, history.cell(row, oldestSlot));
  const read = written - at(history.lags, history.cell(row, head)) + at(history.lags, history.cell(row, oldestSlot));
  if (Number.isNaN(written) || !(seconds > 0)) return NO_RATES;
  // Without a commit, or after a rewound one, the number of records that were read is unknown.
  return Number.isNaN(read) || read < 0 ? { in: written / seconds } : { in: written / seconds, out: read / seconds };
}

/**
 * Estimates when the next offset to read was the end of the log, by interpolating between two samples. Undefined if
 * that was before the first kept sample: nothing is extrapolated.
 */
export function endTime(history: GroupHistory, row: number): number | undefined {
  const { head } = history;
  const position = at(history.ends, history.cell(row, head)) - at(history.lags, history.cell(row, head));
  let [time, end] = [at(history.times, head), at(history.ends, history.cell(row, head))];
  for (let age = 1; age < history.kept; age++) {
    const slot = history.slot(age);
    const older = at(history.ends, history.cell(row, slot));
    if (Number.isNaN(older)) continue;
    const olderTime = at(history.times, slot);
    if (older <= position) return olderTime + ((position - older) / (end - older)) * (time - olderTime);
    [time, end] = [olderTime, older];
  }
  return undefined;
}

/** The first kept sample in which the log had an offset, and the sample before it. */
export function findArrival(history: GroupHistory, row: number, offset: bigint): { since: number; after?: number } {
  const distance = Number(offset - (history.firstEnd[row] ?? 0n));
  let since = history.takenAt;
  for (let age = 0; age < history.kept; age++) {
    const slot = history.slot(age);
    const end = at(history.ends, history.cell(row, slot));
    if (end <= distance) return { since, after: at(history.times, slot) };
    if (end > distance) since = at(history.times, slot);
  }
  return { since };
}

/** Whether the kept samples of a period show that records were written in it. */
export function hasGrownBetween(history: GroupHistory, row: number, from: number, to: number): boolean {
  let last: number | undefined;
  for (let age = 0; age < history.kept; age++) {
    const slot = history.slot(age);
    const [time, end] = [at(history.times, slot), at(history.ends, history.cell(row, slot))];
    if (time < from) break;
    if (time > to || Number.isNaN(end)) continue;
    last ??= end;
    if (end < last) return true;
  }
  return false;
}
