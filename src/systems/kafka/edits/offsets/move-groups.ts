import { shown } from "../../../../core/bytes";
import type { EditOutcome } from "../../../../core/contract/edit";
import { joinOutcomes, NO_OUTCOME } from "../../../../core/edits/edit-plan";
import { isFailure, isUnanswered } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { KafkaEditContext } from "../context";

/** Moves one group after the other. A failure concerns only its group, unless the cluster does not respond. */
export async function moveGroups<Moves>(
  context: KafkaEditContext,
  groups: readonly (readonly [id: string, moves: Moves])[],
  move: (id: string, moves: Moves) => Promise<EditOutcome>,
): Promise<EditOutcome> {
  const outcomes: EditOutcome[] = [];
  let isStopped = false;
  for (const [id, moves] of groups) {
    const left = [text("The offsets of {0} were not reset.", shown(id))];
    try {
      outcomes.push(isStopped || context.signal.aborted ? { ...NO_OUTCOME, left } : await move(id, moves));
    } catch (error) {
      if (!isFailure(error)) throw error;
      outcomes.push({ ...NO_OUTCOME, failed: [error] });
      isStopped = isUnanswered(error);
    }
  }
  return joinOutcomes(outcomes);
}
