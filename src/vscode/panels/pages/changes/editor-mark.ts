import { commands, DebugStackFrame, type Disposable, debug, l10n, Uri, type WebviewPanel, workspace } from "vscode";
import { type Address, root, SCHEME } from "../../../../core/address";
import { coverageWarning } from "../../../../core/coverage";
import { isFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { JudgedReport } from "../../../../features/changes/judge";
import type { Mark, MarkOptions } from "../../../../features/changes/mark";
import {
  CurrentMark,
  listShownGaps,
  type MarkState,
  type RunState,
} from "../../../../features/changes/runs/current-mark";
import type { NamedRun } from "../../../../features/changes/runs/last-result";
import { listMarkedPlaces, withoutNested } from "../../../../observer/changes/marked-places";
import { takeMark } from "../../../../observer/changes/take-mark";
import type { Observer } from "../../../../observer/observer";
import { formatPlaceEntry, parsePlace, readRunPlace } from "../../../../observer/runs/run-places";
import { addressOfTarget, pickProfile, type Target } from "../../../command-kit/command";
import { notify } from "../../../dialogs";
import type { Reports } from "../../../edits/reports";
import { findInWorkspace } from "../../../links/find-in-workspace";
import { confirmDone, report } from "../../../notifications";
import { MARK_ON_DEBUG, SECTION, saveProjectSetting, settings } from "../../../settings";
import { addressOfUri } from "../../../uris";
import type { FeatureHost } from "../../frame/context";
import { Panels } from "../../frame/panels";
import { actOnChange, showDocuments } from "./change-actions";
import { ChangesPanel, NO_FILTERS } from "./changes-panel";
import { ignoreFinding } from "./ignore-finding";
import { MarkStatus } from "./mark-status";
import { excludePlaces, includePlace, pickMarkedPlaces } from "./place-choices";
import { SUMMARY_TAB } from "./run-context";
import { RunMemory } from "./run-memory";
import { listRunPlaces } from "./setting-places";
import { TraceQuestions } from "./trace-questions";

export interface MarkNowOptions extends Pick<MarkOptions, "timeSpent" | "refuse"> {
  /**
   * The milliseconds after which the mark is ready in any case. Such a mark never waits for the user: where the
   * question about traces is still open, it compares only names, and asks in a notification for the next time.
   */
  readonly timeLimit?: number;
  /** True to show no message after the mark is taken. */
  readonly isSilent?: boolean;
  /** True if the addresses are those of `changes.markOnDebug`, so that “Change…” edits that setting. */
  readonly isFromSetting?: boolean;
  /**
   * Returns the launch or task, since a launch has its name only after its start. It is absent if the user starts the
   * program.
   */
  readonly getRun?: () => NamedRun;
}

/** The options of `showChanges`. If `isPaused` is absent, the debugger's state decides. */
export interface ShowChangesOptions extends RunState {
  /** True if the active editor keeps the focus. */
  readonly preserveFocus?: boolean;
}

/** A placeholder address. The panel shows no connection, but its saved state needs an address. */
const PANEL = root("window", "changes");

const FIRST_CHOICES = { ...NO_FILTERS, tab: SUMMARY_TAB };

/** A placeholder interval. The panel never reads by itself, but its saved state needs a valid interval. */
const INTERVAL = 1_000;

/** The window's mark in the editor: its commands, its questions and its panel. */
export class EditorMark implements Disposable {
  readonly current: CurrentMark = new CurrentMark((mark) => ({ runName: this.getRunName(mark) ?? "" }));
  private readonly status = new MarkStatus(this.current);
  private readonly memory: RunMemory;
  private readonly traces: TraceQuestions;
  private readonly settingsListener: Disposable;
  private readonly panels: Panels<MarkState>;
  /** The addresses that were marked last, or that were to be marked. */
  private addresses?: readonly Address[];
  private isFromSetting?: boolean;
  /** True if the last request was for a mark, not for a comparison. */
  private wasMarking = false;
  /** The ID of the mark that the panel's filters were chosen for. */
  private shownMark?: string;
  private readonly runs = new WeakMap<Mark, MarkNowOptions["getRun"]>();

  constructor(
    private readonly host: FeatureHost,
    reports: Reports,
  ) {
    const { observer, log } = host.services;
    const reportError = (error: unknown) => void report(error, log);
    this.traces = new TraceQuestions(host);
    this.memory = new RunMemory(host, this.current, (mark) => this.getRun(mark));
    const panel = new ChangesPanel<Mark>({
      current: this.current,
      readValues: (mark, change, signal) => mark.createReader()(change, signal),
      mark: () => this.showFailureInPanel(this.markAgain()),
      refresh: () =>
        this.showFailureInPanel(this.wasMarking && this.current.state.failure ? this.markAgain() : this.showChanges()),
      narrow: (choices) => this.panels.show(PANEL, choices),
      getContext: () => this.memory.context,
      runCommand: async (name) => commands.executeCommand(`${SECTION}.${name}`),
      saveBaseline: async (run) =>
        (await import("../../../baselines/save-baseline")).saveBaseline(run, this.getRunName(this.current.state.mark)),
      findInWorkspace,
      ignoreFinding,
      excludePlaces,
      includePlace,
      changePlaces: () => this.showFailureInPanel(this.changePlaces()),
      showDocuments: (change, documents) => showDocuments(reports, change, documents),
      actOnChange: (action, change) => actOnChange(host, action, change),
      report: reportError,
    });
    this.memory.busy.onDidChange(() => panel.update());
    this.panels = new Panels(panel, { ...host, report: reportError }, () => INTERVAL);
    this.settingsListener = workspace.onDidChangeConfiguration((event) => {
      if (event.affectsConfiguration(`${SECTION}.findings`)) this.current.applySettings(observer.readFindingSettings());
      if (event.affectsConfiguration(SECTION)) this.applyExclusions();
    });
  }

  /** Marks profiles, connections or places. Resolves with undefined if it is canceled; rejects with a `Failure`. */
  async markNow(addresses: readonly Address[], options: MarkNowOptions = {}): Promise<Mark | undefined> {
    const { timeLimit, timeSpent, refuse, isSilent } = options;
    const { observer } = this.host.services;
    const traces = this.traces.toMarkOptions({ waits: timeLimit === undefined });
    [this.addresses, this.wasMarking, this.isFromSetting] = [addresses, true, options.isFromSetting];
    this.applyExclusions();
    const mark = await this.current.take(async (onProgress, signal) => {
      const own = { ...traces, timeLimit, timeSpent, refuse, onProgress };
      const taken = await takeMark(observer, this.listPlaces(addresses), own, signal);
      this.runs.set(taken, options.getRun);
      return taken;
    });
    if (!mark || isSilent) return mark;
    const warning = coverageWarning({ ...mark.coverage, gaps: listShownGaps(this.current.state) });
    if (warning) void notify({ severity: "warning", lines: [text("The mark is partial. {0}", warning)] });
    else confirmDone(l10n.t("Marked. Run your program, then choose Show Changes."));
    return mark;
  }

  /**
   * Runs the command “Mark Current State”.
   * @param asksAgain True to forget the answers about traces first.
   */
  async markTarget(target: Target | Uri | undefined, asksAgain = false): Promise<void> {
    const { observer } = this.host.services;
    const given =
      toMarkedAddress(target) ?? (asksAgain ? this.addresses : undefined) ?? (await pickMarkedProfile(observer));
    if (!given) return;
    const addresses = [given].flat();
    if (asksAgain) await this.traces.forget(this.listPlaces(addresses));
    observer.allowRetry();
    const mark = await this.markNow(addresses, { isFromSetting: given === this.addresses && this.isFromSetting });
    // The panel says what to do next. A program, which passes a Uri, does not need it.
    if (mark && !(target instanceof Uri)) this.panels.show(PANEL, FIRST_CHOICES, true);
  }

  /** Asks the open questions about traces now, so that a later mark with a time limit can read values. */
  askAboutTraces(addresses: readonly Address[], signal: AbortSignal): Promise<void> {
    return this.traces.askAhead(this.listPlaces(addresses), signal);
  }

  /** Opens the panel and compares. Resolves with undefined if there is no mark, or if it is canceled. */
  async showChanges(options: ShowChangesOptions = {}): Promise<JudgedReport | undefined> {
    const { isPaused = debug.activeStackItem instanceof DebugStackFrame, preserveFocus } = options;
    const { mark, phase } = this.current.state;
    // A filter from the last run would hide the changes of this one.
    const isNew = phase === "marking" || mark?.id !== this.shownMark;
    this.shownMark = mark?.id;
    this.wasMarking &&= !mark;
    this.panels.show(PANEL, isNew ? FIRST_CHOICES : {}, preserveFocus);
    const result = await this.current.compare({ ...options, isPaused });
    if (result) this.memory.watchAfterRun();
    return result;
  }

  /** Stops looking for what other programs write, because a launch or a restore is about to write. */
  stopWatching(): void {
    this.memory.busy.stop();
  }

  /** Runs the command “Show Changes”. Without a mark, the panel offers to mark the target. */
  async showTarget(target: Target | Uri | undefined): Promise<void> {
    const given = toMarkedAddress(target);
    if (given && !this.current.state.mark) this.addresses = [given];
    this.host.services.observer.allowRetry();
    await this.showFailureInPanel(this.showChanges());
  }

  /** What the user has marked; undefined if the places are those of the setting. */
  get chosenPlaces(): readonly Address[] | undefined {
    return this.isFromSetting ? undefined : this.addresses;
  }

  allowsTrace(place: Address): boolean | undefined {
    return this.traces.findAnswer(place);
  }

  /** Marks the last places again, or else those of the setting, and shows that in the panel. */
  markAndShow(): Promise<void> {
    const listed = this.addresses ? [] : listRunPlaces(this.host.services);
    if (listed.length) [this.addresses, this.isFromSetting] = [listed, true];
    this.panels.show(PANEL, FIRST_CHOICES);
    return this.showFailureInPanel(this.markAgain());
  }

  clear(): void {
    [this.addresses, this.isFromSetting] = [undefined, false];
    this.memory.forget();
    this.current.clear();
  }

  restore(panel: WebviewPanel, state: unknown): void {
    this.panels.restore(panel, state);
  }

  dispose(): void {
    this.current.stop();
    this.stopWatching();
    this.settingsListener.dispose();
    this.status.dispose();
    this.panels.dispose();
  }

  /** The name under which the previous run is stored. */
  private getRunName(mark: Mark | undefined): string | undefined {
    const run = this.getRun(mark);
    return run?.isTask ? `task ${run.name}` : run?.name;
  }

  private getRun(mark: Mark | undefined): NamedRun | undefined {
    return mark && this.runs.get(mark)?.();
  }

  private async markAgain(): Promise<void> {
    const { observer } = this.host.services;
    const given = this.addresses ?? (await pickMarkedProfile(observer));
    observer.allowRetry();
    if (given) await this.markNow([given].flat(), { isSilent: true, isFromSetting: this.isFromSetting });
  }

  /**
   * Asks for other places. Those of the setting change for the next run, so that the report stays. Others are marked at
   * once.
   */
  private async changePlaces(): Promise<void> {
    const { observer } = this.host.services;
    const { addresses = [], isFromSetting = false } = this;
    const places = await pickMarkedPlaces(observer, this.listPlaces(addresses), isFromSetting ? "runs" : "mark");
    if (!places) return;
    if (!isFromSetting) {
      if (places.length) await this.markNow(places, { isSilent: true });
      return;
    }
    // The setting may name profiles that only other developers of the project have.
    const foreign = settings.markOnDebug().filter((entry) => isFailure(readRunPlace(observer, entry)));
    await saveProjectSetting(MARK_ON_DEBUG, [...foreign, ...places.map(formatPlaceEntry)]);
    this.addresses = places.length ? places : undefined;
    confirmDone(l10n.t("Saved for the next run."));
  }

  private applyExclusions(): void {
    const { observer } = this.host.services;
    this.current.exclude(settings.excludedPlaces().flatMap((entry) => parsePlace(observer, entry) ?? []));
  }

  /** Awaits a request, and swallows its failure if the panel shows it, so that no notification repeats it. */
  private async showFailureInPanel(request: Promise<unknown>): Promise<void> {
    await request.catch((error: unknown) => {
      if (error !== this.current.state.failure) throw error;
    });
  }

  private listPlaces(addresses: readonly Address[]): readonly Address[] {
    return withoutNested(addresses.flatMap((address) => listMarkedPlaces(this.host.services.observer, address)));
  }
}

/** The profile, connection or place that a command was called on; undefined if it was called from the palette. */
function toMarkedAddress(target: Target | Uri | undefined): Address | undefined {
  if (!(target instanceof Uri))
    return target?.type === "profile" ? root(target.profile.id, "") : addressOfTarget(target);
  const isProfile = target.scheme === SCHEME && target.authority && /^\/?$/.test(target.path);
  return isProfile ? root(target.authority.toLowerCase(), "") : addressOfUri(target);
}

/** Picks the profile to mark, and asks only if there are several. */
const pickMarkedProfile = (observer: Observer): Promise<Address | undefined> =>
  pickProfile(() => observer.connections(), {
    title: l10n.t("Mark Current State"),
    none: l10n.t("No profile has a connection to mark."),
  });
