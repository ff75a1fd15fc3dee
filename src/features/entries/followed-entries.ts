import type { EntryPage, EntryRequest } from "../../core/contract/entries";
import type { Clock } from "../../core/deadline";
import type { Failure } from "../../core/failure";
import { choosePause, endsPolling, explainStop, isRejectedLogin } from "../../core/polling";
import type { MonitorState, SubscribeOptions, Subscription } from "../subscription";
import { type EntriesSnapshot, EntryList } from "./entry-list";

/** Why a page does not follow the server. A request overrides the last three. */
export type FollowObstacle = "stopped" | "trace" | "setting" | "size";

export interface FollowedSnapshot extends EntriesSnapshot {
  /** Absent: it follows. */
  readonly obstacle?: FollowObstacle;
}

export interface FollowHost {
  readonly clock: Clock;
  readPage(request: EntryRequest, signal: AbortSignal): Promise<EntryPage>;
  /** Asked before each poll, since consent and settings may change at any time. */
  findObstacle(snapshot: EntriesSnapshot): FollowObstacle | undefined;
  /** See `Sessions.findPollStop`. */
  findPollStop(): Failure | undefined;
}

/** The pause after a poll is at least this many times as long as the poll, which bounds the load of a large search. */
const REST_FACTOR = 5;

/** Reads the rows of a collection again while they are visible, and that is allowed or was requested. */
export class FollowedEntries implements Subscription<FollowedSnapshot> {
  readonly list: EntryList;
  state: MonitorState<FollowedSnapshot> = { status: "waiting" };
  private intervalMs: number;
  private paused = true;
  private isRequested = false;
  /** The number of polls in a row that have failed. */
  private failures = 0;
  private cancelTick: (() => void) | undefined;
  /** What `state.snapshot` was made from. */
  private shown: { readonly snapshot?: EntriesSnapshot; readonly isDue?: boolean } = {};

  constructor(
    private readonly host: FollowHost,
    private readonly options: SubscribeOptions<FollowedSnapshot>,
  ) {
    this.intervalMs = options.intervalMs;
    this.list = new EntryList(host.readPage, () => this.publish());
  }

  /** Follows at the user's request, until the page is closed. */
  follow(): void {
    this.isRequested = true;
    this.list.refresh();
  }

  set({ intervalMs = this.intervalMs, paused = this.paused }: Parameters<Subscription<unknown>["set"]>[0]): void {
    const resumes = this.paused && this.state.snapshot !== undefined;
    this.intervalMs = intervalMs;
    this.paused = paused;
    this.list.set({ paused });
    this.schedule(resumes ? 0 : intervalMs);
    this.publish();
  }

  setVisibleRows(ids: readonly string[]): void {
    this.list.setVisibleRows(ids);
  }

  read(): void {
    this.list.read();
  }

  refresh(): void {
    this.list.refresh();
  }

  recover(): void {
    this.failures = 0;
    this.list.refresh();
    this.schedule(this.intervalMs);
  }

  dispose(): void {
    this.paused = true;
    this.cancelTick?.();
    this.list.dispose();
  }

  private schedule(ms: number): void {
    this.cancelTick?.();
    if (!this.paused) this.cancelTick = this.host.clock.after(ms, () => void this.tick());
  }

  private async tick(): Promise<void> {
    const { clock } = this.host;
    const start = clock.now();
    const polls = !this.findObstacle();
    if (polls) await this.list.poll();
    else if (this.isOutdated) this.publish();
    const { failure } = this.list.state;
    this.failures = polls && failure && failure.code !== "notFound" && !this.findStop() ? this.failures + 1 : 0;
    const pace = { intervalMs: this.intervalMs, restFactor: REST_FACTOR };
    this.schedule(choosePause(pace, clock.now() - start, this.failures));
  }

  /** A rejected login is the connection's, and stops the page only until that has logged in again. */
  private findStop(): Failure | undefined {
    const { failure } = this.list.state;
    const isOwn = failure && endsPolling(failure) && !isRejectedLogin(failure);
    return this.host.findPollStop() ?? (isOwn ? explainStop(failure) : undefined);
  }

  private findObstacle(): FollowObstacle | undefined {
    const { snapshot } = this.list.state;
    if (!snapshot || this.findStop()) return "stopped";
    const obstacle = this.host.findObstacle(snapshot);
    return this.isRequested && obstacle !== "stopped" ? undefined : obstacle;
  }

  /** Whether the time to live has run out, which the page says even if it may not read again. */
  private get isDue(): boolean {
    const expiresAt = this.list.state.snapshot?.expiresAt;
    return typeof expiresAt === "number" && expiresAt <= this.host.clock.now();
  }

  private get isOutdated(): boolean {
    const { snapshot } = this.list.state;
    if (!snapshot) return false;
    return (
      snapshot !== this.shown.snapshot ||
      this.isDue !== this.shown.isDue ||
      this.findObstacle() !== this.state.snapshot?.obstacle
    );
  }

  private publish(): void {
    const { status, snapshot: read, failure } = this.list.state;
    const obstacle = this.findObstacle();
    const snapshot = read && (this.isOutdated ? { ...read, obstacle } : this.state.snapshot);
    this.shown = { snapshot: read, isDue: this.isDue };
    // A queue vanishes whenever it is empty, so the page says that without an error, and waits for its return.
    const isSettled = status === "done" || (read !== undefined && failure?.code === "notFound");
    const stop = read && (isSettled || status === "failed") ? this.findStop() : undefined;
    if (stop) this.state = { snapshot, status: "failed", failure: stop };
    else if (isSettled) this.state = { snapshot, status: obstacle ? "done" : this.paused ? "paused" : "live" };
    else this.state = { snapshot, status, failure };
    this.options.listener(this.state);
  }
}
