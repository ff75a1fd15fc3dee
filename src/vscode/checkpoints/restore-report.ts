// What the user reads after a restore: its outcome, the cause, and what is not restored. The counts are details.
import { Failure, formatReason, isFailure, paragraph } from "../../core/failure";
import { count, type RenderText, type Text, text, verbatim } from "../../core/text";
import type { MessageLayout } from "../../core/wording/message-layout";
import type { RestoreOutcome } from "../../observer/edits/checkpoints/apply-restore";
import { type OutcomeSummary, summarizeOutcome } from "../edits/outcome";

/**
 * The most problems that the details list. They are a dialog, which cannot hold a failure for each of a thousand files.
 */
const MAX_FURTHER_PROBLEMS = 10;

export interface RestorePurpose {
  readonly isUndo: boolean;
  /** The program that is to run after the restore. */
  readonly program?: Text;
}

export function describeOutcome(
  outcome: RestoreOutcome,
  purpose: RestorePurpose,
  say: RenderText,
): Required<MessageLayout> & Pick<OutcomeSummary, "severity"> {
  const { state, done, failed, advice, changed } = outcome;
  const left = outcome.left.filter((line) => line !== advice);
  const headline = chooseHeadline(outcome, purpose);
  const { lines, severity } = summarizeOutcome({ ...outcome, headline, left, done: [] }, say);
  const problems = [
    ...(failed.length > 1 ? failed.map((failure) => verbatim(paragraph(failure, say))) : []),
    ...left.filter((line) => !lines.includes(line)),
  ];
  const rest = problems.length - MAX_FURTHER_PROBLEMS;
  return {
    severity: state === "overtaken" || (state === "failed" && !failed.length) ? "warning" : severity,
    lines,
    details: [
      ...problems.slice(0, MAX_FURTHER_PROBLEMS),
      ...(rest > 0 ? [text("and {0} more", count(rest))] : []),
      ...(state === "restored" && !changed.length ? [] : done),
      ...(advice ? [advice] : []),
    ],
  };
}

/** Puts the outcome before the cause, if a restore could not be planned and a program was to run after it. */
export function explainUnplanned(error: unknown, program: Text | undefined): unknown {
  if (!program || !isFailure(error)) return error;
  const what = text("Nothing was restored, so {0} was not started.", program);
  return new Failure({ ...error, what, why: formatReason(error), cause: error });
}

function chooseHeadline({ state, changed }: RestoreOutcome, { isUndo, program }: RestorePurpose): Text {
  if (state === "overtaken") return text("The restore has finished, but the data may not be as it was saved.");
  if (state === "failed") {
    if (program) return text("The restore is incomplete, so {0} was not started.", program);
    return isUndo ? text("The undo is incomplete.") : text("The restore is incomplete.");
  }
  if (!changed.length) return text("Nothing was changed.");
  return isUndo ? text("The restore was undone.") : text("The checkpoint was restored.");
}
