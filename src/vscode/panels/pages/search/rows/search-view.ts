import { type Address, formatAddress } from "../../../../../core/address";
import type { Coverage } from "../../../../../core/contract/coverage";
import type { SearchHit, SearchRequest, TimeSpan } from "../../../../../core/contract/search";
import { coverageOf, gap, IN_PROGRESS } from "../../../../../core/coverage";
import { count, plural, size, type Text, text } from "../../../../../core/text";
import { chooseStep, isWorthCharting } from "../../../../../core/time-bars";
import type { SearchSnapshot } from "../../../../../features/search/running-search";
import { seenFields } from "../../../../../features/search/seen-fields";
import type { SearchView } from "../../../../../webview/panel/protocol/search";
import type { Sentence } from "../../../../../webview/panel/protocol/sections";
import { buildGroupsView } from "../../../../count/groups-view";
import { writeFailureLink, writeReachLink } from "../../../frame/failure-link";
import type { TableWriter } from "../../../frame/table-writer";
import type { PlacesSnapshot } from "../reading/snapshot";
import { findPatternHint } from "./pattern-hint";
import { findReadShare } from "./read-share";
import { getUnitWords } from "./units";

/** hits whose fields are offered for columns and conditions */
const SAMPLES = 50;
const BARS = 60;

/** Only records are always searched in time order. Keys have no time, and files follow it only up to a limit. */
const areRecords = (hits: readonly SearchHit[]): boolean => hits.every(({ item }) => item.facts.has("offset"));

function limitText(hits: readonly SearchHit[], order: SearchRequest["order"]): Text {
  if (!areRecords(hits)) return text("Showing the first {0}.", count(hits.length));
  return order === "oldest"
    ? text("Showing the oldest {0}.", count(hits.length))
    : text("Showing the newest {0}.", count(hits.length));
}

/** Whether a part could not be read, so that the absence of hits says nothing. */
export const hasUnreadPart = ({ state, searched }: SearchSnapshot): boolean =>
  state === "failed" || searched.some(({ problem, from, to }) => problem !== undefined && from === to);

/** "9 records". If the only place has stopped at its limit, it says which ones they are, unless they have holes. */
export function summarizeHits({ hits, places, order, unit }: PlacesSnapshot): Text {
  if (!hits.length && places.some(hasUnreadPart)) return text("Incomplete");
  let found = getUnitWords(unit).count(hits.length);
  if (places.length === 1 && places[0]?.state === "enough" && !places[0].hasHoles) {
    if (!areRecords(hits)) found = text("First {0}", found);
    else found = order === "oldest" ? text("Oldest {0}", count(hits.length)) : text("Newest {0}", count(hits.length));
  }
  const dropped = places.reduce((sum, place) => sum + place.dropped, 0);
  return dropped ? plural(dropped, "{1}, 1 older one dropped", "{1}, {0} older ones dropped", found) : found;
}

/** Whether there may be matches that the table lacks, so that sorting it does not sort all. */
export const hasMoreHits = ({ places }: PlacesSnapshot): boolean =>
  places.some(({ state, why, dropped }) => state !== "complete" || why !== undefined || dropped > 0);

/** The paths that the menus offer for columns and conditions. */
export const listSeenFields = (hits: readonly SearchHit[]): Promise<readonly string[]> =>
  seenFields(hits.slice(0, SAMPLES).map(({ item }) => item));

/** The parts of the places that could not be searched. */
export const listProblems = ({ places }: PlacesSnapshot, write: TableWriter): readonly Sentence[] =>
  places.flatMap(({ searched }) =>
    searched.flatMap(({ what, problem }) =>
      problem ? [{ text: write.say(text("{0}: {1}", what, problem)), tone: "warning" as const }] : [],
    ),
  );

/** Why the hits of a place may not be all: where the search stopped, and what it skipped. */
export function placeWarning(
  { failure, state, hits, hasHoles, why }: SearchSnapshot,
  order: SearchRequest["order"],
): Text | undefined {
  const stop = failure?.what ?? (state === "enough" && !hasHoles ? limitText(hits, order) : undefined);
  return stop && why ? text("{0} {1}", stop, why) : (stop ?? why);
}

/** What an export of the hits so far lacks, as the panel says it. */
export function exportCoverage({ hits, places, order }: PlacesSnapshot): Coverage {
  const gaps = places.flatMap((place) => {
    const warning = placeWarning(place, order);
    const dropped = place.dropped
      ? gap(plural(place.dropped, "1 older match was dropped.", "{0} older matches were dropped."))
      : undefined;
    return [place.state === "searching" ? IN_PROGRESS : undefined, warning && gap(warning), dropped];
  });
  const unread = hits.filter((hit) => hit.unread).length;
  if (unread)
    gaps.push(gap(plural(unread, "The value of 1 key was not read.", "The values of {0} keys were not read.")));
  return coverageOf(hits.length, ...gaps);
}

/** What the panel shows around its rows: the progress in each place, and the histogram. */
export async function searchView(
  snapshot: PlacesSnapshot,
  times: readonly number[],
  write: TableWriter,
  formatPath: (address: Address) => string,
): Promise<SearchView> {
  const { places, hits, hidden, unit, order, count: counted } = snapshot;
  const ofPattern = snapshot.hint ? undefined : findPatternHint(snapshot);
  const hint = snapshot.hint ?? ofPattern?.text;
  const bytes = places.reduce((all, place) => all + place.bytes, 0);
  const seconds = Math.max(...places.map(({ spent }) => spent)) / 1_000;
  const isSearching = places.some(({ state }) => state === "searching");
  const facts = (places.length === 1 && places[0]?.table?.facts) || [];
  // In files, a count takes each row.
  const formatTotal = unit && unit !== "files" ? getUnitWords(unit).count : undefined;
  return {
    places: places.map((place) => {
      const { address, searched, state, progress, canContinue, origin } = place;
      const share = findReadShare(searched);
      // The summary has the limit of a single place, and the strip below it has the failure.
      const reason = places.length === 1 ? place.why : placeWarning(place, order);
      const link = reason && (place.failure?.link ?? searched.find((range) => range.link)?.link);
      const path = formatPath(address);
      return {
        id: formatAddress(address),
        label: path ? `${address.connection} › ${path}` : address.connection,
        state,
        text: progress ? write.say(origin ? text("{0} · {1}", origin.label, progress) : progress) : "",
        ...(share === undefined ? {} : { progress: share }),
        ...(reason ? { why: write.say(reason) } : {}),
        ...writeFailureLink(link, (title) => write.say(title)),
        ...writeReachLink(reason, (title) => write.say(title), address),
        canContinue,
        ...(place.asksAboutTrace && { traceAt: address.connection }),
      };
    }),
    ...(isSearching && seconds > 0 && { speed: write.say(text("{0} a second", size(Math.round(bytes / seconds)))) }),
    ...(hidden
      ? { hidden: write.say(plural(hidden, "1 match hidden by your settings", "{0} matches hidden by your settings")) }
      : {}),
    ...(facts.length > 0 && { plan: facts.map((fact) => write.say(fact)).join(" · ") }),
    ...(hint && { hint: write.say(hint) }),
    ...(ofPattern && { hintLink: { ...ofPattern.link, label: write.say(ofPattern.link.label) } }),
    fields: await listSeenFields(hits),
    times: histogram(
      times,
      places.flatMap(({ unread }) => unread),
    ),
    ...(counted && { groups: buildGroupsView(counted, write.reader, formatTotal) }),
  };
}

function histogram(times: readonly number[], unread: readonly TimeSpan[]): SearchView["times"] {
  let [first, last] = [Number.POSITIVE_INFINITY, Number.NEGATIVE_INFINITY];
  for (const at of times) [first, last] = [Math.min(first, at), Math.max(last, at)];
  if (!isWorthCharting(times.length, last - first)) return undefined;
  const step = chooseStep(last - first, BARS);
  const from = Math.floor(first / step) * step;
  const barIndex = (at: number) => Math.floor((at - from) / step);
  const counts = new Array<number>(barIndex(last) + 1).fill(0);
  for (const at of times) counts[barIndex(at)] = (counts[barIndex(at)] ?? 0) + 1;
  // A search that has stopped at its limit has not read the times beyond its rows, which the chart does not claim to show.
  const inside = unread.filter((span) => span.from < last && span.to > first);
  const partial = counts.flatMap((_, bar) =>
    inside.some((span) => barIndex(span.from) <= bar && bar <= barIndex(span.to)) ? [bar] : [],
  );
  return { from, step, counts, ...(partial.length > 0 && { partial }) };
}
