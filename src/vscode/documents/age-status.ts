import { type Disposable, l10n, window, workspace } from "vscode";
import { age, duration, text } from "../../core/text";
import { MINUTE_MS } from "../../core/time-units";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { explain } from "../notifications";
import { SECTION } from "../settings";
import { ContextFlag, StatusItem } from "../status-item";
import { sourceUri } from "../uris";
import type { DocumentCache } from "./document-cache";
import type { Following } from "./following";

const TICK_MS = 5_000;

/** Shows in the status bar how old the active document is, and whether it is followed. */
export class AgeStatus implements Disposable {
  private readonly status = new StatusItem("age", l10n.t("Document Age"), 103);
  private readonly isFollowing = new ContextFlag("isFollowing");
  private readonly subscriptions: readonly Disposable[];
  private timer?: NodeJS.Timeout;

  constructor(
    private readonly documents: DocumentCache,
    private readonly following: Following,
  ) {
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
    this.isFollowing.set(followed !== undefined);
    clearTimeout(this.timer);
    // Unsaved text is not what was read.
    if (readAt === undefined || document?.isDirty) return void status.hide();
    const read = formatAge(readAt);
    const working = followed ? `$(pulse) ${l10n.t("Live")}` : `$(history) ${read}`;
    const state = followed?.error ? `$(warning) ${l10n.t("Live update failed")} · ${read}` : working;
    // The lens that names the replica scrolls out of view, and can be switched off.
    const isReplica = source && this.documents.part(source)?.origin?.isReplica;
    const action = followed ? l10n.t("Click to turn off Live.") : l10n.t("Click to read it again.");
    status.show({
      text: isReplica ? `${state} · ${l10n.t("replica")}` : state,
      tooltip: followed?.error ? `${escapeMarkup(explain(followed.error))}\n${action}` : action,
      command: `${SECTION}.${followed ? "stopFollowing" : "refreshDocument"}`,
      hasWarningColor: Boolean(followed?.error),
    });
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
