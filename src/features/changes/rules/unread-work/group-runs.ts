// What each Kafka group did in each topic between the mark and now.

import type { GroupSample, Join, PartitionSample } from "../../../../core/contract/lag";
import type { LogTopic } from "../../../../core/contract/log-changes";
import { count, plural } from "../../../../core/text";
import type { Consumption } from "../../consumption";
import type { NewRecords } from "../unconsumed";

/** A group that has joined, or whose commits differ from those at the mark. */
export interface ActiveGroup {
  readonly group: GroupSample;
  readonly marked?: GroupSample;
  readonly join?: Join;
}

export interface GroupRun extends ActiveGroup {
  readonly topic: LogTopic;
  readonly spans: readonly Span[];
  readonly hasMoved: boolean;
  /** true: it had a commit in the topic at the mark. */
  readonly isEstablished: boolean;
  /** true: it may have begun at the end of the old records, as with `auto.offset.reset=latest`. */
  readonly mayHaveSkipped: boolean;
}

/** The offsets of a group in one partition. */
export interface Span {
  readonly partition: number;
  /** Its position at the mark. */
  readonly from: bigint;
  readonly position: bigint;
  readonly hasCommit: boolean;
  readonly markedEnd: bigint;
  /** Consumers that read only committed records stop at an open transaction. */
  readonly end: bigint;
}

/** The records in a range of offsets. */
export interface RecordCount {
  readonly count: bigint;
  /** false: it counts offsets, which may be transaction markers or compacted. */
  readonly isExact: boolean;
  /** The offset of the first record, or where it would be. */
  readonly first: bigint;
}

export const sumCounts = (counts: readonly RecordCount[]): bigint => counts.reduce((sum, one) => sum + one.count, 0n);

export function hasSameCommits(one: GroupSample | undefined, other: GroupSample | undefined): boolean {
  const [first = [], second = []] = [one, other].map((group) =>
    group?.partitions.filter(({ committed }) => committed !== undefined),
  );
  return first.length === second.length && first.every(({ committed }, at) => committed === second[at]?.committed);
}

/** One for each marked topic that the group has subscribed to or moved in. */
export function listGroupRuns(
  active: ActiveGroup,
  topics: ReadonlyMap<string, LogTopic>,
  records: NewRecords,
  replaced: ReadonlySet<string>,
): readonly GroupRun[] {
  const { group, marked, join } = active;
  const [before, now] = [marked, group].map((one) => Map.groupBy(one?.partitions ?? [], ({ topic }) => topic));
  return [...new Set([...(now?.keys() ?? []), ...(join?.topics ?? [])])].flatMap((name) => {
    const topic = topics.get(name);
    const [oldRows = [], rows = []] = [replaced.has(name) ? [] : before?.get(name), now?.get(name)];
    if (!topic || [...oldRows, ...rows].some(({ problem }) => problem)) return [];
    const [old, commits] = [indexCommits(oldRows), indexCommits(rows)];
    const all = [...topic.partitions].flatMap(([partition, offsets]): Span[] => {
      if ("why" in offsets) return [];
      const { start, stable: end } = offsets;
      const position = clamp(commits.get(partition) ?? start, start, end);
      const from = clamp(old.get(partition) ?? start, start, position);
      const markedEnd = clamp(records.get(name)?.get(partition)?.[0]?.record.offset ?? end, start, end);
      const hasCommit = commits.has(partition);
      return [{ partition, from, position, hasCommit, markedEnd, end }];
    });
    const hasMoved = all.some(({ from, position }) => from < position);
    if (!hasMoved && !join?.topics.includes(name)) return [];
    const isEstablished = old.size > 0;
    const readsOld =
      all.some((span) => span.hasCommit && span.position < span.markedEnd && !old.has(span.partition)) ||
      (!isEstablished && !records.has(name));
    // Without a commit, old records are waiting only for a group that begins at the earliest offset.
    const spans = all.map((span) =>
      span.hasCommit || readsOld ? span : { ...span, from: span.markedEnd, position: span.markedEnd },
    );
    const mayHaveSkipped = !readsOld && spans.some((span) => !old.has(span.partition) && span.from < span.markedEnd);
    return { ...active, topic, spans, hasMoved, isEstablished, mayHaveSkipped };
  });
}

const clamp = (offset: bigint, low: bigint, high: bigint): bigint =>
  offset < low ? low : offset > high ? high : offset;

const indexCommits = (rows: readonly PartitionSample[]): ReadonlyMap<number, bigint> =>
  new Map(
    rows.flatMap(({ partition, committed }) => (committed === undefined ? [] : [[partition, committed] as const])),
  );

/** Undefined if there was nothing to read. */
export function describeGroupRun(
  { group: { id: group }, topic: { address, name }, mayHaveSkipped }: GroupRun,
  done: readonly RecordCount[],
  left: readonly RecordCount[],
): Consumption | undefined {
  const consumed = sumCounts(done);
  const available = consumed + sumCounts(left);
  if (!available) return undefined;
  const isExact = !mayHaveSkipped && [...done, ...left].every((one) => one.isExact);
  const sentence = isExact
    ? plural(
        available,
        "{1} committed {2} of 1 record of {3}",
        "{1} committed {2} of {0} records of {3}",
        group,
        count(consumed),
        name,
      )
    : plural(
        available,
        "{1} advanced by {2} of 1 offset of {3}",
        "{1} advanced by {2} of {0} offsets of {3}",
        group,
        count(consumed),
        name,
      );
  return { address, source: name, group, consumed, available, isExact, text: sentence };
}
