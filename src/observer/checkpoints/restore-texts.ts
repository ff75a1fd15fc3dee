import type { EditPlan } from "../../core/contract/edit";
import { knownLoss, planLines } from "../../core/edit-plan";
import { type Text, text, time, verbatim } from "../../core/text";
import { formatPlaces } from "../changes/place-names";
import type { Checkpoint, CheckpointContent, CheckpointPart } from "./checkpoint";

export interface RestorePlan extends EditPlan {
  /** The `review` of each connection. They are shown only on request, so that a restore takes one confirmation. */
  readonly lists: readonly NonNullable<EditPlan["review"]>[];
}

/** One connection's share of a restore. */
export interface PlannedPart {
  readonly saved: CheckpointPart;
  readonly current: CheckpointPart;
  readonly plan: EditPlan;
}

const BLANK_LINE = verbatim("");

/** What a checkpoint lacks, and what follows from that. */
export const describeGaps = ({ parts, omitted }: CheckpointContent): readonly Text[] => [
  ...omitted.map(({ places, why }) =>
    why === undefined
      ? text("{0} will not be restored: this system has no checkpoints.", formatPlaces(places))
      : text("{0} will not be restored, since it could not be saved. {1}", formatPlaces(places), why),
  ),
  ...parts.flatMap(({ places, gaps: [gap] }) =>
    gap === undefined
      ? []
      : text("{0} was saved only in part, so a restore deletes nothing there. {1}", formatPlaces(places), gap),
  ),
];

/** The confirmation, with one paragraph for each connection. */
export function describeRestore(checkpoint: Checkpoint, parts: readonly PlannedPart[]): Omit<RestorePlan, "apply"> {
  const lists = parts.flatMap(({ saved, plan }) =>
    plan.review ? { ...plan.review, title: text("{0}: {1}", formatPlaces(saved.places), plan.review.title) } : [],
  );
  return {
    question: checkpoint.isUndo
      ? text("Undo the restore of {0}?", time(checkpoint.savedAt))
      : text("Restore the checkpoint of {0}?", time(checkpoint.savedAt)),
    destroys: knownLoss(
      text("This also reverts what other people and programs have written to these places."),
      BLANK_LINE,
      ...parts.flatMap(describePart),
    ),
    sideEffects: describeGaps(checkpoint),
    writes: [],
    detail: [text("The present state is first saved as an undo copy, which “Restore Checkpoint…” lists.")],
    button: text("Restore"),
    lists,
  };
}

function describePart({ current: { places, gaps }, plan }: PlannedPart): readonly Text[] {
  const unread = gaps.slice(0, 1).map((gap) => text("What cannot be read now stays as it is. {0}", gap));
  return [verbatim(formatPlaces(places)), ...planLines({ ...plan, writes: [] }), ...unread, BLANK_LINE];
}
