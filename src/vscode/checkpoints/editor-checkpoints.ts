import { join } from "node:path";
import { debug, l10n, window, workspace } from "vscode";
import { CHECKPOINTS_FOLDER } from "../../connections/stored";
import { type Address, root } from "../../core/address";
import { Failure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { listMarkedLocations } from "../../observer/changes/locations";
import { formatPlaces } from "../../observer/changes/place-names";
import { type Checkpoint, isCovered, listPlaces, refuseProduction } from "../../observer/checkpoints/checkpoint";
import { CheckpointStore } from "../../observer/checkpoints/checkpoint-store";
import { assertRestorable, planRestore } from "../../observer/checkpoints/plan-restore";
import { describeGaps } from "../../observer/checkpoints/restore-texts";
import { findCheckpoint, saveCheckpoint } from "../../observer/checkpoints/save-checkpoint";
import { parsePlace } from "../../observer/runs/run-places";
import { ensureEditable } from "../edits/allow-editing";
import type { Reports } from "../edits/reports";
import { withStepsIfSlow } from "../edits/step-progress";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { confirm, confirmDone, inform } from "../notifications";
import { pickMarkedPlaces } from "../panels/changes/place-choices";
import type { FeatureHost } from "../panels/context";
import type { LastRun } from "../runs/last-run";
import { listRunPlaces } from "../runs/setting-places";
import { settings } from "../settings";
import { deleteCheckpoints, formatAmount, pickCheckpoint } from "./checkpoint-list";
import { confirmRestore, type RestoreQuestion } from "./confirm-restore";

/** What checkpoints need of the window's mark. */
export interface MarkedRun {
  /** What the user has marked; undefined if the places are those of the setting. */
  readonly chosenPlaces: readonly Address[] | undefined;
  allowsTrace(place: Address): boolean;
  /** Marks the same places again, and shows that in the panel. */
  markAndShow(): Promise<void>;
}

const RESTORING = text("Restore Checkpoint");

/** The commands of checkpoints. */
export class EditorCheckpoints {
  private readonly store: CheckpointStore;
  /** Whether the next run skips new records, as last chosen. A run usually writes them again. */
  private isSkipping = true;
  private isBusy = false;
  /** Shared by the launches of a compound. */
  private savingFirst?: Promise<void>;

  constructor(
    private readonly host: FeatureHost,
    private readonly reports: Reports,
    private readonly mark: MarkedRun,
  ) {
    const id = (workspace.workspaceFile ?? workspace.workspaceFolders?.[0]?.uri)?.toString() ?? "";
    const folder = join(host.extension.globalStorageUri.fsPath, CHECKPOINTS_FOLDER);
    this.store = new CheckpointStore(folder, { id, name: workspace.name ?? "" });
  }

  async save(): Promise<void> {
    const { observer } = this.host.services;
    const known = this.listRunPlaces();
    const places = known.length ? known : await pickMarkedPlaces(observer, [], "checkpoint");
    if (places?.length) await this.savePlaces(places, (message) => void inform(message));
  }

  /** Saves the places of a run that is about to start, unless they have a checkpoint. */
  saveFirst(addresses: readonly Address[]): Promise<void> {
    const places = this.toPlaces(addresses);
    this.savingFirst ??= this.find(places)
      .then((found) => (found || places.length === 0 ? undefined : this.savePlaces(places, confirmDone)))
      .finally(() => {
        this.savingFirst = undefined;
      });
    return this.savingFirst;
  }

  async restore(): Promise<void> {
    const checkpoint = await pickCheckpoint(this.store, l10n.t("Select the state to return to"));
    const warnings = debug.activeDebugSession
      ? [text("A debug session is running. Its program may write again, or fail.")]
      : [];
    if (checkpoint) await this.restoreTo(checkpoint, { button: l10n.t("Restore"), isSkipping: false, warnings });
  }

  /** @param run undefined if the user starts the program */
  async restoreAndRun(run: LastRun | undefined): Promise<void> {
    const places = this.listRunPlaces();
    refuseProduction(this.host.services.observer, places);
    if (run?.isRunning())
      throw new Failure({
        code: "invalid",
        what: text("Nothing was restored: the program is still running."),
        fix: text("Stop it, and try again."),
      });
    const checkpoint =
      (await this.find(places)) ??
      (await pickCheckpoint(this.store, l10n.t("No checkpoint has exactly the marked places. Select another one")));
    if (!checkpoint) return;
    const lacking = places.filter((place) => !isCovered(place, listPlaces(checkpoint)));
    const restored = await this.restoreTo(checkpoint, {
      button: run ? l10n.t("Restore and Run") : l10n.t("Restore and Mark"),
      isSkipping: this.isSkipping,
      warnings: lacking.length ? [text("The checkpoint lacks all or part of {0}.", formatPlaces(lacking))] : [],
    });
    if (!restored) return;
    this.isSkipping = restored.isSkipping;
    await (run ? run.start() : this.mark.markAndShow());
  }

  delete(): Promise<void> {
    return deleteCheckpoints(this.store);
  }

  private async savePlaces(places: readonly Address[], tell: (message: string) => void): Promise<void> {
    const { store } = this;
    const { observer } = this.host.services;
    const allowTrace = async (place: Address, trace: Text) =>
      this.mark.allowsTrace(place) ||
      confirm(
        l10n.t(
          "Read the values of {0} now, and at each restore?",
          formatPlaces([root(place.profile, place.connection)]),
        ),
        localize(trace),
        l10n.t("Read Values"),
      );
    const saved = await this.runAlone(() =>
      withStepsIfSlow(l10n.t("Save Checkpoint"), (progress, signal) =>
        saveCheckpoint({ observer, store, progress, signal }, places, allowTrace),
      ),
    );
    const done = l10n.t(
      "Saved a checkpoint of {0} ({1}).",
      formatPlaces(saved.parts.flatMap((part) => part.places)),
      formatAmount(saved),
    );
    const gaps = describeGaps(saved).map(localize);
    if (gaps.length) void window.showWarningMessage(escapeMarkup([done, ...gaps].join(" ")));
    else tell(done);
  }

  /** Resolves with undefined unless the plan was confirmed and has succeeded. */
  private async restoreTo(
    checkpoint: Checkpoint,
    question: RestoreQuestion,
  ): Promise<Pick<RestoreQuestion, "isSkipping"> | undefined> {
    const { store, host } = this;
    const { observer, profiles } = host.services;
    assertRestorable(observer, checkpoint);
    const places = checkpoint.parts.flatMap((part) => part.places);
    for (const place of places) if (!(await ensureEditable(profiles, place))) return undefined;
    const warnings = [...question.warnings, ...this.describeExcluded(places)];
    const restore = async (scratch: string) => {
      const plans = await withStepsIfSlow(localize(RESTORING), (progress, signal) =>
        planRestore({ observer, store, progress, signal }, checkpoint, scratch),
      );
      const plan = await confirmRestore(this.reports, plans, { ...question, warnings });
      const outcome = plan && (await host.editor.applyConfirmed(RESTORING, root(places[0]?.profile ?? "", ""), plan));
      if (!outcome || outcome.failed.length || outcome.left.length) return undefined;
      return { isSkipping: plans.skipping ? plan === plans.skipping : question.isSkipping };
    };
    return this.runAlone(() => store.withDraft(restore));
  }

  /** A checkpoint that is saved during a restore would have half of each state. */
  private async runAlone<T>(work: () => Promise<T>): Promise<T> {
    if (this.isBusy)
      throw new Failure({
        code: "invalid",
        what: text("A checkpoint is being saved or restored. Wait until that has ended."),
      });
    this.isBusy = true;
    this.host.services.observer.allowRetry();
    try {
      return await work();
    } finally {
      this.isBusy = false;
    }
  }

  private find(places: readonly Address[]): Promise<Checkpoint | undefined> {
    return findCheckpoint({ observer: this.host.services.observer, store: this.store }, places);
  }

  private listRunPlaces(): readonly Address[] {
    return this.toPlaces(this.mark.chosenPlaces ?? listRunPlaces(this.host.services));
  }

  private toPlaces(addresses: readonly Address[]): readonly Address[] {
    return addresses.flatMap((address) => listMarkedLocations(this.host.services.observer, address));
  }

  /** The panel hides the changes of excluded places, so the user does not expect them to be reverted. */
  private describeExcluded(places: readonly Address[]): readonly Text[] {
    const excluded = settings
      .excludedPlaces()
      .flatMap((entry) => parsePlace(this.host.services.observer, entry) ?? [])
      .filter((one) => isCovered(one, places) || places.some((place) => isCovered(place, [one])));
    return excluded.length
      ? [text("The restore includes what the Changes panel excludes: {0}.", formatPlaces(excluded))]
      : [];
  }
}
