import { type CancellationToken, Disposable, EventEmitter, type TreeDataProvider, type TreeItem, window } from "vscode";
import type { Profile } from "../../connections/profile";
import type { StoredFavorite } from "../../connections/stored";
import { same } from "../../core/collections/same";
import { systems } from "../../systems/index";
import type { ClusterTree } from "./cluster-tree";
import { buildFavoriteItem, type FavoriteList, type FavoriteRow } from "./favorite-rows";
import { isPageLinkRow, type PageLinkRow, PageRows } from "./page-rows";
import { type ProfileRow, problemItem, profileItem } from "./profile-rows";
import { isRow, type Row } from "./rows";
import type { TreeServices } from "./tree-services";
import type { TroubleChecks } from "./trouble-checks";

export type SidebarRow = FavoriteRow | ProfileRow | PageLinkRow | Row;

/**
 * The favorites, and then for each profile the rows of its pages and its connections. The only profile has no row of its
 * own.
 */
export class SidebarRows implements TreeDataProvider<SidebarRow>, Disposable {
  private readonly changed = new EventEmitter<SidebarRow | SidebarRow[] | undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  private readonly pages: PageRows;
  private readonly subscriptions: Disposable;
  private shownFavorites: readonly StoredFavorite[] = [];
  private isRepaintDue = false;

  constructor(
    private readonly services: TreeServices,
    private readonly tree: ClusterTree,
    private readonly trouble: TroubleChecks,
    private readonly favorites: FavoriteList,
  ) {
    this.pages = new PageRows(services, tree, trouble);
    this.subscriptions = Disposable.from(
      this.changed,
      tree.onDidChange((rows) => (rows ? this.changed.fire(rows) : this.repaintAll())),
      { dispose: tree.onDidChangeAge(() => void this.repaintPages()) },
      { dispose: trouble.onDidChange(() => void this.repaintPages()) },
      favorites.onDidChange(() => void this.repaintFavorites()),
      // No event reports the favorites of another window.
      window.onDidChangeWindowState(({ focused }) => focused && void this.repaintFavorites()),
    );
  }

  getChildren(row?: SidebarRow): SidebarRow[] | Promise<SidebarRow[]> {
    if (!row) return this.listTop();
    if (isRow(row)) return this.tree.getChildren(row);
    return row.type === "profile" && !isPageLinkRow(row) ? this.listBelow(row.profile) : [];
  }

  getParent(row: SidebarRow): SidebarRow | undefined {
    if (!isRow(row)) return undefined;
    if (row.type !== "connection") return row.parent;
    const profile = this.services.profiles.byId(row.connection.profile.id);
    return profile && this.hasProfileRows ? { type: "profile", profile } : undefined;
  }

  getTreeItem(row: SidebarRow): TreeItem {
    if (isRow(row)) return this.tree.getTreeItem(row);
    if (isPageLinkRow(row)) return this.pages.getTreeItem(row);
    if (row.type === "favorite") return buildFavoriteItem(row, this.services.profiles);
    return row.type === "profile" ? profileItem(row.profile) : problemItem(row.problem);
  }

  resolveTreeItem(item: TreeItem, row: SidebarRow, token: CancellationToken): TreeItem | Promise<TreeItem> {
    return isRow(row) ? this.tree.resolveTreeItem(item, row, token) : item;
  }

  /** Starts or stops the polls and checks of the rows below a profile. */
  setExpanded({ id }: Profile, isExpanded: boolean): void {
    this.tree.setProfileExpanded(id, isExpanded);
    this.trouble.update();
  }

  private get hasProfileRows(): boolean {
    return this.services.profiles.all.length > 1;
  }

  private listTop(): SidebarRow[] {
    const { all, problems } = this.services.profiles;
    this.shownFavorites = this.favorites.all;
    // VS Code shows the welcome text only in an empty tree, and no favorite opens without a profile.
    if (all.length + problems.length === 0) return [];
    return [
      ...this.shownFavorites.map((favorite): SidebarRow => ({ type: "favorite", favorite })),
      ...all.flatMap((profile): SidebarRow[] =>
        this.hasProfileRows ? [{ type: "profile", profile }] : this.listBelow(profile),
      ),
      ...problems.map((problem): SidebarRow => ({ type: "problem", problem })),
    ];
  }

  private listBelow(profile: Profile): SidebarRow[] {
    // VS Code has no event for a row that starts expanded, but it asks for the children of expanded rows only.
    this.setExpanded(profile, true);
    const roots = systems
      .flatMap(({ id }) => this.tree.roots(id))
      .filter(({ connection }) => connection.profile.id === profile.id);
    return [...this.pages.list(profile), ...roots];
  }

  /** Merges repaints that are asked for together. VS Code would delay all but the first, and lose a row that it is revealing. */
  private repaintAll(): void {
    if (this.isRepaintDue) return;
    this.isRepaintDue = true;
    queueMicrotask(() => {
      this.isRepaintDue = false;
      this.changed.fire(undefined);
    });
  }

  private async repaintPages(): Promise<void> {
    await this.tree.waitForReveal();
    const rows = this.pages.takeChanged();
    if (rows?.length !== 0) this.changed.fire(rows);
  }

  private async repaintFavorites(): Promise<void> {
    await this.tree.waitForReveal();
    if (!same(this.favorites.all, this.shownFavorites)) this.repaintAll();
  }

  dispose(): void {
    this.subscriptions.dispose();
  }
}
