// Completes and checks the file of a baseline. VS Code itself applies no JSON Schema to YAML.
import {
  CompletionItem,
  CompletionItemKind,
  Diagnostic,
  DiagnosticSeverity,
  Disposable,
  extensions,
  languages,
  type Position,
  Range,
  type TextDocument,
  workspace,
} from "vscode";
import { BaselineFile, type FileProblem, MAX_FILE_BYTES } from "../../features/changes/baseline/baseline-file";
import { complete } from "../../features/changes/baseline/completion";
import { BASELINE_FILES, buildSchema } from "../../features/changes/baseline/schema";
import { localize } from "../localize";

/** This extension gets the schema from package.json, and would show everything twice. */
const YAML_EXTENSION = "redhat.vscode-yaml";
/** Milliseconds after the last key. */
const CHECK_DELAY = 300;
/** Each entry of `ignore` is tried on each pattern. More pairs would block the extension host. */
const MAX_IGNORE_PAIRS = 50_000;

export function startBaselineLanguage(isBaseline: (document: TextDocument) => boolean): Disposable | undefined {
  if (extensions.getExtension(YAML_EXTENSION)) return undefined;
  const diagnostics = languages.createDiagnosticCollection("Cluster Observer");
  const timers = new Map<TextDocument, NodeJS.Timeout>();
  const cancel = (document: TextDocument) => {
    clearTimeout(timers.get(document));
    timers.delete(document);
  };
  const check = (document: TextDocument) => {
    cancel(document);
    if (isBaseline(document))
      timers.set(
        document,
        setTimeout(() => diagnostics.set(document.uri, listDiagnostics(document)), CHECK_DELAY),
      );
  };
  workspace.textDocuments.forEach(check);
  return Disposable.from(
    { dispose: () => [...timers.keys()].forEach(cancel) },
    diagnostics,
    workspace.onDidOpenTextDocument(check),
    workspace.onDidChangeTextDocument(({ document }) => check(document)),
    workspace.onDidCloseTextDocument((document) => {
      cancel(document);
      diagnostics.delete(document.uri);
    }),
    languages.registerCompletionItemProvider(
      BASELINE_FILES.map((name) => ({ pattern: `**/${name}` })),
      { provideCompletionItems },
    ),
  );
}

function listDiagnostics(document: TextDocument): Diagnostic[] {
  const content = document.getText();
  if (content.length > MAX_FILE_BYTES) return [];
  const file = new BaselineFile(content);
  const { shapes, ignore } = file.baseline;
  const toDiagnostics = (problems: readonly FileProblem[], severity: DiagnosticSeverity) =>
    problems.map(
      ({ start, end, why }) =>
        new Diagnostic(new Range(document.positionAt(start), document.positionAt(end)), localize(why), severity),
    );
  return [
    ...toDiagnostics(file.problems, DiagnosticSeverity.Error),
    ...toDiagnostics(
      shapes.size * ignore.length > MAX_IGNORE_PAIRS ? [] : file.listIgnored(),
      DiagnosticSeverity.Warning,
    ),
  ];
}

function provideCompletionItems(document: TextDocument, position: Position): CompletionItem[] {
  const { line, character } = position;
  const lines = document.getText().split(/\r?\n/);
  lines[line] = lines[line]?.slice(0, character) ?? "";
  return complete(buildSchema(localize), lines, line).map(({ text, description, isName, start }, at) =>
    Object.assign(new CompletionItem(text, isName ? CompletionItemKind.Property : CompletionItemKind.Value), {
      insertText: isName ? `${text}: ` : text,
      documentation: description,
      sortText: `${at}`.padStart(2, "0"),
      range: new Range(line, start, line, character),
    }),
  );
}
