import { askProfile, goTo } from "../command-kit/go-to";
import { type FavoriteHost, loadSearchCommands } from "../favorites/favorite-commands";
import type { Link } from "../links/parse-link";

/** Opens the place or the search of a link, if necessary in another profile than its author's. */
export async function followLink(host: FavoriteHost, link: Link): Promise<void> {
  if ("search" in link) return (await loadSearchCommands()).openSharedSearch(host, link.search);
  const { observer } = host.services;
  const address = observer.connection(link.address) ? link.address : await askProfile(observer, link.address);
  if (!address) return;
  if (link.wanted === undefined) await goTo(host.sidebar, address);
  else (await host.features.load()).search.open(address, link.wanted);
}
