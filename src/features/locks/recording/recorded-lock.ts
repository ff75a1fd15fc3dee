// One name in one database, on all masters. Its latest holds stay open to correction, and older ones become figures.
import type { LockName } from "../../../core/contract/locks";
import { bytesOfBinary } from "../convention";
import { formatLockId } from "../identity";
import { LockFacts } from "./attempts/lock-facts";
import { HoldFigures } from "./hold-figures";
import { type Hold, type HoldNotice, isEstablished, measureHold, type Wait } from "./holds/hold";
import type { KeyContext, KeyHolds } from "./holds/key-holds";
import type { Habits } from "./holds/lost-holds";
import { findParts, joinParts } from "./holds/quorum-holds";
import { isQuiet, QuietHolds } from "./quiet-holds";

/** The holds before a lock's first finding, and those after it, that its timeline keeps. */
const SCENE_HOLDS = 8;
const MAX_LOST_PARTS = 32;

/** What the locks of a recording share. */
export interface LockContext {
  readonly masters: number;
  readonly selects?: (lock: LockName) => boolean;
  /** how many holds and waits a lock may keep at present */
  countKept(): number;
  /** The time of the latest event. */
  now(): number;
  noteLimit(): void;
  /** Whether another database has a lock of this name. */
  hasNamesake?(name: string): boolean;
  notify(lock: RecordedLock, notice: HoldNotice): void;
}

export class RecordedLock implements KeyContext {
  /** by master */
  readonly keys = new Map<string, KeyHolds>();
  /** Oldest first, without the quiet ones. */
  holds: Hold[] = [];
  waits: Wait[] = [];
  readonly facts: LockFacts = new LockFacts(this);
  /** what happened around its first finding */
  scene?: { readonly holds: Hold[]; readonly waits: readonly Wait[]; room: number; readonly isMinor: boolean };
  /** The table's count of uses when it was last used. */
  lastUse = 0;
  /** True if an attempt has failed on the latest hold that was released, so that a worker may still wait. */
  private hadRefusal = false;
  /** True if a holder has come back with its random token after the key was overwritten. Only a lock is used so. */
  private wasOverwritten = false;
  private readonly older = new HoldFigures();
  /** the parts of holds that were lost on too few masters so far */
  private lostParts: readonly Hold[] = [];
  /** These are in the figures already. */
  private quiet?: QuietHolds;
  private cachedRowId?: string;

  /** @param isLock false while the key may be a throttle or a cache entry, which has no row */
  constructor(
    readonly id: string,
    readonly name: string,
    readonly database: string | undefined,
    public isLock: boolean,
    readonly habits: Habits,
    private readonly context: LockContext,
  ) {}

  get hasSeveralMasters(): boolean {
    return this.context.masters > 1;
  }

  get quorum(): number {
    return this.keys.size > 1 ? Math.floor(this.context.masters / 2) + 1 : 1;
  }

  get rowId(): string {
    this.cachedRowId ??= identifyRow(this).id;
    return this.cachedRowId;
  }

  get hasRow(): boolean {
    return (
      (this.isLock || this.wasOverwritten) &&
      (this.holds.length > 0 || this.quiet !== undefined) &&
      (this.context.selects?.(identifyRow(this)) ?? true)
    );
  }

  /** Whether it has no row, although a client has tried to lock it. */
  get isOnlyWanted(): boolean {
    return this.facts.isWanted && !this.hasRow && (this.context.selects?.(identifyRow(this)) ?? true);
  }

  get isBusy(): boolean {
    return [...this.keys.values()].some(({ isBusy }) => isBusy);
  }

  /** Whether it has had only quiet holds, and nobody is known to want it. */
  get isIdle(): boolean {
    return this.quiet !== undefined && !this.holds.length && !this.hadRefusal && !this.scene && !this.isBusy;
  }

  get wasAwaited(): boolean {
    return this.older.longestWaitMs !== undefined;
  }

  /** The latest holds, oldest first. */
  listHolds(): readonly Hold[] {
    if (!this.quiet) return this.holds;
    const all = [...this.holds, ...this.quiet.list()].sort((one, other) => one.from - other.from);
    // An older hold would be followed by a period in which the lock only seems to be free.
    return all.filter(({ end }, index) => !end || index >= all.length - this.countKept());
  }

  addHold(hold: Hold): void {
    this.holds.push(hold);
    if (this.scene && this.scene.room-- > 0) this.scene.holds.push(hold);
    this.trim();
  }

  removeHold(hold: Hold): void {
    for (const holds of [this.holds, this.scene?.holds])
      if (holds?.includes(hold)) holds.splice(holds.indexOf(hold), 1);
  }

  noteWait(wait: Wait, until = wait.until): void {
    if (wait.attempts < 2) return;
    this.older.noteWait(until - wait.from);
    if (!this.waits.includes(wait)) this.waits = [...this.waits, wait].slice(-this.context.countKept());
  }

  noteRelease(hold: Hold, isGuarded: boolean): void {
    const { owner } = hold;
    // A cache entry or a one-time code is added and deleted too, but nobody waits for that.
    this.isLock ||= (isGuarded && !owner?.token.isCode) || (owner !== undefined && owner.wait.attempts > 2);
    this.habits.isReleased ||= this.isLock;
    this.habits.isGuarded ||= isGuarded && owner?.token.isUnique;
    this.notify({ kind: "released", hold });
    this.hadRefusal = hold.refusals !== undefined;
    if (!isQuiet(hold) || this.holds.at(-1) !== hold) return;
    // Other masters and databases compare their holds with this one.
    if (this.hasSeveralMasters || this.context.hasNamesake?.(this.name)) return;
    this.holds.pop();
    this.facts.noteQuietHold(hold);
    if (owner && this.waits.includes(owner.wait)) this.waits = this.waits.filter((wait) => wait !== owner.wait);
    this.older.add(hold);
    this.quiet ??= new QuietHolds(hold.master);
    this.quiet.add(hold, this.countKept());
  }

  countKept(): number {
    return this.context.countKept();
  }

  noteLimit(): void {
    this.context.noteLimit();
  }

  notify(notice: HoldNotice): void {
    const { removal, token } = notice.hold;
    if (notice.kind === "usedRemoved" && removal?.cause === "overwrite" && token?.isUnique) this.wasOverwritten = true;
    this.context.notify(this, notice);
  }

  /** Notes a hold that was lost in use. Returns true once it has been lost on a majority of the masters. */
  noteLoss(hold: Hold): boolean {
    if (!this.hasLostQuorum(hold)) return false;
    const ms = measureHold(hold);
    if (ms !== undefined) this.older.noteLength(ms, hold.owner?.ttl);
    return true;
  }

  /** @param isMinor true if the scene of a lost hold or a deadlock may replace this one */
  keepScene(involved: readonly (Hold | undefined)[], waits: readonly Wait[] = [], isMinor = false): void {
    if (this.scene && (isMinor || !this.scene.isMinor)) return;
    this.isLock = true;
    const room = SCENE_HOLDS * this.keys.size;
    const parts = involved.flatMap((hold) => (hold ? findParts(hold, [...this.holds, ...this.lostParts]) : []));
    // A hold that is involved may also have a copy among the quiet ones.
    const others = this.listHolds().filter(
      (hold) => !parts.some(({ master, from }) => master === hold.master && from === hold.from),
    );
    const holds = [...new Set([...parts, ...others.slice(-3 * room)])];
    this.scene = { holds, waits: [...this.waits, ...waits], room, isMinor };
  }

  /** Turns the oldest holds that have ended into figures. */
  trim(): void {
    const kept = this.context.countKept();
    if (this.waits.length > kept) this.waits = this.waits.slice(-kept);
    this.quiet?.trim(kept);
    const max = kept * this.context.masters;
    for (let index = 0; index < this.holds.length - max;) {
      const hold = this.holds[index] as Hold;
      const parts = this.quorum === 1 ? [hold] : findParts(hold, this.holds);
      if (parts.some(({ end }) => !end)) {
        index++;
        continue;
      }
      for (const whole of joinParts(parts, this.quorum)) this.older.add(whole);
      this.holds = this.holds.filter((other) => !parts.includes(other));
      for (const part of parts) unlink(part);
    }
  }

  /** @param now up to when the current holds count; absent: they have no length */
  addFiguresTo(figures: HoldFigures, now?: number): HoldFigures {
    for (const hold of joinParts(this.holds, this.quorum)) {
      figures.add(hold);
      if (now !== undefined && !hold.end && isEstablished(hold)) figures.noteLength(now - hold.from, hold.owner?.ttl);
    }
    return figures.merge(this.older);
  }

  private hasLostQuorum(hold: Hold): boolean {
    if (this.quorum === 1) return true;
    this.lostParts = [...this.lostParts.slice(-MAX_LOST_PARTS), hold];
    return findParts(hold, this.lostParts).length === this.quorum;
  }
}

/** Cuts the chain of holds that an old one would keep in memory. */
function unlink(hold: Hold): void {
  if (hold.successor) hold.successor = { ...hold.successor, successor: undefined, deletion: undefined };
  if (hold.deletion) hold.deletion = { ...hold.deletion, former: undefined, suspected: undefined };
}

export function identifyRow({ name, database }: Pick<RecordedLock, "name" | "database">): LockName & { id: string } {
  const lock = { name: bytesOfBinary(name), ...(database === undefined ? {} : { database }) };
  return { id: formatLockId(lock), ...lock };
}
