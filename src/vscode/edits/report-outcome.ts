import type { LogOutputChannel } from "vscode";
import type { EditOutcome } from "../../core/contract/edit";
import { notify } from "../dialogs";
import { localize } from "../localize";
import { type Action, report, toLinkAction } from "../notifications";
import { type EditAction, formatTitle } from "./edit-action";
import { formatReport, summarizeOutcome } from "./outcome";
import type { Reports } from "./reports";

/** Reports an outcome, and runs the action that the user chooses. Never rejects. */
export async function reportOutcome(
  reports: Reports,
  log: LogOutputChannel,
  edit: EditAction,
  outcome: EditOutcome,
  actions: readonly Action[],
): Promise<void> {
  const { severity, lines, hasDetails } = summarizeOutcome(outcome, localize);
  if (lines.length === 0) return;
  const link = toLinkAction(outcome.failed.find((failure) => failure.link ?? failure.mapping));
  const openLink = link && {
    title: link.title,
    // The button closes the notification, which is shown again for its other buttons.
    run: () =>
      link.run().then(() => (actions.length ? reportOutcome(reports, log, edit, outcome, actions) : undefined)),
  };
  await notify({
    severity,
    lines,
    actions: openLink ? [...actions, openLink] : actions,
    openDetails: hasDetails ? () => reports.show(formatTitle(edit), formatReport(outcome, localize)) : undefined,
  }).catch((error: unknown) => void report(error, log));
}
