import { shown } from "../../../core/bytes";
import type { LogRange } from "../../../core/contract/log-changes";
import type { RestoreInput } from "../../../core/contract/restore";
import { toWarnings } from "../../../core/edits/edit-plan";
import { Differences, type DifferingItem } from "../../../core/edits/restore-groups";
import { type Failure, formatReason, isFailure, isUnanswered, orFailure, orUnknown } from "../../../core/failure";
import { plural, type Text, text, verbatim } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import type { RestoreDraft } from "../../kit/edits";
import { addressIn } from "../call-context";
import type { PartitionName } from "../client/metadata";
import { greater } from "../client/offsets";
import type { KafkaEditContext } from "../edits/context";
import { type GroupState, isEmpty, readGroup } from "../edits/offsets/commit-offsets";
import { adviseSinkStop, warnOfHiddenConsumers } from "../edits/offsets/consumer-advice";
import { moveGroups } from "../edits/offsets/move-groups";
import { formatPartition } from "../edits/offsets/offset-text";
import { applyMoves } from "../edits/offsets/reset-offsets";
import { describeStreamsState } from "../edits/topic-owner";
import { planPages, readPage } from "../records/read-page";
import { readPartitions } from "./offset-lines";
import {
  hasLostAllTopics,
  type LogPair,
  type MoveOptions,
  pairLogs,
  planPositions,
  type RestoredPosition,
} from "./plan-moves";

/** The largest lag that is read to see whether it has only transaction markers. */
const MAX_MARKER_LAG = 16n;

type Positions = readonly RestoredPosition[];

/** Plans to move the groups of a checkpoint's topics back. A group that cannot be moved is named, and stays. */
export async function draftRestore(
  context: KafkaEditContext,
  { saved, current, groups, skipsNewRecords = false }: RestoreInput,
): Promise<RestoreDraft<KafkaEditContext>> {
  const [before, now] = [await readPartitions(saved, context.signal), await readPartitions(current, context.signal)];
  const isSavedComplete = saved.summary?.complete === true;
  const isComplete = isSavedComplete && current.summary?.complete === true;
  const { pairs, lost } = pairLogs(before, now, isSavedComplete);
  const rewinding = await planPositions(pairs, { isComplete, skips: async () => false });
  const skipping = await planPositions(pairs, { isComplete, skips: await findCaughtUp(context, pairs, isComplete) });
  const states = await readGroups(context, [...rewinding, ...skipping]);
  const obstacles = new Map([...states].filter(([, state]) => isFailure(state) || !isEmpty(state)));
  const findGroup = ({ group, topic }: RestoredPosition) =>
    groups.find("", shown(group), () => [addressIn(context, "groups", group), addressIn(context, "topics", topic)]);

  const planned = skipsNewRecords ? skipping : rewinding;
  const differences = new Differences();
  for (const move of planned.filter(isMove))
    differences.add(findGroup(move), obstacles.has(move.group) ? "keep" : "move", "offsets", () => describeMove(move));
  const included = planned.filter((position) => !findGroup(position).isLeftOut);
  const positions = included.filter(({ group }) => !obstacles.has(group));
  const moves = positions.filter(isMove);
  const moved = Map.groupBy(moves, ({ group }) => group);
  const rewound = moves.filter(({ now, then }) => now !== undefined && then < now);
  const isIncluded = (topic: string) => !groups.findExcluded([addressIn(context, "topics", topic)]);
  const logs = pairs.filter(({ current }) => isIncluded(current.topic));
  const oldTopics = new Set([...before.values()].map(({ topic }) => topic));
  const added = logs.map(({ current }) => current.topic).filter((topic) => !oldTopics.has(topic));
  const warnings = [
    ...describeObstacles(obstacles, included.filter(isMove)),
    ...(isComplete
      ? []
      : [text("Because of a gap, offsets that exist only at the checkpoint or only now are not restored.")]),
    ...sayOf(lost.filter(isIncluded), (names) =>
      text("Not restored: {0}. The topic was deleted or replaced, or could not be read.", names),
    ),
    ...warnOfHiddenConsumers(
      [...states].flatMap(([id, state]) => (isFailure(state) || !moved.has(id) ? [] : state.listing)),
    ),
    ...describeInput(positions),
    ...(await describeStreamsState(context, [...new Set(listGroups(rewound))])),
  ];
  const notes = [
    ...sayOfSum(moves, "skipped", (sum) =>
      plural(sum, "Skips up to 1 unread record.", "Skips up to {0} unread records."),
    ),
    ...describeNewRecords(logs),
    ...sayOf(added, (names) => text("New topics stay: {0}.", names)),
  ];
  return {
    differences,
    warnings: [...toWarnings("warning", warnings), ...toWarnings("note", notes)],
    doubt: hasLostAllTopics(before, now)
      ? text(
          "None of the saved topics was found under its topic ID. They were deleted, or this is another cluster with the same cluster ID.",
        )
      : undefined,
    hasNewRecords: skipping.some(({ group, newBehind }) => newBehind > 0n && !obstacles.has(group)),
    run: (fresh, progress) =>
      moveGroups(fresh, [...moved], (id, own) => applyMoves(fresh, states.get(id) as GroupState, own, progress)),
  };
}

export const identifyServer = (context: KafkaEditContext): Promise<string | undefined> => context.identify();

const describeMove = ({ topic, partition, now, then }: RestoredPosition): DifferingItem => ({
  name: formatPartition(shown(topic), partition),
  detail: verbatim(`${now ?? "–"} → ${then}`),
});

const isMove = ({ now, then }: RestoredPosition): boolean => now !== then;
const listGroups = (positions: Positions): readonly string[] => positions.map(({ group }) => group);

/** A sentence about these names, unless there are none. */
const sayOf = (names: readonly string[], say: (names: string) => Text): readonly Text[] =>
  names.length ? [say(abbreviateNames([...new Set(names)].map((name) => shown(name))))] : [];

/** Many clients commit the offset after their last record, which is before the marker of its transaction. */
async function findCaughtUp(
  context: KafkaEditContext,
  pairs: readonly LogPair[],
  isComplete: boolean,
): Promise<MoveOptions["skips"]> {
  const toKey = ({ topic, partition }: PartitionName, from: bigint) => `${formatPartition(topic, partition)}@${from}`;
  const ranges = new Map<string, LogRange>();
  // This pass only collects what `skips` will be asked.
  await planPositions(pairs, {
    isComplete,
    async skips(log, from) {
      if (from < log.end && log.end - from <= MAX_MARKER_LAG)
        ranges.set(toKey(log, from), { ...log, from, to: log.end });
      return false;
    },
  });
  const readAhead = await context.look((cluster) => planPages(cluster, [...ranges.values()])).catch(orUnknown);
  const caughtUp = new Set<string>();
  for (const [key, range] of ranges) {
    const page = await context.look((cluster) => readPage(cluster, range, readAhead)).catch(orUnknown);
    if (page?.next === range.to && page.records.length === 0 && page.gaps.length === 0) caughtUp.add(key);
  }
  return async (log, from) => from >= log.end || caughtUp.has(toKey(log, from));
}

/** Groups by their IDs, or why they could not be read. */
type GroupStates = ReadonlyMap<string, GroupState | Failure>;

/** Other programs may read the same topics all the time, so a group that cannot be moved does not prevent the restore. */
async function readGroups(context: KafkaEditContext, planned: Positions): Promise<GroupStates> {
  const states = new Map<string, GroupState | Failure>();
  for (const id of new Set(listGroups(planned))) {
    const found = await readGroup(context, id).catch(orFailure(context.signal));
    if (isUnanswered(found)) throw found;
    states.set(id, found);
  }
  return states;
}

function describeObstacles(obstacles: GroupStates, moves: Positions): readonly Text[] {
  const blocked = [...obstacles].filter(([id]) => moves.some(({ group }) => group === id));
  const active = blocked.filter(([, state]) => !isFailure(state)).map(([id]) => id);
  return [
    ...sayOf(active, (names) =>
      text(
        "Not restored: {0}. A group with members cannot be moved. Stop its consumers; a killed one stays a member until its session times out.",
        names,
      ),
    ),
    ...blocked.flatMap(([id, state]) =>
      isFailure(state)
        ? text("Not restored: {0}. {1}", shown(id), formatReason(state))
        : (adviseSinkStop(state.members) ?? []),
    ),
  ];
}

/** A sentence about the sum of a figure, and the groups that have it. */
function sayOfSum(
  positions: Positions,
  figure: "repeated" | "newAhead" | "newBehind" | "skipped",
  say: (sum: bigint, names: string) => Text,
): readonly Text[] {
  const some = positions.filter((position) => position[figure] > 0n);
  const sum = some.reduce((total, position) => total + position[figure], 0n);
  return sayOf(listGroups(some), (names) => say(sum, names));
}

/** What the next run will read. */
const describeInput = (positions: Positions): readonly Text[] => [
  ...sayOfSum(positions, "repeated", (sum, names) =>
    plural(
      sum,
      "{1} will read up to 1 record again that was waiting at the checkpoint.",
      "{1} will read up to {0} records again that were waiting at the checkpoint.",
      names,
    ),
  ),
  ...sayOfSum(positions, "newAhead", (sum, names) =>
    plural(
      sum,
      "{1} will read up to 1 record written since the checkpoint. If it is sent again, it is processed twice.",
      "{1} will read up to {0} records written since the checkpoint. If they are sent again, they are processed twice.",
      names,
    ),
  ),
  ...sayOfSum(positions, "newBehind", (sum, names) =>
    plural(
      sum,
      "{1} will start after up to 1 record written since the checkpoint, so it must be sent again.",
      "{1} will start after up to {0} records written since the checkpoint, so they must be sent again.",
      names,
    ),
  ),
  ...sayOf(listGroups(positions.filter(({ hadCommit, repeated }) => !hadCommit && repeated > 0n)), (names) =>
    text(
      "{0} will start at the oldest record of each partition in which it had not committed yet, even with auto.offset.reset=latest.",
      names,
    ),
  ),
  ...sayOf(listGroups(positions.filter(({ bounded }) => bounded)), (names) =>
    text("Some records that {0} would read have been deleted.", names),
  ),
];

function describeNewRecords(pairs: readonly LogPair[]): readonly Text[] {
  const listTopics = (has: (pair: LogPair) => boolean) => pairs.filter(has).map(({ current }) => current.topic);
  const countNew = ({ saved, current }: LogPair) => current.end - greater(current.start, saved.end);
  const sum = pairs.reduce((total, pair) => total + countNew(pair), 0n);
  return [
    ...sayOf(
      listTopics((pair) => countNew(pair) > 0n),
      (names) =>
        plural(
          sum,
          "Cannot be taken back: up to 1 new record in {1}.",
          "Cannot be taken back: up to {0} new records in {1}.",
          names,
        ),
    ),
    ...sayOf(
      listTopics(({ saved, current }) => current.start > saved.start && saved.end > saved.start),
      (names) => text("Cannot be brought back: the deleted records of {0}.", names),
    ),
  ];
}
