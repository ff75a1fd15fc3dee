import type { Address } from "../../core/address";
import type { EditPlan } from "../../core/contract/edit";
import { ServerChanged } from "../../core/edits/server-changed";
import { CopyFailure, noUndo } from "../../core/edits/undo";
import { formatReason } from "../../core/failure";
import { joinSentences, text } from "../../core/text";
import type { Sessions } from "../sessions";

/**
 * Makes a new plan after `apply` has rejected, which the user must confirm too. The plan is for the server that now
 * responds, or does without the undo copy that could not be written. Any other error is thrown again.
 */
export async function planAgain(
  sessions: Sessions,
  at: Address,
  failed: { readonly plan: EditPlan; readonly error: unknown },
  makePlan: () => Promise<EditPlan>,
): Promise<EditPlan> {
  const { error, plan: before } = failed;
  if (error instanceof CopyFailure) return { ...(await makePlan()), undo: noUndo(formatReason(error)) };
  if (!(error instanceof ServerChanged)) throw error;
  let plan = await makePlan();
  const connection = sessions.connection(at);
  if (plan.server === before.server && connection) {
    // A tunnel may keep the session's sockets to the earlier server, and lead only new ones to the other.
    await sessions.disconnect(connection);
    plan = await makePlan();
  }
  if (plan.server === before.server) throw error;
  const notice = joinSentences(error.what, text("This is a new plan for that server."));
  return { ...plan, summary: plan.summary ? joinSentences(notice, plan.summary) : notice };
}
