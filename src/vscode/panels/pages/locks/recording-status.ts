import { type Disposable, l10n, StatusBarAlignment } from "vscode";
import type { Address } from "../../../../core/address";
import { clockTime, count, plural, text } from "../../../../core/text";
import { locks as feature } from "../../../../features/features";
import type { LockRecordings } from "../../../../observer/monitors/lock-recordings";
import { localize } from "../../../localize";
import { SECTION } from "../../../settings";
import { ContextFlag, StatusItem } from "../../../status-item";
import { countByRule, needsAttention } from "./lock-findings";

/** Shows in the status bar that locks are being recorded, with the findings and a button that stops it. */
export class RecordingStatus implements Disposable {
  private readonly stopName = l10n.t("Stop Recording Locks");
  private readonly item = new StatusItem("lockRecording", l10n.t("Lock Recording"), -1, StatusBarAlignment.Left);
  private readonly stop = new StatusItem("stopLockRecording", this.stopName, -1.01, StatusBarAlignment.Left);
  private readonly isRecording = new ContextFlag(`recording.${feature.id}`);
  private readonly stopListening: () => void;

  constructor(
    private readonly recordings: LockRecordings,
    private readonly nameConnection: (connection: Address) => string,
  ) {
    this.stopListening = recordings.onDidChange(() => this.update());
  }

  /** The number of holds is left out, since each update would close the tooltip. */
  private update(): void {
    const running = this.recordings
      .listRunning()
      .map((connection) => ({ connection, ...this.recordings.current(connection) }));
    this.isRecording.set(running.length > 0);
    if (!running.length) {
      this.item.hide();
      this.stop.hide();
      return;
    }
    const findings = running.flatMap(({ recording }) => recording?.findings.filter(needsAttention) ?? []);
    const lines = running
      .flatMap(({ connection, recording, endsAt = 0 }) => [
        text("Recording the locks of {0} until {1}", this.nameConnection(connection), clockTime(endsAt)),
        ...countByRule(recording?.findings ?? []).map(({ words }) => words),
      ])
      .map(localize);
    const label = localize(plural(running.length, "Recording locks", "Recording locks ({0})"));
    this.item.show({
      text: `$(record) ${label}${findings.length ? ` $(warning) ${localize(count(findings.length))}` : ""}`,
      tooltip: [...lines, l10n.t("Click to show the recording.")].join("\n"),
      command: `${SECTION}.${feature.recording.show}`,
      accessibilityInformation: { label: lines.join(". "), role: "button" },
      hasWarningColor: findings.length > 0,
    });
    this.stop.show({
      text: "$(debug-stop)",
      tooltip: this.stopName,
      command: `${SECTION}.${feature.recording.stop}`,
      accessibilityInformation: { label: this.stopName, role: "button" },
    });
  }

  dispose(): void {
    this.stopListening();
    this.item.dispose();
    this.stop.dispose();
  }
}
