import {
  CodeLens,
  Disposable,
  type DocumentLink,
  EventEmitter,
  l10n,
  languages,
  Range,
  type TextDocument,
  Uri,
  ViewColumn,
  window,
  workspace,
} from "vscode";
import { formatAddress } from "../../core/address";
import type { ScriptStep } from "../../observer/edits/console/run-script";
import type { Observer } from "../../observer/observer";
import { toLinkUri } from "../links/links";
import { localize } from "../localize";
import { formatPlace } from "../transfer/questions";
import { findTabs, SHOW_ENTRIES, toUri } from "../uris";
import { RESPONSES_LANGUAGE } from "./console-ids";
import { joinRuns, type PlacedRun, Transcript } from "./transcript";

const SCHEME = "cluster-responses";
const MAX_RUNS = 20;
/** Characters of earlier runs that are kept. Each update sends the whole document to the window. */
const MAX_HISTORY_LENGTH = 500_000;
/** Milliseconds between updates during a run. */
const UPDATE_INTERVAL = 250;

/** The read-only document with the latest runs of all consoles, the newest first. It is never stored. */
export class Responses implements Disposable {
  private readonly uri = Uri.from({ scheme: SCHEME, path: `/${l10n.t("Redis Responses")}` });
  private readonly changed = new EventEmitter<Uri>();
  private readonly subscriptions: Disposable;
  private readonly running = new Set<Transcript>();
  private runs: Transcript[] = [];
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly observer: Observer) {
    const selector = { scheme: SCHEME };
    this.subscriptions = Disposable.from(
      this.changed,
      workspace.registerTextDocumentContentProvider(SCHEME, {
        onDidChange: this.changed.event,
        provideTextDocumentContent: () => this.formatAll().text,
      }),
      languages.registerDocumentLinkProvider(selector, { provideDocumentLinks: (shown) => this.listLinks(shown) }),
      languages.registerCodeLensProvider(selector, { provideCodeLenses: (shown) => this.listOffers(shown) }),
    );
  }

  /** Shows the steps of a run beside the active editor, which keeps the focus. */
  async record(run: (show: (step: ScriptStep) => void) => Promise<void>): Promise<void> {
    const transcript = new Transcript(localize, (target) => formatPlace(this.observer, target));
    this.runs = [transcript, ...this.selectKept()];
    this.running.add(transcript);
    try {
      this.update();
      await this.reveal();
      await run((step) => {
        transcript.add(step);
        this.timer ??= setTimeout(() => this.update(), UPDATE_INTERVAL);
      });
    } finally {
      this.running.delete(transcript);
      this.update();
    }
  }

  /** Closing the tab clears the history. */
  private selectKept(): Transcript[] {
    let left = findTabs(this.uri).length ? MAX_HISTORY_LENGTH : 0;
    return this.runs.filter((run, index) => {
      left -= run.text.length;
      return this.running.has(run) || (left > 0 && index + 1 < MAX_RUNS);
    });
  }

  private async reveal(): Promise<void> {
    const document = await workspace.openTextDocument(this.uri);
    if (document.languageId !== RESPONSES_LANGUAGE)
      await languages.setTextDocumentLanguage(document, RESPONSES_LANGUAGE);
    const viewColumn = findTabs(this.uri).find(({ group }) => !group.isActive)?.group.viewColumn ?? ViewColumn.Beside;
    const selection = new Range(0, 0, 0, 0);
    await window.showTextDocument(document, { viewColumn, selection, preserveFocus: true, preview: false });
  }

  private update(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    this.changed.fire(this.uri);
  }

  /** Without the remark, the previous response would look like that of a slow command. */
  private formatRun(run: Transcript): string {
    return this.running.has(run) ? `${run.text}// ${l10n.t("Running…")}\n\n` : run.text;
  }

  private formatAll() {
    return joinRuns(this.runs, (run) => this.formatRun(run));
  }

  /** The offset of each run. Empty while the document is outdated: VS Code asks again after its update. */
  private locateRuns(document: TextDocument): readonly PlacedRun[] {
    const { text, placed } = this.formatAll();
    return document.getText() === text ? placed : [];
  }

  private listLinks(document: TextDocument): DocumentLink[] {
    const tooltip = l10n.t("Open in Cluster Observer");
    return this.locateRuns(document).flatMap(({ run, start }) =>
      run.links.map(({ offset, length, address }) => ({
        range: new Range(document.positionAt(start + offset), document.positionAt(start + offset + length)),
        target: toLinkUri({ address: formatAddress(address) }),
        tooltip,
      })),
    );
  }

  private listOffers(document: TextDocument): CodeLens[] {
    return this.locateRuns(document).flatMap(({ run, start }) =>
      run.offers.map(
        ({ offset, key, hasEntries }) =>
          new CodeLens(document.lineAt(document.positionAt(start + offset)).range, {
            title: l10n.t("Open in Pages"),
            command: hasEntries ? SHOW_ENTRIES : "vscode.open",
            arguments: [toUri(key)],
          }),
      ),
    );
  }

  dispose(): void {
    clearTimeout(this.timer);
    this.subscriptions.dispose();
  }
}
