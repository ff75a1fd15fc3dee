import { shown } from "../../../core/bytes";
import type { EditOutcome, EditStep } from "../../../core/contract/edit";
import type { RestoreInput } from "../../../core/contract/transfer";
import { joinOutcomes, knownLoss, NO_OUTCOME } from "../../../core/edit-plan";
import { formatReason, hasCode, isFailure, isUnanswered, orFailure, orUnknown } from "../../../core/failure";
import { groupBy } from "../../../core/group-by";
import { plural, type Text, text } from "../../../core/text";
import type { EditDraft } from "../../kit/edits";
import { readPage } from "../changes/read-page";
import { greater } from "../client/offsets";
import type { KafkaEditContext } from "../edits/context";
import { idleGroup } from "../edits/offsets/commit-offsets";
import { applyMoves } from "../edits/offsets/reset-offsets";
import { showReset } from "../edits/offsets/reset-plan";
import { abbreviateNames } from "../edits/topic-groups";
import { describeStreamsState } from "../edits/topic-owner";
import { readPartitions, type SavedPartition } from "./offset-lines";
import { type LogPair, pairLogs, planPositions, type RestoredPosition } from "./plan-moves";

/** The largest lag that is read to see whether it has only transaction markers. */
const MAX_MARKER_LAG = 16n;

type Positions = readonly RestoredPosition[];

/** Plans to move the groups of a checkpoint's topics back. A group that cannot be moved is named, and stays. */
export async function draftRestore(
  context: KafkaEditContext,
  { saved, current, skipsNewRecords = false }: RestoreInput,
): Promise<EditDraft<KafkaEditContext>> {
  const [before, now] = [await readPartitions(saved, context.signal), await readPartitions(current, context.signal)];
  const isSavedComplete = saved.summary?.complete === true;
  const isComplete = isSavedComplete && current.summary?.complete === true;
  const { pairs, lost } = pairLogs(before, now, isSavedComplete);
  const planned = await planPositions(pairs, {
    isComplete,
    skips: async (log, offset) => skipsNewRecords && (await wasCaughtUp(context, log, offset)),
  });
  const { positions, refusals } = await dropUnmovable(context, planned);
  const moves = positions.filter(isMove);
  const byGroup = [...groupBy(moves, ({ group }) => group)];
  const rewound = moves.filter(({ now, then }) => now !== undefined && then < now);
  const oldTopics = new Set([...before.values()].map(({ topic }) => topic));
  const added = pairs.map(({ current }) => current.topic).filter((topic) => !oldTopics.has(topic));
  const tables = byGroup.map(([id, own]) => `${shown(id)}\n${showReset({ moves: own, same: [], unknown: [] })}`);
  return {
    question: text("Restore the offsets of the groups?"),
    destroys: knownLoss(...describeMoves(moves)),
    sideEffects: [
      ...refusals,
      ...(isComplete
        ? []
        : [text("Because of a gap, offsets that exist only at the checkpoint or only now are not restored.")]),
      ...sayOf(lost, (names) =>
        text("Not restored: {0}. The topic was deleted or replaced, or could not be read.", names),
      ),
      ...describeInput(positions),
      ...describeNewRecords(pairs),
      ...sayOf(added, (names) => text("New topics stay: {0}.", names)),
      ...(await describeStreamsState(context, [...new Set(listGroups(rewound))])),
    ],
    writes: [],
    detail: [],
    button: text("Restore"),
    review: tables.length ? { title: text("New offsets"), text: tables.join("\n\n") } : undefined,
    run: (fresh, progress) => moveGroups(fresh, byGroup, progress),
  };
}

const isMove = ({ now, then }: RestoredPosition): boolean => now !== then;
const listGroups = (positions: Positions): readonly string[] => positions.map(({ group }) => group);

/** A sentence about these names, unless there are none. */
const sayOf = (names: readonly string[], say: (names: string) => Text): readonly Text[] =>
  names.length ? [say(abbreviateNames([...new Set(names)].map((name) => shown(name))))] : [];

/** Many clients commit the offset after their last record, which is before the marker of its transaction. */
async function wasCaughtUp(context: KafkaEditContext, log: SavedPartition, from: bigint): Promise<boolean> {
  if (from >= log.end) return true;
  if (log.end - from > MAX_MARKER_LAG) return false;
  const page = await context.look((cluster) => readPage(cluster, { ...log, from, to: log.end })).catch(orUnknown);
  return page?.next === log.end && page.records.length === 0 && page.gaps.length === 0;
}

/** Other programs may read the same topics all the time, so their groups do not prevent the restore. */
async function dropUnmovable(context: KafkaEditContext, planned: Positions) {
  const active: string[] = [];
  const others = new Map<string, Text>();
  for (const id of new Set(listGroups(planned.filter(isMove)))) {
    const found = await idleGroup(context, id, "changed").catch(orFailure(context.signal));
    if (isUnanswered(found)) throw found;
    if (hasCode(found, "changed")) active.push(id);
    else if (isFailure(found)) others.set(id, text("Not restored: {0}. {1}", shown(id), formatReason(found)));
  }
  const busy = sayOf(active, (names) =>
    text(
      "Not restored: {0}. A group with members cannot be moved. Stop its consumers; a killed one stays a member until its session times out.",
      names,
    ),
  );
  return {
    positions: planned.filter(({ group }) => !active.includes(group) && !others.has(group)),
    refusals: [...busy, ...others.values()],
  };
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

const describeMoves = (moves: Positions): readonly Text[] => [
  ...sayOf(listGroups(moves), (names) =>
    plural(moves.length, "Overwrites 1 offset of {1}.", "Overwrites {0} offsets of {1}.", names),
  ),
  ...sayOfSum(moves, "skipped", (sum) =>
    plural(sum, "Skips up to 1 unread record.", "Skips up to {0} unread records."),
  ),
];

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
      "Where {0} had no offset at the checkpoint, it starts at the oldest record, whatever its auto.offset.reset.",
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

async function moveGroups(
  context: KafkaEditContext,
  groups: readonly (readonly [string, Positions])[],
  progress: (step: EditStep) => void,
): Promise<EditOutcome> {
  const outcomes: EditOutcome[] = [];
  let isStopped = false;
  for (const [id, moves] of groups) {
    const left = [text("The offsets of {0} were not reset.", shown(id))];
    try {
      outcomes.push(
        isStopped || context.signal.aborted ? { ...NO_OUTCOME, left } : await applyMoves(context, id, moves, progress),
      );
    } catch (error) {
      if (!isFailure(error)) throw error;
      outcomes.push({ ...NO_OUTCOME, failed: [error] });
      isStopped = isUnanswered(error);
    }
  }
  return joinOutcomes(outcomes);
}
