import { l10n } from "vscode";
import { cancelled, pause } from "../../core/deadline";
import { StillInUse } from "../../core/edits/still-in-use";
import { joinSentences, text, verbatim } from "../../core/text";
import type { LongTask } from "../../observer/edits/plan-edit";
import { ask } from "../dialogs";
import { withSteps } from "./step-progress";

const POLL_MS = 1_000;

/**
 * Offers to repeat a task that changes nothing until its target is no longer in use. Rejects with "cancelled" if the
 * user declines or ends the wait.
 * @param error of the first attempt; any but a `StillInUse` is thrown again
 */
export async function offerWait<T>(error: unknown, title: string, task: LongTask<T>): Promise<T> {
  if (!(error instanceof StillInUse)) throw error;
  const { wait, why, fix } = error;
  const lines = [why, fix, text("Nothing changes until you confirm the plan.")].filter((line) => line !== undefined);
  if (!(await ask({ question: wait.question, lines, buttons: [l10n.t("Wait and Continue")] })))
    throw cancelled(verbatim(title));
  return withSteps(title, async (progress, signal) => {
    for (;;) {
      try {
        return await task(progress, signal);
      } catch (refusal) {
        if (!(refusal instanceof StillInUse)) throw refusal;
        progress({ text: joinSentences(refusal.wait.step, refusal.why ?? refusal.what) });
      }
      await pause(POLL_MS, signal);
    }
  });
}
