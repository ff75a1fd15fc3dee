// Decides what lookups by time prove about the ends of a partition, and which records must be seen for that.
import { greater, lesser } from "../../client/offsets";
import type { Lookup, PartitionFacts, ProbedBatch } from "./partition-facts";
import { type DelayedStamp, findStamp, PROMPT_MS } from "./stamp-delays";

/** The pauses of one partition before which a record is read. */
const MAX_PAUSE_PROBES = 4;
const MAX_COMPACTION_PROBES = 64;
/** Records that are stamped within this time count as written together. */
const MAX_BURST_MS = 1_000;

/** The offsets whose batches should be read, the most useful first. A partition that is consumed promptly has none. */
export function chooseProbes(facts: PartitionFacts, until: number): bigint[] {
  const { start, end, lookups, readers } = facts;
  const standing = readers.flatMap(({ times, offsets }) => {
    const committed = offsets.at(-1) ?? end;
    return committed < end && (times.at(-1) ?? until) < until - PROMPT_MS ? [committed - 1n, committed] : [];
  });
  const toLast = (some: readonly Lookup[]) => [...new Set(some.map(({ offset }) => lesser(offset, end) - 1n))];
  const pauses = toLast(lookups.filter((lookup) => isBeforePause(facts, lookup, lookup.at, until)));
  // Where the policy is unknown, compaction would show in the oldest records.
  const compactable =
    facts.isCompacted === undefined
      ? toLast(lookups.filter(({ offset }) => offset > start).slice(0, 1))
      : toLast(lookups.filter((lookup) => mayBeCompacted(facts, lookup, lookup.at))).slice(-MAX_COMPACTION_PROBES);
  const offsets = [
    ...standing,
    ...pauses.slice(-MAX_PAUSE_PROBES),
    ...findBurst(facts),
    ...findLongestWait(facts),
    ...compactable,
  ];
  return [...new Set(offsets)].filter((offset) => offset >= start && offset < end);
}

/** Whether records seem to have waited while none arrived. They might instead have arrived later, with old stamps. */
const isBeforePause = (facts: PartitionFacts, { offset, stamp }: Lookup, at: number, until: number): boolean =>
  Math.min(stamp, until) - at > PROMPT_MS && facts.findReached(at + PROMPT_MS) < lesser(offset, facts.end);

/** The middle of the steepest rise that was not consumed promptly. A clock that is set back looks like a burst. */
function findBurst(facts: PartitionFacts): bigint[] {
  let [steepest, found]: [number, bigint[]] = [0, []];
  for (const [index, { at, offset }] of facts.lookups.entries()) {
    const before = facts.lookups[index - 1];
    if (!before) continue;
    const rate = Number(offset - before.offset - 1n) / Math.max(PROMPT_MS, at - before.stamp);
    if (rate > steepest && facts.findReached(at + PROMPT_MS) < lesser(offset, facts.end))
      [steepest, found] = [rate, [(before.offset + offset) / 2n]];
  }
  return found;
}

/** The record that seems to have waited longest for a commit, if that was long. */
function findLongestWait(facts: PartitionFacts): bigint[] {
  let [longest, found]: [number, bigint[]] = [PROMPT_MS, []];
  for (const { offset, stamp } of facts.lookups) {
    const passedAt = facts.findPassedAt(offset);
    if (passedAt < Infinity && passedAt - stamp > longest) [longest, found] = [passedAt - stamp, [offset]];
  }
  return found;
}

/** The end of a partition at a time; undefined if it is not certain. */
export function findEnd(
  facts: PartitionFacts,
  stamps: readonly DelayedStamp[] | undefined,
  at: number,
  until: number,
): bigint | undefined {
  const reached = facts.findReached(at);
  if (reached === facts.end) return reached;
  const lookup = facts.findLookup(at);
  if (!stamps || !lookup) return undefined;
  const end = lesser(lookup.offset, facts.end);
  if (end <= reached) return reached;
  // The records just before the one that was found may have been written later, and then removed.
  if (end <= facts.start || mayBeCompacted(facts, lookup, at)) return undefined;
  if (facts.batches.some((batch) => isBackdated(batch) && reached <= batch.first && batch.first < end))
    return undefined;
  if (!facts.batches.length && isBeforePause(facts, lookup, at, until)) return undefined;
  const index = findStamp(stamps, end - 1n);
  const next = stamps[index];
  if (next && next.stamp + next.delay <= at + (next.delay ? MAX_BURST_MS : PROMPT_MS)) return end;
  return next?.offset !== end - 1n && stamps[index - 1]?.delay === 0 ? end : undefined;
}

/** A batch is written at once, so stamps that lie far apart are older. A stream processor that catches up writes such. */
const isBackdated = ({ firstStamp, lastStamp }: ProbedBatch): boolean => lastStamp - firstStamp > PROMPT_MS;

/** Whether compaction may have removed records between a time and the one that was found for it. */
function mayBeCompacted(facts: PartitionFacts, { offset, stamp }: Lookup, at: number): boolean {
  const { isCompacted = !facts.batches.length, intactFrom } = facts;
  if (!isCompacted || at >= intactFrom || stamp - at <= MAX_BURST_MS) return false;
  return facts.findBatch(lesser(offset, facts.end) - 1n)?.hasHoles !== false;
}

/** The earliest time by which the record at a commit is known to have been written. */
export function findWrittenAt(
  facts: PartitionFacts,
  stamps: readonly DelayedStamp[] | undefined,
  committed: bigint,
  until: number,
): number | undefined {
  if (committed >= facts.end) return undefined;
  const offset = greater(committed, facts.start);
  const batch = facts.findBatch(offset);
  const usable = !stamps || (batch && isBackdated(batch)) ? [] : stamps;
  // A batch is written at once, so a commit beyond its first record proves all of it, whatever the stamps say.
  let at = facts.findPassedAt(lesser(committed, batch?.first ?? committed));
  for (const { stamp, delay } of usable.slice(findStamp(usable, offset))) at = Math.min(at, stamp + delay);
  return at < until ? at : undefined;
}
