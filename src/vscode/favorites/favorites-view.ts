import {
  commands,
  type Disposable,
  EventEmitter,
  l10n,
  ThemeIcon,
  type TreeDataProvider,
  TreeItem,
  window,
} from "vscode";
import type { StoredFavorite } from "../../connections/stored";
import { parseAddress } from "../../core/address";
import { shown } from "../../core/bytes";
import type { Profiles } from "../../observer/profiles";
import { SECTION } from "../settings";
import { guardFirstLoad } from "../tree/first-load";
import type { Favorites } from "./favorites";

/** The view at the top of the sidebar, shown while there are favorites. It reads nothing from servers. */
export class FavoritesView implements TreeDataProvider<StoredFavorite>, Disposable {
  private readonly changed = new EventEmitter<undefined>();
  readonly onDidChangeTreeData = this.changed.event;
  private readonly subscriptions: readonly Disposable[];

  constructor(
    private readonly favorites: Favorites,
    private readonly profiles: Profiles,
  ) {
    const update = () => {
      void commands.executeCommand("setContext", `${SECTION}.hasFavorites`, favorites.all.length > 0);
      this.changed.fire(undefined);
    };
    this.subscriptions = [
      window.registerTreeDataProvider(`${SECTION}.favoritesView`, guardFirstLoad(this)),
      favorites.onDidChange(update),
      { dispose: profiles.onDidChange(update) },
      // No event reports the changes of another window.
      window.onDidChangeWindowState(({ focused }) => focused && update()),
    ];
    update();
  }

  getChildren(): StoredFavorite[] {
    return [...this.favorites.all];
  }

  getTreeItem(favorite: StoredFavorite): TreeItem {
    const item = new TreeItem(shown(favorite.label));
    item.description = formatPlace(favorite, this.profiles);
    item.iconPath = new ThemeIcon(favorite.icon);
    item.tooltip = favorite.address;
    item.command = { command: `${SECTION}.openFavorite`, title: l10n.t("Open"), arguments: [favorite] };
    return item;
  }

  dispose(): void {
    for (const one of [...this.subscriptions, this.changed]) one.dispose();
  }
}

/** "staging › redis" */
export function formatPlace({ address }: StoredFavorite, profiles: Profiles): string {
  const { profile = "", connection = "" } = parseAddress(address) ?? {};
  const name = profiles.byId(profile)?.name;
  if (name === undefined) return l10n.t("no profile “{0}” in this window", shown(profile));
  return shown([name, connection].filter(Boolean).join(" › "));
}
