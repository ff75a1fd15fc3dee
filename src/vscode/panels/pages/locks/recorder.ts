// Starts and stops lock recordings at the user's request, and says when one has ended by itself.

import { type Disposable, l10n, window } from "vscode";
import { connectionKey } from "../../../../connections/session-pool";
import type { Address } from "../../../../core/address";
import { duration, joinWithComma, text } from "../../../../core/text";
import { locks as feature } from "../../../../features/features";
import { RECORDING_MS, type RecordingState } from "../../../../observer/monitors/lock-recordings";
import type { LockService } from "../../../../observer/monitors/lock-service";
import { type Command, pickOne } from "../../../command-kit/command";
import { chooseConnection } from "../../../command-kit/current-place";
import { escapeMarkup } from "../../../escape-markup";
import { localize } from "../../../localize";
import { confirm, explain } from "../../../notifications";
import type { FeatureContext } from "../../frame/context";
import type { Panels } from "../../frame/panels";
import { confirmProfiling } from "../monitors/profiler-consent";
import { countByRule, needsAttention } from "./lock-findings";
import { type LockPage, RECORDING_TAB, UNFILTERED } from "./lock-page";
import { summarizeRecording } from "./recording-rows";

export class Recorder implements Disposable {
  /** The connections for which the user is being asked, or a recording is connecting. */
  private readonly starting = new Set<string>();
  /** The recordings whose end the user has not asked for, and so must be told of. */
  private readonly running = new Map<string, Address>();
  readonly dispose: () => void;

  constructor(
    private readonly context: Pick<FeatureContext, "extension" | "services" | "report">,
    private readonly service: LockService,
    private readonly getPanels: () => Pick<Panels<LockPage>, "show" | "subject">,
  ) {
    this.dispose = service.recordings.onDidChange(() => this.reportEnded());
  }

  canRecord(connection: Address): boolean {
    return this.context.services.observer.connection(connection)?.system === feature.recording.system;
  }

  /** Starts a recording unless one is running or the user declines, and shows it. @param open a lock's ID */
  async record(connection: Address, open?: string): Promise<void> {
    const { recordings } = this.service;
    const key = connectionKey(connection);
    if (this.starting.has(key)) return;
    const last = recordings.current(connection);
    if (!last?.isRunning) {
      this.starting.add(key);
      try {
        if (!(await this.confirmDiscard(connection, last)) || !(await this.confirmCost(connection))) return;
        await recordings.start(connection, {}, new AbortController().signal);
        this.running.set(key, connection);
      } finally {
        this.starting.delete(key);
      }
    }
    this.show(connection, open);
  }

  async stop(connection: Address): Promise<void> {
    this.running.delete(connectionKey(connection));
    await this.service.recordings.stop(connection);
  }

  show(connection: Address, open?: string): void {
    this.getPanels().show(connection, { ...UNFILTERED, tab: RECORDING_TAB, open });
  }

  listCommands(): Record<string, Command> {
    const { start, stop, show, system } = feature.recording;
    const list = () => this.service.connections().filter((connection) => connection.system === system);
    return {
      [start]: async () => {
        const connection = await chooseConnection(list, {
          title: l10n.t("Record Locks"),
          none: l10n.t("No profile has a Redis connection."),
        });
        if (connection) await this.record(connection);
      },
      [stop]: async () => {
        const connection = await this.pickRunning();
        if (!connection) return;
        await this.stop(connection);
        this.show(connection);
      },
      [show]: async () => {
        const connection = await this.pickRunning();
        if (connection) this.show(connection);
      },
    };
  }

  private async pickRunning(): Promise<Address | undefined> {
    const all = this.service.recordings.listRunning();
    if (all.length === 1) return all[0];
    const items = all.map((connection) => ({ label: escapeMarkup(this.getPanels().subject(connection)), connection }));
    return (
      await pickOne(items, { placeHolder: l10n.t("Select a connection"), none: l10n.t("No locks are being recorded.") })
    )?.connection;
  }

  private async confirmDiscard(connection: Address, last: RecordingState | undefined): Promise<boolean> {
    const counts = countByRule(last?.recording.findings ?? []).map(({ words }) => words);
    if (!counts.length) return true;
    const detail = text(
      "This discards the last recording and its findings: {0}. To keep them, export it first.",
      counts.reduce(joinWithComma),
    );
    return confirm(l10n.t("Start a new recording?"), localize(detail), l10n.t("Discard and Record"), {
      title: l10n.t("Show Recording"),
      run: async () => this.show(connection),
    });
  }

  private async confirmCost(connection: Address): Promise<boolean> {
    const { extension, services } = this.context;
    const profile = services.profiles.byId(connection.profile);
    if (!profile) return false;
    const question = profile.production
      ? l10n.t("Record locks in the production profile {0}?", profile.name)
      : l10n.t("Record locks in {0}?", profile.name);
    const cost = text(
      "A recording uses MONITOR, which can take two thirds of a busy server's throughput. It receives all commands, and keeps only those of locks. It continues while its tab is hidden or closed, and ends when you stop it, after {0}, or if it falls behind.",
      duration(RECORDING_MS),
    );
    return confirmProfiling(extension.globalState, profile.production, () =>
      confirm(question, localize(cost), l10n.t("Start Recording")),
    );
  }

  private reportEnded(): void {
    for (const [key, connection] of this.running) {
      const state = this.service.recordings.current(connection);
      if (state?.isRunning) continue;
      this.running.delete(key);
      if (state) this.tellEnd(connection, state).catch(this.context.report);
    }
  }

  private async tellEnd(connection: Address, { recording, failure }: RecordingState): Promise<void> {
    const ended = localize(
      text(
        "The lock recording of {0} has ended: {1}.",
        this.getPanels().subject(connection),
        summarizeRecording(recording),
      ),
    );
    const tell =
      failure || recording.findings.some(needsAttention) ? window.showWarningMessage : window.showInformationMessage;
    if (await tell(escapeMarkup(failure ? `${ended} ${explain(failure)}` : ended), l10n.t("Show Recording")))
      this.show(connection);
  }
}
