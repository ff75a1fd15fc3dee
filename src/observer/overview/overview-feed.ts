import type { Address } from "../../core/address";
import { isRejectedLogin } from "../../core/polling";
import type { MonitorState, SubscribeOptions, Subscription } from "../../features/subscription";
import { ConnectionFeed, type FeedParts } from "./connection-feed";
import type { Pace } from "./paced-subscription";
import type { OverviewSnapshot } from "./snapshot";

/** Monitors that end their reads within this time cause one update of the page. */
const BATCH_MS = 250;

export interface OverviewOptions extends SubscribeOptions<OverviewSnapshot> {
  /** Whether metrics may be read while the page is hidden, so that its charts have no hole. */
  readonly maySampleHidden?: () => boolean;
}

/**
 * Joins the monitors of a profile's connections, or those that the page of one server needs. Each reads at its own
 * pace, so a dead server delays no other.
 */
export class OverviewFeed implements Subscription<OverviewSnapshot> {
  state: MonitorState<OverviewSnapshot> = { status: "waiting" };
  private feeds: readonly ConnectionFeed[] = [];
  private pace: Pace;
  private tab?: string;
  private timer?: NodeJS.Timeout;
  private isDisposed = false;
  private readonly stopListening: () => void;

  /** Nothing is read until `set` is called. @param subject a profile, or one connection */
  constructor(
    private readonly subject: Address,
    private readonly parts: FeedParts,
    private readonly options: OverviewOptions,
  ) {
    this.pace = { intervalMs: options.intervalMs, paused: true, isHidden: true };
    // The board hears of all changes of profiles, sessions and consent. Some of them come from a running update.
    this.stopListening = parts.trouble.onDidChange(() => queueMicrotask(() => this.update()));
  }

  choose({ tab }: { readonly tab?: string }): void {
    if (tab === this.tab) return;
    this.tab = tab;
    for (const feed of this.feeds) feed.selectTab(tab);
    if (this.state.snapshot) this.publish();
  }

  set({ intervalMs = this.pace.intervalMs, paused = this.pace.paused, isHidden = false }: Partial<Pace>): void {
    const wasRunning = !this.pace.paused || this.pace.keepsSampling !== undefined;
    const keepsSampling = isHidden && wasRunning ? this.options.maySampleHidden : undefined;
    this.pace = { intervalMs, paused, isHidden, keepsSampling };
    for (const feed of this.feeds) feed.set(this.pace);
    this.update();
    this.publish();
  }

  /** Every snapshot has all details. */
  setVisibleRows(): void {}

  /** `set` reads what a paused page lacks. */
  read(): void {}

  refresh(): void {
    for (const feed of this.feeds) feed.refresh();
  }

  dispose(): void {
    this.isDisposed = true;
    this.stopListening();
    clearTimeout(this.timer);
    for (const feed of this.feeds) feed.dispose();
  }

  private update(): void {
    if (this.isDisposed) return;
    if (this.pace.isHidden) {
      for (const feed of this.feeds) feed.set(this.pace);
      return;
    }
    const { subject, parts, feeds: before } = this;
    const checks = subject.connection ? [] : (["lag", "locks"] as const);
    this.feeds = parts.pool
      .connections()
      .filter(({ profile, name }) => profile.id === subject.profile && name === (subject.connection || name))
      .map(
        (connection) =>
          before.find((feed) => feed.connection === connection) ??
          new ConnectionFeed(connection, parts, checks, this.pace, () => this.publishSoon()),
      );
    for (const feed of this.feeds) {
      feed.selectTab(this.tab);
      feed.update();
    }
    for (const feed of before.filter((one) => !this.feeds.includes(one))) {
      feed.dispose();
      this.publishSoon();
    }
  }

  private publishSoon(): void {
    if (!this.isDisposed) this.timer ??= setTimeout(() => this.publish(), BATCH_MS);
  }

  private publish(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    const { paused: isPaused } = this.pace;
    const connections = this.feeds.map(({ overview }) => overview);
    const { failure, snapshot: table } = connections[0]?.table ?? {};
    // A card does not say that its connection is no longer read.
    const rejections = connections.map(({ health }) => health?.failure).filter(isRejectedLogin);
    const hasFailed = failure || (rejections.length > 0 && rejections.length === connections.length);
    const status = isPaused ? "paused" : hasFailed ? "failed" : table?.isCostly ? "done" : "live";
    this.state = { status, failure: failure ?? rejections[0], snapshot: { connections, isPaused } };
    this.options.listener(this.state);
  }
}
