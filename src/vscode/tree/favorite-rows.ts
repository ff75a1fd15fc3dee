import { type Event, l10n, ThemeIcon, TreeItem } from "vscode";
import type { StoredFavorite } from "../../connections/stored";
import { parseAddress } from "../../core/address";
import { shown } from "../../core/bytes";
import type { Profiles } from "../../observer/profiles";
import { SECTION } from "../settings";

/** A search of the project is `shared`, and its address has no profile. */
type ListedFavorite = StoredFavorite & { readonly shared?: object };

export interface FavoriteList {
  readonly all: readonly ListedFavorite[];
  readonly onDidChange: Event<void>;
}

/** One of the sidebar's first rows. It reads nothing from a server. */
export interface FavoriteRow {
  readonly type: "favorite";
  readonly favorite: StoredFavorite;
}

export function buildFavoriteItem({ favorite }: FavoriteRow, profiles: Profiles): TreeItem {
  const item = new TreeItem(shown(favorite.label));
  item.description = formatPlace(favorite, profiles);
  item.iconPath = new ThemeIcon("shared" in favorite ? "search" : "star-full");
  item.tooltip = favorite.address;
  item.contextValue = "favorite";
  item.command = { command: `${SECTION}.openFavorite`, title: l10n.t("Open"), arguments: [favorite] };
  return item;
}

/** "staging › redis" */
export function formatPlace({ address, shared }: ListedFavorite, profiles: Profiles): string {
  if (shared) return l10n.t("this project");
  const { profile = "", connection = "" } = parseAddress(address) ?? {};
  const name = profiles.byId(profile)?.name;
  if (name === undefined) return l10n.t("no profile “{0}” in this window", shown(profile));
  return shown([name, connection].filter(Boolean).join(" › "));
}
