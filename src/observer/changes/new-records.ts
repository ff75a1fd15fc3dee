import { hash } from "node:crypto";
import type { Address } from "../../core/address";
import { clip, shown } from "../../core/bytes";
import type { Gap } from "../../core/contract/coverage";
import type {
  LoggedRecord,
  LogOffsets,
  LogRange,
  LogSource,
  RecordContent,
  TransactionEnd,
} from "../../core/contract/log-changes";
import { mergeGaps, placeGap } from "../../core/coverage";
import { TimeSlice } from "../../core/deadline";
import { formatReason, isFailure, orFailure } from "../../core/failure";
import { readAttempt } from "../../core/frameworks/dead-letters";
import { getOrCreate } from "../../core/group-by";
import { text } from "../../core/text";
import type { Change, RecordFacts } from "../../features/changes/change";
import type { MarkBudget } from "../../features/changes/copy";
import { TOO_MANY_CHANGES } from "./copy-mark";
import type { Reading } from "./location-mark";

/** Runs one call on the log source of a location. */
export type WithLog = <T>(
  signal: AbortSignal,
  call: (source: LogSource, signal: AbortSignal) => Promise<T>,
) => Promise<T>;

export interface RecordChange extends Change {
  readonly record: RecordFacts;
  /** the range that it was read from; shared by the records of a partition */
  readonly range: LogRange;
  /** absent beyond the budget */
  readonly content?: RecordContent;
}

export interface PartitionChanges {
  readonly changes: readonly Change[];
  readonly gaps: readonly Gap[];
}

const COMMITTED_SINCE = text("It was written before the mark, and its transaction has committed since.");
const UNCOMMITTED = text("Its transaction is still open, and may be aborted.");
const HELD_BACK = text("An open transaction holds it back from consumers that read only committed records.");

/**
 * Reads the records that a partition has gained since the mark. After a failure, what was read still counts.
 * @param range begins before `marked.end` if a transaction that was open at the mark has ended
 */
export async function readNewRecords(
  withLog: WithLog,
  topicAddress: Address,
  range: LogRange,
  marked: LogOffsets,
  { budget, signal, onRead }: Reading,
): Promise<PartitionChanges> {
  const changes: (RecordChange | undefined)[] = [];
  /** by producer: the indexes of the changes whose transaction's end decides what they are */
  const undecided = new Map<bigint, number[]>();
  const endTransaction = ({ offset, producer, isCommit }: TransactionEnd): void => {
    for (const index of undecided.get(producer) ?? []) {
      const change = changes[index] as RecordChange;
      if (!isCommit || offset < marked.end) {
        changes[index] = undefined;
        budget.items++;
      } else if (change.record.isUncommitted)
        changes[index] = { ...change, note: HELD_BACK, record: { ...change.record, isUncommitted: false } };
    }
    undecided.delete(producer);
  };
  const slice = new TimeSlice();
  let gaps: readonly Gap[] = [];
  const finish = (cut?: Gap): PartitionChanges => ({
    changes: changes.filter((change) => change !== undefined),
    gaps: cut ? [...gaps, cut] : gaps,
  });

  for (let { from } = range; from < range.to; ) {
    const rest = { ...range, from };
    const page = await withLog(signal, (log, inner) => log.read(rest, inner)).catch(orFailure(signal));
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
      changes.push(buildRecordChange(topicAddress, range, record, isOld, budget));
      if (changes.length % 100 === 0 && slice.isOver) await slice.next(signal);
    }
    for (const end of ends.reverse()) endTransaction(end);
    onRead(page.records.length);
    from = page.next;
  }
  return finish();
}

export function buildRecordChange(
  { profile, connection, path }: Address,
  range: LogRange,
  record: LoggedRecord,
  isOld: boolean,
  budget: MarkBudget,
): RecordChange {
  const { topic, partition } = range;
  const { offset, timestamp, key, value, producer, isHeldBack } = record;
  const isUncommitted = isHeldBack && producer !== undefined;
  const content = keepContent(record, budget);
  return {
    address: { profile, connection, path: path.concat(`${partition}`, `${offset}`) },
    name: { path: topic, member: `${partition}@${offset}` },
    kind: "added",
    after: { type: "record", value: content?.value ?? undefined, size: value?.length ?? 0 },
    note: isOld ? COMMITTED_SINCE : isUncommitted ? UNCOMMITTED : isHeldBack ? HELD_BACK : undefined,
    record: {
      partition,
      offset,
      timestamp,
      key: key ? clip(shown(key.subarray(0, 4 * MAX_KEY_LENGTH)), MAX_KEY_LENGTH) : undefined,
      fingerprint: hashRecord(record),
      attempt: readAttempt(topic, record.headers),
      isTombstone: value === null,
      isUncommitted,
    },
    range,
    content,
  };
}

const MAX_KEY_LENGTH = 100;
/** Memory of a buffer's object, apart from its bytes. */
const BUFFER_BYTES = 100;
const NO_HEADERS: RecordContent["headers"] = [];

/** A copy that does not keep the whole response in memory; undefined if it exceeds the budget. */
function keepContent({ key, value, headers }: RecordContent, budget: MarkBudget): RecordContent | undefined {
  const measure = (part: Uint8Array | null): number => (part ? part.length + BUFFER_BYTES : 0);
  let bytes = measure(key) + measure(value);
  for (const header of headers) bytes += measure(header.key) + measure(header.value);
  if (bytes > budget.bytes) return undefined;
  budget.bytes -= bytes;
  const copy = (part: Uint8Array | null) => part && Buffer.from(part);
  return {
    key: copy(key),
    value: copy(value),
    headers: headers.length
      ? headers.map((one) => ({ key: Buffer.from(one.key), value: copy(one.value) }))
      : NO_HEADERS,
  };
}

/** Reused for hashing, so that the copies of `keepContent` do not share their pooled memory with garbage. */
const scratch = Buffer.allocUnsafeSlow(64 * 1024);

function hashRecord({ key, value }: RecordContent): string {
  const valueAt = 8 + (key?.length ?? 0);
  const length = valueAt + (value?.length ?? 0);
  const bytes = length <= scratch.length ? scratch.subarray(0, length) : Buffer.allocUnsafe(length);
  bytes.writeInt32LE(key?.length ?? -1, 0);
  bytes.writeInt32LE(value?.length ?? -1, 4);
  if (key) bytes.set(key, 8);
  if (value) bytes.set(value, valueAt);
  return hash("sha256", bytes, "base64");
}
