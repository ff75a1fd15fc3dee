import { commands, l10n, TabInputWebview, type TextDocumentShowOptions, ViewColumn, window } from "vscode";
import { clip } from "../../../../core/bytes";
import { nothingAt } from "../../../../core/failure";
import type { Change, Side } from "../../../../features/changes/change";
import type { Reports } from "../../../edits/reports";
import { escapeMarkup } from "../../../escape-markup";
import { copy } from "../../../notifications";
import { openRow } from "../../../uris";
import type { FeatureHost } from "../../frame/context";
import type { SideDocument } from "./change-details";
import { formatName, formatScope } from "./change-texts";

/** Where a document opens, so that the panel stays visible. */
function besidePanel(): TextDocumentShowOptions {
  // Not by the active group: VS Code notices a click in a webview only some time later.
  const input = window.tabGroups.all.find(({ viewColumn }) => viewColumn === ViewColumn.One)?.activeTab?.input;
  const isFirstGroup = input instanceof TabInputWebview && input.viewType.endsWith(".changes");
  return { preview: true, viewColumn: isFirstGroup ? ViewColumn.Two : ViewColumn.One };
}

/** Opens both sides in the diff editor, or the only one in a text editor. */
export async function showDocuments(
  reports: Reports,
  change: Change,
  { before, after }: Partial<Record<Side, SideDocument>>,
): Promise<void> {
  const name = clip(formatName(change), 200);
  const add = ({ content, isJson }: SideDocument, side: string) =>
    reports.add(`${name} (${side}, ${formatScope(change)}).${isJson ? "jsonc" : "txt"}`, content);
  const [left, right] = [before && add(before, l10n.t("Before")), after && add(after, l10n.t("After"))];
  const options = besidePanel();
  const title = escapeMarkup(l10n.t("{0} (Before ↔ After)", name));
  if (left && right) await commands.executeCommand("vscode.diff", left, right, title, options);
  else await commands.executeCommand("vscode.open", left ?? right, options);
}

/** The actions on the item as it is now. */
export async function actOnChange({ services, reveal }: FeatureHost, action: string, change: Change): Promise<void> {
  const { address, name } = change;
  if (action === "copyName") return copy(name.member ?? name.path, l10n.t("Name copied"));
  if (action === "reveal") return reveal(address);
  if (action !== "open") return;
  const node = await services.observer.find(address, new AbortController().signal);
  if (!node) throw nothingAt(address);
  // A directory has no document.
  await (node.readable ? openRow(node, besidePanel()) : reveal(address));
}
