import { setTimeout as sleep } from "node:timers/promises";
import {
  Diagnostic,
  DiagnosticSeverity,
  Disposable,
  l10n,
  languages,
  Range,
  type TextDocument,
  workspace,
} from "vscode";
import type { InputProblem } from "../../core/contract/edit";
import { DRAFT_SCHEME } from "../documents/draft-uri";
import { localize } from "../localize";

const TYPING_PAUSE_MS = 250;

export type Validate = (document: TextDocument, signal: AbortSignal) => Promise<readonly InputProblem[]>;

/** Marks the problems of open drafts. */
export class DraftValidation implements Disposable {
  private readonly diagnostics = languages.createDiagnosticCollection("Cluster Observer");
  private readonly running = new Map<string, AbortController>();
  private readonly listeners = Disposable.from(
    workspace.onDidOpenTextDocument((document) => void this.update(document)),
    workspace.onDidChangeTextDocument(({ document }) => void this.update(document)),
    workspace.onDidCloseTextDocument((document) => {
      if (document.uri.scheme !== DRAFT_SCHEME) return;
      this.cancel(document);
      this.diagnostics.delete(document.uri);
    }),
  );

  constructor(
    private readonly validate: Validate,
    private readonly explain: (error: unknown) => string,
  ) {
    this.updateAll();
  }

  updateAll(): void {
    for (const document of workspace.textDocuments) void this.update(document);
  }

  async update(document: TextDocument): Promise<void> {
    if (document.uri.scheme !== DRAFT_SCHEME) return;
    this.cancel(document);
    const controller = new AbortController();
    this.running.set(document.uri.toString(), controller);
    const { signal } = controller;
    const found = await sleep(TYPING_PAUSE_MS, undefined, { signal })
      .then(() => this.validate(document, signal))
      .then(
        (problems) => problems.map((problem) => toDiagnostic(document, problem)),
        (error: unknown) => [warning(l10n.t("The draft could not be validated. {0}", this.explain(error)))],
      );
    if (!signal.aborted) this.diagnostics.set(document.uri, found);
  }

  dispose(): void {
    for (const controller of this.running.values()) controller.abort();
    this.listeners.dispose();
    this.diagnostics.dispose();
  }

  private cancel({ uri }: TextDocument): void {
    this.running.get(uri.toString())?.abort();
    this.running.delete(uri.toString());
  }
}

function toDiagnostic(document: TextDocument, { offset, length, message, isWarning }: InputProblem): Diagnostic {
  const range = new Range(document.positionAt(offset), document.positionAt(offset + length));
  return new Diagnostic(range, localize(message), isWarning ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error);
}

const warning = (message: string): Diagnostic =>
  new Diagnostic(new Range(0, 0, 0, Number.MAX_SAFE_INTEGER), message, DiagnosticSeverity.Warning);
