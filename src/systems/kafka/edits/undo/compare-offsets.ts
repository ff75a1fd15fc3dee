// Decides which noted offsets an undo may bring back. It runs for the plan, and again just before each group's commit.
import { shown } from "../../../../core/bytes";
import { formatReason, isFailure, isUnanswered, orFailure } from "../../../../core/failure";
import { joinSentences, plural, type Text, text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import { fetchMetadata, isAbsent, type Topic } from "../../client/metadata";
import { fetchExtents } from "../../client/offsets";
import type { KafkaEditContext } from "../context";
import { findCommit, type GroupState, isEmpty, isSameCommit, readPossibleGroup } from "../offsets/commit-offsets";
import { adviseSinkStop } from "../offsets/consumer-advice";
import { formatPartition } from "../offsets/offset-text";
import { describeReplacedTopics } from "../planned-topic";
import type { OffsetChange } from "./notes";

export interface OffsetComparison {
  /** Absent if the group cannot be read. */
  readonly group?: GroupState;
  /** The changes that are still in effect, and can be taken back now. */
  readonly undoable: readonly OffsetChange[];
  /** What is left and why, and which earlier offsets are outside of their logs. */
  readonly warnings: readonly Text[];
}

/** A group that cannot be read does not prevent the undo of others, unless the cluster does not respond. */
export async function compareOffsets(
  context: KafkaEditContext,
  id: string,
  changes: readonly OffsetChange[],
): Promise<OffsetComparison> {
  const names = [...new Set(changes.map(({ topic }) => topic))];
  const { topics } = await context.look((cluster) => fetchMetadata(cluster, names));
  const { extent } = await context.look((cluster) => fetchExtents(cluster, topics));
  // The group comes last, so that little time passes between this read and the commit.
  const group = await readPossibleGroup(context, id).catch(orFailure(context.signal));
  if (isUnanswered(group)) throw group;
  if (isFailure(group)) return { undoable: [], warnings: [notRestored(shown(id), formatReason(group))] };

  const byName = new Map(topics.map((topic) => [topic.name, topic]));
  const [undoable, replaced, moved]: [OffsetChange[], OffsetChange[], OffsetChange[]] = [[], [], []];
  for (const change of changes) {
    const current = findCommit(group, change);
    if (isReplaced(change, byName.get(change.topic))) replaced.push(change);
    else if (isSameCommit(current, change.before)) continue;
    else (isSameCommit(current, change.after) ? undoable : moved).push(change);
  }
  const replacedNames = abbreviateNames([...new Set(replaced.map(({ topic }) => topic))]);
  const left = [
    ...(replaced.length ? [notRestored(locate(id, replaced), describeReplacedTopics(replacedNames))] : []),
    ...(moved.length ? [notRestored(locate(id, moved), describeMoved(moved))] : []),
  ];
  if (undoable.length && !isEmpty(group))
    return { group, undoable: [], warnings: [notRestored(shown(id), describeMembers(group)), ...left] };

  const [deleted, beyond]: [OffsetChange[], OffsetChange[]] = [[], []];
  for (const change of undoable) {
    const { start, end } = extent(change.topic, change.partition);
    const offset = change.before?.offset;
    if (offset !== undefined && start !== undefined && offset < start) deleted.push(change);
    if (offset !== undefined && end !== undefined && offset > end) beyond.push(change);
  }
  const outside = [
    ...(deleted.length ? [text("The records at the earlier offset are gone: {0}.", locate(id, deleted))] : []),
    ...(beyond.length ? [text("The earlier offset is beyond the end of the log: {0}.", locate(id, beyond))] : []),
  ];
  return { group, undoable, warnings: [...left, ...outside.map((what) => joinSentences(what, OUT_OF_RANGE))] };
}

const OUT_OF_RANGE = text(
  "A consumer then starts at its auto.offset.reset, unless you choose an offset with “Reset Offsets…”.",
);

/** Another error, such as a denial, is left to the commit, whose response names it. */
const isReplaced = ({ topicId }: OffsetChange, topic: Topic | undefined): boolean =>
  !topic || isAbsent(topic) || (topicId !== undefined && topic.id !== topicId && (!topic.error || !!topic.id));

const notRestored = (what: Text | string, why: Text): Text => text("Not restored: {0}. {1}", what, why);

const locate = (id: string, changes: readonly OffsetChange[]): Text =>
  text(
    "{0} in {1}",
    shown(id),
    abbreviateNames(changes.map(({ topic, partition }) => formatPartition(topic, partition))),
  );

function describeMoved(changes: readonly OffsetChange[]): Text {
  const why = plural(
    changes.length,
    "The committed offset has changed since the edit.",
    "{0} committed offsets have changed since the edit.",
  );
  const earlier = changes.flatMap(({ topic, partition, before }) =>
    before ? `${formatPartition(topic, partition)} → ${before.offset}` : [],
  );
  if (!earlier.length) return why;
  return joinSentences(why, text("To go back anyway, use “Reset Offsets…”: {0}.", abbreviateNames(earlier)));
}

const describeMembers = ({ members }: GroupState): Text =>
  joinSentences(
    text("The group is not empty."),
    adviseSinkStop(members) ?? text("Stop its consumers, and then undo the edit again."),
  );
