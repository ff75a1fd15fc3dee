// Producers set timestamps, so a record may have been written long after its stamp. That delay is at most the time from
// the stamp to the first commit beyond the record, or to the sample. A producer is taken to keep its delay for as long as
// its stamps stay in order.
import { countLeading } from "../../../../core/collections/count-leading";
import type { PartitionFacts, Stamp } from "./partition-facts";

/** A delay up to this counts as none. It covers three automatic commits. */
export const PROMPT_MS = 15_000;
/** How far a stamp may lie after a time at which its record existed. */
const MAX_AHEAD_MS = 5_000;
/** Stamps that are older than this when their records are first consumed are taken for the times of events. */
const MAX_DELAY_MS = 3_600_000;
/** The same where the commit may be much older than is known. It is Kafka's default retention. */
const MAX_UNDATED_DELAY_MS = 7 * 24 * MAX_DELAY_MS;
const MIN_CLOCK_STEP_MS = 60_000;

export interface DelayedStamp extends Stamp {
  /** The record was written at most this long after its stamp. Infinite if nothing shows that. */
  readonly delay: number;
}

/**
 * The known records of a partition by offset; undefined if their stamps are not the times of writing.
 * @param initial the delay to assume before the first record
 */
export function findDelays(
  facts: PartitionFacts,
  until: number,
  now: number,
  initial = Infinity,
): readonly DelayedStamp[] | undefined {
  if (hasGrownWithOldStamps(facts, until)) return undefined;
  const delays: { offset: bigint; stamp: number; delay: number }[] = [];
  let least = facts.batches.length && facts.batches.every(({ isAppendTime }) => isAppendTime) ? 0 : initial;
  let latest = 0;
  for (const { offset, stamp } of listStamps(facts)) {
    const passedAt = facts.findPassedAt(offset);
    const delay = Math.min(passedAt, offset < facts.end ? until : now) - stamp;
    if (stamp <= 0 || stamp < latest - PROMPT_MS || stamp > Math.min(passedAt, now) + MAX_AHEAD_MS) return undefined;
    latest = Math.max(latest, stamp);
    const isUndated = () => facts.readers.some(({ times, isWhole }) => !isWhole && times[0] === passedAt);
    if (delay <= MAX_DELAY_MS || (delay <= MAX_UNDATED_DELAY_MS && isUndated()))
      least = Math.min(least, delay <= PROMPT_MS ? 0 : delay);
    delays.push({ offset, stamp, delay: least });
  }
  // Later records vouch for earlier ones, except across a gap such as a corrected clock leaves.
  for (let index = delays.length - 2; index >= 0; index--) {
    const [one, next] = [delays[index], delays[index + 1]];
    if (one && next && next.stamp - one.stamp < Math.max(MIN_CLOCK_STEP_MS, Math.min(one.delay, MAX_DELAY_MS) / 2))
      one.delay = next.delay;
  }
  return least > 0 && keepsUp(facts, until) ? undefined : delays;
}

/** The index of the first known record at or after an offset. */
export const findStamp = (stamps: readonly Stamp[], from: bigint): number =>
  countLeading(stamps, ({ offset }) => offset < from);

function listStamps({ lookups, batches }: PartitionFacts): Stamp[] {
  const probed = batches.flatMap(({ first, last, firstStamp, lastStamp }) => [
    { offset: first, stamp: firstStamp },
    { offset: last, stamp: lastStamp },
  ]);
  const found = lookups.filter(({ stamp }) => stamp < Infinity);
  return [...found, ...probed].sort((one, other) => Number(one.offset - other.offset));
}

/** Whether a record that was written after the sample is stamped well before it. */
function hasGrownWithOldStamps({ hasGrown, lookups, end }: PartitionFacts, until: number): boolean {
  const isOld = ({ offset, stamp }: Stamp) => offset > end || stamp === Infinity;
  return hasGrown && lookups.some((lookup) => lookup.at <= until - PROMPT_MS && isOld(lookup));
}

/** Whether a group is moving close to the end. Records are then arriving, however old their stamps are. */
function keepsUp({ readers, end }: PartitionFacts, until: number): boolean {
  return readers.some(({ times, offsets }) => {
    const [last = 0n, earlier] = [offsets.at(-1), offsets.at(-3)];
    return earlier !== undefined && (times.at(-1) ?? 0) > until - PROMPT_MS && end - last <= last - earlier;
  });
}
