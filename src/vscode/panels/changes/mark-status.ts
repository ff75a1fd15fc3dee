import { type Disposable, l10n, StatusBarAlignment, type StatusBarItem, ThemeColor, window } from "vscode";
import { count } from "../../../core/text";
import type { CurrentMark } from "../../../observer/changes/current-mark";
import { summarizeMark } from "../../../observer/runs/mark-summary";
import { localize } from "../../localize";
import { SECTION } from "../../settings";

const TICK_MS = 1_000;

/** Shows the window's mark in the status bar: its age, then the counts of the last comparison. */
export class MarkStatus implements Disposable {
  private readonly item: StatusBarItem = window.createStatusBarItem(`${SECTION}.mark`, StatusBarAlignment.Left, 0);
  private readonly stopListening: () => void;
  private timer?: NodeJS.Timeout;
  /** what is on the screen; each update of the item closes its tooltip */
  private shown?: string;

  constructor(private readonly current: CurrentMark) {
    this.item.name = l10n.t("Changes Since the Mark");
    this.item.command = `${SECTION}.showChanges`;
    this.stopListening = current.onDidChange(() => this.update());
  }

  private update(): void {
    const { item } = this;
    clearTimeout(this.timer);
    const summary = summarizeMark(this.current.state, Date.now());
    if (!summary) {
      this.shown = undefined;
      item.hide();
      return;
    }
    this.timer = setTimeout(() => this.update(), TICK_MS);
    const { isBusy, findings } = summary;
    const words = summary.parts.map(localize).join(" · ");
    const details = summary.details.map(localize);
    const label = `$(${isBusy ? "sync~spin" : "diff"}) ${words}${findings ? ` $(warning) ${localize(count(findings))}` : ""}`;
    const tooltip = [...details, l10n.t("Click to show the changes since the mark.")].join("\n");
    if (this.shown === label + tooltip) return;
    this.shown = label + tooltip;
    item.text = label;
    item.tooltip = tooltip;
    item.accessibilityInformation = { label: [item.name, words, ...details].join(". "), role: "button" };
    item.backgroundColor = findings ? new ThemeColor("statusBarItem.warningBackground") : undefined;
    item.show();
  }

  dispose(): void {
    clearTimeout(this.timer);
    this.stopListening();
    this.item.dispose();
  }
}
