// Reads what a page shows around its search. The facts, each tab and the consumers are read apart from each other, so
// that a slow schema registry or coordinator delays only its own tab.

import type { Address } from "../../core/address";
import { getOrCreate } from "../../core/collections/group-by";
import { same } from "../../core/collections/same";
import type { Histogram, HistogramScope } from "../../core/contract/histogram";
import type { PageOffer, PageSummary, TabContent } from "../../core/contract/place-page";
import { type Clock, systemClock } from "../../core/deadline";
import type { Failure } from "../../core/failure";
import { endsPolling } from "../../core/polling";
import { MAX_FOLLOWED } from "../../features/lag/activity/activity";
import type { LagSnapshot } from "../../features/lag/snapshot";
import { selectReaders, type TopicReaders } from "../../features/lag/topic-readers";
import { Monitor } from "../../features/monitor";
import type { Subscription } from "../../features/subscription";
import type { LagService } from "../monitors/lag-service";
import { chooseInterval } from "../monitors/trouble-board";
import type { Sessions } from "../sessions";
import { WriteRate } from "./write-rate";

/** The IDs of the tabs that no system declares. */
export const SEARCH_TAB = "search";
export const CONSUMERS_TAB = "consumers";

export const POLL_MS = 5_000;

/** The last good result of one part of a page, and the failure of a later read. */
export interface PagePart<T> {
  readonly snapshot?: T & { readonly takenAt: number };
  readonly failure?: Failure;
}

export interface HistogramState extends PagePart<Histogram> {
  /**
   * The histogram is "unasked" while it waits for a request, as in production. While it is "reading", any snapshot
   * belongs to the previous scope.
   */
  readonly status: "unasked" | "reading" | "read";
}

export interface PageState {
  /** True if the page polls. Otherwise it is read only on request, and has to say how old it is. */
  readonly isFollowing: boolean;
  /** The facts of the heading, with the `rate` of writes in items per second. */
  readonly summary: PagePart<PageSummary & { readonly rate?: number }>;
  readonly consumers: PagePart<TopicReaders>;
  readonly histogram?: HistogramState;
  readonly tabs: ReadonlyMap<string, PagePart<{ readonly content: TabContent | undefined }>>;
}

export interface PageReadingParts {
  readonly sessions: Sessions;
  readonly lag: LagService;
  readonly address: Address;
  readonly offer: PageOffer;
  /** Whether the page may poll unasked, which it usually may not in production. */
  mayPoll(): boolean;
  isProduction(address: Address): boolean;
  lagIntervalMs(): number;
  changed(): void;
  readonly clock?: Clock;
}

type Timed<T> = NonNullable<PagePart<T>["snapshot"]>;

/**
 * Reads the facts, histogram and tabs of one page. It polls only while its connection is open, so a restored page
 * connects to nothing.
 */
export class PageReading {
  /** The ID of the selected tab, or undefined while the page is hidden. */
  private tab: string | undefined;
  /** Whether the first groups in sight have had a read of their own. Later ones wait for the next poll. */
  private hasReadMembers = false;
  private hasAskedAssignments = false;
  private hasOpenRecord = false;
  private summary: Subscription<NonNullable<PageState["summary"]["snapshot"]>> | undefined;
  private lag: Subscription<LagSnapshot> | undefined;
  private scope: HistogramScope | undefined;
  private histogram: Subscription<Timed<Histogram>> | undefined;
  /**
   * The histogram of the previous scope. It stays on screen until the next scope has been read, so that the chart keeps
   * its place and the focus.
   */
  private previousHistogram: Timed<Histogram> | undefined;
  private isHistogramRequested = false;
  private readonly tabs = new Map<string, Subscription<Timed<{ readonly content: TabContent | undefined }>>>();
  private readonly readers = new WeakMap<LagSnapshot, TopicReaders>();
  private rate = new WriteRate();
  private readonly clock: Clock;
  private readonly stopListening: () => void;

  constructor(private readonly parts: PageReadingParts) {
    this.clock = parts.clock ?? systemClock;
    this.stopListening = parts.sessions.onDidChangeState((connection) => {
      if (connection !== parts.sessions.connection(parts.address)) return;
      this.update();
      if (this.isConnected) this.resume();
    });
  }

  get state(): PageState {
    return {
      isFollowing: this.isConnected && this.parts.mayPoll(),
      summary: this.summary?.state ?? {},
      consumers: this.getConsumers(),
      histogram: this.getHistogram(),
      tabs: new Map([...this.tabs].map(([id, { state }]) => [id, state])),
    };
  }

  /** Selects the tab to read. Pass undefined when the page is hidden, so that nothing is read for it. */
  show(tab: string | undefined): void {
    const before = this.tab;
    this.tab = tab;
    if (tab !== undefined && tab !== before) {
      this.hasReadMembers = false;
      const isReturning = before === undefined;
      if (isReturning && this.isConnected) this.summary?.read();
      if (!isReturning || this.isConnected) this.tabs.get(tab)?.read();
      this.open(tab);
    }
    this.update();
    if (tab === CONSUMERS_TAB && tab !== before && this.getConsumers().snapshot?.areAll === false) this.lag?.read();
  }

  /** While the details of a record are open, its groups are read as often as on their own tab. */
  showRecord(isOpen: boolean): void {
    if (isOpen === this.hasOpenRecord) return;
    this.hasOpenRecord = isOpen;
    this.update();
    if (isOpen && this.state.isFollowing) this.lag?.read();
  }

  /** Sets the scope of the histogram. Pass undefined if the search has no histogram. */
  setScope(scope: HistogramScope | undefined): void {
    if (!this.parts.offer.hasHistogram || same(scope, this.scope)) return;
    this.scope = scope;
    this.previousHistogram = this.getHistogram()?.snapshot;
    this.histogram?.dispose();
    this.histogram = undefined;
    this.update();
  }

  /** Reads the histogram, also in production. The request lasts until the page is closed. */
  requestHistogram(): void {
    this.isHistogramRequested = true;
    this.histogram?.read();
    this.update();
    this.parts.changed();
  }

  /**
   * Passes the visible groups to the lag monitor. Members and record times cost further requests, so they are read only
   * for visible groups.
   */
  setVisibleRows(ids: readonly string[]): void {
    if (this.tab !== CONSUMERS_TAB) return;
    this.lag?.setVisibleRows(ids);
    if (this.hasReadMembers || !this.getConsumers().snapshot?.groups.some(({ sample }) => ids.includes(sample.id)))
      return;
    this.hasReadMembers = true;
    this.lag?.read();
  }

  /** Reads what is shown, at the user's request or after an edit. */
  refresh(): void {
    if (this.tab === undefined) return;
    this.summary?.refresh();
    for (const { id, isOptional } of this.parts.offer.tabs)
      if (isOptional || id === this.tab) this.tabs.get(id)?.refresh();
    if (this.tab === CONSUMERS_TAB) this.lag?.refresh();
    if (this.tab === SEARCH_TAB) this.histogram?.refresh();
  }

  /** Reads the parts again that have failed while the server was away. */
  recover(): void {
    for (const part of [this.summary, this.histogram, ...this.tabs.values()]) if (part?.state.failure) part.read();
  }

  /** Forgets all that was read, because the place was created again. */
  startAfresh(): void {
    for (const part of [this.summary, this.histogram, ...this.tabs.values()]) part?.dispose();
    this.summary = undefined;
    this.histogram = undefined;
    this.previousHistogram = undefined;
    this.tabs.clear();
    this.rate = new WriteRate();
    if (this.tab !== undefined) this.open(this.tab);
    this.update();
    this.parts.changed();
  }

  dispose(): void {
    this.tab = undefined;
    this.stopListening();
    for (const part of [this.summary, this.histogram, this.lag, ...this.tabs.values()]) part?.dispose();
  }

  private get isConnected(): boolean {
    const { sessions, address } = this.parts;
    const connection = sessions.connection(address);
    return connection !== undefined && sessions.state(connection).state === "connected";
  }

  private get mayReadHistogram(): boolean {
    return this.isHistogramRequested || !this.parts.isProduction(this.parts.address);
  }

  private getHistogram(): HistogramState | undefined {
    if (!this.scope || !(this.histogram || this.isConnected)) return undefined;
    if (!this.mayReadHistogram) return { status: "unasked" };
    const { snapshot, failure } = this.histogram?.state ?? {};
    if (snapshot || failure) return { status: "read", snapshot, failure };
    return { status: "reading", snapshot: this.previousHistogram };
  }

  /** Starts, pauses and resumes the polls. */
  private update(): void {
    const { sessions, offer, lag, address, mayPoll, lagIntervalMs } = this.parts;
    const isActive = this.tab !== undefined && this.isConnected;
    const polls = isActive && mayPoll();
    if (isActive) this.summary ??= this.start((signal) => this.readSummary(signal));
    this.summary?.set({ paused: !polls });
    const scope = isActive && this.tab === SEARCH_TAB && this.mayReadHistogram ? this.scope : undefined;
    if (scope) this.histogram ??= this.start((signal) => sessions.readHistogram(address, scope, signal));
    this.histogram?.set({ paused: !polls || !scope });
    for (const { id, isOptional } of offer.tabs) {
      if (isActive && isOptional) this.open(id);
      this.tabs.get(id)?.set({ paused: !polls || id !== this.tab });
    }
    if (polls && offer.consumers) this.open(CONSUMERS_TAB);
    // The count on the tab shares the slow poll of the sidebar. The open tab counts as a panel, also in production.
    this.lag?.set(
      this.tab === CONSUMERS_TAB || (polls && this.hasOpenRecord)
        ? { paused: false, intervalMs: lagIntervalMs() }
        : { paused: !polls, intervalMs: chooseInterval(lag.monitor(address).lastReadMs) },
    );
    if (this.tab !== CONSUMERS_TAB) this.lag?.setVisibleRows([]);
  }

  /** Reads the parts again that a failure has stopped, since the connection works again. */
  private resume(): void {
    for (const part of [this.summary, this.histogram, ...this.tabs.values()])
      if (endsPolling(part?.state.failure)) part?.refresh();
  }

  /** The time of a commit is known only for a group that the monitor follows. */
  private followReaders(): void {
    const { lag, address } = this.parts;
    const groups = (this.hasOpenRecord && this.tab === SEARCH_TAB && this.getConsumers().snapshot?.groups) || [];
    if (groups.length <= MAX_FOLLOWED / 2) for (const { sample } of groups) lag.monitor(address).follow(sample.id);
  }

  /** The sidebar's snapshot lacks the assignments, so the count on the tab would be a bound until the next poll. */
  private completeReaders(): void {
    if (this.hasAskedAssignments || this.tab === undefined || this.tab === CONSUMERS_TAB) return;
    const { snapshot } = this.getConsumers();
    if (!snapshot) return;
    this.hasAskedAssignments = true;
    if (!snapshot.areAll) this.lag?.read();
  }

  /** Begins to read a tab, unless that was done before. */
  private open(tab: string): void {
    const { sessions, lag, address, changed } = this.parts;
    if (tab === CONSUMERS_TAB)
      this.lag ??= lag.subscribe(address, {
        intervalMs: chooseInterval(lag.monitor(address).lastReadMs),
        listener: () => {
          this.followReaders();
          this.completeReaders();
          changed();
        },
        isSummary: true,
        needsAssignments: true,
      });
    else if (tab !== SEARCH_TAB)
      getOrCreate(this.tabs, tab, () =>
        this.start(async (signal) => ({ content: await sessions.readPageTab(address, tab, signal) })),
      );
  }

  /** Starts a paused subscription, which reads once now and polls when it is resumed. */
  private start<T>(read: (signal: AbortSignal) => Promise<T>): Subscription<Timed<T>> {
    const { clock } = this;
    const monitor = new Monitor<Timed<T>>({
      clock,
      async read(signal) {
        // Subscribing begins a read, which the pause below cancels before it has sent anything.
        await Promise.resolve();
        signal.throwIfAborted();
        return { ...(await read(signal)), takenAt: clock.now() };
      },
    });
    const subscription = monitor.subscribe({ intervalMs: POLL_MS, listener: this.parts.changed });
    subscription.set({ paused: true });
    subscription.read();
    return subscription;
  }

  private async readSummary(signal: AbortSignal) {
    const summary = await this.parts.sessions.readPageSummary(this.parts.address, signal);
    return {
      ...summary,
      rate: summary.written === undefined ? undefined : this.rate.add(this.clock.now(), summary.written),
    };
  }

  private getConsumers(): PageState["consumers"] {
    const { lag, address, offer } = this.parts;
    const { topic } = lag.target(address);
    if (!offer.consumers || topic === undefined) return {};
    const { snapshot: last, failure } = this.lag?.state ?? {};
    // The monitor's last snapshot may be hours old, so it is shown only below a failure, which names its time.
    const all = lag.current(address) ?? (failure && last);
    return { snapshot: all && getOrCreate(this.readers, all, () => selectReaders(all, topic)), failure };
  }
}
