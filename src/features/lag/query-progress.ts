// Derives the rhythm of a streaming query from the times of its kept batches, and from that how long it has been silent.
import type { GroupPast } from "../../core/contract/lag-past";
import type { QueryProgress } from "../../core/contract/lag-queries";
import { type GroupFacts, LIMITS, type PartitionHistory, quietFor } from "./facts";

export interface BatchTimes {
  readonly batch: number;
  readonly begunAt: number;
  readonly committedAt?: number;
}

/** The shortest pause between two batches that counts as a rest. The rules allow a shorter one to any consumer. */
export const MIN_REST_MS = LIMITS.evidence;
/** The share of its time that a scheduled query rests. One that runs all day and was restarted twice rests less. */
const MIN_REST_SHARE = 0.75;
/** The quantile that counts as usual. It leaves out the few batches that an outage has stretched. */
const USUAL = 0.9;

const findQuantile = (values: readonly number[], share: number): number | undefined =>
  [...values].sort((one, other) => one - other)[Math.floor(share * (values.length - 1))];

/** Measures how often and for how long a query runs. Pass its batches oldest first. */
export function measureProgress(batches: readonly BatchTimes[]): Omit<QueryProgress, "location"> {
  const [first, last] = [batches[0], batches.at(-1)];
  if (!first || !last) return {};
  const done = batches.flatMap(({ committedAt: at, ...batch }) => (at === undefined ? [] : { ...batch, at }));
  const rests = batches
    .map(({ begunAt }, index) => ({ until: begunAt, ms: begunAt - (batches[index - 1]?.committedAt ?? begunAt) }))
    .filter(({ ms }) => ms >= MIN_REST_MS);
  const lengths = rests.map(({ ms }) => ms);
  const isRepeated = rests.length > 1 || (rests.length === 1 && batches.length === 2);
  const isScheduled =
    isRepeated && lengths.reduce((sum, ms) => sum + ms) >= MIN_REST_SHARE * (last.begunAt - first.begunAt);
  const intervals = done.slice(1).map(({ at }, index) => Math.max(0, at - (done[index]?.at ?? at)));
  const durations = done.map(({ at, begunAt }) => Math.max(0, at - begunAt));
  const intervalMs = isScheduled ? findQuantile(lengths, 0.5) : findQuantile(intervals, USUAL);
  return {
    lastCommit: done.at(-1),
    open: last.committedAt === undefined ? { batch: last.batch, at: last.begunAt } : undefined,
    batchMs: findQuantile(durations, USUAL),
    intervalMs,
    resumedAt: done.findLast((_, index) => (intervals[index - 1] ?? 0) > quietFor(intervalMs, LIMITS))?.at,
    isScheduled,
    maxRestMs: findQuantile(lengths, 1),
    runStarts: [first.begunAt, ...rests.map(({ until }) => until)],
  };
}

/** Corrects what samples suggest about a partition of a query with the exact times of its checkpoint. */
export function applyProgress(seen: PartitionHistory, { sample, takenAt, limits }: GroupFacts): PartitionHistory {
  if (!sample.query) return seen;
  const { open, lastCommit, batchMs, intervalMs } = sample.query;
  const gap = open && takenAt - open.at > quietFor(batchMs, limits) ? batchMs : intervalMs;
  // An old timestamp does not count if the record was seen to arrive later.
  const writtenAt = Math.max(seen.record?.timestamp ?? takenAt, seen.passedAt ?? 0, seen.zeroAt ?? 0);
  const since = open?.at ?? (lastCommit && Math.max(lastCommit.at, Math.min(seen.waitingSince, writtenAt)));
  if (since === undefined) return { ...seen, gap };
  // The files' clock may be ahead of ours, so a wait that the samples have seen counts too.
  const waitingSince = since > takenAt + limits.evidence ? seen.waitingSince : Math.min(since, takenAt);
  const isExact = open !== undefined || seen.record?.timestamp !== undefined;
  const standstill = isExact ? { wasStuck: false, waitingAfter: waitingSince } : seen.standstill;
  return { ...seen, gap, waitingSince, standstill, progressAt: lastCommit?.at };
}

/** The fewest offsets that one batch has passed in all partitions together; undefined if no batch is known. */
export function findSmallestBatch({ partitions }: GroupPast): bigint | undefined {
  const sizes = new Map<number, bigint>();
  for (const { times, offsets } of partitions.flatMap(({ commits }) => commits ?? [])) {
    for (const [before, time] of times.subarray(1).entries())
      sizes.set(time, (sizes.get(time) ?? 0n) + (offsets[before + 1] as bigint) - (offsets[before] as bigint));
  }
  return [...sizes.values()].sort((one, other) => Number(one - other))[0];
}
