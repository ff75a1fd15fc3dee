import { getOrCreate } from "../../../core/collections/group-by";
import type { Gap } from "../../../core/contract/coverage";
import type { LogOffsets, LogRange, LogSource, TransactionEnd } from "../../../core/contract/log-changes";
import { mergeGaps, placeGap } from "../../../core/coverage";
import { TimeSlice } from "../../../core/deadline";
import { formatReason, isFailure, orFailure } from "../../../core/failure";
import type { Change } from "../change";
import { RecordChange, type RecordOrigin } from "../packed/record-change";
import { TOO_MANY_CHANGES } from "./copy-mark";
import type { Reading } from "./place-mark";

/** Runs one call on the log source of a place. */
export type WithLog = <T>(
  signal: AbortSignal,
  call: (source: LogSource, signal: AbortSignal) => Promise<T>,
) => Promise<T>;

export interface PartitionChanges {
  readonly changes: readonly Change[];
  readonly gaps: readonly Gap[];
}

/** A response may have 100,000 small records, and each takes 600 bytes until it is packed. This is a full batch of librdkafka. */
const MAX_PAGE_OFFSETS = 10_000n;

export const toPageRange = (range: LogRange, from: bigint): LogRange => ({
  ...range,
  from,
  to: range.to - from > MAX_PAGE_OFFSETS ? from + MAX_PAGE_OFFSETS : range.to,
});

/**
 * Reads the records that a partition has gained since the mark. After a failure, what was read still counts.
 * @param origin its range begins before `marked.end` if a transaction that was open at the mark has ended
 * @param planned see `LogSource.read`
 */
export async function readNewRecords(
  withLog: WithLog,
  origin: RecordOrigin,
  marked: LogOffsets,
  { budget, signal, onRead }: Reading,
  planned?: readonly LogRange[],
): Promise<PartitionChanges> {
  const { topicAddress, range } = origin;
  const changes: (RecordChange | undefined)[] = [];
  /** by producer: the indexes of the changes whose transaction's end decides what they are */
  const undecided = new Map<bigint, number[]>();
  const endTransaction = ({ offset, producer, isCommit }: TransactionEnd): void => {
    for (const index of undecided.get(producer) ?? []) {
      if (!isCommit || offset < marked.end) {
        changes[index] = undefined;
        budget.items++;
      } else changes[index]?.commit();
    }
    undecided.delete(producer);
  };
  const slice = new TimeSlice();
  let gaps: readonly Gap[] = [];
  const finish = (cut?: Gap): PartitionChanges => ({
    changes: changes.filter((change) => change !== undefined),
    gaps: cut ? [...gaps, cut] : gaps,
  });

  for (let { from } = range; from < range.to;) {
    const rest = toPageRange(range, from);
    const page = await withLog(signal, (log, inner) => log.read(rest, inner, planned)).catch(orFailure(signal));
    if (isFailure(page))
      return finish(placeGap(topicAddress, formatReason(page), { count: Number(range.to - from), unit: "offsets" }));
    gaps = mergeGaps([...gaps, ...page.gaps.map((one) => ({ ...one, place: topicAddress }))]);
    const ends = page.transactionEnds.toReversed();
    for (const record of page.records) {
      const { offset, producer, isHeldBack } = record;
      for (let end = ends.at(-1); end && end.offset < offset; end = ends.at(-1)) endTransaction(ends.pop() ?? end);
      const isOld = offset < marked.end;
      if (isOld && (producer === undefined || isHeldBack)) continue;
      if (budget.items === 0) return finish(TOO_MANY_CHANGES);
      budget.items--;
      if (producer !== undefined && (isOld || isHeldBack))
        getOrCreate(undecided, producer, () => []).push(changes.length);
      changes.push(new RecordChange(origin, record, isOld));
      if (changes.length % 100 === 0 && slice.isOver) await slice.next(signal);
    }
    for (const end of ends.reverse()) endTransaction(end);
    onRead(page.records.length);
    from = page.next;
  }
  return finish();
}
