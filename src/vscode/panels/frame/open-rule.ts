import { commands, Uri, ViewColumn } from "vscode";
import { findRuleSection } from "../../../features/rules/manual-section";

/** Shows a rule's section of the manual in the Markdown preview, without covering the panel that links to it. */
export async function openRule(extension: Uri, rule: string, panelColumn: ViewColumn | undefined): Promise<void> {
  const section = findRuleSection(rule);
  if (!section) return;
  // The preview's commands choose their column from the active group, which follows a click in a webview only later.
  await commands.executeCommand("workbench.action.focusFirstEditorGroup");
  await commands.executeCommand(
    panelColumn === ViewColumn.One ? "markdown.showPreviewToSide" : "markdown.showPreview",
    Uri.joinPath(extension, section.page).with({ fragment: section.anchor }),
  );
}
