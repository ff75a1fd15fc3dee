import { type Disposable, l10n, StatusBarAlignment } from "vscode";
import { count } from "../../../../core/text";
import type { CurrentMark } from "../../../../features/changes/runs/current-mark";
import { summarizeMark } from "../../../../features/changes/runs/mark-summary";
import { localize } from "../../../localize";
import { SECTION } from "../../../settings";
import { StatusItem } from "../../../status-item";

const TICK_MS = 1_000;

/** Shows the window's mark in the status bar: its age, then the counts of the last comparison. */
export class MarkStatus implements Disposable {
  private readonly name = l10n.t("Changes Since the Mark");
  private readonly item = new StatusItem("mark", this.name, 0, StatusBarAlignment.Left);
  private readonly stopListening: () => void;
  private timer?: NodeJS.Timeout;

  constructor(private readonly current: CurrentMark) {
    this.stopListening = current.onDidChange(() => this.update());
  }

  private update(): void {
    const { item } = this;
    clearTimeout(this.timer);
    const summary = summarizeMark(this.current.state, Date.now());
    if (!summary) {
      item.hide();
      return;
    }
    this.timer = setTimeout(() => this.update(), TICK_MS);
    const { isBusy, findings } = summary;
    const words = summary.parts.map(localize).join(" · ");
    const details = summary.details.map(localize);
    item.show({
      text: `$(${isBusy ? "sync~spin" : "diff"}) ${words}${findings ? ` $(warning) ${localize(count(findings))}` : ""}`,
      tooltip: [...details, l10n.t("Click to show the changes since the mark.")].join("\n"),
      command: `${SECTION}.showChanges`,
      accessibilityInformation: { label: [this.name, words, ...details].join(". "), role: "button" },
      hasWarningColor: Boolean(findings),
    });
  }

  dispose(): void {
    clearTimeout(this.timer);
    this.stopListening();
    this.item.dispose();
  }
}
