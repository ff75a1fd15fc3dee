import {
  type CancellationToken,
  type Disposable,
  EventEmitter,
  type Memento,
  type TreeItem,
  TreeItemCollapsibleState,
} from "vscode";
import type { ServerEvent } from "../../connections/connection-state";
import { type Address, connectionAddress, containsAddress, formatAddress, toParentAddress } from "../../core/address";
import { getOrCreate } from "../../core/collections/group-by";
import { Listeners } from "../../core/collections/listeners";
import { same } from "../../core/collections/same";
import type { Connection, Node } from "../../core/contract/system";
import { systemClock } from "../../core/deadline";
import { nothingAt } from "../../core/failure";
import type { Profiles } from "../../observer/profiles";
import type { Sessions } from "../../observer/sessions";
import { connectionLabel } from "../../systems/index";
import { toAbortSignal } from "../notifications";
import { settings } from "../settings";
import { AutoExpansion } from "./auto-expansion";
import { addBadge } from "./badge-decorations";
import type { Badges } from "./badges";
import { Branch } from "./branch";
import { ExpandedRows } from "./expanded-rows";
import { buildTooltip, buildTreeItem, type ConnectionLook } from "./items";
import { LiveRows, type StaleRows } from "./live-rows";
import { LostChildren } from "./lost-children";
import { MovingAges } from "./moving-ages";
import {
  addressOfRow,
  type ConnectionRow,
  connectionOf,
  type Extra,
  isParent,
  isWithin,
  type NodeRow,
  type Overlay,
  type ParentRow,
  type Row,
  rowId,
  toNode,
} from "./rows";

/** Each item that is updated in place costs requests of its own. */
const MAX_UPDATED_ITEMS = 100;

/** The connections of all systems, and the rows that their sessions return, page by page. */
export class ClusterTree implements Disposable {
  private readonly changed = new EventEmitter<Row | Row[] | undefined>();
  readonly onDidChange = this.changed.event;
  private readonly connections = new Map<string, ConnectionRow>();
  private readonly branches = new Map<ParentRow, Branch>();
  /** the connections that the window started with */
  private readonly initial: ReadonlySet<Connection>;
  private visible = false;
  /** The IDs of the profiles whose rows are collapsed. */
  private readonly collapsedProfiles = new Set<string>();
  /** number of running calls of `withoutRepaint` */
  private revealing = 0;
  private readonly afterReveal: (() => void)[] = [];
  /** by the ID of the system */
  private readonly filters = new Map<string, string | undefined>();
  /** by the ID of the system */
  private readonly expandedRows = new Map<string, ExpandedRows>();
  private readonly closing = new AbortController();
  /** Settles when the rows show the last edit. */
  editShown: Promise<void> = Promise.resolve();
  /** the overlay last shown for each row */
  private readonly shownExtras = new WeakMap<Row, Extra>();
  private readonly connected = new WeakSet<ConnectionRow>();
  private readonly ages = new MovingAges({
    clock: systemClock,
    shownRows: () => (this.revealing ? [] : this.shownRows()),
    repaint: (rows) => this.changed.fire(rows),
  });
  private readonly lostChildren = new LostChildren<Row>(systemClock, (row) => {
    if (!this.revealing && isParent(row) && this.isVisiblyExpanded(row)) this.changed.fire(row);
  });
  private readonly live: LiveRows;
  private readonly autoExpansion = new AutoExpansion();
  /** rows that `withoutRepaint` has kept from being repainted */
  private readonly delayed = new Set<Row>();
  private selection: ReadonlySet<Row> = new Set();
  stale: readonly StaleRows[] = [];
  private readonly ageListeners = new Listeners();
  readonly onDidChangeAge = this.ageListeners.add;
  private readonly stopListening: readonly (() => void)[];

  /** @param overlays by the ID of the system */
  constructor(
    private readonly sessions: Sessions,
    private readonly profiles: Profiles,
    private readonly overlays: ReadonlyMap<string, Overlay>,
    private readonly badges: Badges,
    private readonly memento: Pick<Memento, "get" | "update">,
  ) {
    this.live = new LiveRows({
      clock: systemClock,
      sessions,
      badges,
      listBranches: () => this.listShownBranches(),
      isOff: () => !settings.followsServer(false),
      mayFollow: (connection) => settings.followsServer(this.isProduction(connection)),
      repaint: (rows) => {
        for (const row of rows) this.delayed.add(row);
        for (const row of rows) if (isParent(row) && this.branches.has(row)) this.prune(row);
        this.repaint();
      },
      showAge: (stale) => {
        if (same(stale, this.stale)) return;
        this.stale = stale;
        this.ageListeners.fire();
      },
    });
    this.initial = new Set(sessions.connections());
    const repaintConnection = (connection: Connection) => {
      const row = this.connections.get(formatAddress(connectionAddress(connection)));
      if (!row) return;
      if (this.revealing) this.afterReveal.push(() => repaintConnection(connection));
      else this.changed.fire(row);
      this.reportExpanded();
    };
    this.stopListening = [
      sessions.onDidChangeState(repaintConnection),
      sessions.onServerEvent((event) => void this.followServer(event)),
      ...[...overlays.values()].map((overlay) => overlay.onDidChange(() => this.repaint())),
    ];
  }

  getFilter(system: string): string | undefined {
    return this.filters.get(system);
  }

  setFilter(system: string, filter: string | undefined): void {
    this.filters.set(system, filter?.trim() || undefined);
    this.autoExpansion.reset();
    this.expireSystem(system, false);
  }

  getTreeItem(row: Row): TreeItem {
    const extra = this.findExtra(row);
    if (extra) this.shownExtras.set(row, extra);
    else this.shownExtras.delete(row);
    this.ages.painted(row);
    this.lostChildren.painted(row);
    this.live.budget.countRow();
    const item = buildTreeItem(row, (parent) => this.look(connectionOf(parent)), extra);
    const id = item.id ?? rowId(row);
    if (this.badges.get(id)) addBadge(item, id);
    if (item.collapsibleState && (this.wasExpanded(row) || this.autoExpansion.isExpanded(row)))
      item.collapsibleState = TreeItemCollapsibleState.Expanded;
    if (item.id) item.id += this.autoExpansion.getIdSuffix(row);
    item.contextValue += ` system:${connectionOf(row).system}`;
    return item;
  }

  private findExtra(row: Row): Extra | undefined {
    return isParent(row) ? this.overlays.get(connectionOf(row).system)?.of(toNode(row)) : undefined;
  }

  private getExpandedRows(row: Row): ExpandedRows {
    const { system } = connectionOf(row);
    return getOrCreate(this.expandedRows, system, () => new ExpandedRows(this.memento, system));
  }

  /** Whether the user has left a row expanded. VS Code forgets that when it repaints a collapsed row above it. */
  private wasExpanded(row: Row): boolean {
    return (isParent(row) && this.branches.get(row)?.unfolded) || this.isRestored(row);
  }

  /** Whether a row starts expanded because it was before the reload. */
  private isRestored(row: Row): boolean {
    if (!this.getExpandedRows(row).wasExpanded(rowId(row))) return false;
    const connection = connectionOf(row);
    if (!this.initial.has(connection) || this.isProduction(connection)) return false;
    return row.type !== "connection" || this.mayExpandUnasked(connection);
  }

  private isProduction({ profile }: Connection): boolean {
    return this.profiles.byId(profile.id)?.production ?? false;
  }

  async getChildren(row: Row): Promise<Row[]> {
    if (!isParent(row)) return [];
    this.lostChildren.requested(row);
    const branch = this.branch(row);
    const wasShown = branch.unfolded;
    const rows = branch.rows();
    // VS Code does not report an expansion while the row's parent is being repainted, but it does request the children.
    if (!wasShown && !this.expandsByItself(row)) this.storeExpanded(row);
    // A repaint requests all expanded levels again, and a report for each would take quadratic time.
    if (!wasShown || branch.readAt === undefined) this.reportExpanded();
    return rows.finally(() => this.lostChildren.returned(row));
  }

  async resolveTreeItem(item: TreeItem, row: Row, token: CancellationToken): Promise<TreeItem> {
    this.ages.setTooltip(row);
    this.live.setTooltip(row);
    const listFacts = (node: Node) => this.overlays.get(connectionOf(row).system)?.facts(node) ?? [];
    if (row.type !== "note") item.tooltip = await buildTooltip(row, this.sessions, toAbortSignal(token), listFacts);
    return item;
  }

  setVisible(visible: boolean): void {
    this.visible = visible;
    for (const [row, branch] of this.branches) branch.setVisible(this.isInSight(row));
    this.ages.setVisible(visible);
    this.reportExpanded();
  }

  /** The rows below a collapsed profile stay expanded, but stop reading. */
  setProfileExpanded(id: string, isExpanded: boolean): void {
    if (this.collapsedProfiles.has(id) !== isExpanded) return;
    if (isExpanded) this.collapsedProfiles.delete(id);
    else this.collapsedProfiles.add(id);
    this.setVisible(this.visible);
  }

  isProfileInSight(id: string): boolean {
    return this.visible && !this.collapsedProfiles.has(id);
  }

  private isInSight(row: Row): boolean {
    return this.isProfileInSight(connectionOf(row).profile.id);
  }

  expanded(row: Row): void {
    if (isParent(row)) this.branch(row).expanded();
    this.storeExpanded(row);
    this.ages.schedule();
    this.reportExpanded();
  }

  private storeExpanded(row: Row): void {
    if (!this.isProduction(connectionOf(row))) this.getExpandedRows(row).add(listPathIds(row));
  }

  private expandsByItself(row: ParentRow): boolean {
    if (this.isRestored(row)) return true;
    return row.type === "connection" ? this.isExpandedAlone(row.connection) : this.autoExpansion.isExpanded(row);
  }

  /** A click or a key has closed any tooltip. */
  selectionChanged(selection: readonly Row[]): void {
    this.selection = new Set(selection);
    this.ages.setTooltip();
  }

  collapsed(row: Row): void {
    if (isParent(row)) this.branches.get(row)?.collapsed();
    this.getExpandedRows(row).delete(rowId(row));
    this.autoExpansion.collapsed(row);
    this.reportExpanded();
  }

  /**
   * Reloads a row and everything below it, or the whole tree, and clears the caches of the sessions. The rows above show
   * counts of what is below them, so they are reloaded as well, from the top, where sessions clear their caches.
   */
  reload(row?: Row): void {
    const parent = row && parentRow(row);
    if (parent?.type !== "node") {
      this.expire(parent, true);
      return;
    }
    for (const [other, branch] of this.branches) if (isWithin(other, parent)) branch.expire(false);
    let top: ParentRow = parent;
    for (; top.type === "node"; top = top.parent) this.branches.get(top)?.expire(top.parent.type === "connection");
    this.branches.get(top)?.expire(false);
    this.changed.fire(top);
  }

  reloadSystem(system: string): void {
    this.expireSystem(system, true);
  }

  /** Reloads the rows of these addresses and their siblings. */
  reloadAt(addresses: readonly Address[]): void {
    for (const { row } of this.listBranchesAt(addresses)) this.expire(row, true);
  }

  private listBranchesAt(addresses: readonly Address[]): Branch[] {
    const wanted = new Set(
      addresses.flatMap((address) => [address, toParentAddress(address) ?? address]).map(formatAddress),
    );
    return [...this.branches.values()].filter(({ row }) => wanted.has(rowId(row)));
  }

  /** Reloads what was replaced. After an outage, it reloads the rows that follow the server, and those that have failed. */
  private async followServer({ kind, address }: ServerEvent): Promise<void> {
    await this.waitForReveal();
    const top = this.connections.get(formatAddress({ ...address, path: [] }));
    if (!top) return;
    const reloadsAll = kind === "replaced" || settings.followsServer(this.isProduction(top.connection));
    const outdated = [...this.branches.values()].filter(
      (branch) =>
        containsAddress(address, addressOfRow(branch.row)) &&
        !branch.isLoading &&
        (reloadsAll || branch.level.hasFailed),
    );
    for (const branch of outdated) branch.expire(branch.row === top);
    if (outdated.length > 0) this.changed.fire(outdated.map(({ row }) => row));
  }

  /** Shows the result of an edit, also in the counts of the rows above it. */
  showEdited(addresses: readonly Address[]): Promise<void> {
    this.editShown = this.updateEdited(addresses);
    return this.editShown;
  }

  /** Items that still exist are updated in place. After any other edit, their levels are listed again. */
  private async updateEdited(addresses: readonly Address[]): Promise<void> {
    const items = this.findEditedItems(addresses);
    if (items && (await this.live.updateItems(items))) return;
    const rows = this.listBranchesAt(addresses).map(({ row }) => row);
    const tops = rows.filter((row) => !rows.some((other) => other !== row && isWithin(row, other)));
    await Promise.all(tops.map((top) => this.listAgain(top, rows)));
    const notReloaded = [...this.shownRows()].filter((row) => row.type === "node" && this.branch(row.parent).readAt);
    void this.live.updateAbove(notReloaded, addresses);
  }

  /** The rows of the edited items. Undefined unless each address is that of a shown item, or is above or inside one. */
  private findEditedItems(addresses: readonly Address[]): NodeRow[] | undefined {
    if (addresses.length > MAX_UPDATED_ITEMS) return undefined;
    const ids = new Set(addresses.map(formatAddress));
    const items = [...this.shownRows()]
      .filter((row) => row.type === "node")
      .filter((row) => !row.node.expandable && ids.has(rowId(row)));
    const isCovered = (edited: Address) =>
      items.some(({ node }) => containsAddress(edited, node.address) || containsAddress(node.address, edited));
    return addresses.every(isCovered) ? items : undefined;
  }

  /** Reloads a row and what is below it. The old rows stay until the scans of the edited levels have ended. */
  private async listAgain(top: ParentRow, edited: readonly ParentRow[]): Promise<void> {
    const keepsRows = (row: ParentRow) =>
      this.isInSight(row) && this.isVisiblyExpanded(row) && !this.branch(row).level.scanning;
    const scanned = keepsRows(top) ? edited.filter((row) => isWithin(row, top) && keepsRows(row)) : [];
    // The listing that follows shows a failure.
    for (const row of scanned)
      await this.branches
        .get(row)
        ?.scanAgain(row === top, this.closing.signal)
        .catch(() => {});
    await this.waitForReveal();
    if (this.branches.has(top)) this.expire(top, scanned.length === 0);
  }

  /** Updates the rows of these places' connections now, or as soon as they are visible. */
  update(places: readonly Address[]): void {
    for (const place of places) {
      const row = this.connections.get(formatAddress({ ...place, path: [] }));
      if (row) this.live.setOutdated(row);
    }
    this.reportExpanded();
  }

  /** Finds the row of an address, and loads it if necessary. It is pinned if its page is not loaded. Rejects if nothing is there. */
  async locate(address: Address, signal: AbortSignal): Promise<Row> {
    const whole = { ...address, part: undefined };
    let parent = this.connectionRow(whole);
    // Checked first, so that a mistyped name does not pin rows for its parents.
    const find = async (at: Address): Promise<Node> => {
      const node = await this.sessions.find(at, signal);
      if (!node) throw nothingAt(at);
      return node;
    };
    const wanted = whole.path.length ? await find(whole) : undefined;
    const above = await this.sessions.ancestors(whole, signal);
    const steps = [...above, whole].filter((step) => step.path.length > 0);
    const ids = steps.map(formatAddress);
    for (const [index, step] of steps.entries()) {
      // A joined row stands for several steps.
      if (ids.indexOf(rowId(parent)) >= index) continue;
      // An entry of a collection has no row of its own.
      if (parent.type === "node" && !parent.node.expandable) break;
      const branch = this.branch(parent);
      await branch.rows();
      const inPlace = branch.level.findInPlace(formatAddress(step));
      const known = inPlace && ids.includes(rowId(inPlace)) ? inPlace : undefined;
      const row = known ?? branch.pin((step === whole && wanted) || (await find(step)));
      if (inPlace && !known) this.prune(parent);
      // Another reveal may be delaying the repaint that adds the row.
      if (this.delayed.delete(parent) || !known) this.changed.fire(parent);
      parent = row;
    }
    return parent;
  }

  /** Whether the row of an address can be shown without expanding another one. */
  async isInExpandedLevel(address: Address, signal: AbortSignal): Promise<boolean> {
    let parent = this.connectionRow(address);
    if (!this.isVisiblyExpanded(parent)) return false;
    const above = await this.sessions.ancestors(address, signal);
    const ids = [...above, address].filter(({ path }) => path.length > 0).map(formatAddress);
    for (const [index, id] of ids.entries()) {
      // A joined row stands for several steps.
      if (ids.indexOf(rowId(parent)) >= index) continue;
      if (!this.isVisiblyExpanded(parent)) return false;
      if (index === ids.length - 1) break;
      const branch = this.branch(parent);
      await branch.rows();
      const row = branch.level.findInPlace(id);
      if (!row || !ids.includes(rowId(row))) return false;
      parent = row;
    }
    return true;
  }

  /** Delays the repaints that the user has not asked for. VS Code loses a row that it is revealing if a row above it changes meanwhile. */
  async withoutRepaint(reveal: () => PromiseLike<void>): Promise<void> {
    this.revealing++;
    try {
      // A repaint that was already under way can lose the row too. It is over by then, and no other one follows.
      await reveal().then(undefined, reveal);
    } finally {
      this.revealing--;
      this.repaint();
      this.ages.schedule();
      if (!this.revealing) for (const resolve of this.afterReveal.splice(0)) resolve();
    }
  }

  /** Resolves when no row is being revealed. */
  async waitForReveal(): Promise<void> {
    if (this.revealing) await new Promise<void>((resolve) => this.afterReveal.push(resolve));
  }

  /** Reloads on the next showing. A refresh also clears the session's cache, once, at the topmost row. */
  private expire(parent: ParentRow | undefined, refresh: boolean): void {
    for (const [row, branch] of this.branches) {
      if (parent && !isWithin(row, parent)) continue;
      branch.expire(refresh && (parent ? row === parent : row.type === "connection"));
    }
    this.changed.fire(parent);
  }

  private expireSystem(system: string, refresh: boolean): void {
    const roots = this.roots(system);
    for (const [row, branch] of this.branches)
      if (connectionOf(row).system === system) branch.expire(refresh && row.type === "connection");
    if (roots.length) this.changed.fire(roots);
  }

  private connectionRow(address: Address): ParentRow {
    this.roots();
    const row = this.connections.get(formatAddress({ ...address, path: [] }));
    if (!row) throw nothingAt(address);
    return row;
  }

  /** The rows of all connections, or of those to one system. */
  roots(system?: string): ConnectionRow[] {
    const rows = this.sessions.connections().map((connection): ConnectionRow => {
      const id = formatAddress(connectionAddress(connection));
      const known = this.connections.get(id);
      if (known && known.connection === connection) return known;
      const row: ConnectionRow = { type: "connection", connection };
      this.connections.set(id, row);
      return row;
    });
    const kept = new Set(rows);
    for (const [id, row] of this.connections) if (!kept.has(row)) this.connections.delete(id);
    for (const row of this.branches.keys()) if (row.type === "connection" && !kept.has(row)) this.drop(row);
    return system === undefined ? rows : rows.filter(({ connection }) => connection.system === system);
  }

  private look(connection: Connection): ConnectionLook {
    const known = this.profiles.byId(connection.profile.id);
    return {
      label: connectionLabel(connection),
      filter: this.getFilter(connection.system),
      state: this.sessions.state(connection),
      color: known?.color,
      production: known?.production ?? false,
      endpoint: this.sessions.describeEndpoint(connection),
      isExpanded: this.isExpandedAlone(connection),
    };
  }

  /** Among several connections, the rows of one would push the others out of sight. */
  private isExpandedAlone(connection: Connection): boolean {
    return this.connections.size === 1 && this.opensByItself(connection);
  }

  private opensByItself(connection: Connection): boolean {
    const isOnlyOne = this.sessions.connections().filter(({ system }) => system === connection.system).length === 1;
    return isOnlyOne && this.initial.has(connection) && this.mayExpandUnasked(connection);
  }

  /** The connections that are opened without a click, as soon as their rows are visible. */
  listSelfOpening(): Connection[] {
    return this.roots().flatMap((row) =>
      this.opensByItself(row.connection) || this.isRestored(row) ? row.connection : [],
    );
  }

  /** Expanding connects, which must neither ask a question nor reach production without a click. */
  mayExpandUnasked(connection: Connection): boolean {
    return !connection.foreign && !connection.values.ssh && !this.isProduction(connection);
  }

  /** The branch below a row; for a note, the one that it is about. */
  branch(row: Row): Branch {
    const parent = parentRow(row);
    const known = this.branches.get(parent);
    if (known) return known;
    const branch = new Branch(parent, {
      sessions: this.sessions,
      filter: () => this.getFilter(connectionOf(parent).system),
      pageSize: settings.pageSize,
      isFollowed: () => this.live.isFollowing(connectionOf(parent)),
      isInUse: (child) => this.selection.has(child) || Boolean(this.branches.get(child)?.unfolded),
      listRestored: () => this.getExpandedRows(parent).listRestored(),
      matched: (rows) => {
        for (const match of rows) this.autoExpansion.addMatch(match, this.isVisiblyExpanded(match));
      },
      moved: (child) => {
        const expanded = [...this.branches.keys()].filter((one) => isWithin(one, child) && this.isVisiblyExpanded(one));
        this.autoExpansion.addMoved(child, expanded);
      },
      visible: () => this.isInSight(parent),
      changed: (changed) => {
        this.prune(changed);
        // A reveal expands the rows above its own, which loads their levels again.
        if (this.revealing) this.delayed.add(changed);
        else this.changed.fire(changed);
      },
    });
    this.branches.set(parent, branch);
    return branch;
  }

  /** Drops the branches of rows that no longer exist. */
  private prune(parent: ParentRow): void {
    const level = this.branches.get(parent)?.level;
    for (const row of this.branches.keys()) {
      if (row.type !== "node" || row.parent !== parent) continue;
      if (level?.find(formatAddress(row.node.address)) !== row) this.drop(row);
    }
  }

  private drop(row: ParentRow): void {
    for (const [other, branch] of this.branches) {
      if (!isWithin(other, row)) continue;
      branch.stop();
      this.branches.delete(other);
    }
    this.reportExpanded();
  }

  /** Starts and stops the polls for the expanded rows. */
  reportExpanded(): void {
    const rows = this.listShownBranches()
      .map(({ row }) => row)
      .filter((row) => row.type === "node" || this.hasConnected(row));
    for (const [system, overlay] of this.overlays)
      overlay.seen(rows.filter((row) => connectionOf(row).system === system).map(toNode));
    this.live.setShown(rows.filter((row) => row.type === "connection"));
  }

  private listShownBranches(): Branch[] {
    return this.visible ? [...this.branches.values()].filter(({ row }) => this.isVisiblyExpanded(row)) : [];
  }

  /** Polling for a connection's row never makes the first attempt to connect, but continues through failures. */
  private hasConnected(row: ConnectionRow): boolean {
    const { state } = this.sessions.state(row.connection);
    if (state === "connected") this.connected.add(row);
    if (state === "closed") this.connected.delete(row);
    return this.connected.has(row);
  }

  /** Whether the row and all rows above it are expanded. */
  isVisiblyExpanded(row: ParentRow): boolean {
    if (!this.branches.get(row)?.unfolded) return false;
    return row.type === "node"
      ? this.isVisiblyExpanded(row.parent)
      : !this.collapsedProfiles.has(row.connection.profile.id);
  }

  /** Repaints the delayed rows and those whose overlay has changed, without a request to the server. */
  private repaint(): void {
    if (this.revealing) return;
    const isStale = (row: Row): boolean => !same(this.shownExtras.get(row), this.findExtra(row));
    const rows = [...this.delayed, ...[...this.shownRows()].filter(isStale)];
    this.delayed.clear();
    if (rows.length) this.changed.fire(rows);
  }

  private *shownRows(): Generator<Row> {
    yield* this.connections.values();
    for (const [parent, { level }] of this.branches) if (this.isVisiblyExpanded(parent)) yield* level.rows();
  }

  dispose(): void {
    this.ages.setVisible(false);
    this.visible = false;
    this.live.dispose();
    this.lostChildren.dispose();
    for (const stop of this.stopListening) stop();
    this.closing.abort();
    for (const overlay of this.overlays.values()) overlay.seen([]);
    for (const branch of this.branches.values()) branch.stop();
    this.branches.clear();
    this.changed.dispose();
  }
}

const listPathIds = (row: Row): string[] => [rowId(row), ...(row.type === "connection" ? [] : listPathIds(row.parent))];

const parentRow = (row: Row): ParentRow => (row.type === "note" ? row.parent : row);
