import { l10n, window } from "vscode";
import type { StoredFavorite } from "../../connections/stored";
import { type Address, formatAddress, parseAddress } from "../../core/address";
import { shown } from "../../core/bytes";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { findSystem } from "../../systems/index";
import { type Command, pickOne, requireRow } from "../command-kit/command";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { confirmDone } from "../notifications";
import type { FeatureLoader } from "../panels/feature-loader";
import type { Services } from "../services";
import { type FavoriteRow, formatPlace } from "../tree/favorite-rows";
import { addressOfRow, connectionOf, type Row } from "../tree/rows";
import { openRow } from "../uris";
import type { Favorites } from "./favorites";

interface FavoriteHost {
  readonly services: Services;
  readonly favorites: Favorites;
  readonly features: FeatureLoader;
  reveal(address: Address): Promise<void>;
}

export function favoriteCommands(host: FavoriteHost): Record<string, Command> {
  const { services, favorites, features } = host;
  const add = async (favorite: StoredFavorite) => {
    await favorites.add(favorite);
    confirmDone(l10n.t("Added to Favorites: {0}", shown(favorite.label)));
  };
  return {
    addFavorite: (row?: Row) => add(toFavorite(requireRow(row))),
    addSearchFavorite: async () => {
      const active = (await features.load()).search.active();
      if (!active) return;
      const { address, search, name } = active;
      const prompt = l10n.t("A name for this search");
      const options = { title: l10n.t("Add to Favorites"), prompt, value: name, ignoreFocusOut: true };
      const label = (await window.showInputBox(options))?.trim();
      if (label) await add({ address, label, icon: "search", search });
    },
    removeFavorite: ({ favorite }: FavoriteRow) => favorites.remove(favorite),
    openFavorite: (favorite: StoredFavorite) => open(host, favorite),
    goToFavorite: async () => {
      const items = favorites.all.map((favorite) => ({
        label: `$(${favorite.icon}) ${escapeMarkup(shown(favorite.label))}`,
        description: escapeMarkup(formatPlace(favorite, services.profiles)),
        favorite,
      }));
      const none = l10n.t("There are no favorites yet. Use “Add to Favorites” on a row or a search.");
      const picked = await pickOne(items, { none, title: l10n.t("Go to Favorite") });
      if (picked) await open(host, picked.favorite);
    },
  };
}

function toFavorite(row: Row): StoredFavorite {
  const address = formatAddress(addressOfRow(row));
  if (row.type !== "node") {
    const { system } = connectionOf(row);
    return { address, label: findSystem(system)?.title ?? system, icon: "server" };
  }
  const { name, title, label, icon, readable, expandable, opens } = row.node;
  const isDocument = readable && !expandable;
  const opensEntries = opens === "entries" || undefined;
  return { address, label: name ?? (title ? localize(title) : label), icon, isDocument, opensEntries };
}

async function open({ services, features, reveal }: FavoriteHost, favorite: StoredFavorite): Promise<void> {
  const address = parseAddress(favorite.address);
  // The address of Find Everywhere is that of a profile.
  const isKnown =
    address && (address.connection ? services.observer.connection(address) : services.profiles.byId(address.profile));
  if (!address || !isKnown)
    throw new Failure({
      code: "notFound",
      what: text("No profile has a connection for {0}.", favorite.address),
      fix: text("Add a profile with this name, or remove the favorite."),
    });
  if (favorite.search !== undefined) (await features.load()).search.restore(address, favorite.search);
  else if (favorite.isDocument) {
    services.documents.refreshAt(address);
    // The key may have another type by now, and earlier releases stored small collections as documents.
    const mayBeCollection = findSystem(services.observer.connection(address)?.system ?? "")?.offers?.entries;
    const node = mayBeCollection && (await services.observer.find(address, new AbortController().signal));
    await openRow(node ?? { address, opens: favorite.opensEntries ? "entries" : undefined });
  } else await reveal(address);
}
