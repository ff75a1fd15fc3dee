import { type Position, type TextDocument, window } from "vscode";
import {
  findLiteral,
  type Literal,
  parseWrittenName,
  type Syntax,
  type WrittenName,
} from "../../observer/names/literal";

export const findLiteralAt = (document: TextDocument, { line, character }: Position): Literal | undefined =>
  findLiteral(document.lineAt(line).text, character, detectSyntax(document));

function detectSyntax({ languageId, uri }: TextDocument): Syntax {
  if (/yaml|^dockercompose$/.test(languageId)) return "yaml";
  return /properties$|^(ini|dotenv)$/.test(languageId) || /\.env(\.[\w-]+)?$/.test(uri.path) ? "properties" : "code";
}

/** The selection of the active editor, without quotes around it. Empty if it has several lines. */
export function getSelectedText(): string {
  const editor = window.activeTextEditor;
  const selected = editor?.document.getText(editor.selection).trim() ?? "";
  return selected.includes("\n") ? "" : selected.replace(/^(["'`])((?:(?!\1).)+)\1$/, "$2");
}

/** The selection, or else the string at the cursor. */
export function getNameAtCursor(): WrittenName | undefined {
  const editor = window.activeTextEditor;
  if (editor?.selection.isEmpty) return findLiteralAt(editor.document, editor.selection.active);
  const selected = getSelectedText();
  return selected ? parseWrittenName(selected) : undefined;
}

/** The text to search for a name: of a template, its longest fixed part. */
const toSearchText = ({ parts }: WrittenName): string =>
  parts.reduce((longest, part) => (part.length > longest.length ? part : longest), "");

/** What a search is filled with: the selection as it is, or else the string at the cursor. */
export function getSearchTextAtCursor(): string {
  const name = getNameAtCursor();
  return getSelectedText() || (name ? toSearchText(name) : "");
}
