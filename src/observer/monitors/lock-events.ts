import { connectionKey } from "../../connections/session-pool";
import type { Address } from "../../core/address";
import { Listeners } from "../../core/collections/listeners";
import type { LockName } from "../../core/contract/locks";
import type { LockStatus } from "../../features/locks/snapshot";
import { type LockService, lockKey } from "./lock-service";

interface Listening {
  readonly connection: Address;
  readonly lock: LockName;
  state: "waiting" | "live";
  /** The controller that ends the subscription. It is absent while the connection is not monitored. */
  subscription?: AbortController;
}

/**
 * Subscriptions to the servers' events about single locks, started by the user. They are interrupted while the
 * connection is not monitored.
 */
export class LockEvents {
  private readonly wanted = new Map<string, Listening>();
  private readonly listeners = new Listeners();
  /** Adds a listener for changes of the subscriptions, and returns a function that removes it. */
  readonly onDidChange = this.listeners.add;
  private readonly stopFollowing: () => void;

  constructor(
    private readonly service: LockService,
    private readonly report: (error: unknown) => void,
  ) {
    this.stopFollowing = service.onDidChange((connection) => this.looked(connection));
  }

  /** Whether the connection's system supports events. It is false before the first read. */
  canListen(connection: Address): boolean {
    return this.service.source(connection)?.listen !== undefined;
  }

  of(connection: Address, { id }: LockStatus): "waiting" | "live" | undefined {
    return this.wanted.get(lockKey(connection, id))?.state;
  }

  /**
   * Subscribes to the events of a lock. Rejects with a `Failure` if the servers do not send events. Their settings are
   * never changed.
   */
  async listen(connection: Address, { id, name, database }: LockStatus): Promise<void> {
    const key = lockKey(connection, id);
    if (this.wanted.has(key)) return;
    const listening: Listening = { connection, lock: { name, database }, state: "waiting" };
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
    const { connection, lock } = listening;
    const subscription = new AbortController();
    listening.subscription = subscription;
    listening.state = "waiting";
    try {
      // The subscription lasts longer than this call.
      await this.service.run(connection, subscription.signal, async (source) =>
        source.listen?.(lock, (notice) => this.service.monitor(connection).notice(notice), subscription.signal),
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
