import { connectionAddress } from "../core/address";
import { getOrCreate } from "../core/collections/group-by";
import type { Connection } from "../core/contract/system";
import { type Clock, systemClock } from "../core/deadline";
import { choosePause, type PollPace } from "../core/polling";
import { type ConnectionState, getOutage } from "./connection-state";
import { isWorthRetrying } from "./outage";
import type { SessionPool } from "./session-pool";

/** A server on this machine is tried this often, since its developer may start it at any moment. */
const LOCAL_RETRY_MS = 3_000;
/** Other servers are tried after pauses that double, from this one up to the poller's longest. */
const REMOTE_PACE: PollPace = { intervalMs: 5_000, restFactor: 0 };
/** The pauses start over once a connection has worked for this long. One that fails again sooner is tried ever more rarely. */
const STABLE_MS = 60_000;

/** The attempts to reach one connection's server. */
interface Attempts {
  count: number;
  /** When the last attempt ended, or else when the first failure was seen. */
  endedAt: number;
  /** Since when the server has responded again. */
  connectedAt?: number;
  isRunning: boolean;
}

/** Whether a view shows something of a connection. */
export type Viewer = (connection: Connection) => boolean;

/**
 * Tries failed connections again while a view shows them. It never makes the first attempt, and leaves a rejected login
 * to the user. Views learn of a success from the pool's event "returned".
 */
export class Reconnector {
  private readonly viewers = new Set<Viewer>();
  private readonly attempts = new WeakMap<Connection, Attempts>();
  private readonly closing = new AbortController();
  private cancelTimer?: () => void;

  constructor(
    private readonly pool: SessionPool,
    private readonly clock: Clock = systemClock,
    private readonly onRetry?: (connection: Connection) => void,
  ) {
    pool.onDidChange(() => this.update());
  }

  /** Adds a view, and returns a function that removes it. Call `update` when it becomes visible. */
  addViewer(viewer: Viewer): () => void {
    this.viewers.add(viewer);
    this.update();
    return () => {
      this.viewers.delete(viewer);
      this.update();
    };
  }

  /** Plans the next attempt. */
  update(): void {
    this.cancelTimer?.();
    if (this.closing.signal.aborted) return;
    const planned = this.pool.connections().flatMap((connection) => {
      const at = this.plan(connection);
      return at === undefined ? [] : { connection, at };
    });
    const [next] = planned.sort((one, other) => one.at - other.at);
    if (next)
      this.cancelTimer = this.clock.after(
        Math.max(0, next.at - this.clock.now()),
        () => void this.retry(next.connection),
      );
  }

  dispose(): void {
    this.closing.abort();
    this.cancelTimer?.();
  }

  /** Returns the time of a connection's next attempt, if it needs one. */
  private plan(connection: Connection): number | undefined {
    const state = this.pool.state(connection);
    const now = this.clock.now();
    const earlier = this.attempts.get(connection);
    if (earlier && state.state === "connected") earlier.connectedAt ??= now;
    if (state.state !== "failed" || !isWorthRetrying(state.failure)) return undefined;
    if (now - (earlier?.connectedAt ?? now) > STABLE_MS) this.attempts.delete(connection);
    const attempts = getOrCreate(
      this.attempts,
      connection,
      (): Attempts => ({ count: 0, endedAt: now, isRunning: false }),
    );
    attempts.connectedAt = undefined;
    if (attempts.isRunning || !this.isShown(connection)) return undefined;
    return Math.min(attempts.endedAt, now) + chooseRetryPause(connection, state, attempts.count);
  }

  private isShown(connection: Connection): boolean {
    return [...this.viewers].some((shows) => shows(connection));
  }

  private async retry(connection: Connection): Promise<void> {
    const attempts = this.attempts.get(connection);
    const address = connectionAddress(connection);
    // Since the attempt was planned, the settings may have changed, or a view may have been closed.
    if (attempts && this.pool.connection(address) === connection && this.isShown(connection)) {
      attempts.isRunning = true;
      this.onRetry?.(connection);
      attempts.count = isRetriedOften(connection, this.pool.state(connection)) ? 0 : attempts.count + 1;
      this.update();
      // The connection's state has the outcome.
      await this.pool.check(address, this.closing.signal).catch(() => {});
      attempts.isRunning = false;
      attempts.endedAt = this.clock.now();
    }
    this.update();
  }
}

/** The milliseconds until the next attempt, after so many earlier ones. */
function chooseRetryPause(connection: Connection, state: ConnectionState, attempts: number): number {
  if (isRetriedOften(connection, state)) return LOCAL_RETRY_MS;
  // The first attempt after a failed request finds out whether the server is away at all.
  if (!getOutage(state) && attempts === 0) return 0;
  return choosePause(REMOTE_PACE, 0, attempts);
}

/** Whether the server is on this machine, and the login runs no program for its secret. That may ask the user. */
function isRetriedOften({ values }: Connection, state: ConnectionState): boolean {
  const outage = getOutage(state);
  return (
    outage !== undefined && outage.kind !== "remote" && !Object.keys(values).some((name) => name.endsWith("Command"))
  );
}
