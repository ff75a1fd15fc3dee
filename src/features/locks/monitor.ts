import { isDeepStrictEqual } from "node:util";
import { encodeUtf8 } from "../../core/bytes";
import type { Missing } from "../../core/contract/lag";
import type { Discovery, LockName, LockSample, LockSource, Notice } from "../../core/contract/locks";
import { isGlob, listGlobs } from "../../core/input/lock-settings";
import { globber } from "../../core/names/matcher";
import { count, text } from "../../core/text";
import { Monitor, type MonitorParts } from "../monitor";
import { binary } from "./convention";
import { selectConventions } from "./conventions";
import type { HoldMemory } from "./hold-memory";
import { formatLockId } from "./identity";
import { LockJudge, type LockToRead } from "./judge";
import { LockSearch } from "./lock-search";
import type { Limits } from "./rules";
import type { Budget, RunLocks } from "./search-budget";
import { type SightingMemory, Sightings } from "./sightings";
import type { LockSnapshot } from "./snapshot";
import { type Asked, asRequest, MAX_LOCKS, Tracker } from "./tracker";

export interface LockMonitorParts extends Omit<MonitorParts<LockSnapshot>, "read"> {
  readonly run: RunLocks;
  readonly limits?: Partial<Limits>;
  readonly memory?: HoldMemory;
  readonly sightings?: SightingMemory;
  /** How much of the keyspace is searched for locks. */
  readonly budget?: Partial<Budget>;
}

/** A requested name. */
interface Followed extends LockName {
  readonly asked: Asked;
}

const createJudge = ({ limits, memory, sightings }: LockMonitorParts): LockJudge =>
  new LockJudge(limits, memory, sightings && new Sightings(sightings));

/** Watches the locks of one connection. Keep it for as long as the connection lives: it holds the history. */
export class LockMonitor extends Monitor<LockSnapshot> {
  private judge: LockJudge;
  private search: LockSearch;
  /** The requested names, which are read even if the profile does not name them. */
  private readonly followed = new Map<string, Followed>();
  /** The requested names that the tracker does not know yet. */
  private added = new Map<string, Followed>();
  /** The names that a scan below a prefix has found, until they are passed to the tracker. */
  private readonly found: LockName[] = [];
  private tracker?: Tracker;

  constructor(private readonly source: LockMonitorParts) {
    super({ ...source, read: (signal) => this.read(signal) });
    this.judge = createJudge(source);
    this.search = new LockSearch(source.run, source);
  }

  override reset(): void {
    this.judge = createJudge(this.source);
    this.search = new LockSearch(this.source.run, this.source);
    this.tracker = undefined;
    this.added = new Map(this.followed);
    super.reset();
  }

  /** Reads this name from the next read on, even if the profile does not name it. */
  follow(name: Uint8Array, asked: Asked = "lock", database?: string): void {
    const key = formatLockId({ name, database });
    const followed = { name, asked, ...(database === undefined ? {} : { database }) };
    this.followed.set(key, followed);
    this.added.set(key, followed);
  }

  /** Whether a name is read with each sample, because it was requested or found. */
  isFollowed(lock: LockName): boolean {
    return this.followed.has(formatLockId(lock)) || this.tracker?.follows(binary(lock.name), lock.database) === true;
  }

  /** Stops following a name. It stays if the profile names it or a scan finds it. */
  unfollow(name: Uint8Array, database?: string): void {
    this.followed.delete(formatLockId({ name, database }));
    this.added.delete(formatLockId({ name, database }));
    this.tracker?.remove({ name, database });
  }

  /** The next read searches the whole keyspace anew, as far as the budget goes. */
  protected override searchAgain(): void {
    this.search.again("refresh");
  }

  /** Adds a server's notification to the timeline of its lock. An unknown lock is followed from now on. */
  notice(notice: Notice): void {
    if (notice.what === "written") this.tracker?.add(notice);
    this.judge.notice(notice);
  }

  /** Call this before and after the user extends a lock, so that it does not count as renewed by its holder. */
  ignoreExtension(id: string): void {
    this.judge.ignoreExtension(id);
  }

  /**
   * Runs one read that begins after this call.
   * @param patterns Globs that select the locks of the snapshot. Matching names are searched first, as far as the
   * budget goes.
   * @param prefix The beginning of the names to search. It applies only without patterns.
   * @param database The only one whose locks are wanted.
   */
  override async once(
    signal: AbortSignal,
    patterns: readonly string[] = [],
    prefix?: Uint8Array,
    database?: string,
  ): Promise<LockSnapshot> {
    const add = (lock: LockName) => this.added.set(formatLockId(lock), { ...lock, asked: "lock" });
    for (const pattern of patterns) if (!isGlob(pattern)) add({ name: encodeUtf8(pattern) });
    const found = (lock: LockName) => this.found.push(lock);
    let own: Discovery | undefined;
    if (patterns.length) own = await this.search.matching(patterns, database, signal, add);
    else if (prefix) own = await this.search.below(prefix, database, signal, found);
    else if (database !== undefined) own = await this.search.within(database, this.tracker, signal, found);
    if (!(own || patterns.length) || this.search.hasSkipped) this.search.again("call");
    const snapshot = await super.once(signal);
    const globs = patterns.map((pattern) => globber(encodeUtf8(pattern)));
    const locks = snapshot.locks.filter(({ name }) => !globs.length || globs.some((matches) => matches(name)));
    const missing = [
      ...snapshot.missing,
      ...(own?.missing ?? []).filter((one) => !snapshot.missing.some((known) => isDeepStrictEqual(known, one))),
    ];
    const hasScanned = !patterns.length || patterns.some(isGlob);
    return { ...snapshot, locks, missing, ...(own && hasScanned && { coverage: own.coverage }) };
  }

  private async read(signal: AbortSignal): Promise<LockSnapshot> {
    // A new subscriber reports its visible rows immediately after subscribing.
    await Promise.resolve();
    const { judge, search } = this;
    const tracker = this.tracker ?? (await this.source.run(signal, async (source) => this.start(source)));
    this.tracker = tracker;
    for (const lock of this.added.values()) tracker.add(lock, Buffer.from(lock.name).toString(), lock.asked);
    this.added.clear();
    for (const lock of this.found.splice(0)) tracker.add(lock);
    const missing: Missing[] = [];
    const searchers = this.readers().filter(({ background }) => !background);
    const isSummary = searchers.every((reader) => reader.isSummary);
    if (search.isWhole || searchers.length) await search.step(tracker, isSummary, signal, missing);
    // The clients of holders are looked up only if rows are visible.
    const clients = this.readers().some(({ visibleRows }) => visibleRows.length > 0);
    let sampled: LockSource | undefined;
    const ask = (locks: readonly LockToRead[], withClients: boolean): Promise<LockSample> =>
      this.source.run(signal, (source, inner) => {
        sampled = source;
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
    const again = (locks: readonly LockToRead[]) => ask(locks, false);
    const decode = sampled?.decode?.bind(sampled);
    const { coverage } = search;
    return judge.take(
      { tracker, asked, sample, database: sampled?.database, missing, coverage, again, decode },
      signal,
    );
  }

  private asked = (tracker: Tracker) => tracker.all.map((lock) => ({ lock, reads: tracker.reads(lock) }));

  private start({ settings, masters, entryTypes }: LockSource): Tracker {
    const tracker = new Tracker(settings, masters.length, selectConventions(entryTypes));
    for (const pattern of listGlobs(settings))
      if (!isGlob(pattern)) tracker.add({ name: encodeUtf8(pattern) }, pattern);
    return tracker;
  }
}
