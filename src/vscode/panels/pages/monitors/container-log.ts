// Shows a container's log as a read-only document. Its text is kept in memory until the document is closed.

import { l10n, ProgressLocation, Range, TextEditorRevealType, ViewColumn, window, workspace } from "vscode";
import type { LogExcerpt } from "../../../../connections/containers/container-log";
import { listContainers, type Program } from "../../../../core/contract/programs";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { reader } from "../../../localize";
import type { FeatureHost } from "../../frame/context";

/** The webview may send anything, so a row must name a known container. */
export async function showLog(
  { services, reports }: FeatureHost,
  row: string,
  programs: readonly Program[],
): Promise<void> {
  const [id, moment] = row.split("@");
  const run = listContainers(programs).find((one) => one.id === id);
  const { containers } = services.observer.programs;
  if (!run || !containers) throw new Failure({ code: "notFound", what: text("This container is no longer known.") });
  const at = Number(moment) || Number.POSITIVE_INFINITY;
  const title = l10n.t("Reading the log of {0}…", run.name);
  const excerpt = await window.withProgress({ location: ProgressLocation.Window, title }, () =>
    containers.readLog(run.id, at, new AbortController().signal),
  );
  const { content, line } = formatLog(excerpt);
  // Each reading gets a document of its own, since an open one would take its new text only after it is shown.
  const name = `${run.name} ${formatTime(Number.isFinite(at) ? at : Date.now())}.log`;
  const document = await workspace.openTextDocument(reports.add(name, content).with({ query: `${Date.now()}` }));
  const selection = new Range(line, 0, line, 0);
  const editor = await window.showTextDocument(document, { preview: true, viewColumn: ViewColumn.Beside, selection });
  editor.revealRange(selection, TextEditorRevealType.InCenter);
}

function formatTime(at: number): string {
  const { timeZone } = reader();
  // Swedish writes times as ISO 8601 does.
  return new Date(at).toLocaleTimeString("sv", { timeZone });
}

/** Returns the text, and the index of the last line before the wanted moment. */
function formatLog({ lines, linesBefore, lacksEarlier, lacksLater }: LogExcerpt): { content: string; line: number } {
  const head = lacksEarlier ? [l10n.t("[Earlier lines are left out.]")] : [];
  const tail = lacksLater ? [l10n.t("[Later lines are left out.]")] : [];
  const body = lines.map(({ at, text: words }) => `${formatTime(at)}  ${words}`);
  const all = [...head, ...body, ...tail];
  if (!all.length)
    all.push(l10n.t("[The log is empty. Python keeps its output in a buffer unless PYTHONUNBUFFERED is set.]"));
  return { content: `${all.join("\n")}\n`, line: Math.max(0, head.length + linesBefore - 1) };
}
