import { askProfile, goTo } from "../command-kit/go-to";
import { type FavoriteHost, loadSearchCommands } from "../favorites/favorite-commands";
import type { Link } from "../links/parse-link";
import type { Sidebar } from "../tree/sidebar";

/** Opens the place or the search of a link, if necessary in another profile than its author's. */
export async function followLink(host: FavoriteHost & { readonly sidebar: Sidebar }, link: Link): Promise<void> {
  if ("search" in link) return (await loadSearchCommands()).openSharedSearch(host, link.search);
  const { observer } = host.services;
  const address = observer.connection(link.address) ? link.address : await askProfile(observer, link.address);
  if (!address) return;
  if (link.wanted === undefined) await goTo(host.sidebar, address);
  else (await host.features.load()).search.open(address, link.wanted);
}
