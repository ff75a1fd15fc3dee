import { connectionKey, type SessionPool } from "../../connections/session-pool";
import type { Address } from "../../core/address";
import { encodeUtf8 } from "../../core/bytes";
import { indexBy } from "../../core/collections/group-by";
import type { LockName } from "../../core/contract/locks";
import type { Scope } from "../../core/contract/search";
import { globber } from "../../core/names/matcher";
import { type Text, text } from "../../core/text";
import { WARN_AFTER } from "../../features/features";
import { formatLockId } from "../../features/locks/identity";
import { LockMonitor } from "../../features/locks/monitor";
import type { LockSnapshot, LockStatus } from "../../features/locks/snapshot";
import type { ObserverHost } from "../host";
import type { Programs } from "../programs/programs";
import { FeatureService } from "./feature-service";
import { HoldMemories, type HoldsHost } from "./hold-memories";
import { LockRecordings } from "./lock-recordings";
import { StoredSightings } from "./stored-sightings";

export const locksById = indexBy(
  ({ locks }: LockSnapshot) => locks,
  ({ id }) => id,
);

/** Identifies a lock across connections, for state that is kept outside of the snapshots. */
export const lockKey = (connection: Address, id: string): string => `${connectionKey(connection)} ${id}`;

const isTaken = ({ state }: LockStatus): boolean => state !== "free" && state !== "notLockShaped";

/** The locks of each connection. */
export class LockService extends FeatureService<"locks", LockSnapshot, LockMonitor> {
  readonly memories: HoldMemories;
  readonly recordings: LockRecordings;
  private readonly sightings: StoredSightings | undefined;

  constructor(
    pool: SessionPool,
    report: (error: unknown) => void,
    host: HoldsHost & Partial<Pick<ObserverHost, "setting" | "historyFolder">> = {},
    programs?: Programs,
  ) {
    const { fallback, min, max } = WARN_AFTER;
    const limits = {
      get warnAfter() {
        return Math.min(max, Math.max(min, host.setting?.("locks", "warnAfter", fallback) ?? fallback)) * 1_000;
      },
    };
    const memories = new HoldMemories(host, report);
    const sightings = host.historyFolder
      ? new StoredSightings({ folder: host.historyFolder, pool, report })
      : undefined;
    super({
      feature: "locks",
      pool,
      monitor: (parts, connection) =>
        new LockMonitor({ ...parts, limits, memory: memories.create(), sightings: sightings?.open(connection) }),
      unsupported: (name) => text("{0} has no locks to show.", name),
      report,
    });
    this.memories = memories;
    this.sightings = sightings;
    this.recordings = new LockRecordings({
      pool,
      programs,
      run: (connection, signal, call) => this.run(connection, signal, call),
    });
  }

  override configured(): void {
    super.configured();
    this.recordings.configured();
  }

  override dispose(): void {
    this.recordings.dispose();
    this.memories.flush();
    this.sightings?.dispose();
    super.dispose();
  }

  /** The lock at an address of the tree, if it has been read. */
  lockAt(address: Address): LockStatus | undefined {
    const snapshot = this.current(address);
    const source = this.source(address);
    const { name, database } = this.target(address);
    if (!snapshot || !source || !name) return undefined;
    const rows = locksById(snapshot);
    const id = formatLockId({ name, database: database === source.database ? undefined : database });
    // If the profile keeps its locks on other servers, the tree does not show them.
    const own = source.masters.find(({ isOwn }) => isOwn);
    return own && (rows.get(id) ?? rows.get(`${id}@${own.id}`));
  }

  /** Returns the `LockName` for a key of the tree. It names a database only if that is not the source's own. */
  async resolveName(address: Address, name: Uint8Array, signal: AbortSignal): Promise<LockName> {
    const { database } = this.target(address);
    const own = await this.run(address, signal, async (source) => source.database);
    return database === own ? { name } : { name, database };
  }

  lockAddress(connection: Address, { name, database }: LockStatus, signal: AbortSignal): Promise<Address> {
    return this.run(connection, signal, async (source) => source.address(name, database));
  }

  /** Why no scan looks at the locks at an address; undefined if one does, or before the first read. */
  explainUnscanned(address: Address): Text | undefined {
    return this.source(address)?.explainUnscanned?.(this.target(address).prefix ?? new Uint8Array());
  }

  /**
   * A new snapshot of the locks at and below an address, judged with the existing history.
   * @param patterns Globs of names that are locks. If there are any, only locks that match one are returned.
   */
  async readOnce(scope: Scope, patterns: readonly string[], signal: AbortSignal): Promise<LockSnapshot> {
    const { address } = scope;
    const { name, prefix, database } = this.target(address);
    const monitor = this.monitor(address);
    const own = name && scope.pattern === undefined ? await this.resolveName(address, name, signal) : undefined;
    const wasFollowed = own && monitor.isFollowed(own);
    if (own) monitor.follow(own.name, "lock", own.database);
    const snapshot = await monitor.once(signal, patterns, prefix, database);
    const inDatabase = snapshot.locks.filter(
      (lock) => database === undefined || (lock.database ?? snapshot.database) === database,
    );
    const isBelow = this.selectBelow(scope);
    const isOwn = (lock: LockStatus): boolean => own !== undefined && Buffer.compare(lock.name, own.name) === 0;
    // What may be a parent of locks is none itself unless it is taken, and must not stay in the panel.
    const mayBeFolder = prefix !== undefined && !inDatabase.some((lock) => isOwn(lock) && isTaken(lock));
    if (own && mayBeFolder && !wasFollowed) monitor.unfollow(own.name, own.database);
    const isFolder = mayBeFolder && inDatabase.some(isBelow);
    return { ...snapshot, locks: inDatabase.filter((lock) => isBelow(lock) || (isOwn(lock) && !isFolder)) };
  }

  /**
   * Creates a function that tells whether a lock is at or below an address, and matches one of the patterns if there
   * are any. Call it after a read.
   */
  createSelector(scope: Scope, patterns: readonly string[]): (lock: LockName) => boolean {
    const { name, database } = this.target(scope.address);
    const own = this.source(scope.address)?.database;
    const isBelow = this.selectBelow(scope);
    const globs = patterns.map((pattern) => globber(encodeUtf8(pattern)));
    return (lock) =>
      (database === undefined || (lock.database ?? own) === database) &&
      (isBelow(lock) || (name !== undefined && Buffer.compare(lock.name, name) === 0)) &&
      (!globs.length || globs.some((matches) => matches(lock.name)));
  }

  private selectBelow({ address, keys, paths }: Scope): (lock: LockName) => boolean {
    const { name, prefix } = this.target(address);
    const start = Buffer.from(prefix ?? []);
    return ({ name: bytes }) => {
      if ((name && !prefix) || !start.equals(bytes.subarray(0, start.length)) || keys?.(bytes) === false) return false;
      return paths?.(Buffer.from(bytes.subarray(start.length)).toString().split("/").filter(Boolean), false) ?? true;
    };
  }
}
