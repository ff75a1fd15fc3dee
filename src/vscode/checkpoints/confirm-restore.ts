import { l10n, window } from "vscode";
import type { EditPlan } from "../../core/contract/edit";
import { planLines } from "../../core/edit-plan";
import type { Text } from "../../core/text";
import type { RestorePlans } from "../../observer/checkpoints/plan-restore";
import { pickOne } from "../commands/command";
import type { Reports } from "../edits/reports";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";

export interface RestoreQuestion {
  readonly button: string;
  /** true: the plan that skips new records is shown first */
  readonly isSkipping: boolean;
  readonly warnings: readonly Text[];
}

/** The one confirmation of a restore. Its other buttons show the list or the other plan, and then return to it. */
export async function confirmRestore(
  reports: Reports,
  plans: RestorePlans,
  asked: RestoreQuestion,
): Promise<EditPlan | undefined> {
  const { button, isSkipping, warnings } = asked;
  const plan = (isSkipping && plans.skipping) || plans.rewinding;
  const [question, list] = [localize(plan.question), l10n.t("Show List")];
  const other = isSkipping ? l10n.t("Read New Records…") : l10n.t("Skip New Records…");
  const chosen = await window.showWarningMessage(
    escapeMarkup(question),
    { modal: true, detail: escapeMarkup([...warnings, ...planLines(plan)].map(localize).join("\n")) },
    button,
    ...(plans.skipping ? [other] : []),
    ...(plan.lists.length ? [list] : []),
  );
  if (chosen === button) return plan;
  if (chosen === other) return confirmRestore(reports, plans, { ...asked, isSkipping: !isSkipping });
  if (chosen !== list) return undefined;
  // A document cannot be scrolled behind a dialog. The quick pick covers its first lines.
  const lists = plan.lists.map(({ title, text }) => `${localize(title)}\n${text}`);
  await reports.show(l10n.t("Restore Checkpoint"), [question, ...lists].join("\n\n"));
  const placeHolder = l10n.t("Nothing has been changed yet. Review the list first.");
  const goesOn = await pickOne([{ label: l10n.t("Continue…") }], { title: escapeMarkup(question), placeHolder });
  return goesOn && confirmRestore(reports, plans, asked);
}
