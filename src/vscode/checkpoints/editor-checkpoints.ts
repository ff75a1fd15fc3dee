import { l10n } from "vscode";
import { type Address, root } from "../../core/address";
import { Failure } from "../../core/failure";
import { type Text, text, verbatim } from "../../core/text";
import { formatPlaces } from "../../core/wording/place-names";
import { listMarkedPlaces } from "../../observer/changes/marked-places";
import {
  type Checkpoint,
  isCovered,
  listPlaces,
  noCheckpoints,
  refuseProduction,
} from "../../observer/edits/checkpoints/checkpoint";
import type { CheckpointStore } from "../../observer/edits/checkpoints/checkpoint-store";
import { findCheckpoint, saveCheckpoint } from "../../observer/edits/checkpoints/save-checkpoint";
import { notify } from "../dialogs";
import { withStepsIfSlow } from "../edits/step-progress";
import { localize } from "../localize";
import { confirm, confirmDone, inform } from "../notifications";
import type { FeatureHost } from "../panels/frame/context";
import { hasCheckpoints } from "../panels/pages/changes/checkpoint-offers";
import { pickMarkedPlaces } from "../panels/pages/changes/place-choices";
import { listRunPlaces } from "../panels/pages/changes/setting-places";
import { deleteCheckpoints, formatAmount, openCheckpointStore, pickCheckpoint } from "./checkpoint-list";
import { EditorRestore } from "./editor-restore";
import { describeGaps } from "./restore-texts";

/** The program that the window's mark was taken for. */
export interface LastRun {
  /** Absent if only VS Code knows what it will start. */
  readonly name?: string;
  isRunning(): boolean;
  /** Starts it again, which takes a new mark. */
  start(): Promise<void>;
}

/** What checkpoints need of the window's mark. */
export interface MarkedRun {
  /** What the user has marked; undefined if the places are those of the setting. */
  readonly chosenPlaces: readonly Address[] | undefined;
  /** Whether marks may read values although that leaves a trace; undefined if the user has not said. */
  allowsTrace(place: Address): boolean | undefined;
  /** Marks the same places again, and shows that in the panel. */
  markAndShow(): Promise<void>;
  /** Keeps the writes of a restore from being taken for those of another program. */
  stopWatching(): void;
}

/** The commands of checkpoints. */
export class EditorCheckpoints {
  private readonly store: CheckpointStore;
  private readonly restores: EditorRestore;
  /** Whether the next run skips new records, as last chosen. A run usually writes them again. */
  private isSkipping = true;
  private isBusy = false;
  /** Shared by the launches of a compound. */
  private savingFirst?: Promise<void>;

  constructor(
    private readonly host: FeatureHost,
    private readonly mark: MarkedRun,
  ) {
    this.store = openCheckpointStore(host.extension);
    this.restores = new EditorRestore(host, this.store, (work) => this.runAlone(work));
  }

  async save(): Promise<void> {
    const { observer } = this.host.services;
    const known = this.listRunPlaces();
    this.assertSavable(known);
    const places = known.length ? known : await pickMarkedPlaces(observer, [], "checkpoint");
    if (places?.length) await this.savePlaces(places, false);
  }

  /** Saves the places of a run that is about to start, unless they have a checkpoint. */
  saveFirst(addresses: readonly Address[]): Promise<void> {
    const places = this.toPlaces(addresses);
    this.savingFirst ??= this.find(places)
      .then((found) => (found || places.length === 0 ? undefined : this.savePlaces(places, true)))
      .finally(() => {
        this.savingFirst = undefined;
      });
    return this.savingFirst;
  }

  /** @param chosen absent: the user selects one */
  async restore(chosen?: Checkpoint): Promise<void> {
    const checkpoint = chosen ?? (await this.pick(l10n.t("Select the state to return to")));
    if (checkpoint) await this.restores.startAlone(checkpoint);
  }

  /** @param run undefined if the user starts the program */
  async restoreAndRun(run: LastRun | undefined): Promise<void> {
    const places = this.listRunPlaces();
    refuseProduction(this.host.services.observer, places);
    const assertReady = () => {
      if (!run?.isRunning()) return;
      const what = text("Nothing was restored: the program is still running.");
      throw new Failure({ code: "invalid", what, fix: text("Stop it, and try again.") });
    };
    assertReady();
    const checkpoint =
      (await this.find(places)) ??
      (await this.pick(l10n.t("No checkpoint has exactly the marked places. Select another one")));
    if (!checkpoint) return;
    const lacking = places.filter((place) => !isCovered(place, listPlaces(checkpoint)));
    await this.restores.start(checkpoint, {
      button: run ? text("Restore and Run") : text("Restore and Mark"),
      skipsNewRecords: this.isSkipping,
      warnings: lacking.length ? [text("The checkpoint lacks all or part of {0}.", formatPlaces(lacking))] : [],
      assertReady,
      program: run && (run.name ? verbatim(run.name) : text("the program")),
      next: ({ skipsNewRecords }) => {
        this.isSkipping = skipsNewRecords;
        return run ? run.start() : this.mark.markAndShow();
      },
    });
  }

  delete(): Promise<void> {
    return deleteCheckpoints(this.store);
  }

  /** Asks for a checkpoint. If there is none, it advises saving one only where that can succeed. */
  private async pick(placeHolder: string): Promise<Checkpoint | undefined> {
    if ((await this.store.list()).checkpoints.length === 0) this.assertSavable(this.listRunPlaces());
    return pickCheckpoint(this.store, placeHolder);
  }

  /** @param places empty if the user has yet to choose among the connections */
  private assertSavable(places: readonly Address[]): void {
    const { observer } = this.host.services;
    refuseProduction(observer, places);
    const connections = places.length
      ? places.flatMap((place) => observer.connection(place) ?? [])
      : observer.connections();
    if (connections.length && !connections.some(hasCheckpoints)) throw noCheckpoints();
  }

  /** @param isAutomatic true: it comes before a run, so it says little, and does not ask again after “Names Only” */
  private async savePlaces(places: readonly Address[], isAutomatic: boolean): Promise<void> {
    const { store } = this;
    const { observer } = this.host.services;
    const allowTrace = async (place: Address, trace: Text) => {
      const answer = this.mark.allowsTrace(place);
      if (answer || (isAutomatic && answer === false)) return answer;
      if (await observer.isTraceHarmless(place, new AbortController().signal)) return true;
      return confirm(
        l10n.t(
          "Read the values of {0} now, and at each restore?",
          formatPlaces([root(place.profile, place.connection)]),
        ),
        localize(trace),
        l10n.t("Read Values"),
      );
    };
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
    // That a system has no checkpoints is no news before a run; the restore says it.
    const omitted = saved.omitted.filter(({ why }) => !isAutomatic || why !== undefined);
    const gaps = describeGaps({ ...saved, omitted });
    if (gaps.length)
      void notify({
        severity: "warning",
        lines: [text("The checkpoint is partial."), ...gaps],
        details: [verbatim(done)],
      });
    else if (isAutomatic) confirmDone(done);
    else void inform(done);
  }

  /** A checkpoint that is saved during a restore would have half of each state. */
  private async runAlone<T>(work: () => Promise<T>): Promise<T> {
    if (this.isBusy)
      throw new Failure({
        code: "invalid",
        what: text("A checkpoint is being saved or restored. Wait until that has ended."),
      });
    this.isBusy = true;
    this.mark.stopWatching();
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
    return addresses.flatMap((address) => listMarkedPlaces(this.host.services.observer, address));
  }
}
