import {
  type CancellationToken,
  type DataTransfer,
  type Disposable,
  EventEmitter,
  type TreeDataProvider,
  type TreeItem,
  TreeItemCollapsibleState,
  type TreeView,
  window,
} from "vscode";
import type { Profile } from "../../connections/profile";
import { same } from "../../core/collections/same";
import { SECTION, settings } from "../settings";
import type { ClusterView } from "./cluster-view";
import { checkConnectionsIn } from "./connection-checks";
import { guardTree } from "./guarded-tree";
import { onDidChangeLayout } from "./layout";
import { combinedBadge } from "./overlays";
import { isPageLinkRow, type PageLinkRow, PageRows } from "./page-rows";
import { type ProfileRow, profileRows, profileTreeItem } from "./profiles-view";
import { connectionOf, isRow, type Row } from "./rows";
import type { TreeServices } from "./tree-services";
import type { TroubleRows } from "./trouble-rows";

type AnyRow = ProfileRow | PageLinkRow | Row;

const getProfile = (row: AnyRow): Profile | undefined => (row.type === "profile" ? row.profile : undefined);

/**
 * The default sidebar. Each profile has the rows of its pages, and then its connections, which come from the systems'
 * trees. The only profile has no row of its own.
 */
export class SingleTree implements TreeDataProvider<AnyRow>, Disposable {
  private readonly changed = new EventEmitter<AnyRow | AnyRow[] | undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  readonly pane: TreeView<AnyRow>;
  private readonly pages: PageRows;
  private readonly subscriptions: readonly Disposable[];
  private readonly startChecks: (profile: Profile) => void;
  private isRepaintDue = false;

  constructor(
    private readonly views: readonly ClusterView[],
    private readonly services: TreeServices,
    trouble: TroubleRows,
  ) {
    const view = window.createTreeView(`${SECTION}.tree`, {
      treeDataProvider: guardTree(this),
      showCollapseAll: true,
      canSelectMany: true,
      dragAndDropController: {
        dragMimeTypes: [],
        dropMimeTypes: [...new Set(views.flatMap(({ drop }) => drop?.dropMimeTypes ?? []))],
        handleDrop: (row: AnyRow | undefined, data: DataTransfer, token: CancellationToken) =>
          row && isRow(row) ? this.findView(row)?.drop?.handleDrop?.(row, data, token) : undefined,
      },
    });
    this.pane = view;
    this.pages = new PageRows(services, views, trouble);
    this.startChecks = trouble.showIn(view, getProfile);
    const repaintPages = () => void this.repaintPages();
    this.subscriptions = [
      view,
      this.changed,
      checkConnectionsIn(view, services.observer),
      view.onDidExpandElement(({ element }) => this.setExpanded(getProfile(element), true)),
      view.onDidCollapseElement(({ element }) => this.setExpanded(getProfile(element), false)),
      onDidChangeLayout(() => this.updateBadge()),
      { dispose: trouble.onDidChange(repaintPages) },
      ...views.flatMap((one) => [
        ...one.showIn(view),
        { dispose: one.overlay.onDidChange(() => this.updateBadge()) },
        { dispose: one.tree.onDidChangeAge(repaintPages) },
        one.tree.onDidChangeTreeData((rows) => (rows ? this.changed.fire(rows) : this.repaintAll())),
      ]),
    ];
  }

  getChildren(row?: AnyRow): AnyRow[] | Promise<AnyRow[]> {
    if (!row)
      return profileRows(this.services.profiles).flatMap((one) =>
        one.type === "profile" && !this.hasProfileRows ? this.listBelow(one.profile) : one,
      );
    if (isRow(row)) return this.findView(row)?.tree.getChildren(row) ?? [];
    return row.type === "profile" && !isPageLinkRow(row) ? this.listBelow(row.profile) : [];
  }

  getParent(row: AnyRow): AnyRow | undefined {
    if (!isRow(row)) return undefined;
    if (row.type !== "connection") return row.parent;
    const profile = this.services.profiles.byId(row.connection.profile.id);
    return profile && this.hasProfileRows ? { type: "profile", profile } : undefined;
  }

  getTreeItem(row: AnyRow): TreeItem {
    if (isPageLinkRow(row)) return this.pages.getTreeItem(row);
    if (!isRow(row)) return profileTreeItem(row, this.services.observer);
    const view = this.findView(row);
    if (!view) throw new Error(`No view for ${connectionOf(row).system}`);
    const item = view.tree.getTreeItem(row);
    // Menus cannot tell the system from the view here.
    item.contextValue += ` system:${view.system.id}`;
    // The rows of one system would push the others out of sight.
    if (row.type === "connection" && !view.tree.wasExpanded(row) && this.services.observer.connections().length > 1)
      item.collapsibleState = TreeItemCollapsibleState.Collapsed;
    return item;
  }

  resolveTreeItem(item: TreeItem, row: AnyRow, token: CancellationToken): TreeItem | Promise<TreeItem> {
    if (!isRow(row)) return item;
    for (const { tree } of this.views) tree.keepInPlace(row);
    return this.findView(row)?.tree.resolveTreeItem(item, row, token) ?? item;
  }

  private get hasProfileRows(): boolean {
    return this.services.profiles.all.length > 1;
  }

  private listBelow(profile: Profile): AnyRow[] {
    this.startChecks(profile);
    this.setExpanded(profile, true);
    const roots = this.views.flatMap(({ tree }) => tree.roots());
    return [...this.pages.list(profile), ...roots.filter(({ connection }) => connection.profile.id === profile.id)];
  }

  private setExpanded(profile: Profile | undefined, isExpanded: boolean): void {
    if (profile) for (const { tree } of this.views) tree.setProfileExpanded(profile.id, isExpanded);
  }

  /**
   * Repaints the whole tree once, although each system's tree asks for that after a change of the profiles. VS Code
   * would delay all but the first repaint, and lose a row that is being revealed by then.
   */
  private repaintAll(): void {
    if (this.isRepaintDue) return;
    this.isRepaintDue = true;
    queueMicrotask(() => {
      this.isRepaintDue = false;
      this.changed.fire(undefined);
    });
  }

  private async repaintPages(): Promise<void> {
    await Promise.all(this.views.map(({ tree }) => tree.waitForReveal()));
    const rows = this.pages.takeChanged();
    if (rows?.length !== 0) this.changed.fire(rows);
  }

  /**
   * Sets the badge only while this tree is the layout, since the activity bar adds up the badges of hidden views too.
   */
  private updateBadge(): void {
    const badge = settings.singleTree() ? combinedBadge(this.views.map(({ overlay }) => overlay)) : undefined;
    if (!same(badge, this.pane.badge)) this.pane.badge = badge;
  }

  private findView(row: Row): ClusterView | undefined {
    return this.views.find(({ system }) => system.id === connectionOf(row).system);
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
  }
}
