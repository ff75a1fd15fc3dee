import { shown } from "../../../../core/bytes";
import type { Answers, EditInput, EditOutcome, EditStep } from "../../../../core/contract/edit";
import type { UndoCopy } from "../../../../core/contract/undo";
import { count, type Text, text } from "../../../../core/text";
import { assertUsable, checked, invalid, typed, unusable } from "../../../kit/edits";
import { addressIn } from "../../call-context";
import { type KafkaEditContext, type KafkaEditKind, notDone, singleTarget } from "../context";
import { describeStreamsState } from "../topic-owner";
import { topicNameProblem } from "../typed";
import { undoOfReset } from "../undo/permissions";
import {
  assertSameCommits,
  changedOffsets,
  commitMoves,
  fetchPartitionOffsets,
  findCommit,
  type GroupState,
  idleGroup,
} from "./commit-offsets";
import { warnOfHiddenConsumers } from "./consumer-advice";
import { parseTime, timeInput } from "./parse-time";
import {
  aimText,
  listDetails,
  listWarnings,
  type Move,
  nothingToDo,
  planReset,
  type ResetTo,
  resetLoss,
  showReset,
} from "./reset-plan";

/** Resets the committed offsets of a group without members. */
export const offsetReset: KafkaEditKind = {
  async form(context, addresses) {
    const { group } = singleTarget(addresses, "group");
    const { commits } = await idleGroup(context, group, "invalid");
    return [...(commits.size === 1 ? [] : [topicInput([...commits.keys()].sort())]), ...resetInputs("each")];
  },

  async draft(context, addresses, answers) {
    const { group: id } = singleTarget(addresses, "group");
    const aim = parseResetTo(answers);
    const chosen = typed(answers, "topic");
    assertUsable(chosen, chosen === "" ? undefined : topicNameProblem(chosen));
    const group = await idleGroup(context, id, "invalid");
    const [only = "", other] = group.commits.keys();
    // The form does not ask for a group's only topic. A partition without a commit would follow auto.offset.reset, so
    // it is reset too, except by a shift, which has nothing to start from there.
    const topic = answers.topic === undefined && !other && aim.to !== "shift" ? only : chosen;
    const standings = await context.look((cluster) => fetchPartitionOffsets(cluster, group, topic, aim));
    if (!standings.length) throw invalid(text("{0} has no committed offsets: choose a topic.", shown(id)));
    const plan = planReset(aim, standings);
    const { moves } = plan;
    if (!moves.length) throw nothingToDo(id, plan);
    return {
      question:
        moves.length === 1
          ? text("Reset the offset of {0} in 1 partition?", shown(id))
          : text("Reset the offsets of {0} in {1} partitions?", shown(id), count(moves.length)),
      summary: aimText(aim),
      destroys: resetLoss(plan),
      undo: await undoOfReset(context, group.listing, moves),
      sideEffects: await describeSideEffects(context, group, moves),
      writes: [],
      warnings: listWarnings(plan),
      detail: listDetails(plan),
      lacksConditionalWrite: true,
      button: text("Reset Offsets"),
      review: { title: text("New offsets"), text: showReset(plan) },
      run: (now, progress, copy) => applyMoves(now, group, moves, progress, copy),
    };
  },
};

/** Warnings for a group whose consumers may still run, or that will read records again. */
export async function describeSideEffects(
  context: KafkaEditContext,
  { id, listing }: GroupState,
  moves: readonly Move[],
): Promise<readonly Text[]> {
  const rewinds = moves.some(({ now, then }) => now !== undefined && then < now);
  return [...warnOfHiddenConsumers([listing]), ...(rewinds ? await describeStreamsState(context, [id]) : [])];
}

/**
 * Commits the planned offsets, unless the group has members again or one of its offsets has moved since the plan.
 * @param success replaces the summary if all of them were committed
 */
export async function applyMoves(
  context: KafkaEditContext,
  planned: GroupState,
  moves: readonly Move[],
  progress: (step: EditStep) => void,
  copy?: UndoCopy,
  success?: Text,
): Promise<EditOutcome> {
  const { id } = planned;
  const fresh = await idleGroup(context, id, "changed").catch((error: unknown) => {
    throw notDone(error, text("The offsets of {0} were not reset.", shown(id)));
  });
  if (moves.some((move) => findCommit(fresh, move)?.offset !== move.now)) throw changedOffsets(id);
  assertSameCommits(planned, fresh, moves);
  const report = (done: number) =>
    progress({ text: text("Resetting the offsets of {0}", shown(id)), fraction: done / moves.length });
  const outcome = await commitMoves(context, fresh, moves, report, copy);
  const isComplete = !outcome.failed.length && !outcome.left.length;
  return { ...outcome, ...(success && isComplete && { done: [success] }), changed: [addressIn(context, "groups", id)] };
}

function topicInput(topics: readonly string[]): EditInput {
  const label = text("Topic");
  if (!topics.length)
    return {
      name: "topic",
      type: "text",
      label,
      help: text("The group has no committed offsets. Enter the topic to set offsets for."),
      check: topicNameProblem,
    };
  return {
    name: "topic",
    type: "choice",
    label,
    fallback: "",
    options: [
      { value: "", label: text("All partitions with committed offsets") },
      ...topics.map((topic) => ({ value: topic, label: text("All partitions of {0}", topic) })),
    ],
  };
}

const to =
  (wanted: string) =>
  (answers: Answers): boolean =>
    answers.to === wanted;

/** @param partitions whether the answers apply to one partition, or to each of several */
export const resetInputs = (partitions: "one" | "each"): readonly EditInput[] => [
  {
    name: "to",
    type: "choice",
    label: text("Reset To"),
    options: [
      {
        value: "earliest",
        label: text("Earliest"),
        detail: text("All retained records are read again."),
      },
      { value: "latest", label: text("Latest"), detail: text("Only new records are read.") },
      { value: "time", label: text("Time"), detail: text("The first record at or after that time.") },
      {
        value: "offset",
        label: text("Specific offset"),
        detail:
          partitions === "one"
            ? text("The offset of the next record to read.")
            : text("The same offset in each partition."),
      },
      {
        value: "shift",
        label: text("Shift by"),
        detail:
          partitions === "one"
            ? text("Moves forward or back by a number of offsets.")
            : text("Moves forward or back by a number of offsets in each partition."),
      },
    ],
  },
  timeInput(to("time")),
  {
    name: "offset",
    type: "number",
    label: text("Offset"),
    onlyIf: to("offset"),
    check: (answer) =>
      /^\d{1,18}$/.test(answer) ? undefined : text("is not an offset. Use digits without separators, such as 1042"),
  },
  {
    name: "by",
    type: "number",
    label: text("Offsets"),
    help: text("For example “{0}” to go back, “{1}” to go forward.", "-100", "100"),
    onlyIf: to("shift"),
    check: (answer) =>
      /^[+-]?\d{1,18}$/.test(answer)
        ? undefined
        : text("is not an integer. Use digits without separators, such as -100"),
  },
];

export function parseResetTo(answers: Answers): ResetTo {
  const inputs = resetInputs("each");
  const wanted = typed(answers, "to");
  switch (wanted) {
    case "earliest":
    case "latest":
      return { to: wanted };
    case "time": {
      const input = typed(answers, "time");
      const at = parseTime(input);
      if (typeof at !== "bigint") throw unusable(input, at);
      return { to: "time", at };
    }
    case "offset":
      return { to: "offset", offset: BigInt(checked(answers, inputs, "offset")) };
    case "shift":
      return { to: "shift", by: BigInt(checked(answers, inputs, "by").replace("+", "")) };
    default:
      throw invalid(text("Choose where to reset the offsets to."));
  }
}
