// The chart below a topic's records. Its bars come from the server, or else from the listed rows.

import type { Address } from "../../../../../core/address";
import type { HistogramScope } from "../../../../../core/contract/histogram";
import { duration, type Text, text } from "../../../../../core/text";
import type { HistogramState } from "../../../../../observer/pages/page-reading";
import type { Position, SearchView } from "../../../../../webview/panel/protocol/search";
import { isOnlyPlace } from "../../../frame/place-offer";
import type { TableWriter } from "../../../frame/table-writer";
import { parsePartitions, parsePosition } from "../reading/queries";
import type { PlacesSnapshot } from "../reading/snapshot";
import { hasUnreadPart } from "../rows/search-view";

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

/** Whether the search leaves out records that the bars count. */
function isFiltered({ wanted, hidden }: PlacesSnapshot): boolean {
  const { text: typed, key, conditions, count, from, to } = wanted ?? {};
  const hasOffsets = [from, to].some((bound) => bound && ("offset" in bound || "group" in bound));
  return Boolean(typed || key || conditions?.length || count || hidden || hasOffsets);
}

export function withHistogram(
  write: TableWriter,
  view: SearchView,
  snapshot: PlacesSnapshot,
  { status, snapshot: histogram, failure }: HistogramState,
): SearchView {
  const say = (notes: readonly Text[]) => notes.map((note) => write.say(note)).join(" ");
  if (status === "unasked") return { ...view, histogram: { status } };
  // Bars from before a failure would describe a topic that may have been deleted.
  if (failure) return { ...view, histogram: { status: "unasked", note: say([failure.what]) } };
  if (!histogram) return { ...view, times: undefined, histogram: { status } };
  const { bars, notes } = histogram;
  if (!bars) return { ...view, histogram: { status, note: say(notes) } };
  const { isUpperBound, ...times } = bars;
  const matches = isFiltered(snapshot) ? times.counts.map(() => 0) : undefined;
  for (const { time = Number.NaN } of matches ? snapshot.hits : []) {
    const bar = Math.floor((time - times.from) / times.step);
    if (matches?.[bar] !== undefined) matches[bar]++;
  }
  const title = matches
    ? text("All records per {0}, with listed matches underlined", duration(times.step))
    : text("Records per {0}", duration(times.step));
  return {
    ...view,
    times: { ...times, title: write.say(title), precision: isUpperBound ? "upTo" : "about", matches },
    histogram: { status, note: say(notes) },
  };
}
