import { isDeepStrictEqual } from "node:util";
import { formatAddress } from "../../core/address";
import { same } from "../../core/collections/same";
import type { Node, Page, PageRequest, ShownLevel } from "../../core/contract/system";
import { type Clock, systemClock } from "../../core/deadline";
import { asFailure, isUnanswered } from "../../core/failure";
import type { FollowedLevel, Freshness } from "../../observer/live/follower";
import { listAgain } from "../../observer/live/list-again";
import type { Sessions } from "../../observer/sessions";
import { Level, MAX_ROWS } from "./level";
import type { RowChanges } from "./row-changes";
import { addressOfRow, getPlaceId, keepJoined, type NodeRow, type ParentRow, type Row, rowId, toNode } from "./rows";
import { getShownDetail } from "./same-node";

interface BranchContext {
  readonly sessions: Sessions;
  readonly filter: () => string | undefined;
  readonly pageSize: () => number;
  /** whether polls keep the rows up to date */
  readonly isFollowed: () => boolean;
  /** whether a row is selected or expanded */
  readonly isInUse: (row: NodeRow) => boolean;
  /** the IDs of rows that were expanded before the reload, and will be again */
  readonly listRestored?: () => readonly string[];
  /** called with the rows that lead to the best matches of the filter */
  readonly matched?: (rows: readonly NodeRow[]) => void;
  /** called when a joined row that is in use has moved into its folder, which has got another child */
  readonly moved?: (row: NodeRow) => void;
  /** false while the view is hidden: then no requests are sent */
  readonly visible: () => boolean;
  /** called when `row` or the rows below it have changed */
  readonly changed: (row: ParentRow) => void;
}

interface Poll {
  /** false once a load has overtaken it */
  isCurrent(): boolean;
  getChanges(): RowChanges;
}

interface Loading {
  readonly controller: AbortController;
  readonly done: Promise<void>;
}

/** milliseconds after which the rows below a row are reloaded when it is expanded again */
const FRESH = 5_000;

const isScanning = ({ coverage }: Page): boolean => coverage.gaps.some(({ state }) => state === "scanning");

/** Loads the rows below one row, at most one page at a time. */
export class Branch {
  readonly level: Level;
  private loading: Loading | undefined;
  /** milliseconds since 1970 of the last answer; 0: reload before showing */
  private takenAt = 0;
  /** false while the view has no rows of this branch, and so will request them without a repaint */
  private wasRequested = false;
  private refresh = false;
  private open = false;
  /** whether a scan continues by itself while the row is visible */
  private scanning = false;
  /** the row's node when the rows below it were last loaded */
  private loadedFor: Node | undefined;
  /** Replaced by each load, which thereby overtakes a running poll. */
  private freshness: Freshness = { confirmedAt: 0 };
  /** see `Page.listedAt` */
  private listedAt: number | undefined;
  /** number of rows that the user has loaded */
  private loadedRows = 0;
  /** the row that was pinned last. It is in use before VS Code reports its selection */
  private lastPinned: NodeRow | undefined;

  constructor(
    readonly row: ParentRow,
    private readonly context: BranchContext,
    private readonly clock: Pick<Clock, "now"> = systemClock,
  ) {
    this.level = new Level(row);
  }

  /** whether the row is expanded; it may still be hidden by the rows above */
  get unfolded(): boolean {
    return this.open;
  }

  /** When the rows were last known to be true; undefined while they are loaded, and if they never were. */
  get readAt(): number | undefined {
    return this.isIdle() ? (this.listedAt ?? (this.freshness.confirmedAt || undefined)) : undefined;
  }

  get isLoading(): boolean {
    return this.running() !== undefined;
  }

  private isIdle(): boolean {
    return this.takenAt !== 0 && !this.scanning && !this.running();
  }

  /** The level for one round of polls; undefined while it is loaded anyway. */
  toFollowed(getChanges: () => RowChanges): FollowedLevel | undefined {
    if (!this.isIdle()) return undefined;
    const { freshness } = this;
    const pageSize = this.context.pageSize();
    const shown: ShownLevel = {
      parent: addressOfRow(this.row),
      nodes: this.level.listNodes().map(({ node }) => node),
      limit: Math.max(1, Math.ceil(this.loadedRows / pageSize)) * pageSize,
      filter: this.context.filter(),
      keptFolders: this.listKeptFolders(),
    };
    const isCurrent = () => this.freshness === freshness && this.takenAt !== 0;
    return { ...shown, freshness, list: (signal) => this.poll(shown, { isCurrent, getChanges }, signal) };
  }

  /** Lists the level again. The view keeps its rows meanwhile, and the user's own loads do not wait. */
  private async poll(shown: ShownLevel, { isCurrent, getChanges }: Poll, signal: AbortSignal): Promise<void> {
    if (!isCurrent()) return;
    const { level, context } = this;
    const keep = level.listNodes().filter((row) => level.isPinned(row) || context.isInUse(row));
    // A first page slides, as the newest records should.
    const maxRows = shown.limit > context.pageSize() ? Math.min(2 * shown.limit, MAX_ROWS) : 0;
    try {
      const listing = await listAgain(context.sessions, shown, { addresses: keep.map(addressOfRow), maxRows }, signal);
      if (!isCurrent()) return;
      const changes = getChanges();
      this.reportMoved(() => level.update(listing, shown.filter, changes));
      for (const [row, node] of this.listCounts(listing.page)) changes.setNode(row, node);
      this.listedAt = listing.page.listedAt;
      this.endLoad();
      this.continueScan();
    } catch (error) {
      // The connection's row says that the server does not respond.
      if (isCurrent() && !signal.aborted && !isUnanswered(error))
        level.record(getChanges(), () => level.fail(asFailure(error)));
      throw error;
    }
  }

  /** Shows a node whose page is not loaded. A running poll does not know of it, and would remove it. */
  pin(node: Node): NodeRow {
    this.freshness = { ...this.freshness };
    this.lastPinned = this.level.pin(node);
    return this.lastPinned;
  }

  /** Returns the known rows at once; waits only for a level that was never loaded. */
  async rows(): Promise<Row[]> {
    this.open = true;
    if (this.isOutdated()) this.expire(false);
    this.wasRequested = true;
    if (this.takenAt === 0) await (this.running()?.done ?? this.load(this.whole()));
    return this.level.rows();
  }

  expanded(): void {
    this.open = true;
    if (!this.wasRequested || this.running()) return;
    if (this.scanning) this.continueScan();
    else if (this.clock.now() - this.takenAt > FRESH) void this.revalidate();
  }

  /**
   * Reloads the rows, and repaints them only if they differ. The user is about to act on one of them, and during a
   * repaint VS Code can lose a click or collapse a row that was just expanded.
   */
  private async revalidate(): Promise<void> {
    const contents = () => this.level.rows().map((row) => (row.type === "note" ? row.note : toNode(row)));
    const before = contents();
    await this.load(this.whole());
    if (!isDeepStrictEqual(before, contents())) this.context.changed(this.row);
  }

  collapsed(): void {
    this.open = false;
    this.stop();
  }

  setVisible(visible: boolean): void {
    if (!visible) this.stop();
    else if (!this.open || !this.wasRequested) return;
    else if (this.takenAt === 0) this.context.changed(this.row);
    else if (this.scanning) this.continueScan();
  }

  /**
   * Reloads at the next request, which the caller causes by repainting this row or one above it.
   * @param refresh whether the session also clears its cache
   */
  expire(refresh: boolean): void {
    this.stop();
    this.takenAt = 0;
    this.wasRequested = false;
    this.scanning = false;
    this.refresh = refresh;
  }

  /**
   * Makes the session read this level to the end of its scan. The first part of a scan would remove rows, and
   * with them what the user has expanded.
   * @param refresh whether the session first clears its cache
   */
  async scanAgain(refresh: boolean, signal: AbortSignal): Promise<void> {
    const { sessions, visible } = this.context;
    const read = async (request: Partial<PageRequest>) =>
      isScanning(await sessions.children(addressOfRow(this.row), { limit: 1, brief: true, ...request }, signal));
    let hasMore = await read({ refresh });
    while (hasMore && this.open && visible()) hasMore = await read({ resume: true });
  }

  async loadMore(): Promise<void> {
    const { cursor } = this.level;
    if (cursor === undefined || this.running()) return;
    await this.load({ cursor, limit: this.context.pageSize() });
    this.context.changed(this.row);
  }

  resume(): void {
    this.scanning = true;
    this.continueScan();
  }

  pause(): void {
    this.scanning = false;
    this.stop();
  }

  stop(): void {
    this.loading?.controller.abort();
  }

  /** Whether the level above has brought other figures for this row than those that its own rows were loaded with. */
  private isOutdated(): boolean {
    if (this.row.type !== "node" || !this.isIdle() || this.context.isFollowed()) return false;
    return !same(getShownDetail(this.row.node), this.loadedFor && getShownDetail(this.loadedFor));
  }

  private whole(): PageRequest {
    return { limit: Math.max(this.context.pageSize(), this.level.shown) };
  }

  /** The current load, unless it was cancelled. */
  private running(): Loading | undefined {
    return this.loading?.controller.signal.aborted ? undefined : this.loading;
  }

  /** Loads a page. Cancels a load that is still running. */
  private load(request: PageRequest): Promise<void> {
    this.stop();
    this.freshness = { confirmedAt: this.freshness.confirmedAt };
    const controller = new AbortController();
    const done = this.fetch(request, controller).finally(() => {
      if (this.loading?.controller === controller) this.loading = undefined;
      if (this.scanning) setTimeout(() => this.continueScan(), 0);
    });
    this.loading = { controller, done };
    return done;
  }

  private async fetch(request: PageRequest, controller: AbortController): Promise<void> {
    const address = addressOfRow(this.row);
    const filter = this.context.filter();
    const { refresh } = this;
    this.refresh = false;
    const keptFolders = this.listKeptFolders();
    const overtaken = () => this.loading?.controller !== controller;
    try {
      const wanted = {
        ...request,
        filter,
        refresh,
        keptFolders,
        shownIn: "sidebar" as const,
        withParent: request.cursor === undefined,
      };
      const page = await this.context.sessions.children(address, wanted, controller.signal);
      if (overtaken()) return;
      if (request.cursor === undefined) {
        this.reportMoved(() => this.level.replace(page, filter));
        this.context.matched?.((page.toExpand ?? []).flatMap((one) => this.level.find(formatAddress(one)) ?? []));
        this.freshness.confirmedAt = this.clock.now();
        this.listedAt = page.listedAt;
      } else this.level.append(page, filter);
      this.loadedRows = this.level.shown;
      this.updateCounts(page);
    } catch (error) {
      if (overtaken()) return;
      if (controller.signal.aborted) {
        this.level.stop();
        return;
      }
      this.level.fail(asFailure(error), filter);
    }
    this.endLoad();
  }

  /** Folders that are in use are not joined to their last child, so that they do not vanish under the pointer. */
  private listKeptFolders(): string[] {
    const used = this.level
      .listNodes()
      .filter((row) => row.node.expandable && (row === this.lastPinned || this.context.isInUse(row)));
    return [...used.map(rowId), ...(this.context.listRestored?.() ?? [])];
  }

  /** Runs a change of the level, and reports the joined rows in use that a folder has replaced. */
  private reportMoved(change: () => void): void {
    const { level, context } = this;
    const used = level.listNodes().filter((row) => row.node.joinedFolder && context.isInUse(row));
    change();
    for (const row of used) {
      const successor = level.findInPlace(getPlaceId(row.node));
      if (successor !== row && successor?.node.expandable) context.moved?.(row);
    }
  }

  private endLoad(): void {
    this.takenAt = this.clock.now();
    if (this.row.type === "node") this.loadedFor = this.row.node;
    this.scanning = this.level.scanning;
  }

  /** Applies the counts of a page to this row and those above it. Repainting the topmost includes the others. */
  private updateCounts(page: Page): void {
    const changed = [...this.listCounts(page)];
    for (const [row, node] of changed) row.node = node;
    const [topmost] = changed.at(-1) ?? [];
    if (topmost) this.context.changed(topmost);
  }

  /** This row and those above it for which a page has other counts. */
  private *listCounts({ parent, ancestors = [] }: Page): Generator<readonly [NodeRow, Node]> {
    for (let row = this.row; row.type === "node"; row = row.parent) {
      const id = rowId(row);
      const node = row === this.row ? parent : ancestors.find(({ address }) => formatAddress(address) === id);
      const newer = node && keepJoined(row, node);
      if (newer && !same(row.node, newer)) yield [row, newer];
    }
  }

  /** Continues a scan while the row is visible. */
  private continueScan(): void {
    if (!this.context.visible() || !this.open || !this.scanning || this.running()) return;
    void this.load({ ...this.whole(), resume: true }).then(() => this.context.changed(this.row));
  }
}
