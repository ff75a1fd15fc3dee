import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { type Disposable, type Uri, window } from "vscode";
import { CHECKPOINTS_FOLDER, LAST_RESULT_KEY } from "../../connections/stored";
import type { Address } from "../../core/address";
import type { MarkState } from "../../features/changes/runs/current-mark";
import type { EditorCheckpoints, LastRun } from "../checkpoints/editor-checkpoints";
import { register, type Target } from "../command-kit/command";
import type { Reports } from "../edits/reports";
import type { FeatureHost } from "../panels/frame/context";
import type { EditorMark } from "../panels/pages/changes/editor-mark";
import { SECTION } from "../settings";
import { ContextFlag } from "../status-item";
import { findSelectedLaunch } from "./last-run";

const NO_MARK: MarkState = { phase: "none" };

/** Stands in for the window's mark, and loads it on first use. Reading its state loads nothing. */
export class ChangesLoader {
  /** Undefined if the user starts the program; "none" until something has run in this window. */
  lastRun: LastRun | "none" | undefined = "none";
  private checkpoints?: Promise<EditorCheckpoints>;
  private loading?: Promise<EditorMark>;
  private loaded?: EditorMark;
  private readonly hasCheckpoints = new ContextFlag("hasCheckpoints");
  private readonly canClear = new ContextFlag("canClearMark");

  constructor(
    private readonly host: FeatureHost,
    private readonly reports: Reports,
    /** receives the marked places when a comparison begins */
    private readonly onCompare: (places: readonly Address[]) => void,
  ) {}

  get state(): MarkState {
    return this.loaded?.current.state ?? NO_MARK;
  }

  /** Registers the commands and the panel. */
  start(): Disposable[] {
    this.updateContext();
    return [
      ...register(this.host.services, {
        markNow: async (target?: Target | Uri) => {
          this.lastRun = undefined;
          await (await this.load()).markTarget(target);
        },
        markAndAsk: async (target?: Target | Uri) => (await this.load()).markTarget(target, true),
        showChanges: async (target?: Target | Uri) => (await this.load()).showTarget(target),
        clearMark: async () => {
          (await this.load()).clear();
          this.updateContext();
        },
        saveCheckpoint: async () => (await this.loadCheckpoints()).save().finally(() => this.updateContext()),
        restoreCheckpoint: async () => (await this.loadCheckpoints()).restore(),
        deleteCheckpoints: async () => (await this.loadCheckpoints()).delete().finally(() => this.updateContext()),
        restoreAndRunAgain: async () =>
          (await this.loadCheckpoints()).restoreAndRun(this.lastRun === "none" ? findSelectedLaunch() : this.lastRun),
      }),
      // Another window may have saved a checkpoint.
      window.onDidChangeWindowState(({ focused }) => focused && this.updateContext()),
      window.registerWebviewPanelSerializer(`${SECTION}.changes`, {
        deserializeWebviewPanel: async (panel, state) => (await this.load()).restore(panel, state),
      }),
      { dispose: () => this.loaded?.dispose() },
    ];
  }

  loadCheckpoints(): Promise<EditorCheckpoints> {
    this.checkpoints ??= import("../checkpoints/editor-checkpoints").then(
      async ({ EditorCheckpoints }) => new EditorCheckpoints(this.host, await this.load()),
    );
    return this.checkpoints;
  }

  load(): Promise<EditorMark> {
    this.loading ??= import("../panels/pages/changes/editor-mark").then(({ EditorMark }) => {
      this.loaded = new EditorMark(this.host, this.reports);
      const { current } = this.loaded;
      let wasComparing = false;
      current.onDidChange(() => {
        const { phase, mark } = current.state;
        if (mark && phase === "comparing" && !wasComparing) this.onCompare(mark.places);
        wasComparing = phase === "comparing";
        this.updateContext();
      });
      return this.loaded;
    });
    return this.loading;
  }

  /** “Clear Mark” also deletes the result that was stored before a reload. */
  private updateContext(): void {
    void readdir(join(this.host.extension.globalStorageUri.fsPath, CHECKPOINTS_FOLDER))
      .catch(() => [])
      .then((names) => this.hasCheckpoints.set(names.length > 0));
    this.canClear.set(
      this.state.phase !== "none" || this.host.extension.workspaceState.get(LAST_RESULT_KEY) !== undefined,
    );
  }
}
