import { commands, type Location, type LocationLink, window, workspace } from "vscode";
import { findAssignedLiteral, type WrittenName } from "../../observer/names/literal";

/** Follows Go to Definition once from the cursor, and returns the string assigned there. */
export async function findDefinedName(): Promise<WrittenName | undefined> {
  const editor = window.activeTextEditor;
  if (!editor) return undefined;
  const [definition] = await commands.executeCommand<readonly (Location | LocationLink)[]>(
    "vscode.executeDefinitionProvider",
    editor.document.uri,
    editor.selection.active,
  );
  if (!definition) return undefined;
  const { uri, range } =
    "targetUri" in definition
      ? { uri: definition.targetUri, range: definition.targetSelectionRange ?? definition.targetRange }
      : definition;
  const document = await workspace.openTextDocument(uri);
  return findAssignedLiteral(document.lineAt(range.start.line).text, range.start.character);
}
