// Carries holds across a reload if they are renewed or never expire. The others are known by their unchanged expiry
// (hold-memory.ts). These are known only by their holder, who may have released the lock and taken it again meanwhile.
import type { HeldLock } from "./convention";
import { earlier } from "./hold-start";
import type { Hold, LockHistory } from "./lock-history";
import { type Limits, measureHold } from "./rules";
import type { Holder } from "./snapshot";
import type { LockToJudge } from "./verdict";

/** Younger holds are not stored, so that busy locks cause no writes. */
const MIN_AGE_MS = 15_000;
/**
 * The longest pause that counts as watching: background checks are up to 50 seconds apart, and a window that is killed
 * has not stored its last 30 seconds.
 */
const MAX_PAUSE_MS = 90_000;
/** The UUID that Curator, kazoo and others put into the name of a znode. */
const RANDOM_NAME = /[\da-f]{8}(?:-?[\da-f]{4}){3}-?[\da-f]{12}/;
/** The first znode of a queue, whose own time is exact. A queue that is created again repeats its name. */
const FIRST_NODE = /0{10}$/;

/** A lock as it was last seen. Its name and its holders are digests. */
export interface Sighting {
  readonly id: string;
  readonly takenAt: number;
  /** The holders, each with the start of its hold. The list is empty if the hold has ended. */
  readonly holders: readonly (readonly [digest: string, since: number])[];
  readonly renewals: number;
  readonly renewedAt?: number;
}

/** The store for the sightings of one connection. */
export interface SightingMemory {
  computeDigest(...parts: readonly string[]): string;
  load(): ReadonlyMap<string, Sighting>;
  /** Offers new sightings. The store decides when to call `list`, and takes as many as fit. */
  save(list: () => Iterable<Sighting>): void;
}

interface Seen {
  readonly history: LockHistory;
  /** The lock as it is held now. It is absent if the stored hold has ended. */
  readonly held?: HeldLock;
}

/** The sightings of one monitor. */
export class Sightings {
  /** The sightings of earlier windows. Each is used once, for the first sample that shows the state of its lock. */
  private earlier: Map<string, Sighting> | undefined;
  /** The IDs of the locks whose holders may be in the store. */
  private readonly stored = new Set<string>();
  private readonly unsaved = new Map<string, Seen>();
  /** Whether a scan has been complete. A lock that appears after that was free in between. */
  private hasSeenAll = false;

  constructor(private readonly memory: SightingMemory) {}

  /** Notes a lock whose state is known, and returns its history with what earlier windows have seen of its hold. */
  follow(lock: LockToJudge, held: HeldLock | undefined, own: LockHistory, limits: Limits): LockHistory {
    const { id } = lock;
    const sighting = lock.history?.hold ? undefined : this.takeEarlier(id);
    const hold = sighting && held && this.resumeHold(lock, held, own, sighting, limits);
    const history = hold ? { ...own, hold } : own;
    if (held && isWorthStoring(held, history)) {
      this.stored.add(id);
      this.unsaved.set(id, { history, held });
    } else if (this.stored.delete(id) || sighting) this.unsaved.set(id, { history });
    return history;
  }

  /**
   * Offers a sample's sightings to the store.
   * @param isComplete Whether the sample had all locks of the connection.
   */
  endSample(isComplete: boolean): void {
    this.hasSeenAll ||= isComplete;
    if (this.unsaved.size) this.memory.save(() => this.takeUnsaved());
  }

  private takeEarlier(id: string): Sighting | undefined {
    this.earlier ??= new Map([...this.memory.load()].filter(([, { holders }]) => holders.length));
    if (!this.earlier.size) return undefined;
    const digest = this.memory.computeDigest(id);
    const sighting = this.earlier.get(digest);
    this.earlier.delete(digest);
    return sighting;
  }

  private resumeHold(
    { id, by }: LockToJudge,
    held: HeldLock,
    { hold, at }: LockHistory,
    { takenAt, holders, renewals, renewedAt }: Sighting,
    { stuckAfter }: Limits,
  ): Hold | undefined {
    const known = new Map(holders);
    const wasWatched = !this.hasSeenAll && at - takenAt <= MAX_PAUSE_MS;
    // A counter that is deleted with its lock begins at 0 or 1 in every hold.
    const hasTokenPerHold = by.hasTokenPerHold || Number(held.fencing) > 1;
    const times = held.holders.map((holder) => {
      const since = known.get(this.identify(id, held, holder));
      const path = findPart(holder, "path");
      if (since === undefined || FIRST_NODE.test(path)) return undefined;
      // A worker's own ID can look like a library's token. So such a lock stays stuck, but does not become so.
      const staysStuck = hasTokenPerHold && takenAt - since >= stuckAfter;
      return wasWatched || RANDOM_NAME.test(path) || staysStuck ? since : undefined;
    });
    if (!hold || times.every((since) => since === undefined)) return undefined;
    const starts = hold.starts.map((start, index) => earlier(start, { since: times[index] ?? at, by: "resumed" }));
    return { ...hold, starts, renewals, renewedAt };
  }

  private identify(id: string, { fencing = "", ttl }: HeldLock, holder: Holder): string {
    const node = [findPart(holder, "session"), findPart(holder, "path")];
    return this.memory.computeDigest(id, holder.id, fencing, ...node, ttl === null ? "endless" : "expiring");
  }

  /** Lists the ended holds first, and then the oldest, which are the ones that get a warning. */
  private *takeUnsaved(): Iterable<Sighting> {
    const rank = ({ held, history }: Seen) => (held ? history.at - measureHold(history, history.at) : 0);
    const all = [...this.unsaved].sort(([, one], [, other]) => rank(one) - rank(other));
    this.unsaved.clear();
    for (const [id, { held, history }] of all) {
      const { at, hold } = history;
      const holders = held?.holders.map(
        (holder, index) => [this.identify(id, held, holder), hold?.starts[index]?.since ?? at] as const,
      );
      const { renewals = 0, renewedAt } = hold ?? {};
      yield { id: this.memory.computeDigest(id), takenAt: at, holders: holders ?? [], renewals, renewedAt };
    }
  }
}

const findPart = ({ parts }: Holder, wanted: "path" | "session"): string =>
  String(parts.find(({ part }) => part === wanted)?.value ?? "");

/**
 * Whether a hold is old enough, and is renewed or never expires. Renewals do not count if the value recurs, since each
 * may be a new hold.
 */
const isWorthStoring = ({ isReusable, ttl }: HeldLock, history: LockHistory): boolean =>
  (ttl === null || (!isReusable && Boolean(history.hold?.renewals))) && measureHold(history, history.at) >= MIN_AGE_MS;
