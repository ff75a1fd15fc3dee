import { type Address, containsAddress } from "../../../../../core/address";
import type { Answers } from "../../../../../core/contract/edit";
import type { PageSummary } from "../../../../../core/contract/place-page";
import { systemClock } from "../../../../../core/deadline";
import { Failure, hasCode } from "../../../../../core/failure";
import { text } from "../../../../../core/text";
import type { MonitorState } from "../../../../../features/subscription";
import {
  CONSUMERS_TAB,
  PageReading,
  type PageReadingParts,
  type PageState,
  SEARCH_TAB,
} from "../../../../../observer/pages/page-reading";
import type { Choices } from "../../../../../webview/panel/protocol/messages";
import { type Query, type SearchChoices, WHOLE_HISTOGRAM } from "../../../../../webview/panel/protocol/search";
import type { InitialChoices, PanelSubscription } from "../../../frame/kind";
import type { FieldsHost } from "../fields/fields-search";
import type { EndWait } from "../reading/match-notifier";
import type { Pausing } from "../reading/panel-search";
import type { PlacesSnapshot } from "../reading/snapshot";
import { findScope } from "./page-histogram";

/** What a page needs of the editor. */
export interface PageHost
  extends FieldsHost,
    Pick<PageReadingParts, "lag" | "lagIntervalMs" | "isProduction" | "clock"> {
  /** Calls the listener when records were sent again, which their rows show. Returns a function that removes it. */
  onDidSend?(listener: () => void): () => void;
  /** Called when a hidden page begins to wait for a new match. */
  beginWait?(address: Address, query: Query): EndWait;
  /** Gets each new state of a page. */
  onDidRead?(address: Address, state: MonitorState<PageSnapshot>): void;
  mayPoll(address: Address): boolean;
  runEdit(id: string, target: Address, answers: Answers): Promise<void>;
  showLag(group: Address): Promise<void>;
  /** Selects the first tab of the page at an address, with another range. */
  showRange(address: Address, range: Partial<SearchChoices>): void;
  /** Calls the listener after an edit at or below an address. Returns a function that removes it. */
  onDidEdit(address: Address, listener: () => void): () => void;
}

/** A search with the page around it. Before its first step has ended, it has no places. */
export interface PageSnapshot extends PlacesSnapshot {
  readonly page?: PageState;
}

/** Selects the search of a page. The filter of another tab would narrow its rows without a box that shows it. */
export const FIRST_TAB: InitialChoices = { tab: SEARCH_TAB, filter: "" };

const NOTHING_FOUND: PlacesSnapshot = { takenAt: 0, hits: [], places: [], hidden: 0 };

/** Milliseconds from the first step of the search to the requests for facts, in which its rows are drawn. */
export const FACTS_DELAY_MS = 100;

interface PageSearchParts extends Omit<PageReadingParts, "changed"> {
  resolveTab(chosen: string | undefined): string;
  createSearch(listener: () => void): PanelSubscription<PlacesSnapshot>;
  listener(state: MonitorState<PageSnapshot>): void;
  onDispose?(): void;
}

/** The subscription of a page. Its search keeps its rows behind another tab, as it does in a hidden panel. */
export class PageSearch implements PanelSubscription<PageSnapshot> {
  state: MonitorState<PageSnapshot> = { status: "waiting" };
  private readonly inner: PanelSubscription<PlacesSnapshot>;
  private readonly reading: PageReading;
  private tab = SEARCH_TAB;
  private paused = false;
  private isHidden = false;
  private isLive = false;
  /** False while the facts wait for the first rows. */
  private mayRead = false;
  private cancelDelay: (() => void) | undefined;
  private lastFacts: PageSummary | undefined;
  /** True from a wipe of the cluster until the place exists again. */
  private isInNewCluster = false;
  private isPublishing = false;
  private isDisposed = false;

  constructor(private readonly parts: PageSearchParts) {
    this.reading = new PageReading({
      ...parts,
      // Whoever follows the records has asked for polling.
      mayPoll: () => (this.isLive && !this.paused) || parts.mayPoll(),
      changed: () => this.publishSoon(),
    });
    this.inner = parts.createSearch(() => {
      this.cancelDelay ??= (parts.clock ?? systemClock).after(FACTS_DELAY_MS, () => {
        this.mayRead = true;
        this.updateReading();
      });
      this.reading.setScope(findScope(parts.address, this.inner.state.snapshot));
      if (this.tab === SEARCH_TAB) this.publish();
    });
  }

  search(query: Query, isRestored: boolean): void {
    this.isLive = query.live;
    this.inner.search?.(query, isRestored);
    if (this.tab !== SEARCH_TAB) this.updateSearch();
    if (!isRestored) this.reading.refresh();
    this.updateReading();
  }

  more(place: string, isAlways?: boolean): void {
    if (place === WHOLE_HISTOGRAM) this.reading.requestHistogram();
    else this.inner.more?.(place, isAlways);
  }

  choose(choices: Choices): void {
    this.inner.choose?.(choices);
    const tab = this.parts.resolveTab(choices.tab);
    this.reading.showRecord(tab === SEARCH_TAB && choices.open !== undefined);
    if (tab === this.tab) return;
    this.tab = tab;
    this.mayRead = true;
    this.updateSearch();
    this.updateReading();
    this.publish();
  }

  set({ paused = this.paused, isHidden = false }: Pausing): void {
    this.paused = paused;
    this.isHidden = isHidden;
    this.updateSearch();
    this.updateReading();
  }

  setVisibleRows(ids: readonly string[]): void {
    this.reading.setVisibleRows(ids);
  }

  /** Each part of the page is read when it is shown. */
  read(): void {}

  refresh(): void {
    if (this.tab === SEARCH_TAB) this.inner.refresh();
    this.reading.refresh();
  }

  recover(): void {
    this.inner.recover?.();
    this.reading.recover();
  }

  startAfresh(place: Address): void {
    this.isInNewCluster ||= place.path.length === 0;
    this.inner.startAfresh?.(place);
    if (containsAddress(place, this.parts.address)) this.reading.startAfresh();
  }

  showWritten(records: readonly Address[]): void {
    this.inner.showWritten?.(records);
  }

  /** Reads the facts and the shown tab after an edit. */
  expire(): void {
    if (this.inner.state.snapshot?.reading?.followsEdits) this.inner.refresh();
    this.reading.refresh();
  }

  dispose(): void {
    this.isDisposed = true;
    this.cancelDelay?.();
    this.inner.dispose();
    this.reading.dispose();
    this.parts.onDispose?.();
  }

  private updateSearch(): void {
    const isHidden = this.isHidden || this.tab !== SEARCH_TAB;
    this.inner.set({ paused: this.paused || isHidden, isHidden });
  }

  private updateReading(): void {
    if (this.mayRead && !this.isDisposed) this.reading.show(this.isHidden ? undefined : this.tab);
  }

  /** Each part of the page reports a change of its own, and they often change together. */
  private publishSoon(): void {
    if (this.isPublishing) return;
    this.isPublishing = true;
    queueMicrotask(() => {
      this.isPublishing = false;
      if (this.isDisposed) return;
      this.retryMissingPlace();
      this.publish();
    });
  }

  /** Repeats a search that has found no topic, or no leader, whenever new facts show that the place is there. */
  private retryMissingPlace(): void {
    const { snapshot: facts } = this.reading.state.summary;
    if (!facts || facts === this.lastFacts) return;
    this.lastFacts = facts;
    this.isInNewCluster = false;
    const { failure } = this.inner.state;
    if (hasCode(failure, "notFound") || hasCode(failure, "unavailable")) this.recover();
  }

  private publish(): void {
    const { tab } = this;
    const page = this.reading.state;
    const snapshot = { ...(this.inner.state.snapshot ?? NOTHING_FOUND), page };
    const { snapshot: content, failure } = (tab === CONSUMERS_TAB ? page.consumers : page.tabs.get(tab)) ?? {};
    this.state =
      tab === SEARCH_TAB
        ? { ...this.inner.state, snapshot }
        : { status: failure ? "failed" : content ? "done" : "waiting", snapshot, failure };
    if (this.isInNewCluster && page.isFollowing) this.state = awaitCreation(this.state);
    this.parts.listener(this.state);
  }
}

/** A place that a new cluster does not have yet is no error, and no mistyped name. */
function awaitCreation(state: MonitorState<PageSnapshot>): MonitorState<PageSnapshot> {
  if (state.failure?.code !== "notFound") return state;
  const fix = text("This page continues once the new cluster has it.");
  return { ...state, status: "waiting", failure: new Failure({ ...state.failure, fix }) };
}
