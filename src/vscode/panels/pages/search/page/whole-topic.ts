// Offsets give only bounds for a topic's figures. Once the search has listed every record, its rows give the exact ones.
import type { SearchHit } from "../../../../../core/contract/search";
import type { PageState } from "../../../../../observer/pages/page-reading";
import type { PlacesSnapshot } from "../reading/snapshot";
import { hasMoreHits } from "../rows/search-view";

/** A search with the figures of its page. */
export type SummarizedSearch = PlacesSnapshot & { readonly page?: Pick<PageState, "summary"> };

/** Whether the search leaves out records that the offsets count. */
export function isFiltered({ wanted, hidden }: PlacesSnapshot): boolean {
  const { text: typed, key, conditions, count, from, to } = wanted ?? {};
  const hasOffsets = [from, to].some((bound) => bound && ("offset" in bound || "group" in bound));
  return Boolean(typed || key || conditions?.length || count || hidden || hasOffsets);
}

/** All records of the page's topic. Undefined unless the search has read exactly the offsets that the topic has now. */
export function findAllRecords(snapshot: SummarizedSearch): readonly SearchHit[] | undefined {
  const { offsets, written } = snapshot.page?.summary.snapshot ?? {};
  const [place, other] = snapshot.places;
  const { from, to } = snapshot.wanted ?? {};
  if (!place || other || from || to || isFiltered(snapshot) || hasMoreHits(snapshot) || place.arrived) return undefined;
  let read = 0n;
  let ends = 0n;
  for (const range of place.searched) {
    if (range.problem) return undefined;
    read += range.to - range.from;
    ends += range.to;
  }
  return read === offsets && ends === written ? snapshot.hits : undefined;
}
