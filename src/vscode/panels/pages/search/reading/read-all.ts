import { type Address, formatAddress } from "../../../../../core/address";
import { TimeSlice } from "../../../../../core/deadline";
import { MAX_HITS } from "../../../../../features/search/kept-hits";
import { readParts } from "../../../../../observer/search/hit-parts";
import type { Sessions } from "../../../../../observer/sessions";
import type { Query } from "../../../../../webview/panel/protocol/search";
import { PanelSearch } from "./panel-search";
import type { PlacesSnapshot } from "./snapshot";

type Place = PlacesSnapshot["places"][number];

/**
 * Runs a search without a panel, until it ends or has as many hits as a panel keeps. Resolves with undefined if it is
 * aborted, or if `mayContinue` refuses to go on where it has paused, as it does before it leaves a trace.
 */
export async function readAll(
  sessions: Sessions,
  address: Address,
  query: Query,
  mayContinue: (place: Place) => Promise<boolean>,
  signal: AbortSignal,
): Promise<PlacesSnapshot | undefined> {
  let wake = () => {};
  const listener = () => wake();
  const search = new PanelSearch(sessions, address, () => [], { intervalMs: 0, listener });
  signal.addEventListener("abort", listener);
  try {
    search.search(query);
    while (!signal.aborted) {
      const { snapshot, failure } = search.state;
      if (failure) throw failure;
      const [place] = snapshot?.places ?? [];
      if (!place || place.state === "searching") {
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
        continue;
      }
      // An item reads its schema with the search's signal, which continuing or ending the search aborts.
      const slice = new TimeSlice();
      for (const { item } of place.hits) {
        await readParts(item);
        if (slice.isOver) await slice.next(signal);
      }
      if (signal.aborted) break;
      if (!place.canContinue || place.dropped || place.hits.length >= MAX_HITS) return snapshot;
      if (place.state === "enough" || (await mayContinue(place))) search.more(formatAddress(address));
      else break;
    }
    return undefined;
  } finally {
    signal.removeEventListener("abort", listener);
    search.dispose();
  }
}
