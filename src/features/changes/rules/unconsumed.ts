import { countLeading } from "../../../core/collections/count-leading";
import { getOrCreate } from "../../../core/collections/group-by";
import type { GroupSample, LagSample, PartitionSample, Position } from "../../../core/contract/lag";
import { commitsSeldom, isThrowawayGroup, toGroupPattern } from "../../../core/frameworks/consumer-groups";
import { generalizePart } from "../../../core/names/name-patterns";
import { count, text } from "../../../core/text";
import type { Change, RecordFacts } from "../change";
import type { Finding } from "../finding";
import { toGroupSymptom } from "./unread-work/group-symptom";

type RecordChange = Change & { readonly record: RecordFacts };

/** The new records by topic and partition, in the order of their offsets. */
export type NewRecords = ReadonlyMap<string, ReadonlyMap<number, readonly RecordChange[]>>;

/** Offsets from before the mark that a group has not committed. They may all be transaction markers or aborted. */
export interface Backlog extends Position {
  /** exclusive */
  readonly end: bigint;
}

/** A group that has not read all new records of a topic. */
export interface Laggard {
  readonly group: GroupSample;
  readonly topic: string;
  /** for each partition that has unread records: its new records, and the indexes of the unread ones */
  readonly unread: readonly { readonly records: readonly RecordChange[]; readonly from: number; readonly to: number }[];
  /** If one of these has a record, the group had not kept up, and is not reported. */
  readonly backlogs: readonly Backlog[];
}

/** A backlog of more offsets is taken to have records, which saves reading it. */
export const MAX_MARKER_OFFSETS = 100n;

/** Yields often, for `inSlices`. */
export function* indexNewRecords(changes: readonly Change[]): Generator<void, NewRecords> {
  const topics = new Map<string, Map<number, RecordChange[]>>();
  for (const [index, change] of changes.entries()) {
    if (index % 1_000 === 0) yield;
    if (change.record?.isUncommitted !== false) continue;
    const partitions = getOrCreate(topics, change.record.topic, () => new Map<number, RecordChange[]>());
    getOrCreate(partitions, change.record.partition, () => []).push(change as RecordChange);
  }
  return topics;
}

/** The groups that should have read new records, and have not committed them. */
export function listLaggards(records: NewRecords, marked: LagSample, now: readonly GroupSample[]): readonly Laggard[] {
  const before = new Map(marked.groups.map((group) => [group.id, group]));
  const toPattern = ({ id }: GroupSample) => toGroupPattern(id);
  const newPatterns = new Set(now.filter(({ id }) => !before.has(id)).map(toPattern));
  return now.flatMap((group) => {
    const then = before.get(group.id);
    if (group.problem || group.isMirrored || commitsSeldom(group)) return [];
    if (!hasMembers(group) && isThrowawayGroup(group.id)) return [];
    // A program that generates its group's name has left this one behind in an earlier run.
    if (!hasMembers(group) && then && newPatterns.has(toPattern(group))) return [];
    const rows = group.partitions.filter(({ topic }) => records.has(topic) && !group.leftTopics?.includes(topic));
    return [...Map.groupBy(rows, ({ topic }) => topic)].flatMap(
      ([topic, own]) => judgeTopic(group, topic, own, then, records) ?? [],
    );
  });
}

export const hasMembers = ({ phase }: GroupSample): boolean => phase === "stable" || phase === "rebalancing";

function judgeTopic(
  group: GroupSample,
  topic: string,
  rows: readonly PartitionSample[],
  then: GroupSample | undefined,
  records: NewRecords,
): Laggard | undefined {
  // A consumer that never commits may have read everything.
  if (rows.every(({ committed }) => committed === undefined)) return undefined;
  const partitions = records.get(topic) ?? new Map<number, readonly RecordChange[]>();
  const current = new Map(rows.map((row) => [row.partition, row]));
  const unread: Laggard["unread"][number][] = [];
  let hasFinishedOne = false;
  for (const [partition, own] of partitions) {
    const row = current.get(partition);
    const position = findPosition(group, row, own);
    if (position === undefined) continue;
    const from = countBefore(own, position);
    // Consumers that read only committed records stop at an open transaction.
    const to = row?.lastStable === undefined ? own.length : countBefore(own, row.lastStable);
    if (from < to) unread.push({ records: own, from, to });
    hasFinishedOne ||= from === own.length;
  }
  if (!unread.length) return undefined;

  // A group that is evidently at work may also have caught up since the mark, or be new. Any other must have kept up.
  const marked = then?.partitions.filter((row) => row.topic === topic) ?? [];
  const isAtWork = hasMembers(group) || hasFinishedOne;
  if (!isAtWork && marked.every(({ committed }) => committed === undefined)) return undefined;
  const markedEnds = new Map(marked.map(({ partition, lastStable, end }) => [partition, lastStable ?? end]));
  const backlogs = (isAtWork ? rows : marked).flatMap(({ partition, committed }): Backlog[] => {
    const end = partitions.get(partition)?.[0]?.record.offset ?? markedEnds.get(partition);
    const start = current.get(partition)?.logStart ?? 0n;
    if (committed === undefined || end === undefined || end <= committed || end <= start) return [];
    return [{ topic, partition, offset: committed < start ? start : committed, end }];
  });
  if (backlogs.some(({ offset, end }) => end - offset > MAX_MARKER_OFFSETS)) return undefined;
  return { group, topic, unread, backlogs };
}

/** The offset that a group reads next; undefined if that is unknown, or if it does not read the partition. */
function findPosition(
  { members }: GroupSample,
  row: PartitionSample | undefined,
  [first]: readonly RecordChange[],
): bigint | undefined {
  if (row?.problem) return undefined;
  if (row?.committed !== undefined) return row.committed;
  if (members?.length && row?.member === undefined) return undefined;
  // Without a commit, a group has kept up only if there was nothing to read.
  const start = row?.logStart ?? 0n;
  return first?.record.offset === start ? start : undefined;
}

/** The number of records before an offset. */
export function countBefore(records: readonly RecordChange[], offset: bigint): number {
  return countLeading(records, ({ record }) => record.offset < offset);
}

/** The number of new records that a group has read. Later records do not count, so a busy partition hides no stall. */
export const countRead = (records: NewRecords, { partitions }: GroupSample): number =>
  partitions.reduce(
    (sum, { topic, partition, committed = 0n }) =>
      sum + countBefore(records.get(topic)?.get(partition) ?? [], committed),
    0,
  );

export function reportUnconsumed({ group, topic, unread }: Laggard): Finding {
  const changes = unread.flatMap(({ records, from, to }) => records.slice(from, to));
  const { partition, offset } = (changes[0] as RecordChange).record;
  const where = text("partition {0}, offset {1}", partition, offset);
  const sentence =
    changes.length === 1
      ? text("The group {0} has not read a new record of {1} ({2}).", group.id, topic, where)
      : text(
          "The group {0} has not read {1} new records of {2}, starting at {3}.",
          group.id,
          count(changes.length),
          topic,
          where,
        );
  return {
    rule: "unconsumed",
    subject: generalizePart(group.id),
    name: group.id,
    text: sentence,
    items: changes,
    searchText: topic,
    symptom: toGroupSymptom(
      group.id,
      topic,
      unread.map(({ records, from }) => (records[from] as RecordChange).record),
    ),
  };
}
