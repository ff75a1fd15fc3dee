import {
  type CompletionItem,
  CompletionItemKind,
  CompletionList,
  type Disposable,
  l10n,
  languages,
  type Position,
  Range,
  SignatureInformation,
  type TextDocument,
} from "vscode";
import { type Address, containsAddress } from "../../core/address";
import { shown } from "../../core/bytes";
import { findUncheckedBan } from "../../observer/edits/console/script";
import { CONSOLE_LANGUAGE } from "./console-ids";
import type { Scripts } from "./scripts";

const MAX_KEYS = 200;

/** Completes commands and the keys that views and responses have shown. Typing never contacts a server. */
export function registerCompletion(scripts: Scripts): Disposable[] {
  const provideCompletionItems = (document: TextDocument, position: Position) => complete(scripts, document, position);
  const provideSignatureHelp = (document: TextDocument, { line, character }: Position) => {
    const command = scripts.language.findWord(document.lineAt(line).text, character)?.command;
    const signature = command && new SignatureInformation(`${command.name} ${command.syntax}`);
    return signature && { signatures: [signature], activeSignature: 0, activeParameter: 0 };
  };
  return [
    languages.registerCompletionItemProvider(CONSOLE_LANGUAGE, { provideCompletionItems }, " ", ":"),
    languages.registerSignatureHelpProvider(CONSOLE_LANGUAGE, { provideSignatureHelp }, " "),
  ];
}

function complete(scripts: Scripts, document: TextDocument, { line, character }: Position): CompletionList | undefined {
  const { text } = document.lineAt(line);
  const word = scripts.language.findWord(text, character);
  const parsed = scripts.readIfSmall(document)[line];
  if (!word || word.role === "other" || parsed?.kind === "continued") return undefined;
  const range = new Range(line, word.start, line, word.end);
  const found = parsed?.target;
  const target = found && "path" in found ? found : undefined;
  const quote = /["']/.exec(text.charAt(word.start))?.[0] ?? "";
  const items =
    word.role === "command" ? listCommands(scripts, target) : target && listKeys(scripts, target, word.typed, quote);
  return new CompletionList(
    items?.map((item) => ({ ...item, range })),
    true,
  );
}

function listCommands({ language, observer }: Scripts, target: Address | undefined): CompletionItem[] {
  const mayWrite = !target || observer.connection(target)?.profile.access === "edit";
  const isAllowed = { read: true, write: mayWrite, unchecked: !target || !findUncheckedBan(observer, target) };
  const descriptions = { read: undefined, write: l10n.t("changes data"), unchecked: l10n.t("may change data") };
  return language.commands
    .filter(({ kind }) => isAllowed[kind])
    .map(({ name, syntax, kind }) => ({
      label: { label: name, detail: ` ${syntax}`, description: descriptions[kind] },
      kind: CompletionItemKind.Function,
    }));
}

/** @param quote with which the word begins; VS Code hides items that lack it */
function listKeys({ language, observer }: Scripts, target: Address, typed: string, quote: string): CompletionItem[] {
  const connection = observer.connection(target);
  const wanted = typed.toLowerCase();
  return (connection ? observer.knownNames.list(connection, Date.now()) : [])
    .filter(({ address, text }) => containsAddress(target, address) && text.toLowerCase().includes(wanted))
    .sort((one, other) => one.text.length - other.text.length)
    .slice(0, MAX_KEYS)
    .flatMap(({ address, text }) => {
      const insertText = language.quoteKey(address);
      return insertText
        ? { label: shown(text), insertText, filterText: quote + text, kind: CompletionItemKind.Value }
        : [];
    });
}
