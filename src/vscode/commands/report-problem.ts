import { l10n, window, workspace } from "vscode";
import { writeProblemReport } from "../../observer/problem-report";
import { systems } from "../../systems/index";
import type { Reports } from "../edits/reports";
import { copy, inform, withProgress } from "../notifications";
import { formatEditorVersions, type Services } from "../services";

/** Opens the report for the user to read and copy. Nothing is sent. */
export async function reportProblem({ observer }: Services, reports: Reports): Promise<void> {
  const report = await withProgress(l10n.t("Collecting the report…"), () =>
    writeProblemReport(observer, systems, formatEditorVersions()),
  );
  const document = await workspace.openTextDocument(reports.add(l10n.t("Problem Report"), `${report}\n`));
  await window.showTextDocument(document, { preview: false });
  const advice = l10n.t(
    "Read this report, and paste it into an issue. It names no hosts, keys, values or secrets. Nothing was sent.",
  );
  // The command must not last as long as its notification.
  void inform(advice, l10n.t("Copy Report")).then(async (button) => {
    if (button) await copy(report, l10n.t("Copied the report."));
  });
}
