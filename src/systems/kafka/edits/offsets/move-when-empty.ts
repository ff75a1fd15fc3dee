// Moves one offset of a group whose consumers are still running. Kafka takes such a commit only from a member, so this
// waits until the group is empty.

import { clip, shown } from "../../../../core/bytes";
import type { EditOutcome, EditPlan, EditStep } from "../../../../core/contract/edit";
import type { UndoCopy } from "../../../../core/contract/undo";
import { pause } from "../../../../core/deadline";
import { Failure, isFailure } from "../../../../core/failure";
import { count, joinSentences, type Text, text } from "../../../../core/text";
import { listFirstNames } from "../../../../core/wording/abbreviate-names";
import { addressIn } from "../../call-context";
import type { Member } from "../../client/group-details";
import { type KafkaEditContext, notDone } from "../context";
import { assertSameCommits, commitMoves, type GroupState, isEmpty, JoinedFailure, readGroup } from "./commit-offsets";
import { adviseSinkStop, WAITING } from "./consumer-advice";
import type { Move } from "./reset-plan";

/** Milliseconds between two reads of the group. A supervisor may leave it empty only for a moment. */
const POLL_MS = 200;
const MAX_NAMED_MEMBERS = 3;
const MAX_NAME_LENGTH = 80;

function formatMembers(members: readonly Member[]): Text {
  const names = members
    .slice(0, MAX_NAMED_MEMBERS)
    .map(({ instanceId, clientId, host }) => shown(`${clip(instanceId ?? clientId, MAX_NAME_LENGTH)} (${host})`));
  return listFirstNames(names, members.length);
}

/** What the plan says about the wait; nothing for a group without members. */
export function describeWait({ members }: GroupState): Pick<EditPlan, "summary" | "detail"> {
  if (!members.length) return { detail: [] };
  const stop = text(
    "You must stop all consumers of the group, and the skip waits for that: {0}.",
    formatMembers(members),
  );
  const sinkStop = adviseSinkStop(members);
  const cancel = text("You can cancel the wait.");
  if (sinkStop) return { summary: joinSentences(stop, sinkStop), detail: [cancel] };
  return {
    summary: stop,
    detail: [
      cancel,
      text("A consumer that is killed, hangs or is a static member stays in the group until its timeout."),
    ],
  };
}

/** @param planned the group as the user saw it in the plan */
function describeStep({ members }: GroupState, planned: GroupState): Text {
  if (!members.length) return WAITING;
  const sinkStop = adviseSinkStop(members);
  if (sinkStop) return text("{0} {1}", WAITING, sinkStop);
  const known = new Set(planned.members.map(({ id }) => id));
  const joined = members.filter(({ id }) => !known.has(id));
  return joined.length
    ? text("A consumer has started again: {0}. Stop whatever restarts it.", formatMembers(joined))
    : text(
        "Waiting for you to stop {0}. If killed or hung, a consumer stays until session.timeout.ms or max.poll.interval.ms.",
        formatMembers(members),
      );
}

interface WaitingMove {
  readonly planned: GroupState;
  readonly move: Move;
  readonly success: Text;
  /** Says that nothing was changed. */
  readonly refused: Text;
}

/** Commits the move as soon as the group is empty. Rejects as soon as its offset is no longer that of the plan. */
export async function moveWhenEmpty(
  context: KafkaEditContext,
  { planned, move, success, refused }: WaitingMove,
  progress: (step: EditStep) => void,
  copy?: UndoCopy,
): Promise<EditOutcome> {
  const { signal } = context;
  let group = planned;
  try {
    while (!signal.aborted) {
      group = await readGroup(context, planned.id, group.listing);
      assertUnmoved(group, move, refused);
      // Consumers that the plan has named may commit the same offset again as they leave.
      if (!planned.members.length) assertSameCommits(planned, group, [move]);
      if (isEmpty(group)) {
        const outcome = await commitMoves(context, group, [move], () => {}, copy);
        const changed = [addressIn(context, "groups", group.id)];
        if (outcome.done.length) return { ...outcome, done: [success], changed };
        // If a consumer has joined since the read, the coordinator has refused the commit, and the wait goes on.
        if (outcome.failed.some((failure) => !(failure instanceof JoinedFailure))) return { ...outcome, changed };
      }
      progress({ text: describeStep(group, planned) });
      await pause(POLL_MS, signal).catch(() => {});
    }
  } catch (error) {
    if (!signal.aborted || !isFailure(error)) throw notDone(error, refused);
  }
  return { done: [], failed: [], left: [text("Canceled. {0}", refused)], changed: [] };
}

/** A consumer may commit as it leaves. Its next record is then one that the user has not seen. */
function assertUnmoved({ commits }: GroupState, { topic, partition, now }: Move, refused: Text): void {
  const committed = commits.get(topic)?.get(partition);
  if (committed === now) return;
  throw new Failure({
    code: "changed",
    what: refused,
    why:
      committed === undefined
        ? text("The committed offset was deleted in the meantime.")
        : text("The committed offset has moved to {0} in the meantime.", count(committed)),
    fix: text("Start again to see a new plan."),
  });
}
