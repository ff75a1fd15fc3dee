// What the page of a directory reads. The listing comes first, and its sizes follow. The facts of the heading wait for
// the end of the listing, and whatever opens a file waits until the user chooses Rows or Fields.
import { type Address, containsAddress, toParentAddress } from "../../../../core/address";
import type { OpenFiles, Quota } from "../../../../core/contract/disk-usage";
import { isComplete } from "../../../../core/coverage";
import { asFailure, Failure } from "../../../../core/failure";
import { DecodeError } from "../../../../decoders/budget";
import type { FileEntry } from "../../../../decoders/tables/directory/files";
import type { DirectorySummary } from "../../../../decoders/tables/directory/summary";
import { findTable, type TableRoot } from "../../../../decoders/tables/lake/table-root";
import { createDiskTask, type DiskSnapshot } from "../../../../features/disk-usage/disk-task";
import { Measurement } from "../../../../features/disk-usage/measurement";
import { PausableScan } from "../../../../features/pausable-scan";
import type { MonitorState } from "../../../../features/subscription";
import type { Observer } from "../../../../observer/observer";
import { type DirectorySurvey, surveyDirectory } from "../../../../observer/pages/directory-survey";
import { clusterFolder } from "../../../../systems/kit/cluster-files";
import { type Choices, GRID_TAB } from "../../../../webview/panel/protocol/messages";
import type { PanelSubscription } from "../../frame/kind";

/** Panels store these IDs. */
export const TABS = { files: "files", rows: GRID_TAB, fields: "columns", openFiles: "openFiles" } as const;

/** The time between two updates of the page during a scan. */
const UPDATE_INTERVAL_MS = 500;

/** The state of one read beside the listing. A running read may already have a part of its value. */
export interface ReadState<T> {
  readonly value?: T;
  readonly failure?: Failure;
  readonly isRunning?: boolean;
}

interface SideValues {
  readonly survey: DirectorySurvey;
  readonly root: TableRoot | undefined;
  readonly log: DirectorySummary;
  readonly quotas: readonly Quota[] | undefined;
  readonly openFiles: OpenFiles;
}

type SideStates = { readonly [Name in keyof SideValues]?: ReadState<SideValues[Name]> };

export interface DirectorySnapshot extends DiskSnapshot, SideStates {
  /** True once the user has chosen Rows or Fields. */
  readonly readsData: boolean;
  /** True once the user has asked for sizes, here or in the directory that the page showed before. */
  readonly wantsSizes?: boolean;
  readonly reading: Pick<DirectoryReading, "measure" | "listOpenFiles">;
}

export type DirectoryStart = Partial<DiskSnapshot> & Pick<DirectorySnapshot, "wantsSizes">;

/** Whether the page has the tabs Rows and Fields. */
export const hasData = (snapshot?: DirectorySnapshot): boolean =>
  Boolean(snapshot?.readsData || snapshot?.survey?.value?.hasData || snapshot?.root?.value);

export class DirectoryReading implements PanelSubscription<DirectorySnapshot> {
  state: MonitorState<DirectorySnapshot> = { status: "waiting" };
  private readonly scan: PausableScan<DiskSnapshot>;
  private measurement: Measurement;
  private sides: SideStates = {};
  private readonly running = new Map<keyof SideValues, AbortController>();
  private tab: string | undefined;
  private isHidden = true;
  private isOutdated = false;
  private readsData = false;
  private wantsSizes: boolean;

  /** The `DirectoryStart` has what the page has read before the user went up or down to this directory. */
  constructor(
    private readonly observer: Observer,
    private readonly directory: Address,
    private readonly listener: (state: MonitorState<DirectorySnapshot>) => void,
    { wantsSizes = false, ...start }: DirectoryStart = {},
    private readonly onDispose?: () => void,
  ) {
    this.wantsSizes = wantsSizes;
    this.measurement = start.measurement ?? this.createMeasurement();
    this.scan = new PausableScan({
      task: createDiskTask({ ...start, measurement: this.measurement }),
      createTask: () => createDiskTask({ measurement: this.measurement }),
      listener: () => this.update(),
      updateIntervalMs: UPDATE_INTERVAL_MS,
    });
  }

  set({ paused, isHidden = false }: { readonly paused?: boolean; readonly isHidden?: boolean }): void {
    this.isHidden = isHidden;
    // The server would finish its search for open files anyway.
    if (isHidden) for (const name of this.running.keys()) if (name !== "openFiles") this.forget(name);
    this.scan.set({ paused });
    if (this.isOutdated && !isHidden) this.refresh();
    this.update();
  }

  choose({ tab }: Pick<Choices, "tab">): void {
    if (tab === this.tab) return;
    this.tab = tab;
    this.readsData ||= tab === TABS.rows || tab === TABS.fields;
    if (!this.isHidden) this.update();
  }

  setVisibleRows(): void {}

  read(): void {
    this.scan.read();
  }

  refresh(): void {
    this.isOutdated = false;
    this.restart(this.createMeasurement());
    if (this.tab === TABS.openFiles) this.listOpenFiles();
  }

  /** Reads again after an edit in, below or above the directory. A hidden page waits until it is shown. */
  showEdited(changed: readonly Address[]): void {
    const { directory } = this;
    if (!changed.some((one) => containsAddress(directory, one) || containsAddress(one, directory))) return;
    if (this.isHidden) this.isOutdated = true;
    else this.refresh();
  }

  /** Measures the subdirectories from now on, except in production. */
  includeSizes(): void {
    this.wantsSizes = true;
    if (this.measurement.onlyLists) this.refresh();
  }

  /** Measures the subdirectories once, also in production. */
  measure(): void {
    this.wantsSizes = true;
    this.restart(new Measurement(this.observer.diskUsage, this.directory));
  }

  listOpenFiles(): void {
    if (!this.running.has("openFiles")) this.forget("openFiles");
    this.start("openFiles", (signal) => this.observer.diskUsage.listOpenFiles(this.directory, signal));
    this.update();
  }

  dispose(): void {
    this.onDispose?.();
    this.scan.dispose();
    this.forgetAll();
  }

  private createMeasurement(): Measurement {
    const { observer, directory } = this;
    const onlyLists = !this.wantsSizes || (observer.profiles.byId(directory.profile)?.production ?? true);
    return new Measurement(observer.diskUsage, directory, { onlyLists });
  }

  private restart(measurement: Measurement): void {
    this.forgetAll();
    this.measurement = measurement;
    this.scan.refresh();
  }

  private update(): void {
    if (!this.isHidden) this.startDue();
    const { snapshot, ...state } = this.scan.state;
    const { readsData, wantsSizes, sides } = this;
    this.state = { ...state, snapshot: snapshot && { ...snapshot, ...sides, readsData, wantsSizes, reading: this } };
    this.listener(this.state);
  }

  private startDue(): void {
    const { observer, directory, measurement } = this;
    const { diskUsage } = observer;
    if (!measurement.isFullyListed) return;
    const folder = clusterFolder(directory, observer);
    this.start("survey", (signal) => surveyDirectory(diskUsage, directory, [...measurement.rows.values()], signal));
    this.start("root", (signal) => findTable(...folder, listFolders(measurement), signal));
    if (this.sides.root?.value && (this.readsData || observer.allowsTrace(directory)))
      this.start("log", async (signal) => {
        const { summarizeDirectory } = await import("../../../../decoders/tables/directory/summary");
        return summarizeDirectory(...folder, listFolders(measurement), signal);
      });
    // Asking for quotas walks the whole subtree, which fails or times out if that of a child did.
    if (!measurement.onlyLists && isComplete(measurement.coverage) && toParentAddress(directory))
      this.start("quotas", async (signal) => (await diskUsage.measure(directory, signal))?.quotas);
  }

  /** Does nothing if that read has already been started. */
  private start<Name extends keyof SideValues>(
    name: Name,
    read: (signal: AbortSignal) => Promise<SideValues[Name]>,
  ): void {
    if (this.sides[name]) return;
    const controller = new AbortController();
    const { signal } = controller;
    this.running.set(name, controller);
    this.sides = { ...this.sides, [name]: { isRunning: true } };
    void read(signal).then(
      (value) => this.report(name, { value }, signal),
      (error: unknown) => this.report(name, { failure: toFailure(error) }, signal),
    );
  }

  private report<Name extends keyof SideValues>(
    name: Name,
    state: ReadState<SideValues[Name]>,
    signal: AbortSignal,
  ): void {
    if (signal.aborted) return;
    if (!state.isRunning) this.running.delete(name);
    this.sides = { ...this.sides, [name]: state };
    this.update();
  }

  private forget(name: keyof SideValues): void {
    this.running.get(name)?.abort();
    this.running.delete(name);
    this.sides = { ...this.sides, [name]: undefined };
  }

  private forgetAll(): void {
    for (const name of this.running.keys()) this.forget(name);
    this.sides = {};
  }
}

const listFolders = ({ rows }: Measurement): readonly FileEntry[] =>
  [...rows.values()].filter(({ isDirectory }) => isDirectory).map(({ name }) => ({ name, isDirectory: true, size: 0 }));

const toFailure = (error: unknown): Failure =>
  error instanceof DecodeError ? new Failure({ code: "invalid", what: error.why }) : asFailure(error);
