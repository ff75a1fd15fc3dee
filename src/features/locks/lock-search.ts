import { encodeUtf8 } from "../../core/bytes";
import type { Missing } from "../../core/contract/lag";
import type {
  DiscoverRequest,
  Discovery,
  DiscoveryCoverage,
  LockName,
  LockSource,
  ScanFilter,
} from "../../core/contract/locks";
import { gap, isComplete } from "../../core/coverage";
import { type Clock, systemClock } from "../../core/deadline";
import { errorMessage, isFailure } from "../../core/failure";
import { isGlob, listGlobs } from "../../core/input/lock-settings";
import { escapeGlob, mergeGlobs } from "../../core/names/covering-glob";
import { joinSentences, text, verbatim } from "../../core/text";
import { binary, bytesOfBinary } from "./convention";
import { identifyLock } from "./conventions";
import { LikelyNames } from "./likely-names";
import { isPromising, scanFilter } from "./scan-filter";
import { BUDGET, type Budget, type Demand, MATCHED_KEYS, type RunLocks } from "./search-budget";
import type { ScanCoverage } from "./snapshot";
import { MAX_LOCKS, type Tracker } from "./tracker";

/** The rate at which a summary inspects the other keys of a huge keyspace, and how many it saves up during a pause. */
const INSPECTIONS_PER_SECOND = 5;
const MAX_SAVED_INSPECTIONS = 300;

const COUNT_ONLY: DiscoverRequest = { patterns: [], filter: scanFilter([]), budget: 0 };

const SKIPPED = text("To spare the server, most new keys were inspected only if their names suggest a lock.");

interface Step {
  readonly tracker: Tracker;
  readonly demand: Demand;
  readonly isSummary: boolean;
  readonly begunAt: number;
  readonly signal: AbortSignal;
  slices: number;
  /** What the user may not search, as the last slice has reported it. */
  denied: readonly Missing[];
}

/**
 * Searches a keyspace for locks, round after round: a small one as a whole with every refresh, a large one slice by slice.
 * Names that turned out to be no locks are not asked about in the next round (see `PassedNames`). In a large
 * keyspace, `LikelyNames` runs beside the rounds.
 *
 * A busy cache gets thousands of new keys a minute. For a summary, the search is therefore sparing once a round has shown
 * that the names of all locks are promising: it still reads every name, but inspects only a few of the other keys. In a
 * huge keyspace, it is sparing from the start.
 */
export class LockSearch {
  private readonly budget: Budget;
  private readonly clock: Clock;
  private cursor?: string;
  private seen?: DiscoveryCoverage;
  private completeAt?: number;
  private readonly likely: LikelyNames;
  private demand: Demand = "poll";
  /** The size of the keyspace. It stays 0 if the source cannot select likely names, and is undefined while unknown. */
  private size: number | undefined = 0;
  private steppedAt = 0;
  /** true once a round has ended */
  private hasEnded = false;
  /** how many more keys this step inspects whatever their names */
  private inspectionsLeft = 0;
  /** whether the present round, and the one before it, have skipped a key to spare the server */
  private skipped = { now: false, before: false };

  constructor(
    private readonly run: RunLocks,
    { budget, clock = systemClock }: { readonly budget?: Partial<Budget>; readonly clock?: Clock },
  ) {
    this.budget = { ...BUDGET, ...budget };
    this.clock = clock;
    this.likely = new LikelyNames(run, this.budget, clock);
  }

  /** What the present round has seen so far, and when the last one was complete; undefined before the first step. */
  get coverage(): ScanCoverage | undefined {
    const { seen, completeAt } = this;
    if (!seen) return undefined;
    return {
      ...seen,
      ...(this.hasSkipped && { gaps: [...seen.gaps, gap(SKIPPED)], text: joinSentences(seen.text, SKIPPED) }),
      ...(completeAt === undefined ? {} : { completeAt }),
    };
  }

  /** Whether keys have been skipped to spare the server. */
  get hasSkipped(): boolean {
    return this.skipped.now || this.skipped.before;
  }

  /** Whether the next step goes as far as it may. */
  get isWhole(): boolean {
    return this.demand !== "poll";
  }

  again(demand: Exclude<Demand, "poll">): void {
    if (this.demand !== "call") this.demand = demand;
  }

  private get isLarge(): boolean {
    return this.size === undefined || this.size > this.budget.slice * this.budget.slices;
  }

  /** The most keys that one step scans. */
  private get maxKeys(): number {
    return this.budget.slice * this.budget.maxSlices;
  }

  private get isHuge(): boolean {
    return this.size !== undefined && this.size > this.maxKeys;
  }

  /** Runs one step, and follows the names that it finds. A failure is added to `missing`. */
  async step(tracker: Tracker, isSummary: boolean, signal: AbortSignal, missing: Missing[]): Promise<void> {
    const step = this.begin(tracker, isSummary, signal);
    try {
      if (!this.seen) await this.countNames(signal);
      // A slice can show that the keyspace has become large.
      if (!this.isLarge) await this.scanSlice(step);
      const results = await Promise.allSettled([
        this.continueRound(step),
        this.isLarge && this.likely.step(tracker, step.demand, isSummary, signal),
      ]);
      for (const result of results) if (result.status === "rejected") throw result.reason;
      missing.push(...step.denied);
    } catch (error) {
      if (step.demand !== "poll") this.again("refresh");
      if (signal.aborted) throw error;
      const why = isFailure(error) ? error.what : verbatim(errorMessage(error));
      missing.push({ what: text("Locks that have not been found yet"), why });
    }
  }

  private async countNames(signal: AbortSignal): Promise<void> {
    await this.run(signal, async (source, inner) => {
      if (source.canMatch) this.size = (await source.discover(COUNT_ONLY, inner)).coverage.of ?? 0;
    });
  }

  private begin(tracker: Tracker, isSummary: boolean, signal: AbortSignal): Step {
    // A panel that opens catches up at once.
    const catchesUp = !isSummary && this.hasSkipped;
    if (catchesUp) this.again("refresh");
    // No step covers a huge keyspace, so a round that began anew each time would never reach its end.
    if (catchesUp || (this.isWhole && !this.isHuge)) {
      this.cursor = undefined;
      this.skipped = { now: false, before: false };
    }
    const step = { tracker, demand: this.demand, isSummary, begunAt: this.clock.now(), signal, slices: 0, denied: [] };
    this.demand = "poll";
    this.inspectionsLeft = this.countInspections(step);
    this.steppedAt = step.begunAt;
    return step;
  }

  private isSparing({ tracker, demand, isSummary }: Step): boolean {
    if (!isSummary || demand !== "poll" || !(this.hasEnded || this.isHuge)) return false;
    return tracker.all.every(({ name, by, given }) => !by || given || isPromising(name));
  }

  private countInspections(step: Step): number {
    if (!this.isSparing(step)) return Number.POSITIVE_INFINITY;
    if (!this.isHuge) return this.budget.inspections;
    return Math.min(MAX_SAVED_INSPECTIONS, ((step.begunAt - this.steppedAt) / 1_000) * INSPECTIONS_PER_SECOND);
  }

  private async continueRound(step: Step): Promise<void> {
    while (step.slices === 0 || (this.cursor !== undefined && this.hasBudget(step))) await this.scanSlice(step);
  }

  private hasBudget(step: Step): boolean {
    const { budget, isHuge } = this;
    const spentMs = this.clock.now() - step.begunAt;
    if (step.demand === "poll")
      return step.slices < budget.slices && spentMs < budget.ms && !(isHuge && this.isSparing(step));
    // A full scan of a small keyspace is complete however slow the machine or the network is.
    if (step.slices < budget.slices) return true;
    if (step.slices >= budget.maxSlices) return false;
    return step.demand === "refresh" ? spentMs < budget.maxMs : !isHuge && spentMs < budget.callMs;
  }

  private async scanSlice(step: Step): Promise<void> {
    const { tracker } = step;
    const isPoll = step.demand === "poll";
    const begunAt = this.clock.now();
    const found = await this.run(step.signal, async (source, inner) => {
      const filter: ScanFilter = {
        ...scanFilter(listGlobs(source.settings), tracker),
        mayInspect: (name) => this.mayInspect(name),
      };
      const discovery = await source.discover({ ...this.request([], filter, this.cursor), isPoll }, inner);
      if (source.canMatch) this.learnSize(discovery);
      return discovery;
    });
    for (const name of found.names) tracker.add(name);
    this.cursor = found.cursor;
    this.seen = found.coverage;
    step.slices++;
    step.denied = found.missing;
    if (found.cursor !== undefined) return;
    if (isComplete(found.coverage) && !this.skipped.now) this.completeAt = begunAt;
    this.hasEnded = true;
    this.skipped = { now: false, before: this.skipped.now };
    // Each inspection counts as hits on the server, so a summary does not return to the keys of a cache.
    tracker.passed.age(step.isSummary && isPoll, found.coverage.read);
  }

  /** For a user who may not count the keys, only the end of a round tells their number. */
  private learnSize({ coverage, cursor }: Discovery): void {
    if (coverage.of !== undefined) this.size = coverage.of;
    else if (cursor === undefined) this.size = coverage.read;
    else this.size ||= undefined;
  }

  private mayInspect(name: Uint8Array): boolean {
    if (this.inspectionsLeft-- > 0 || isPromising(binary(name))) return true;
    this.skipped.now = true;
    return false;
  }

  /**
   * Finds the locks of one database among several, without inspecting the keys of the others. Returns the last step, or
   * undefined if the rounds must do that: they remember what they have passed, and continue a huge database in later calls.
   * @param tracker Its locks are not inspected again.
   */
  async within(
    database: string,
    tracker: Tracker | undefined,
    signal: AbortSignal,
    found: (lock: LockName) => void,
  ): Promise<Discovery | undefined> {
    const isPart = await this.run(signal, async (source, inner) => {
      const { of, databases } = (await source.discover(COUNT_ONLY, inner)).coverage;
      const own = databases?.[database === source.database ? "" : database]?.of ?? 0;
      return of !== undefined && own < of && own <= this.maxKeys;
    });
    if (!isPart) return undefined;
    // What the rounds have passed is forgotten only by further rounds, which may never come.
    const seen = tracker && { follows: tracker.follows.bind(tracker), conventions: tracker.conventions };
    return this.scan(signal, found, (source, cursor, inner) =>
      source.discover({ ...this.request([], scanFilter(listGlobs(source.settings), seen), cursor), database }, inner),
    );
  }

  /**
   * Finds the locks whose names have a prefix, as far as the budget goes. Other keys are not inspected, so this is much
   * faster than a round. Returns the last step.
   */
  below(
    prefix: Uint8Array,
    database: string | undefined,
    signal: AbortSignal,
    found: (lock: LockName) => void,
  ): Promise<Discovery | undefined> {
    const start = binary(prefix);
    return this.scan(signal, found, (source, cursor, inner) => {
      const own = scanFilter(listGlobs(source.settings));
      const isBelow = (name: string) => name.startsWith(start) || identifyLock(name).lock.startsWith(start);
      const filter: ScanFilter = {
        ...own,
        name: (name, database) => (isBelow(binary(name)) ? own.name(name, database) : "no"),
      };
      // The name of a side entry contains that of its lock, but need not begin with it.
      const match = { glob: bytesOfBinary(`*${escapeGlob(start)}*`), keys: MATCHED_KEYS.call };
      return source.discover({ ...this.request([], filter, cursor), match, database }, inner);
    });
  }

  /** Finds what matches one of these patterns, as far as the budget goes. Returns the last step, if one was needed. */
  async matching(
    patterns: readonly string[],
    database: string | undefined,
    signal: AbortSignal,
    found: (lock: LockName) => void,
  ): Promise<Discovery | undefined> {
    return this.scan(signal, found, async (source, cursor, inner) => {
      // A name without wildcards is read directly, and has to be searched for only in other databases.
      const globs = source.database === undefined ? patterns.filter(isGlob) : patterns;
      if (!globs.length) return undefined;
      const match = { glob: encodeUtf8(mergeGlobs(globs)), keys: MATCHED_KEYS.call };
      return source.discover({ ...this.request(globs, scanFilter(globs), cursor), match, database }, inner);
    });
  }

  /** Runs a scan of its own, beside the rounds. */
  private async scan(
    signal: AbortSignal,
    found: (lock: LockName) => void,
    discover: (source: LockSource, cursor: string | undefined, signal: AbortSignal) => Promise<Discovery | undefined>,
  ): Promise<Discovery | undefined> {
    let last: Discovery | undefined;
    let names = 0;
    for (let slice = 0; slice < this.budget.maxSlices && names < MAX_LOCKS; slice++) {
      const { cursor } = last ?? {};
      last = await this.run(signal, (source, inner) => discover(source, cursor, inner));
      for (const lock of last?.names ?? []) found(lock);
      names += last?.names.length ?? 0;
      if (last?.cursor === undefined || last.coverage.read >= MATCHED_KEYS.step) break;
    }
    return last;
  }

  private request(
    patterns: readonly string[],
    filter: DiscoverRequest["filter"],
    cursor: string | undefined,
  ): DiscoverRequest {
    return { patterns, filter, budget: this.budget.slice, ...(cursor === undefined ? {} : { cursor }) };
  }
}
