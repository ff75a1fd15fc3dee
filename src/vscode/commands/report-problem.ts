import { commands, type ExtensionContext, l10n, type TextDocument, window, workspace } from "vscode";
import { writeProblemReport, writeStartReport } from "../../observer/problem-report";
import { systems } from "../../systems/index";
import type { Reports } from "../edits/reports";
import { escapeMarkup } from "../escape-markup";
import { copy, explain, inform, withProgress } from "../notifications";
import { formatEditorVersions, type Services } from "../services";
import { SECTION } from "../settings";

/** Opens the report for the user to read and copy. Nothing is sent. */
export async function reportProblem({ observer }: Services, reports: Reports): Promise<void> {
  const report = await withProgress(l10n.t("Collecting the report…"), () =>
    writeProblemReport(observer, systems, formatEditorVersions()),
  );
  await showReport(await workspace.openTextDocument(reports.add(l10n.t("Problem Report"), `${report}\n`)), report);
}

/** Offers a report after the activation has failed. It relies on nothing that the activation sets up. */
export async function offerStartReport(error: unknown, { subscriptions }: ExtensionContext): Promise<void> {
  const id = `${SECTION}.reportProblem`;
  const open = async () => {
    const report = writeStartReport(formatEditorVersions());
    await showReport(await workspace.openTextDocument({ content: `${report}\n` }), report);
  };
  if (!(await commands.getCommands(true)).includes(id)) subscriptions.push(commands.registerCommand(id, open));
  const message = l10n.t("Cluster Observer could not start. {0}", explain(error));
  if (await window.showErrorMessage(escapeMarkup(message), l10n.t("Report a Problem…"))) await open();
}

async function showReport(document: TextDocument, report: string): Promise<void> {
  await window.showTextDocument(document, { preview: false });
  const advice = l10n.t(
    "Read this report, and paste it into an issue. It names no hosts, keys, values or secrets. Nothing was sent.",
  );
  // The command must not last as long as its notification.
  void inform(advice, l10n.t("Copy Report")).then(async (button) => {
    if (button) await copy(report, l10n.t("Copied the report."));
  });
}
