import type { Address } from "../../../core/address";
import { Listeners } from "../../../core/collections/listeners";
import { same } from "../../../core/collections/same";
import type { Gap } from "../../../core/contract/coverage";
import { asFailure, type Failure, hasCode } from "../../../core/failure";
import { type ExcludedCounts, Exclusion } from "../exclusion";
import { type JudgedReport, judgeReport } from "../judge";
import type { CompareOptions, Mark } from "../mark";

/** What is known of the program at a comparison. */
export type RunState = Pick<CompareOptions, "isPaused" | "isRestarted" | "hasEnded">;

/** The state of a window's mark. It is immutable, so each change creates a new object. */
export interface MarkState<M = Mark> extends RunState {
  /** The current step. During "checking", `report` has all changes, but rules may still add findings. */
  readonly phase: "none" | "marking" | "marked" | "comparing" | "checking";
  /** The current mark. While a new one is being taken, it is still the previous one. */
  readonly mark?: M;
  /** The number of items that the running mark or comparison has read so far. */
  readonly progress?: number;
  /** The last comparison with `mark`. It stays while the next one runs. */
  readonly report?: JudgedReport;
  /** True if `report` may lack findings, since its rules are still being checked or were stopped. */
  readonly isPartial?: boolean;
  /** The counts of what `report` leaves out. They are absent if no place is excluded. */
  readonly excluded?: ExcludedCounts;
  /** The gaps of `mark` outside of the excluded places. They are absent if no place is excluded. */
  readonly markGaps?: readonly Gap[];
  /** The reason why the last mark or comparison failed. */
  readonly failure?: Failure;
}

/** The gaps of the last comparison, or else of the mark, that are not excluded. */
export const listShownGaps = ({ report, markGaps, mark }: MarkState<Pick<Mark, "coverage">>): readonly Gap[] =>
  report?.coverage.gaps ?? markGaps ?? mark?.coverage.gaps ?? [];

/** Takes a mark, and reports the number of items that it has read. */
export type TakeMark<M> = (onProgress: (items: number) => void, signal: AbortSignal) => Promise<M>;

/** The one mark of a window, with its last comparison. One request runs at a time: a newer one cancels the older. */
export class CurrentMark<M extends Pick<Mark, "compare" | "coverage"> = Mark> {
  state: MarkState<M> = { phase: "none" };
  private readonly listeners = new Listeners();
  private exclusion = new Exclusion([]);
  /** The state with the excluded places still in it, so that the user can include them again. */
  private whole = this.state;
  private running?: AbortController;
  private marking?: Promise<unknown>;

  readonly onDidChange = this.listeners.add;

  /** `chooseShapes` says how the run of a mark is compared with the previous run. Without it, runs are not compared. */
  constructor(private readonly chooseShapes?: (mark: M) => CompareOptions["shapes"]) {}

  get excludedPlaces(): readonly Address[] {
    return this.exclusion.places;
  }

  /** Replaces the mark. If that fails or is canceled, the old one stays. Resolves with undefined if it is canceled. */
  take(takeMark: TakeMark<M>): Promise<M | undefined> {
    const taken = this.run("marking", async (update, signal) => {
      const mark = await takeMark((progress) => update({ progress }), signal);
      return { result: mark, state: { phase: "marked", mark } };
    });
    this.marking = taken.catch(() => {});
    return taken;
  }

  /**
   * Compares with the mark. It waits for one that is being taken, since that is the one the caller means.
   * Resolves with undefined if there is no mark, or if it is canceled.
   */
  async compare(options: RunState = {}): Promise<JudgedReport | undefined> {
    while (this.state.phase === "marking") await this.marking;
    const { mark } = this.state;
    if (!mark) return undefined;
    // A refresh by hand knows nothing new about the program.
    const { isPaused = false, isRestarted = this.state.isRestarted, hasEnded = this.state.hasEnded } = options;
    const run = { isPaused, ...(isRestarted && { isRestarted }), ...(hasEnded && { hasEnded }) };
    this.whole = { ...this.whole, ...(isRestarted && { isRestarted }) };
    return this.run("comparing", async (update, signal) => {
      const onProgress = (progress: number) => update({ progress });
      const onPartial = (report: JudgedReport) =>
        update({ phase: "checking", progress: undefined, report, isPartial: true, ...run });
      const report = await mark.compare({ ...run, onProgress, onPartial, shapes: this.chooseShapes?.(mark) }, signal);
      return { result: report, state: { phase: "marked", mark, report, ...run } };
    });
  }

  /** Applies new values of `clusterObserver.findings` to the last comparison, without reading again. */
  applySettings(settings: readonly unknown[]): void {
    const { report } = this.whole;
    if (report) this.set({ ...this.whole, report: judgeReport(report, settings) });
  }

  /** Leaves these places out of the last comparison and all later ones. */
  exclude(places: readonly Address[]): void {
    if (same(places, this.exclusion.places)) return;
    this.exclusion = new Exclusion(places);
    this.set(this.whole, true);
  }

  /** Cancels the running request. */
  stop(): void {
    if (!this.running) return;
    this.cancel();
    this.set(this.toIdle());
  }

  clear(): void {
    this.cancel();
    this.set({ phase: "none" });
  }

  private async run<T>(
    phase: "marking" | "comparing",
    work: (
      update: (change: Partial<MarkState<M>>) => void,
      signal: AbortSignal,
    ) => Promise<{ result: T; state: MarkState<M> }>,
  ): Promise<T | undefined> {
    this.cancel();
    this.running = new AbortController();
    const { signal } = this.running;
    const update = (change: Partial<MarkState<M>>): void => {
      if (!signal.aborted) this.set({ ...this.whole, ...change });
    };
    update({ phase, progress: 0, failure: undefined });
    try {
      const { result, state } = await work(update, signal);
      if (signal.aborted) return undefined;
      this.cancel();
      this.set(state);
      return result;
    } catch (error) {
      if (signal.aborted) return undefined;
      const failure = hasCode(error, "cancelled") ? undefined : asFailure(error);
      this.cancel();
      this.set({ ...this.toIdle(), failure });
      if (failure) throw failure;
      return undefined;
    }
  }

  /**
   * Aborts the current request. That also ends what a finished one has left running, such as other places after a
   * failure.
   */
  private cancel(): void {
    this.running?.abort();
    this.running = undefined;
  }

  private toIdle(): MarkState<M> {
    return { ...this.whole, phase: this.state.mark ? "marked" : "none", progress: undefined };
  }

  private set(state: MarkState<M>, hasNewExclusion = false): void {
    // Progress must not replace the report, or the panel would group it again.
    const isKnown = !hasNewExclusion && state.report === this.whole.report;
    const { report, excluded } = isKnown || !state.report ? this.state : this.exclusion.apply(state.report);
    this.whole = state;
    const markGaps =
      state.mark && this.exclusion.places.length ? this.exclusion.filterGaps(state.mark.coverage.gaps) : undefined;
    this.state = { ...state, ...(state.report && excluded && { report, excluded }), ...(markGaps && { markGaps }) };
    this.listeners.fire();
  }
}
