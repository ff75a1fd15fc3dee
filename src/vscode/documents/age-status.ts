import { commands, type Disposable, l10n, StatusBarAlignment, ThemeColor, window, workspace } from "vscode";
import { age, duration, text } from "../../core/text";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { explain } from "../notifications";
import { SECTION } from "../settings";
import type { DocumentCache } from "./document-cache";
import type { Following } from "./following";
import { sourceUri } from "./uris";

const TICK_MS = 5_000;
const MINUTE_MS = 60_000;

/** Shows in the status bar how old the active document is, and whether it is followed. */
export class AgeStatus implements Disposable {
  private readonly status = window.createStatusBarItem("clusterObserver.age", StatusBarAlignment.Right, 103);
  private readonly subscriptions: readonly Disposable[];
  private timer?: NodeJS.Timeout;

  constructor(
    private readonly documents: DocumentCache,
    private readonly following: Following,
  ) {
    this.status.name = l10n.t("Document Age");
    const show = () => this.show();
    this.subscriptions = [
      window.onDidChangeActiveTextEditor(show),
      workspace.onDidChangeTextDocument(({ document }) => sourceUri(document.uri) && show()),
      documents.onDidRead(show),
      following.onDidChange(show),
    ];
  }

  private show(): void {
    const { status } = this;
    const document = window.activeTextEditor?.document;
    const source = document && sourceUri(document.uri);
    const followed = document && this.following.getState(document.uri);
    const readAt = source && this.documents.readAt(source);
    void commands.executeCommand("setContext", `${SECTION}.isFollowing`, followed !== undefined);
    clearTimeout(this.timer);
    // Unsaved text is not what was read.
    if (readAt === undefined || document?.isDirty) return void status.hide();
    const read = formatAge(readAt);
    if (followed?.error) status.text = `$(warning) ${l10n.t("Following failed")} · ${read}`;
    else status.text = followed ? `$(pulse) ${l10n.t("Following")}` : `$(history) ${read}`;
    // The lens that names the replica scrolls out of view, and can be switched off.
    if (source && this.documents.part(source)?.origin?.isReplica) status.text += ` · ${l10n.t("replica")}`;
    status.backgroundColor = followed?.error ? new ThemeColor("statusBarItem.warningBackground") : undefined;
    const action = followed ? l10n.t("Click to stop following.") : l10n.t("Click to read it again.");
    status.tooltip = followed?.error ? `${escapeMarkup(explain(followed.error))}\n${action}` : action;
    status.command = `${SECTION}.${followed ? "stopFollowing" : "refreshDocument"}`;
    status.show();
    this.timer = setTimeout(() => this.show(), TICK_MS);
  }

  dispose(): void {
    clearTimeout(this.timer);
    for (const one of [...this.subscriptions, this.status]) one.dispose();
  }
}

function formatAge(readAt: number): string {
  const passed = Date.now() - readAt;
  const when = passed < TICK_MS || passed >= MINUTE_MS ? age(readAt) : text("{0} ago", duration(passed));
  return localize(text("Read {0}", when));
}
