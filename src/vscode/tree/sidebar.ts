import {
  commands,
  Disposable,
  l10n,
  type Memento,
  type TreeDragAndDropController,
  type TreeView,
  window,
} from "vscode";
import { connectionKey } from "../../connections/session-pool";
import { type Address, containsAddress } from "../../core/address";
import { same } from "../../core/collections/same";
import type { Connection, System } from "../../core/contract/system";
import { systems } from "../../systems/index";
import { localize } from "../localize";
import { SECTION } from "../settings";
import { ClusterTree } from "./cluster-tree";
import { checkConnectionsIn } from "./connection-checks";
import type { FavoriteList } from "./favorite-rows";
import { guardTree } from "./guarded-tree";
import { combinedBadge } from "./overlays";
import { addressOfRow, type ConnectionRow, connectionOf, isRow, type Overlay, type ParentRow, type Row } from "./rows";
import { type SidebarRow, SidebarRows } from "./sidebar-rows";
import type { TreeServices } from "./tree-services";
import { TroubleChecks } from "./trouble-checks";

interface SidebarContent {
  readonly features: { getOverlays(system: System): Overlay; load(): Promise<unknown> };
  readonly favorites: FavoriteList;
  /** has the expanded rows */
  readonly state: Memento;
  readonly drop: TreeDragAndDropController<SidebarRow>;
}

/** The tree view, and what commands do with it: select, reveal, filter and refresh rows. */
export class Sidebar implements Disposable {
  readonly tree: ClusterTree;
  readonly view: TreeView<SidebarRow>;
  private readonly rows: SidebarRows;
  private readonly subscriptions: Disposable;
  private selections: { readonly previous: readonly Row[]; readonly last: readonly Row[] } = { previous: [], last: [] };
  /** The system whose row was last selected, expanded or collapsed, or whose filter was set, and when, by `performance.now()`. */
  lastUse: { readonly system: string; readonly at: number } | undefined;

  constructor(
    private readonly services: TreeServices,
    { features, favorites, state, drop }: SidebarContent,
  ) {
    const { observer, profiles, badges, menuRows } = services;
    const overlays = new Map(systems.map((system) => [system.id, features.getOverlays(system)]));
    const tree = new ClusterTree(observer, profiles, overlays, badges, state);
    const trouble = new TroubleChecks(services, tree, () => features.load());
    this.tree = tree;
    this.rows = new SidebarRows(services, tree, trouble, favorites);
    const view = window.createTreeView(`${SECTION}.tree`, {
      treeDataProvider: guardTree(this.rows),
      showCollapseAll: true,
      canSelectMany: true,
      dragAndDropController: drop,
    });
    this.view = view;
    const updateBadge = () => {
      const badge = combinedBadge([...overlays.values()]);
      if (!same(badge, view.badge)) view.badge = badge;
    };
    this.subscriptions = Disposable.from(
      view,
      this.rows,
      trouble,
      tree,
      menuRows.add(view),
      checkConnectionsIn(view, observer),
      view.onDidChangeVisibility(({ visible }) => {
        tree.setVisible(visible);
        trouble.update();
      }),
      view.onDidExpandElement(({ element }) => this.setExpanded(element, true)),
      view.onDidCollapseElement(({ element }) => this.setExpanded(element, false)),
      view.onDidChangeSelection(({ selection }) => menuRows.isToggling || this.setSelection(selection)),
      { dispose: profiles.onDidChange(() => tree.reload()) },
      ...[...overlays.values()].map((overlay) => ({ dispose: overlay.onDidChange(updateBadge) })),
    );
  }

  private setExpanded(row: SidebarRow, isExpanded: boolean): void {
    this.noteUse(row);
    if (row.type === "profile") this.rows.setExpanded(row.profile, isExpanded);
    if (!isRow(row)) return;
    if (isExpanded) this.tree.expanded(row);
    else this.tree.collapsed(row);
  }

  private setSelection(selection: readonly SidebarRow[]): void {
    if (selection[0]) this.noteUse(selection[0]);
    this.selections = { previous: this.selections.last, last: selection.filter(isRow) };
    this.tree.selectionChanged(this.selections.last);
    this.readAgain(this.selections.last);
  }

  private noteUse(row: SidebarRow): void {
    this.lastUse = isRow(row) ? { system: connectionOf(row).system, at: performance.now() } : undefined;
  }

  get selected(): readonly Row[] {
    return this.view.selection.filter(isRow);
  }

  /** The selection before its last change. */
  get previousSelection(): readonly Row[] {
    return this.selections.previous;
  }

  /** Runs an edit, and focuses the nearest sibling if it has removed the row. VS Code would start again at the top. */
  async keepFocusNear(row: Row, edit: () => Promise<void>): Promise<void> {
    if (row.type !== "node") return edit();
    const branch = this.tree.branch(row.parent);
    const before = branch.level.rows();
    await edit();
    await this.tree.editShown;
    const left = new Set(await branch.rows());
    if (left.has(row)) return;
    const at = before.indexOf(row);
    const nearest = [...before.slice(at + 1), ...before.slice(0, at).reverse()];
    const neighbor = nearest.find((one) => one.type === "node" && left.has(one));
    if (!neighbor) return;
    // A failure to move the focus is not a failure of the edit.
    await this.tree.withoutRepaint(() => this.view.reveal(neighbor, { select: false, focus: true })).catch(() => {});
  }

  /** Reloads rows and open documents at the user's request, which also repeats a rejected or canceled login to a route. */
  refresh(row?: Row): void {
    this.services.observer.allowRetry();
    this.tree.reload(row);
    this.services.documents.refreshOpen(
      (address) => !row || connectionKey(address) === connectionKey(addressOfRow(row)),
    );
  }

  refreshSystem(system: string): void {
    const { observer, documents } = this.services;
    observer.allowRetry();
    this.tree.reloadSystem(system);
    documents.refreshOpen((address) => observer.connection(address)?.system === system);
  }

  private readAgain([row, ...others]: readonly Row[]): void {
    if (row?.type !== "node" || others.length || !row.node.readable || row.node.expandable) return;
    this.services.documents.refreshAt(row.node.address);
  }

  /** Asks for the filter; an empty one shows everything again. */
  async askFilter({ id, title, filter: what, filterHelp }: System, place?: Address): Promise<void> {
    const filter = await window.showInputBox({
      title: `${title}: ${localize(what)}`,
      prompt: filterHelp
        ? localize(filterHelp)
        : l10n.t("Part of a name, or a pattern with * and ?. Leave it empty to show everything."),
      value: this.tree.getFilter(id),
      ignoreFocusOut: true,
    });
    if (filter !== undefined) await this.showMatches(id, filter, place);
  }

  /** Sets the filter, and expands the connection that it was asked for, since a collapsed one would show no effect. */
  async showMatches(system: string, filter: string, place?: Address): Promise<void> {
    const roots = this.tree.roots(system);
    const asked = place && roots.find((row) => containsAddress(addressOfRow(row), place));
    const root = asked ?? roots.find((row) => this.tree.isVisiblyExpanded(row)) ?? roots[0];
    // VS Code would lose the row if the filter repainted it during the reveal.
    if (filter && root && (asked || this.tree.mayExpandUnasked(root.connection))) await this.expandToItems(root);
    await this.setFilter(system, filter);
  }

  async setFilter(system: string, filter: string | undefined): Promise<void> {
    this.tree.setFilter(system, filter);
    this.lastUse = { system, at: performance.now() };
    const isFiltered = this.tree.getFilter(system) !== undefined;
    await commands.executeCommand("setContext", `${SECTION}.${system}.filtered`, isFiltered);
  }

  /** Reveals the row of an address and expands its parents. Rejects with a `Failure` if nothing is there. */
  async reveal(address: Address, signal: AbortSignal, focus = true): Promise<Row> {
    const row = await this.tree.locate(address, signal);
    await this.tree.withoutRepaint(() => this.view.reveal(row, { select: true, focus, expand: false }));
    return row;
  }

  /** Reveals what an edit has written, unless that would open the view or expand a row. */
  async revealWritten(address: Address, signal: AbortSignal, focus = true): Promise<void> {
    if (this.view.visible && (await this.tree.isInExpandedLevel(address, signal)))
      await this.reveal(address, signal, focus);
  }

  /** Reveals a connection that the user has just added, and expands it where that is allowed and hides no other. */
  async revealNew(connection: Connection): Promise<void> {
    const row = this.tree.roots().find((root) => root.connection === connection);
    const hasRoom = this.services.observer.connections().length === 1;
    const expand = hasRoom && this.tree.mayExpandUnasked(connection);
    if (row) await this.tree.withoutRepaint(() => this.view.reveal(row, { select: false, expand }));
  }

  async expand(row: ParentRow): Promise<void> {
    if (this.tree.isVisiblyExpanded(row)) return;
    await this.tree.withoutRepaint(() => this.view.reveal(row, { select: false, expand: true }));
  }

  /** Expands a connection, and also its first database or list unless the user has expanded one. */
  private async expandToItems(root: ConnectionRow): Promise<void> {
    await this.expand(root);
    const rows = (await this.tree.branch(root).rows()).filter((row) => row.type === "node");
    const list = rows.find(({ node: { opens } }) => opens === "keys" || opens === "listTable");
    if (list && !rows.some((row) => this.tree.isVisiblyExpanded(row))) await this.expand(list);
  }

  dispose(): void {
    this.subscriptions.dispose();
  }
}
