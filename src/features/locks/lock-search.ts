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
import { joinSentences, text, verbatim } from "../../core/text";
import { binary } from "./convention";
import { identifyLock } from "./conventions";
import { isPromising, scanFilter } from "./scan-filter";
import type { ScanCoverage } from "./snapshot";
import { MAX_LOCKS, type Tracker } from "./tracker";

/** Runs one call on the connection's lock source: opens the session where there is none, and keeps the deadline. */
export type RunLocks = <T>(
  signal: AbortSignal,
  call: (source: LockSource, signal: AbortSignal) => Promise<T>,
) => Promise<T>;

/** How much of a keyspace is scanned for locks. */
export interface Budget {
  /** names that are asked for in one call, at each server */
  readonly slice: number;
  /** calls with each refresh, enough for 20,000 names; a larger keyspace is continued with the next refresh */
  readonly slices: number;
  /** max calls for a full scan: "Refresh Now" and the exports */
  readonly maxSlices: number;
  /** milliseconds after which no further call is made, for a refresh and for a full scan */
  readonly ms: number;
  readonly maxMs: number;
  /** keys after which a sparing refresh inspects only those with promising names; each takes up to nine commands */
  readonly inspections: number;
}

const BUDGET: Budget = { slice: 5_000, slices: 5, maxSlices: 40, ms: 500, maxMs: 3_000, inspections: 20 };

const SKIPPED = text("To spare the server, most new keys were inspected only if their names suggest a lock.");

/**
 * Searches a keyspace for locks, round after round: a small one as a whole with every refresh, a large one slice by slice.
 * Names that turned out to be no locks are not asked about in the next round (see `PassedNames`).
 *
 * A busy cache gets thousands of new keys a minute. For a summary, the search is therefore sparing once a round has shown
 * that the names of all locks are promising: it still reads every name, but inspects only a few of the other keys.
 */
export class LockSearch {
  private readonly budget: Budget;
  private readonly clock: Clock;
  private cursor?: string;
  private seen?: DiscoveryCoverage;
  private completeAt?: number;
  private whole = false;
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

  /** Whether the next step begins a new round and goes as far as it may. */
  get isWhole(): boolean {
    return this.whole;
  }

  again(): void {
    this.whole = true;
  }

  /** Runs one step, and follows the names that it finds. A failure is added to `missing`. */
  async step(tracker: Tracker, isSummary: boolean, signal: AbortSignal, missing: Missing[]): Promise<void> {
    // A panel that opens catches up at once.
    if (!isSummary && this.hasSkipped) this.again();
    const { whole, budget } = this;
    const isSparing =
      isSummary &&
      !whole &&
      this.hasEnded &&
      tracker.all.every(({ name, by, given }) => !by || given || isPromising(name));
    this.inspectionsLeft = isSparing ? budget.inspections : Number.POSITIVE_INFINITY;
    const [slices, ms] = whole ? [budget.maxSlices, budget.maxMs] : [budget.slices, budget.ms];
    const end = this.clock.now() + ms;
    // A full scan of a small keyspace is complete however slow the machine or the network is.
    const minSlices = whole ? budget.slices : 1;
    this.whole = false;
    if (whole) [this.cursor, this.skipped] = [undefined, { now: false, before: false }];
    let denied: readonly Missing[] = [];
    try {
      for (let slice = 0; slice < slices && (slice < minSlices || this.clock.now() < end); slice++) {
        const begunAt = this.clock.now();
        const found = await this.slice(tracker, signal);
        for (const name of found.names) tracker.add(name);
        this.cursor = found.cursor;
        this.seen = found.coverage;
        denied = found.missing;
        if (found.cursor !== undefined) continue;
        if (isComplete(found.coverage) && !this.skipped.now) this.completeAt = begunAt;
        this.hasEnded = true;
        this.skipped = { now: false, before: this.skipped.now };
        // Each inspection counts as hits on the server, so a summary does not return to the keys of a cache.
        tracker.passed.age(isSummary && !whole);
        break;
      }
      missing.push(...denied);
    } catch (error) {
      this.whole ||= whole;
      if (signal.aborted) throw error;
      const why = isFailure(error) ? error.what : verbatim(errorMessage(error));
      missing.push({ what: text("Locks that have not been found yet"), why });
    }
  }

  private slice(tracker: Tracker, signal: AbortSignal): Promise<Discovery> {
    return this.run(signal, (source, inner) => {
      const filter: ScanFilter = {
        ...scanFilter(listGlobs(source.settings), tracker),
        mayInspect: (name) => this.mayInspect(name),
      };
      return source.discover(this.request([], filter, this.cursor), inner);
    });
  }

  private mayInspect(name: Uint8Array): boolean {
    if (this.inspectionsLeft-- > 0 || isPromising(binary(name))) return true;
    this.skipped.now = true;
    return false;
  }

  /**
   * Finds the locks whose names have a prefix, as far as the budget goes. Other keys are not inspected, so this is much
   * faster than a round. Returns the last step.
   */
  below(prefix: Uint8Array, signal: AbortSignal, found: (lock: LockName) => void): Promise<Discovery | undefined> {
    const start = binary(prefix);
    return this.scan(signal, found, (source, cursor, inner) => {
      const own = scanFilter(listGlobs(source.settings));
      const isBelow = (name: string) => name.startsWith(start) || identifyLock(name).lock.startsWith(start);
      const filter: ScanFilter = {
        ...own,
        name: (name, database) => (isBelow(binary(name)) ? own.name(name, database) : "no"),
      };
      return source.discover(this.request([], filter, cursor), inner);
    });
  }

  /** Finds what matches one of these patterns, as far as the budget goes. Returns the last step, if one was needed. */
  async matching(
    patterns: readonly string[],
    signal: AbortSignal,
    found: (lock: LockName) => void,
  ): Promise<Discovery | undefined> {
    if (!patterns.length) return undefined;
    return this.scan(signal, found, async (source, cursor, inner) => {
      // A name without wildcards is read directly, and has to be searched for only in other databases.
      const globs = source.database === undefined ? patterns.filter(isGlob) : patterns;
      return globs.length ? source.discover(this.request(globs, scanFilter(globs), cursor), inner) : undefined;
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
      if (last?.cursor === undefined) break;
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
