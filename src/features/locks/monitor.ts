import { segment } from "../../core/address";
import { encodeUtf8 } from "../../core/bytes";
import type { Missing } from "../../core/contract/lag";
import type {
  DiscoverRequest,
  Discovery,
  DiscoveryCoverage,
  LockSample,
  LockSource,
  Notice,
} from "../../core/contract/locks";
import { isComplete } from "../../core/coverage";
import { type Clock, systemClock } from "../../core/deadline";
import { errorMessage, isFailure } from "../../core/failure";
import { globber } from "../../core/matcher";
import { count, text, verbatim } from "../../core/text";
import { Monitor, type MonitorParts } from "../monitor";
import { isGlob } from "./convention";
import { selectConventions } from "./conventions";
import { LockJudge, type LockToRead } from "./judge";
import type { Limits } from "./rules";
import { scanFilter } from "./scan-filter";
import type { LockSnapshot, ScanCoverage } from "./snapshot";
import { asRequest, MAX_LOCKS, Tracker } from "./tracker";

export interface LockMonitorParts extends Omit<MonitorParts<LockSnapshot>, "read"> {
  readonly run: RunLocks;
  readonly limits?: Partial<Limits>;
  /** how much of the keyspace is searched for locks */
  readonly budget?: Partial<Budget>;
}

/** A requested name. "lock": the caller says that it is a lock, such as a watched one; "key": any key of the tree. */
interface Followed {
  readonly name: Uint8Array;
  readonly asked: "lock" | "key";
  /** absent: the connection's own */
  readonly database?: string;
}

/** Watches the locks of one connection. Keep it for as long as the connection lives: it holds the history. */
export class LockMonitor extends Monitor<LockSnapshot> {
  private judge: LockJudge;
  private search: LockSearch;
  /** requested names, which are read even if the profile does not name them */
  private readonly followed = new Map<string, Followed>();
  /** those that the tracker does not know yet */
  private added = new Map<string, Followed>();
  private tracker?: Tracker;

  constructor(private readonly source: LockMonitorParts) {
    super({ ...source, read: (signal) => this.read(signal) });
    this.judge = new LockJudge(source.limits);
    this.search = new LockSearch(source.run, source);
  }

  override reset(): void {
    this.judge = new LockJudge(this.source.limits);
    this.search = new LockSearch(this.source.run, this.source);
    this.tracker = undefined;
    this.added = new Map(this.followed);
    super.reset();
  }

  /** Reads this name from the next read on, even if the profile does not name it. */
  follow(name: Uint8Array, asked: Followed["asked"] = "lock", database?: string): void {
    const key = followKey(name, database);
    const followed = { name, asked, ...(database === undefined ? {} : { database }) };
    this.followed.set(key, followed);
    this.added.set(key, followed);
  }

  /** Stops following a name. It stays if the profile names it or a scan finds it. */
  unfollow(name: Uint8Array, database?: string): void {
    this.followed.delete(followKey(name, database));
    this.added.delete(followKey(name, database));
    this.tracker?.remove(name, database);
  }

  /** The next read searches the whole keyspace anew, as far as the budget goes. */
  protected override searchAgain(): void {
    this.search.again();
  }

  /** Adds a server's notification to the timeline of its lock. An unknown lock is followed from now on. */
  notice(notice: Notice): void {
    if (notice.what === "written") this.tracker?.add(notice.name);
    this.judge.notice(notice);
  }

  /**
   * One read that begins after this call. @param patterns globs: the names that match are searched first, as far as the
   * round's budget goes, and only they are in the snapshot
   */
  override async once(signal: AbortSignal, patterns: readonly string[] = []): Promise<LockSnapshot> {
    const add = (name: Uint8Array) => this.added.set(followKey(name), { name, asked: "lock" });
    for (const pattern of patterns) if (!isGlob(pattern)) add(encodeUtf8(pattern));
    const coverage = await this.search.matching(patterns.filter(isGlob), signal, add);
    if (!patterns.length) this.searchAgain();
    const snapshot = await super.once(signal);
    if (!patterns.length) return snapshot;
    const globs = patterns.map((pattern) => globber(encodeUtf8(pattern)));
    const locks = snapshot.locks.filter(({ name }) => globs.some((matches) => matches(name)));
    return { ...snapshot, locks, ...(coverage ? { coverage } : {}) };
  }

  private async read(signal: AbortSignal): Promise<LockSnapshot> {
    // A new subscriber reports its visible rows immediately after subscribing.
    await Promise.resolve();
    const { judge, search } = this;
    const tracker = this.tracker ?? (await this.source.run(signal, async (source) => this.start(source)));
    this.tracker = tracker;
    for (const { name, asked, database } of this.added.values()) {
      if (database === undefined) tracker.add(name, Buffer.from(name).toString(), asked);
      else tracker.addElsewhere(name, database, asked);
    }
    this.added.clear();
    const missing: Missing[] = [];
    const readers = this.readers();
    if (search.isWhole || readers.some(({ background }) => !background)) await search.step(tracker, signal, missing);
    // The clients of holders are looked up only if rows are visible.
    const clients = this.readers().some(({ visibleRows }) => visibleRows.length > 0);
    const ask = (locks: readonly LockToRead[], withClients: boolean): Promise<LockSample> =>
      this.source.run(signal, (source, inner) => {
        const request = { locks: locks.map(({ lock, reads }) => asRequest(lock, reads)), clients: withClients };
        return source.sample(request, inner);
      });
    const asked = this.asked(tracker);
    const sample = await ask(asked, clients);
    if (tracker.full) {
      missing.push({
        what: text("Locks beyond the first {0}", count(MAX_LOCKS)),
        why: text("The tracking limit was reached. Use narrower patterns."),
      });
    }
    return judge.take(
      { tracker, asked, sample, missing, coverage: search.coverage, again: (locks) => ask(locks, false) },
      signal,
    );
  }

  private asked = (tracker: Tracker) => tracker.all.map((lock) => ({ lock, reads: tracker.reads(lock) }));

  private start({ settings, masters, entryTypes }: LockSource): Tracker {
    const tracker = new Tracker(settings, masters.length, selectConventions(entryTypes));
    const patterns = [...settings.patterns, ...settings.conventions.map(({ pattern }) => pattern)];
    for (const pattern of patterns) if (!isGlob(pattern)) tracker.add(encodeUtf8(pattern), pattern);
    return tracker;
  }
}

const followKey = (name: Uint8Array, database?: string): string => `${database ?? ""}/${segment(name)}`;

/** Runs one call on the connection's lock source: opens the session where there is none, and keeps the deadline. */
type RunLocks = <T>(signal: AbortSignal, call: (source: LockSource, signal: AbortSignal) => Promise<T>) => Promise<T>;

/** How much of a keyspace is scanned for locks. */
interface Budget {
  /** names that are asked for in one call, at each server */
  readonly slice: number;
  /** calls with each refresh, enough for 20,000 names; a larger keyspace is continued with the next refresh */
  readonly slices: number;
  /** max calls for a full scan: "Refresh Now" and the exports */
  readonly maxSlices: number;
  /** milliseconds after which no further call is made, for a refresh and for a full scan */
  readonly ms: number;
  readonly maxMs: number;
}

const BUDGET: Budget = { slice: 5_000, slices: 5, maxSlices: 40, ms: 500, maxMs: 3_000 };

/**
 * Searches a keyspace for locks, round after round: a small one as a whole with every refresh, a large one slice by slice.
 * Names that turned out to be no locks are not asked about in the next round (see `PassedNames`).
 */
class LockSearch {
  private readonly budget: Budget;
  private readonly clock: Clock;
  private cursor?: string;
  private seen?: DiscoveryCoverage;
  private completeAt?: number;
  private whole = false;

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
    return seen && { ...seen, ...(completeAt === undefined ? {} : { completeAt }) };
  }

  /** Whether the next step begins a new round and goes as far as it may. */
  get isWhole(): boolean {
    return this.whole;
  }

  again(): void {
    this.whole = true;
  }

  /** Runs one step, and follows the names that it finds. A failure is added to `missing`. */
  async step(tracker: Tracker, signal: AbortSignal, missing: Missing[]): Promise<void> {
    const { whole, budget } = this;
    const [slices, ms] = whole ? [budget.maxSlices, budget.maxMs] : [budget.slices, budget.ms];
    const end = this.clock.now() + ms;
    this.whole = false;
    if (whole) this.cursor = undefined;
    let denied: readonly Missing[] = [];
    try {
      for (let slice = 0; slice < slices && (slice === 0 || this.clock.now() < end); slice++) {
        const begunAt = this.clock.now();
        const found = await this.slice(tracker, signal);
        for (const name of found.names) tracker.add(name);
        this.cursor = found.cursor;
        this.seen = found.coverage;
        denied = found.missing;
        if (found.cursor !== undefined) continue;
        if (isComplete(found.coverage)) this.completeAt = begunAt;
        tracker.passed.age();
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
      const { patterns, conventions } = source.settings;
      const globs = [...patterns, ...conventions.map(({ pattern }) => pattern)].filter(isGlob);
      return source.discover(this.request([], scanFilter(globs, tracker), this.cursor), inner);
    });
  }

  /** Finds what matches one of these globs, as far as the budget goes; `found` gets each name. */
  async matching(
    globs: readonly string[],
    signal: AbortSignal,
    found: (name: Uint8Array) => void,
  ): Promise<DiscoveryCoverage | undefined> {
    let cursor: string | undefined;
    let coverage: DiscoveryCoverage | undefined;
    let names = 0;
    for (let slice = 0; globs.length && slice < this.budget.maxSlices && names < MAX_LOCKS; slice++) {
      const request = this.request(globs, scanFilter(globs), cursor);
      const step = await this.run(signal, (source, inner) => source.discover(request, inner));
      for (const name of step.names) found(name);
      names += step.names.length;
      coverage = step.coverage;
      cursor = step.cursor;
      if (cursor === undefined) break;
    }
    return coverage;
  }

  private request(
    patterns: readonly string[],
    filter: DiscoverRequest["filter"],
    cursor: string | undefined,
  ): DiscoverRequest {
    return { patterns, filter, budget: this.budget.slice, ...(cursor === undefined ? {} : { cursor }) };
  }
}
