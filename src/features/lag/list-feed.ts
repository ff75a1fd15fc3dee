// Follows the list behind one row of Consumer Lag: the jobs of a queue, or the pending entries of a stream's group.
// The lag monitor supplies the counts, the verdict and the pace. After each of its snapshots, the list is read again.

import { asFailure, type Failure } from "../../core/failure";
import { endsPolling, explainStop } from "../../core/polling";
import type { Text } from "../../core/text";
import type { MonitorState, SubscribeOptions, Subscription } from "../subscription";
import type { GroupLag, LagSnapshot } from "./snapshot";

const FIRST_ROWS = 100;
/** “Load More” multiplies the number of rows by this. */
const GROWTH = 10;
/** @limit Views | Rows of Jobs and Pending Entries | {count} */
export const MAX_ROWS = 10_000;
/** A longer or larger list is read only on request, to spare the server. */
const [MAX_FOLLOWED_ROWS, MAX_FOLLOWED_BYTES] = [1_000, 4 * 1024 * 1024];
/**
 * A reader adds nothing more to a list of this size.
 * @limit Views | Rows of Jobs and Pending Entries, together | about {size}
 */
export const MAX_LIST_BYTES = 16 * 1024 * 1024;

export interface RowList<T> {
  /** The items by the IDs of their rows, in the server's order. */
  readonly items: ReadonlyMap<string, T>;
  readonly hasMore: boolean;
  /** The approximate size of the items. */
  readonly bytes: number;
  /** Whether the list changed between two of its pages, so that items may be missing. */
  readonly hasShifted?: boolean;
  /** The trace that reading the list leaves at the server, beyond that of Consumer Lag. */
  readonly trace?: Text;
}

export interface ListRequest<Tab> {
  /** The ID of the queue or group. */
  readonly id: string;
  readonly tab: Tab;
  readonly limit: number;
}

export interface ListSource<T, Tab> {
  /**
   * Returns the ID of the queue or group to follow, or undefined while there is none. The feed keeps the first ID that
   * it gets.
   */
  chooseSubject(lag: LagSnapshot): string | undefined;
  /** Returns the wanted tab if it is valid, and otherwise the one to start with. */
  chooseTab(wanted: string | undefined, group: GroupLag | undefined): Tab;
  /**
   * The tab whose rows are counted by kind. It starts with more rows, since the first hundred may all be of the rarest
   * kind.
   */
  readonly countedTab?: Tab;
  read(request: ListRequest<Tab>, signal: AbortSignal): Promise<RowList<T>>;
  subscribe(options: SubscribeOptions<LagSnapshot>): Subscription<LagSnapshot>;
  allowsTrace(): boolean;
}

interface TakenList<T> extends RowList<T> {
  readonly takenAt: number;
  /** The rows that the previous read of the same list did not have. */
  readonly added: ReadonlySet<string>;
  readonly limit: number;
}

export interface ListSnapshot<T, Tab> {
  readonly lag: LagSnapshot;
  readonly id?: string;
  /** The row of the queue or group in Consumer Lag. It is absent if the lag monitor does not know it. */
  readonly group?: GroupLag;
  readonly tab: Tab;
  /** The items of the tab. They are absent until it has been read. */
  readonly list?: TakenList<T>;
  readonly isLoading: boolean;
  /** Why the list does not follow the server; absent if it does. */
  readonly heldBy?: "size" | "trace";
  /** The item of the open row. It stays after it has left the list, since the user may still be reading it. */
  readonly open?: { readonly row: string; readonly item: T };
  /** Reads a longer list. It is absent if there are no more items, or no room for them. */
  readonly loadMore?: () => void;
  refresh(): void;
}

export class ListFeed<T, Tab extends string> implements Subscription<ListSnapshot<T, Tab>> {
  state: MonitorState<ListSnapshot<T, Tab>> = { status: "waiting" };
  private readonly subscription: Subscription<LagSnapshot>;
  private lag?: LagSnapshot;
  private id?: string;
  private tab?: string;
  private limit = FIRST_ROWS;
  private list?: TakenList<T>;
  private openRow?: string;
  private open?: ListSnapshot<T, Tab>["open"];
  private failure?: Failure;
  private reading?: AbortController;
  private isPaused = false;
  private isHidden = false;
  private isDisposed = false;

  constructor(
    private readonly source: ListSource<T, Tab>,
    private readonly options: SubscribeOptions<ListSnapshot<T, Tab>>,
  ) {
    this.subscription = source.subscribe({ intervalMs: options.intervalMs, listener: (state) => this.take(state) });
  }

  choose({ tab = this.tab, open }: { readonly tab?: string; readonly open?: string }): void {
    this.openRow = open;
    if (tab === this.tab) return;
    this.tab = tab;
    this.limit = FIRST_ROWS;
    this.list = this.failure = this.open = undefined;
    void this.load();
    this.publish();
  }

  set(options: Parameters<Subscription<unknown>["set"]>[0]): void {
    const resumes = this.isPaused && options.paused === false;
    this.isPaused = options.paused ?? this.isPaused;
    this.isHidden = options.isHidden ?? false;
    if (this.isHidden) this.cancel();
    this.subscription.set(options);
    if (resumes && !this.reading && !this.subscription.state.failure && !endsPolling(this.failure)) void this.load();
  }

  /** Does nothing, since all rows have their details already. */
  setVisibleRows(): void {}

  /** A panel calls this for the details of each opened row, so only a missing snapshot is read. */
  read(): void {
    if (!this.lag) this.subscription.read();
  }

  refresh(): void {
    this.subscription.refresh();
    void this.load();
  }

  dispose(): void {
    this.isDisposed = true;
    this.cancel();
    this.subscription.dispose();
  }

  private get group(): GroupLag | undefined {
    return this.lag?.groups.find(({ sample }) => sample.id === this.id);
  }

  private get heldBy(): ListSnapshot<T, Tab>["heldBy"] {
    const { list } = this;
    if (list && (this.limit > MAX_FOLLOWED_ROWS || list.bytes > MAX_FOLLOWED_BYTES)) return "size";
    // The reader has given up before the list was full, after a long search.
    if (list?.hasMore && list.items.size < list.limit && !list.hasShifted) return "size";
    return list?.trace && !this.source.allowsTrace() ? "trace" : undefined;
  }

  private take({ snapshot, failure }: MonitorState<LagSnapshot>): void {
    const isNew = snapshot !== this.lag;
    this.lag = snapshot;
    // Whatever resumes the monitor also resumes the list.
    if (endsPolling(failure)) this.failure = undefined;
    if (snapshot) {
      if (this.id === undefined) this.adoptSubject(snapshot);
      const isDue = this.list ? isNew && !this.isPaused && !this.heldBy : isNew || !this.failure;
      // A read would connect again after the user has disconnected, which the monitor reports as a failure.
      if (isDue && !failure && !this.reading && !endsPolling(this.failure)) void this.load();
    } else {
      // The connection may now have other servers.
      this.cancel();
      this.list = this.open = this.failure = undefined;
    }
    this.publish();
  }

  private adoptSubject(lag: LagSnapshot): void {
    this.id = this.source.chooseSubject(lag);
    if (this.id === undefined) return;
    // The consumers of a group are read only for visible rows.
    this.subscription.setVisibleRows([this.id]);
    if (this.group?.sample.kind === "stream" && !this.group.sample.members) this.subscription.read();
  }

  private cancel(): void {
    this.reading?.abort();
    this.reading = undefined;
  }

  private async load(): Promise<void> {
    const { id, list: before } = this;
    this.cancel();
    if (id === undefined || !this.lag || this.isHidden || this.isDisposed) return;
    // The first tab stays selected, also after its last job has been retried.
    const tab = this.source.chooseTab(this.tab, this.group);
    this.tab = tab;
    if (tab === this.source.countedTab) this.limit = Math.max(this.limit, MAX_FOLLOWED_ROWS);
    const { limit } = this;
    this.reading = new AbortController();
    const { signal } = this.reading;
    try {
      const list = await this.source.read({ id, tab, limit }, signal);
      if (signal.aborted) return;
      this.keepOpenItem();
      const added = before?.limit === limit ? [...list.items.keys()].filter((row) => !before.items.has(row)) : [];
      this.list = { ...list, limit, takenAt: Date.now(), added: new Set(added) };
      this.failure = undefined;
    } catch (error) {
      if (signal.aborted) return;
      this.failure = endsPolling(error) ? explainStop(asFailure(error)) : asFailure(error);
    }
    this.reading = undefined;
    this.publish();
  }

  private keepOpenItem(): void {
    const { openRow: row = "" } = this;
    const item = this.list?.items.get(row);
    if (item) this.open = { row, item };
  }

  private publish(): void {
    const { lag, id, group, list, open, heldBy, failure } = this;
    const { status, nextAt, failure: lagFailure } = this.subscription.state;
    const hasRoom = list?.hasMore && list.limit < MAX_ROWS && list.bytes < MAX_LIST_BYTES;
    const loadMore = () => {
      this.limit = (list?.limit ?? FIRST_ROWS) * GROWTH;
      void this.load();
      this.publish();
    };
    const snapshot = lag && {
      lag,
      id,
      group,
      tab: this.source.chooseTab(this.tab, group),
      list,
      isLoading: this.reading !== undefined && !failure && list?.limit !== this.limit,
      heldBy,
      open,
      ...(hasRoom && { loadMore }),
      refresh: () => this.refresh(),
    };
    const hasFailed = failure && status !== "paused";
    const next = endsPolling(failure) ? undefined : nextAt;
    this.state = { status: hasFailed ? "failed" : status, nextAt: next, failure: lagFailure ?? failure, snapshot };
    this.options.listener(this.state);
  }
}

/** The item of a row, which may be the open one that has left the list. */
export const findItem = <T>({ list, open }: ListSnapshot<T, unknown>, row: string): T | undefined =>
  list?.items.get(row) ?? (open?.row === row ? open.item : undefined);
