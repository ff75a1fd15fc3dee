import { connectionKey, type SessionPool } from "../../connections/session-pool";
import { type Address, segment } from "../../core/address";
import { indexBy } from "../../core/group-by";
import { Listeners } from "../../core/listeners";
import { text, verbatim } from "../../core/text";
import { LockMonitor } from "../../features/locks/monitor";
import type { LockSnapshot, LockStatus } from "../../features/locks/snapshot";
import { FeatureService } from "./feature-service";

export const locksById = indexBy(
  ({ locks }: LockSnapshot) => locks,
  ({ id }) => id,
);

/** Identifies a lock across connections, for state that is kept outside of the snapshots. */
export const lockKey = (connection: Address, id: string): string => `${connectionKey(connection)} ${id}`;

/** The locks of each connection. */
export class LockService extends FeatureService<"locks", LockSnapshot, LockMonitor> {
  constructor(pool: SessionPool, report: (error: unknown) => void) {
    super({
      feature: "locks",
      pool,
      monitor: (parts) => new LockMonitor(parts),
      unsupported: (name) => text("{0} has no locks to show.", name),
      report,
    });
  }

  /** The lock at an address of the tree, if it has been read. */
  lockAt(address: Address): LockStatus | undefined {
    const snapshot = this.current(address);
    const source = this.source(address);
    const { name, database } = this.target(address);
    if (!snapshot || !source || !name) return undefined;
    const rows = locksById(snapshot);
    const id = segment(name);
    if (database !== source.database) return rows.get(`${database}/${id}`);
    // If the profile keeps its locks on other servers, the tree does not show them.
    const own = source.masters.find(({ isOwn }) => isOwn);
    return own && (rows.get(id) ?? rows.get(`${id}@${own.id}`));
  }

  /** The database in which the connection's locks are, if it is not `database`; otherwise undefined. */
  async otherDatabase(
    connection: Address,
    database: string | undefined,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    const own = await this.run(connection, signal, async (source) => source.database);
    return database === own ? undefined : own;
  }

  lockAddress(connection: Address, { name, database }: LockStatus, signal: AbortSignal): Promise<Address> {
    return this.run(connection, signal, async (source) => source.address(name, database));
  }

  /**
   * A new snapshot, judged with the existing history. At the address of a key, it has only that lock.
   * @param patterns globs of further names to scan for
   */
  async readOnce(address: Address, patterns: readonly string[], signal: AbortSignal): Promise<LockSnapshot> {
    const { name, database: asked } = this.target(address);
    const monitor = this.monitor(address);
    if (!name) {
      const snapshot = await monitor.once(signal, patterns);
      const own = this.source(address)?.database;
      if (asked === undefined || own === undefined || asked === own) return snapshot;
      const why = text("This connection scans for locks in database {0}, not in {1}.", own, asked);
      return { ...snapshot, missing: [...snapshot.missing, { what: verbatim(`db${asked}`), why }] };
    }
    const database = (await this.otherDatabase(address, asked, signal)) === undefined ? undefined : asked;
    monitor.follow(name, "lock", database);
    const snapshot = await monitor.once(signal, patterns);
    const isWanted = (lock: LockStatus) => lock.database === database && Buffer.compare(lock.name, name) === 0;
    return { ...snapshot, locks: snapshot.locks.filter(isWanted) };
  }
}

interface Listening {
  readonly connection: Address;
  readonly name: Uint8Array;
  state: "waiting" | "live";
  /** absent while the connection is not monitored */
  subscription?: AbortController;
}

/**
 * Subscriptions to the servers' events about single locks, started by the user. They are interrupted while the
 * connection is not monitored.
 */
export class LockEvents {
  private readonly wanted = new Map<string, Listening>();
  private readonly listeners = new Listeners();
  /** Returns a function that removes the listener. */
  readonly onDidChange = this.listeners.add;
  private readonly stopFollowing: () => void;

  constructor(
    private readonly service: LockService,
    private readonly report: (error: unknown) => void,
  ) {
    this.stopFollowing = service.onDidChange((connection) => this.looked(connection));
  }

  /** Whether the connection's system supports events; undefined before the first read. */
  canListen(connection: Address): boolean {
    return this.service.source(connection)?.listen !== undefined;
  }

  of(connection: Address, { id }: LockStatus): "waiting" | "live" | undefined {
    return this.wanted.get(lockKey(connection, id))?.state;
  }

  /** Rejects with a `Failure` if the servers do not send events. Their settings are never changed. */
  async listen(connection: Address, { id, name }: LockStatus): Promise<void> {
    const key = lockKey(connection, id);
    if (this.wanted.has(key)) return;
    const listening: Listening = { connection, name, state: "waiting" };
    this.wanted.set(key, listening);
    this.listeners.fire();
    try {
      await this.subscribe(listening);
    } catch (error) {
      this.wanted.delete(key);
      this.listeners.fire();
      throw error;
    }
  }

  stop(connection: Address, { id }: LockStatus): void {
    const key = lockKey(connection, id);
    this.wanted.get(key)?.subscription?.abort();
    if (this.wanted.delete(key)) this.listeners.fire();
  }

  dispose(): void {
    this.stopFollowing();
    this.listeners.clear();
    for (const { subscription } of this.wanted.values()) subscription?.abort();
    this.wanted.clear();
  }

  private async subscribe(listening: Listening): Promise<void> {
    const { connection, name } = listening;
    const subscription = new AbortController();
    listening.subscription = subscription;
    listening.state = "waiting";
    try {
      // The subscription lasts longer than this call.
      await this.service.run(connection, subscription.signal, async (source) =>
        source.listen?.([name], (notice) => this.service.monitor(connection).notice(notice), subscription.signal),
      );
      listening.state = "live";
    } catch (error) {
      subscription.abort();
      if (listening.subscription === subscription) delete listening.subscription;
      throw error;
    }
    this.listeners.fire();
  }

  private looked(connection: Address): void {
    const key = connectionKey(connection);
    const isSeen = this.service.current(connection) !== undefined;
    for (const [id, listening] of this.wanted) {
      if (connectionKey(listening.connection) !== key) continue;
      if (!isSeen && listening.subscription) {
        listening.subscription.abort();
        delete listening.subscription;
        listening.state = "waiting";
      } else if (isSeen && !listening.subscription) {
        this.subscribe(listening).catch((error: unknown) => {
          this.wanted.delete(id);
          this.report(error);
          this.listeners.fire();
        });
      }
    }
  }
}
