import type { Memento } from "vscode";
import { connectionKey } from "../../../connections/session-pool";
import { type StoredWatch, upgradeWatchId } from "../../../connections/stored";
import { type Address, formatAddress, parseAddress, root } from "../../../core/address";
import { Listeners } from "../../../core/collections/listeners";
import type { Failure } from "../../../core/failure";
import { endsPolling } from "../../../core/polling";
import { joinSentences, type Text, text } from "../../../core/text";
import type { MonitorState, SubscribeOptions, Subscription } from "../../../features/subscription";

/** A row that the user wants to be notified about: a consumer group or a lock. */
export interface Watch<T> {
  readonly connection: Address;
  /** the id of the row */
  readonly id: string;
  /** the state of the last notification */
  readonly told?: T;
}

export interface WatchKind<R, T> {
  /** Called when a watch begins: after the command, and whenever the window starts. */
  begin?(watch: Watch<T>): void;
  /** Checks a state from the workspace's storage, which another version may have written. */
  readTold(value: unknown): T | undefined;
  /** The state to remember for a row, and the notification, if any; undefined if nothing has changed. */
  noticeOf(told: T | undefined, row: R): { readonly told: T; readonly message?: WatchMessage } | undefined;
}

export interface WatchMessage {
  readonly text: Text;
  readonly isWarning: boolean;
}

interface WatchParts<S, R, T> {
  /** the key in the workspace's storage */
  readonly key: string;
  readonly kind: WatchKind<R, T>;
  readonly memento: Memento;
  intervalMs(): number;
  subscribe(connection: Address, options: SubscribeOptions<S>): Subscription<S>;
  rowsOf(snapshot: S): ReadonlyMap<string, R>;
  notify(watch: Watch<T>, message: WatchMessage): void;
}

/** The rows that the user of a workspace watches. They are refreshed slowly in the background. */
export class Watches<S extends { readonly takenAt: number }, R, T> {
  private watches: readonly Watch<T>[];
  /** The keys of the connections whose watches have stopped, and have said so. */
  private readonly stopped = new Set<string>();
  private readonly subscriptions = new Map<string, Subscription<S>>();
  private readonly listeners = new Listeners();
  /** Returns a function that removes the listener. */
  readonly onDidChange = this.listeners.add;

  constructor(private readonly parts: WatchParts<S, R, T>) {
    this.watches = this.read(parts.memento.get<unknown>(parts.key));
    for (const watch of this.watches) parts.kind.begin?.(watch);
    this.subscribe();
  }

  get all(): readonly Watch<T>[] {
    return this.watches;
  }

  isWatched(connection: Address, id: string): boolean {
    return this.watches.some(
      (watch) => watch.id === id && connectionKey(watch.connection) === connectionKey(connection),
    );
  }

  async watch({ profile, connection }: Address, id: string): Promise<void> {
    const watch = { connection: root(profile, connection), id };
    if (this.isWatched(watch.connection, id)) return;
    this.parts.kind.begin?.(watch);
    await this.keep([...this.watches, watch]);
  }

  async stop(connection: Address, id: string): Promise<void> {
    await this.keep(
      this.watches.filter((watch) => watch.id !== id || connectionKey(watch.connection) !== connectionKey(connection)),
    );
  }

  /** The setting has changed. */
  setInterval(): void {
    for (const subscription of this.subscriptions.values()) subscription.set({ intervalMs: this.parts.intervalMs() });
  }

  dispose(): void {
    this.listeners.clear();
    for (const subscription of this.subscriptions.values()) subscription.dispose();
    this.subscriptions.clear();
  }

  private async keep(watches: readonly Watch<T>[]): Promise<void> {
    this.watches = watches;
    this.subscribe();
    this.listeners.fire();
    await this.save();
  }

  private async save(): Promise<void> {
    const plain = this.watches.map(
      ({ connection, id, told }): StoredWatch => ({
        connection: formatAddress(connection),
        id,
        ...(told === undefined ? {} : { told }),
      }),
    );
    await this.parts.memento.update(this.parts.key, plain.length ? plain : undefined);
  }

  /** Subscribes to each connection that has watches. */
  private subscribe(): void {
    const byConnection = Map.groupBy(this.watches, (watch) => connectionKey(watch.connection));
    for (const [key, subscription] of this.subscriptions) {
      if (byConnection.has(key)) continue;
      this.subscriptions.delete(key);
      this.stopped.delete(key);
      subscription.dispose();
    }
    for (const [key, watches] of byConnection) {
      const [first] = watches;
      if (!first) continue;
      const listener = (state: MonitorState<S>) => this.stateChanged(key, state);
      const options = { intervalMs: this.parts.intervalMs(), listener, background: true };
      const subscription = this.subscriptions.get(key) ?? this.parts.subscribe(first.connection, options);
      this.subscriptions.set(key, subscription);
      subscription.setVisibleRows(watches.map((watch) => watch.id));
    }
  }

  /** A watch has no page that could say that it has stopped, and its silence would pass for good news. */
  private tellStop(key: string, failure: Failure | undefined): void {
    if (!failure) this.stopped.delete(key);
    if (!failure || !endsPolling(failure) || this.stopped.has(key)) return;
    this.stopped.add(key);
    const watch = this.watches.find(({ connection }) => connectionKey(connection) === key);
    if (!watch) return;
    const { profile, connection } = watch.connection;
    const paused = text("The watches on {0} are paused.", `${profile} › ${connection}`);
    const sentences = [paused, failure.what, ...(failure.fix ? [failure.fix] : [])];
    this.parts.notify(watch, { text: sentences.reduce(joinSentences), isWarning: true });
  }

  private stateChanged(key: string, { status, snapshot, failure }: MonitorState<S>): void {
    this.tellStop(key, failure);
    if (!snapshot || (status !== "live" && status !== "backingOff")) return;
    // The first snapshot may be old, from before the subscription.
    if (Date.now() - snapshot.takenAt > 2 * this.parts.intervalMs()) return;
    const rows = this.parts.rowsOf(snapshot);
    let changed = false;
    this.watches = this.watches.map((watch) => {
      const row = rows.get(watch.id);
      if (!row || connectionKey(watch.connection) !== key) return watch;
      const notice = this.parts.kind.noticeOf(watch.told, row);
      if (!notice) return watch;
      changed = true;
      if (notice.message) this.parts.notify(watch, notice.message);
      return { ...watch, told: notice.told };
    });
    if (changed) void Promise.resolve(this.save()).catch(() => {});
  }

  /** Reads the stored watches, which another version or program may have written. */
  private read(value: unknown): Watch<T>[] {
    if (!Array.isArray(value)) return [];
    const watches = value.flatMap((entry: unknown) => {
      if (typeof entry !== "object" || entry === null || !("connection" in entry) || !("id" in entry)) return [];
      const { connection, id } = entry;
      const address = typeof connection === "string" ? parseAddress(connection) : undefined;
      if (!address || typeof id !== "string") return [];
      const told = "told" in entry ? this.parts.kind.readTold(entry.told) : undefined;
      return [{ connection: address, id: upgradeWatchId(this.parts.key, id), ...(told === undefined ? {} : { told }) }];
    });
    // A lock can be stored under both its old and its new id. The later entry has the newer state.
    return [...new Map(watches.map((watch) => [`${formatAddress(watch.connection)} ${watch.id}`, watch])).values()];
  }
}
