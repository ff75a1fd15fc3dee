// The chart below a topic's records. Its bars come from the server, or else from the listed rows.

import type { Address } from "../../../../../core/address";
import type { Histogram, HistogramScope } from "../../../../../core/contract/histogram";
import type { SearchHit } from "../../../../../core/contract/search";
import { duration, type Text, text } from "../../../../../core/text";
import type { HistogramState } from "../../../../../observer/pages/page-reading";
import type { Position, SearchView } from "../../../../../webview/panel/protocol/search";
import { isOnlyPlace } from "../../../frame/place-offer";
import type { TableWriter } from "../../../frame/table-writer";
import { parsePartitions, parsePosition } from "../reading/queries";
import type { PlacesSnapshot } from "../reading/snapshot";
import { hasUnreadPart } from "../rows/search-view";
import { findAllRecords, isFiltered, type SummarizedSearch } from "./whole-topic";

type Bars = NonNullable<Histogram["bars"]>;

/** The times and partitions of a search. Undefined unless it lists the records of the page's own place. */
export function findScope(address: Address, snapshot: PlacesSnapshot | undefined): HistogramScope | undefined {
  const { wanted, count } = snapshot ?? {};
  if (!wanted || count || !isOnlyPlace(address, { places: wanted.places ?? [] })) return undefined;
  // A broker logs each denied request, so a topic that cannot be read is left alone.
  if (!snapshot?.hits.length && snapshot?.places.some(hasUnreadPart)) return undefined;
  const toTime = (position: Position | undefined) => {
    const parsed = position && parsePosition(position, wanted.timeZone);
    return parsed && "time" in parsed ? parsed.time : undefined;
  };
  return { from: toTime(wanted.from), to: toTime(wanted.to), partitions: parsePartitions(wanted.partitions ?? "") };
}

function countInBars(hits: readonly SearchHit[], { from, step, counts }: Bars): number[] {
  const own = counts.map(() => 0);
  for (const { time = Number.NaN } of hits) {
    const bar = Math.floor((time - from) / step);
    if (own[bar] !== undefined) own[bar]++;
  }
  return own;
}

export function withHistogram(
  write: TableWriter,
  view: SearchView,
  snapshot: SummarizedSearch,
  { status, snapshot: histogram, failure }: HistogramState,
): SearchView {
  const say = (notes: readonly Text[]) => notes.map((note) => write.say(note)).join(" ");
  if (status === "unasked") return { ...view, histogram: { status } };
  // Bars from before a failure would describe a topic that may have been deleted.
  if (failure) return { ...view, histogram: { status: "unasked", note: say([failure.what]) } };
  if (!histogram) return { ...view, times: undefined, histogram: { status } };
  const { bars, notes } = histogram;
  if (!bars) return { ...view, histogram: { status, note: say(notes) } };
  const matches = isFiltered(snapshot) ? countInBars(snapshot.hits, bars) : undefined;
  const all = findAllRecords(snapshot);
  const counted = all
    ? { counts: countInBars(all, bars), precision: "exact" as const }
    : { precision: "upTo" as const };
  const title = matches
    ? text("All records per {0}, with listed matches underlined", duration(bars.step))
    : text("Records per {0}", duration(bars.step));
  return {
    ...view,
    times: { ...bars, title: write.say(title), ...counted, matches },
    histogram: { status, note: say(notes) },
  };
}
