import { shown } from "../../../../core/bytes";
import type { Loss } from "../../../../core/contract/edit";
import { knownLoss, NO_LOSS, obviousLoss } from "../../../../core/edits/edit-plan";
import { Failure } from "../../../../core/failure";
import { count, plural, type Text, text, zonedTime } from "../../../../core/text";
import { invalid } from "../../../kit/edits";
import type { TopicCommits } from "../../client/groups";
import { greater, lesser } from "../../client/offsets";
import { table } from "../context";

export type ResetTo =
  | { readonly to: "earliest" }
  | { readonly to: "latest" }
  /** the first record at this time (milliseconds since 1970) or later; the end if there is none */
  | { readonly to: "time"; readonly at: bigint }
  | { readonly to: "offset"; readonly offset: bigint }
  | { readonly to: "shift"; readonly by: bigint };

/** The offsets of a partition; unknown ones are absent. */
export interface PartitionOffsets {
  readonly topic: string;
  readonly topicId?: string;
  readonly partition: number;
  /** the committed offset; absent if there is none */
  readonly now?: bigint;
  readonly start?: bigint;
  readonly end?: bigint;
  /** the first offset at the requested time; -1 if all records are older */
  readonly ofTime?: bigint;
}

export interface Move {
  readonly topic: string;
  /** The move is refused if the topic has another ID by then. */
  readonly topicId?: string;
  readonly partition: number;
  readonly now?: bigint;
  readonly then: bigint;
  /** true if the requested offset does not exist, so that the nearest one is used */
  readonly bounded: boolean;
  /** number of stored offsets that the group has not read, and will not read */
  readonly skipped: bigint;
}

export interface ResetPlan {
  readonly moves: readonly Move[];
  /** partitions that already have the new offset */
  readonly same: readonly PartitionOffsets[];
  /** partitions that stay unchanged, because an offset is unknown or there is no commit to shift */
  readonly unknown: readonly PartitionOffsets[];
}

export function planReset(aim: ResetTo, standings: readonly PartitionOffsets[]): ResetPlan {
  const moves: Move[] = [];
  const same: PartitionOffsets[] = [];
  const unknown: PartitionOffsets[] = [];
  for (const standing of standings) {
    const move = planMove(aim, standing);
    if (!move) unknown.push(standing);
    else if (move.then === standing.now) same.push(standing);
    else moves.push(move);
  }
  return { moves, same, unknown };
}

function planMove(aim: ResetTo, offsets: PartitionOffsets): Move | undefined {
  const { topic, topicId, partition, now, start, end, ofTime } = offsets;
  if (start === undefined || end === undefined) return undefined;
  const wanted = wantedBy(aim, { now, start, end, ofTime });
  if (wanted === undefined) return undefined;
  const then = lesser(greater(wanted, start), end);
  const skipped = greater(then - greater(now ?? start, start), 0n);
  return { topic, topicId, partition, ...(now === undefined ? {} : { now }), then, bounded: then !== wanted, skipped };
}

function wantedBy(
  aim: ResetTo,
  { now, start, end, ofTime }: { now?: bigint; start: bigint; end: bigint; ofTime?: bigint },
): bigint | undefined {
  switch (aim.to) {
    case "earliest":
      return start;
    case "latest":
      return end;
    case "time":
      return ofTime === undefined || ofTime >= 0n ? ofTime : end;
    case "offset":
      return aim.offset;
    case "shift":
      return now === undefined ? undefined : now + aim.by;
  }
}

/** The plan as a table, with the column names of Kafka's own tools. */
export function showReset({ moves, same, unknown }: ResetPlan): string {
  const row = ({ topic, partition, now }: PartitionOffsets, then: string, change: string) => [
    topic,
    String(partition),
    now === undefined ? "–" : String(now),
    then,
    change,
  ];
  const rows = [
    ...moves.map((move) => row(move, String(move.then), move.now === undefined ? "" : signed(move.then - move.now))),
    ...same.map((standing) => row(standing, String(standing.now), "0")),
    ...unknown.map((standing) => row(standing, "?", "?")),
  ];
  rows.sort(([topic = "", partition], [other = "", number]) =>
    topic === other ? Number(partition) - Number(number) : topic < other ? -1 : 1,
  );
  return table([["TOPIC", "PARTITION", "CURRENT-OFFSET", "NEW-OFFSET", "CHANGE"], ...rows]);
}

const signed = (change: bigint): string => (change > 0n ? `+${change}` : String(change));

/** The committed offsets by topic and partition. */
export function indexCommits(commits: readonly TopicCommits[]): ReadonlyMap<string, ReadonlyMap<number, bigint>> {
  const topics = new Map<string, Map<number, bigint>>();
  for (const { topic, partitions, offsets, errors } of commits) {
    const found = topics.get(topic) ?? new Map<number, bigint>();
    for (const [target, partition] of partitions.entries()) {
      const offset = offsets[target] ?? -1n;
      if (offset >= 0n && !errors?.has(target)) found.set(partition, offset);
    }
    if (found.size) topics.set(topic, found);
  }
  return topics;
}

/** "Up to", since compaction and transaction markers leave offsets without a record. */
export function resetLoss({ moves }: ResetPlan): Loss {
  const skipped = moves.reduce((sum, move) => sum + move.skipped, 0n);
  if (skipped) return knownLoss(plural(skipped, "Skips up to 1 unread record.", "Skips up to {0} unread records."));
  const [overwritten] = describeOverwritten(moves);
  return overwritten ? obviousLoss(overwritten) : NO_LOSS;
}

export function describeOverwritten(moves: readonly Move[]): readonly Text[] {
  const overwritten = moves.filter(({ now }) => now !== undefined).length;
  if (!overwritten) return [];
  return [
    plural(
      overwritten,
      "The old offset and its metadata are overwritten.",
      "The old offsets and their metadata are overwritten.",
    ),
  ];
}

export function listDetails({ moves, same }: ResetPlan): readonly Text[] {
  const rewound = moves.filter(({ now, then }) => now !== undefined && then < now).length;
  const advanced = moves.filter(({ now, then }) => now !== undefined && then > now).length;
  return [
    ...(rewound ? [plural(rewound, "Rewinds 1 partition.", "Rewinds {0} partitions.")] : []),
    ...(advanced ? [plural(advanced, "Advances 1 partition.", "Advances {0} partitions.")] : []),
    ...(same.length
      ? [plural(same.length, "1 partition is already at this offset.", "{0} partitions are already at this offset.")]
      : []),
    ...describeOverwritten(moves),
  ];
}

export function aimText(aim: ResetTo): Text {
  switch (aim.to) {
    case "earliest":
      return text("To the beginning of each partition.");
    case "latest":
      return text("To the end of each partition.");
    case "time":
      return text("To the first record at or after {0}, or to the end if there is none.", zonedTime(Number(aim.at)));
    case "offset":
      return text("To offset {0}.", String(aim.offset));
    case "shift":
      return aim.by < 0n
        ? text("Back by {0} in each partition.", count(-aim.by))
        : text("Forward by {0} in each partition.", count(aim.by));
  }
}

/** Explains what is read again, and which partitions get another offset than the requested one. */
export function listWarnings({ moves, unknown }: ResetPlan): readonly Text[] {
  const bounded = moves.filter((move) => move.bounded).length;
  const repeated = moves.reduce((sum, { now, then }) => sum + greater((now ?? then) - then, 0n), 0n);
  const added = moves.filter(({ now }) => now === undefined).length;
  return [
    ...(added ? [plural(added, "1 partition gets its first commit.", "{0} partitions get their first commit.")] : []),
    ...(repeated
      ? [plural(repeated, "Up to 1 record will be read again.", "Up to {0} records will be read again.")]
      : []),
    ...(bounded
      ? [
          plural(
            bounded,
            "1 partition lacks this offset, and gets the nearest one.",
            "{0} partitions lack this offset, and get the nearest one.",
          ),
        ]
      : []),
    ...(unknown.length
      ? [
          plural(
            unknown.length,
            "1 partition stays unchanged, because the new offset is unknown.",
            "{0} partitions stay unchanged, because the new offset is unknown.",
          ),
        ]
      : []),
  ];
}

export const nothingToDo = (id: string, { unknown }: ResetPlan): Failure =>
  unknown.length
    ? new Failure({
        code: "unavailable",
        what: text("No offsets of {0} can be reset: the new ones are unknown or equal the current ones.", shown(id)),
        why: plural(
          unknown.length,
          "1 partition lacks a leader, a commit or a topic.",
          "{0} partitions lack a leader, a commit or a topic.",
        ),
      })
    : invalid(text("The offsets of {0} are already at the target.", shown(id)));
