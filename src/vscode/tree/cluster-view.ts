import {
  commands,
  type Disposable,
  l10n,
  type Memento,
  type TreeDragAndDropController,
  type TreeView,
  window,
} from "vscode";
import { connectionKey } from "../../connections/session-pool";
import { type Address, containsAddress } from "../../core/address";
import type { Connection, System } from "../../core/contract/system";
import type { Observer } from "../../observer/observer";
import { localize } from "../localize";
import { SECTION, settings } from "../settings";
import { ClusterTree } from "./cluster-tree";
import { ExpandedRows } from "./expanded-rows";
import { guardTree } from "./guarded-tree";
import { formatAge } from "./items";
import { onDidChangeLayout } from "./layout";
import { addressOfRow, type ConnectionRow, connectionOf, isRow, type Overlay, type ParentRow, type Row } from "./rows";
import type { TreeServices } from "./tree-services";

type HostedRow = { readonly type: string };
type Host = TreeView<HostedRow>;

export const viewAt = (views: readonly ClusterView[], address: Address, observer: Observer): ClusterView | undefined =>
  views.find(({ system }) => system.id === observer.connection(address)?.system);

export class ClusterView implements Disposable {
  readonly tree: ClusterTree;
  readonly view: TreeView<Row>;
  /** The views with this system's rows: its own and the single tree. A setting decides which of them is shown. */
  private readonly hosts: Host[] = [];
  private readonly subscriptions: Disposable[];
  private selections: { readonly previous: readonly Row[]; readonly last: readonly Row[] } = { previous: [], last: [] };
  /** When a row was last selected, expanded or collapsed, or the filter was set, by `performance.now()`. */
  usedAt = 0;

  constructor(
    readonly system: System,
    private readonly services: TreeServices,
    readonly overlay: Overlay,
    state: Memento,
    readonly drop?: TreeDragAndDropController<Row>,
  ) {
    const { observer, profiles } = services;
    this.tree = new ClusterTree(
      system,
      observer,
      profiles,
      overlay,
      services.badges,
      new ExpandedRows(state, system.id),
    );
    this.view = window.createTreeView(`${SECTION}.${system.id}`, {
      treeDataProvider: guardTree(this.tree),
      showCollapseAll: true,
      canSelectMany: system.edits?.some(({ many }) => many) ?? false,
      dragAndDropController: drop,
    });
    this.subscriptions = [
      this.view,
      this.tree,
      { dispose: this.tree.onDidChangeAge(() => this.updateTitle()) },
      { dispose: services.maximized.onDidChange(() => this.updateTitle()) },
      ...this.showIn(this.view),
      { dispose: profiles.onDidChange(() => this.tree.reload()) },
      { dispose: overlay.onDidChange(() => this.updateBadge()) },
      onDidChangeLayout(() => {
        void services.maximized.set(undefined);
        this.tree.changeLayout();
        this.updateBadge();
      }),
    ];
  }

  /** Listens to a view that shows this system's rows, possibly among others. */
  showIn(host: Host): Disposable[] {
    this.hosts.push(host);
    return [
      this.services.menuRows.add(host),
      host.onDidChangeVisibility(() => this.tree.setVisible(this.hosts.some(({ visible }) => visible))),
      host.onDidExpandElement(({ element }) => this.owns(element) && this.tree.expanded(element)),
      host.onDidCollapseElement(({ element }) => this.owns(element) && this.tree.collapsed(element)),
      host.onDidExpandElement(({ element }) => this.noteUse(element)),
      host.onDidCollapseElement(({ element }) => this.noteUse(element)),
      host.onDidChangeSelection(({ selection }) => {
        if (this.services.menuRows.isToggling) return;
        if (selection[0]) this.noteUse(selection[0]);
        this.selections = { previous: this.selections.last, last: selection.filter(this.owns) };
        this.tree.selectionChanged(this.selections.last);
        this.readAgain(this.selections.last);
      }),
    ];
  }

  private readonly owns = (row: HostedRow): row is Row => isRow(row) && connectionOf(row).system === this.system.id;

  private noteUse(row: HostedRow): void {
    this.usedAt = this.owns(row) ? performance.now() : 0;
  }

  get isVisible(): boolean {
    return this.host.visible;
  }

  private get host(): Host {
    return this.hosts[settings.singleTree() ? 1 : 0] ?? this.view;
  }

  get selected(): readonly Row[] {
    return this.host.selection.filter(this.owns);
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
    const left = new Set(await branch.rows());
    if (left.has(row)) return;
    const at = before.indexOf(row);
    const nearest = [...before.slice(at + 1), ...before.slice(0, at).reverse()];
    const neighbor = nearest.find((one) => one.type === "node" && left.has(one));
    if (!neighbor) return;
    // A failure to move the focus is not a failure of the edit.
    await this.tree.withoutRepaint(() => this.host.reveal(neighbor, { select: false, focus: true })).catch(() => {});
  }

  /** Reloads rows and open documents at the user's request, which also repeats a rejected or canceled login to a route. */
  refresh(row?: Row): void {
    const { observer, documents } = this.services;
    observer.allowRetry();
    this.tree.reload(row);
    const own = row && connectionKey(addressOfRow(row));
    documents.refreshOpen((address) =>
      own ? connectionKey(address) === own : observer.connection(address)?.system === this.system.id,
    );
  }

  private readAgain([row, ...others]: readonly Row[]): void {
    if (row?.type !== "node" || others.length || !row.node.readable || row.node.expandable) return;
    this.services.documents.refreshAt(row.node.address);
  }

  /** Asks for the filter; an empty one shows everything again. */
  async askFilter(place?: Address): Promise<void> {
    const { title, filter: what, filterHelp } = this.system;
    const filter = await window.showInputBox({
      title: `${title}: ${localize(what)}`,
      prompt: filterHelp
        ? localize(filterHelp)
        : l10n.t("Part of a name, or a pattern with * and ?. Leave it empty to show everything."),
      value: this.tree.filter,
      ignoreFocusOut: true,
    });
    if (filter !== undefined) await this.showMatches(filter, place);
  }

  /** Sets the filter, and expands the connection that it was asked for, since a collapsed one would show no effect. */
  async showMatches(filter: string, place?: Address): Promise<void> {
    const asked = place && this.tree.roots().find((row) => containsAddress(addressOfRow(row), place));
    const root = asked ?? this.findRootInUse();
    // VS Code would lose the row if the filter repainted it during the reveal.
    if (filter && root && (asked || this.tree.mayExpandUnasked(root.connection))) await this.expandToItems(root);
    await this.setFilter(filter);
  }

  async setFilter(filter: string | undefined): Promise<void> {
    this.tree.filter = filter;
    this.usedAt = performance.now();
    this.updateTitle();
    await commands.executeCommand(
      "setContext",
      `${SECTION}.${this.system.id}.filtered`,
      this.tree.filter !== undefined,
    );
  }

  /** Reveals the row of an address and expands its parents. Rejects with a `Failure` if nothing is there. */
  async reveal(address: Address, signal: AbortSignal): Promise<Row> {
    const row = await this.tree.locate(address, signal);
    await this.services.maximized.passTo(this.system.id);
    await this.tree.withoutRepaint(() => this.host.reveal(row, { select: true, focus: true, expand: false }));
    return row;
  }

  /** Reveals what an edit has written, unless that would open the view or expand a row. */
  async revealWritten(address: Address, signal: AbortSignal): Promise<void> {
    if (this.isVisible && (await this.tree.isInExpandedLevel(address, signal))) await this.reveal(address, signal);
  }

  /** Reveals a connection that the user has just added, and expands it where that is allowed and hides no other. */
  async revealNew(connection: Connection): Promise<void> {
    await this.services.maximized.set(undefined);
    const row = this.tree.roots().find((root) => root.connection === connection);
    const hasRoom = !settings.singleTree() || this.services.observer.connections().length === 1;
    const expand = hasRoom && this.tree.mayExpandUnasked(connection);
    if (row) await this.tree.withoutRepaint(() => this.host.reveal(row, { select: false, expand }));
  }

  /** Reveals this system in the single tree: its selected row, or else the connection that is in use. */
  async revealSystem(focus: boolean): Promise<void> {
    const row = this.selected[0] ?? this.findRootInUse();
    const expand = row?.type === "connection" && this.tree.mayExpandUnasked(row.connection);
    if (row) await this.tree.withoutRepaint(() => this.host.reveal(row, { select: focus, focus, expand }));
  }

  async expand(row: ParentRow): Promise<void> {
    if (this.tree.isVisiblyExpanded(row)) return;
    await this.tree.withoutRepaint(() => this.host.reveal(row, { select: false, expand: true }));
  }

  /** Expands a connection, and also its first database or list unless the user has expanded one. */
  private async expandToItems(root: ConnectionRow): Promise<void> {
    await this.expand(root);
    const rows = (await this.tree.branch(root).rows()).filter((row) => row.type === "node");
    const list = rows.find(({ node: { opens } }) => opens === "keys" || opens === "listTable");
    if (list && !rows.some((row) => this.tree.isVisiblyExpanded(row))) await this.expand(list);
  }

  private findRootInUse(): ConnectionRow | undefined {
    const roots = this.tree.roots();
    return roots.find((root) => this.tree.isVisiblyExpanded(root)) ?? roots[0];
  }

  private updateTitle(): void {
    const { filter, stale } = this.tree;
    const size = this.services.maximized.system === this.system.id && l10n.t("maximized");
    this.view.description = [filter && l10n.t("filter: {0}", filter), formatAge(stale), size]
      .filter(Boolean)
      .join(" · ");
  }

  private updateBadge(): void {
    const badge = settings.singleTree() ? undefined : this.overlay.badge();
    const { badge: shown } = this.view;
    if (badge?.value !== shown?.value || badge?.tooltip !== shown?.tooltip) this.view.badge = badge;
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
  }
}
