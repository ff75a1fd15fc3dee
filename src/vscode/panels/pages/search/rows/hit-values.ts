// The whole values behind the cells of a search, for its loaded rows and for all its matches.

import type { Address } from "../../../../../core/address";
import { getOrCreate } from "../../../../../core/collections/group-by";
import type { SearchedItem, SearchHit } from "../../../../../core/contract/search";
import { parseField, readOneValue } from "../../../../../features/search/fields";
import { compileFilter } from "../../../../../features/search/filter";
import { hitId } from "../../../../../features/search/kept-hits";
import { isDatabaseItem, toReadableValue } from "../../../../../features/search/readable-fields";
import { findHits, type HitSearch } from "../../../../../observer/edits/transfer/export-items";
import { markHit } from "../../../../../observer/exports/hit-export";
import type { RowMark } from "../../../../../observer/exports/row-marks";
import type { Observer } from "../../../../../observer/observer";
import { readParts } from "../../../../../observer/search/hit-parts";
import { sortKey } from "../../../../../webview/panel/lines";
import { FIELD } from "../../../../../webview/panel/protocol/table";
import { compileHighlight } from "../../../../../webview/panel/search/highlight";
import { buildFieldCell, type RowFields } from "../../../frame/field-columns";
import type { CellValue, Matches, RowView } from "../../../frame/kind";
import { findSearchOffer, isTransient } from "../../../frame/place-offer";
import { createIndex, toIsoTime } from "../../../frame/values/cell-value";
import type { PlacesSnapshot } from "../reading/snapshot";
import { findDeadLetter } from "./dead-letters";
import { readFields } from "./hit-fields";
import { findEntryFact, formatHitPlace } from "./hit-rows";
import { findHitTime } from "./hit-time";
import { hasMoreHits } from "./search-view";

/** The columns that show a fact, and its name. */
const FACTS: Readonly<Record<string, string>> = {
  partition: "partition",
  offset: "offset",
  type: "key.type",
  size: "key.size",
};

const findById = createIndex<SearchHit>(hitId);
const fieldsOfItems = new WeakMap<SearchedItem, Promise<RowFields>>();

export const findHit = (snapshot: PlacesSnapshot | undefined, row: string): SearchHit | undefined =>
  snapshot && findById(snapshot.hits, row);

export async function readHitCell(
  { hits }: PlacesSnapshot,
  row: string,
  column: string,
): Promise<CellValue | undefined> {
  const hit = findById(hits, row);
  return hit && readValue(hit, column);
}

export function markHitRow({ hits }: PlacesSnapshot, row: string): RowMark | undefined {
  const hit = findById(hits, row);
  return hit && markHit(hit);
}

async function readValue(hit: SearchHit, column: string): Promise<CellValue | undefined> {
  const { item } = hit;
  if (column.startsWith(FIELD)) return hit.unread ? undefined : readField(item, column.slice(FIELD.length));
  switch (column) {
    case "time":
      // The time of a file's row comes from its text, so no condition names it.
      return hit.time === undefined || hit.file ? undefined : { value: toIsoTime(hit.time), field: "time" };
    case "key": {
      const fact = findEntryFact(hit);
      return fact ? readFact(item, fact) : item.key ? readWhole(item, "key") : undefined;
    }
    case "value":
      // A hit by name has neither a value nor facts. A tombstone has facts.
      return hit.unread || !(item.value || item.facts.size)
        ? { value: null, isPart: true }
        : { ...(await readWhole(item, "value")), isPart: item.isPart };
    case "reason":
    case "origin": {
      const value = findDeadLetter(hit)?.[column];
      return value === undefined ? undefined : { value };
    }
    case "ttl": {
      const seconds = item.facts.get("key.ttl");
      if (seconds === null) return { value: "never", condition: "key.ttl is null" };
      // It counts down, so the same number would no longer match.
      return typeof seconds === "number"
        ? { value: seconds, condition: `key.ttl <= ${Math.ceil(seconds)}` }
        : undefined;
    }
    default:
      return hit.command ? readField(item, `value.${column}`) : readFact(item, FACTS[column] ?? "");
  }
}

function readFact({ facts }: SearchedItem, field: string): CellValue | undefined {
  const value = facts.get(field);
  return value === undefined ? undefined : { value, field };
}

async function readWhole(item: SearchedItem, field: "key" | "value"): Promise<CellValue> {
  const value = (await readParts(item))[field];
  const stored = item.text(field);
  // The text of a binary name has lost bytes.
  const isExact = stored !== undefined && !stored.includes("\ufffd");
  return {
    value: isExact ? stored : stored === undefined ? value : (await readOneValue(parseField(field), item)).value,
    field,
  };
}

async function readField(item: SearchedItem, field: string): Promise<CellValue | undefined> {
  const own = (await getOrCreate(fieldsOfItems, item, () => readFields(item, []))).get(field);
  if (own) return { value: own.value, field };
  const { value } = await readOneValue(parseField(field), item);
  return value === null ? undefined : { value: isDatabaseItem(item) ? toReadableValue(value) : value, field };
}

/** Runs the page's search again without a limit. Undefined if the table has all matches, or they are not stored. */
export function listHitMatches(
  observer: Observer,
  snapshot: PlacesSnapshot,
  { choices, reader }: RowView,
  formatPath: (address: Address) => string,
): Matches | undefined {
  const { places, selectMatches, reading, wanted } = snapshot;
  if (!selectMatches || !hasMoreHits(snapshot) || places.some(({ address }) => isTransient(observer, address)))
    return undefined;
  const sort = places[0]?.table?.isSorted ? undefined : choices.sort;
  const byAge = { descending: snapshot.order !== "oldest" };
  const highlight = compileHighlight(wanted);
  const chosenPlaces = choices.facets.place ?? [];
  return {
    order: [...(sort ? [sort] : []), ...(reading?.keepsOrder ? [] : [byAge, byAge])],
    async *read(gaps, signal) {
      for (const { address } of places)
        for await (const hits of findHits(observer, [address], repeatSearch(observer, snapshot, address), gaps, signal))
          for (const hit of hits) {
            if (chosenPlaces.length && !chosenPlaces.includes(formatHitPlace(hit, formatPath))) continue;
            await readParts(hit.item);
            const at = findHitTime(hit, highlight, reader.timeZone)?.at;
            const readCell = async (column: string): Promise<CellValue | undefined> => {
              if (column === "place") return { value: formatHitPlace(hit, formatPath) };
              return column === "time" && at !== undefined ? { value: toIsoTime(at) } : readValue(hit, column);
            };
            const sorted = sort && (await readCell(sort.column));
            const first = sort ? [sorted && sortKey(buildFieldCell(sorted.value))] : [];
            yield { readCell, sortKeys: [...first, at, hit.sequence], mark: markHit(hit) };
          }
    },
  };
}

/** The request for the same rows. It leaves only the traces that the user has allowed this page. */
function repeatSearch(observer: Observer, { selectMatches, reading }: PlacesSnapshot, place: Address): HitSearch {
  const { search, allowTrace } = selectMatches?.(place) ?? {};
  return {
    filter: compileFilter({}),
    ...search,
    allowTrace: allowTrace || undefined,
    entries: findSearchOffer(observer, place)?.hasEntries?.(place),
    ...reading?.request,
  };
}
