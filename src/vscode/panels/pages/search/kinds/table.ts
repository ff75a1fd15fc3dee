import { shownPath } from "../../../../../core/address";
import { shown } from "../../../../../core/bytes";
import { chosenBy } from "../../../../../core/collections/group-by";
import type { QueryLanguage } from "../../../../../core/contract/place-page";
import { joinSentences, type Text, text } from "../../../../../core/text";
import { decodedJson } from "../../../../../core/values/decoded-json";
import { hitId } from "../../../../../features/search/kept-hits";
import { formatTypedDocument, toReadableValue } from "../../../../../features/search/readable-fields";
import { exportMatches } from "../../../../../observer/exports/export-matches";
import { exportedFields } from "../../../../../observer/exports/hit-export";
import type { Observer } from "../../../../../observer/observer";
import { getParts } from "../../../../../observer/search/hit-parts";
import { fileName } from "../../../../deliver-rows";
import { saveTable } from "../../../../save-table";
import { findPlaceOffer } from "../../../frame/place-offer";
import { TableWriter } from "../../../frame/table-writer";
import type { KindAt } from "../page/search-kind";
import type { PlacesSnapshot } from "../reading/snapshot";
import { findHit } from "../rows/hit-values";
import { exportCoverage } from "../rows/search-view";
import { getUnitWords } from "../rows/units";
import { writeTableRows } from "./table-rows";
import { TableSearch } from "./table-search";

const EXPORT_ALL = "exportAllAsCsv";

/** One collection or table, whose rows have only fields: no key, time or place. */
export const tableAt: KindAt = (address, plain, { sessions, context }) => {
  const { language } = findPlaceOffer(sessions, address) ?? {};
  if (!language) return undefined;
  /** A computed row is stored nowhere, so it cannot be opened or changed. */
  const listActions = ({ places: [place] }: PlacesSnapshot): readonly string[] =>
    !place || place.table?.isComputed ? [] : ["open", "compare", ...(place.table?.isReadOnly ? ["copyAddress"] : [])];

  return {
    ...plain,
    createSearch: (...parts) => new TableSearch(...parts),

    frame(reader, _, snapshot, choices) {
      const frame = plain.frame(reader, address, snapshot, choices);
      const write = new TableWriter(reader);
      const exportAll = {
        id: EXPORT_ALL,
        label: write.say(text("CSV with All Fields")),
        title: write.say(text("All matches")),
      };
      const noRows = snapshot && explainNoRows(snapshot, language);
      const [place] = snapshot?.places ?? [];
      const isEmpty = !place?.hits.length && place?.state !== "searching";
      return {
        ...frame,
        search: { ...frame.search, language: { ...language, start: language.start.source } },
        heading: place?.table?.isReadOnly ? { ...frame.heading, primary: undefined } : frame.heading,
        columns: isEmpty ? [] : frame.columns.filter(({ holdsFields }) => holdsFields),
        exports: [...(snapshot?.selectMatches ? [exportAll] : []), ...(frame.exports ?? [])],
        noRows: noRows ? write.say(noRows) : "",
      };
    },

    table: (snapshot, view) => writeTableRows(snapshot, view, listActions(snapshot)),

    details(snapshot, id, view) {
      const hit = findHit(snapshot, id);
      if (!hit) return undefined;
      const write = new TableWriter(view.reader);
      const actions = listActions(snapshot);
      const problem = hit.item.problem("value");
      const value = getParts(hit)?.value ?? null;
      return {
        title:
          (actions.length && shown(hit.item.key ?? "")) ||
          write.say(text("Result {0}", snapshot.hits.indexOf(hit) + 1)),
        actions,
        sections: [
          write.sentences(
            "problems",
            text("Not Decoded"),
            problem ? [{ text: write.say(problem), tone: "warning" }] : [],
          ),
          snapshot.unit === "rows"
            ? write.code("value", text("Row"), decodedJson(toReadableValue(value)))
            : { ...write.code("value", text("Document"), formatTypedDocument(value)), isJson: true },
        ],
      };
    },

    exported: (snapshot, ids) =>
      !snapshot.count
        ? { ...exportedFields(chosenBy(ids, snapshot.hits, hitId)), coverage: exportCoverage(snapshot) }
        : plain.exported(snapshot, ids),

    actOnAll: async (action, rows, snapshot, shown) =>
      action === EXPORT_ALL
        ? saveAllRows(context.services.observer, snapshot)
        : plain.actOnAll?.(action, rows, snapshot, shown),
  };
};

/** Undefined after a failure, which has a message of its own. */
function explainNoRows(
  { places: [place], unit, wanted }: PlacesSnapshot,
  { example }: QueryLanguage,
): Text | undefined {
  if (!place || place.failure) return undefined;
  if (place.state === "searching") return text("No result yet.");
  const { noMatch } = getUnitWords(unit);
  if (!wanted?.text) return noMatch;
  return joinSentences(
    noMatch,
    text("This was searched for as text. A condition looks like {0}, and a query like {1}", "total > 100", example),
  );
}

/** Saves all matches of a page as CSV, also those that are not loaded. */
async function saveAllRows(
  observer: Observer,
  { places: [place], selectMatches, reading }: PlacesSnapshot,
): Promise<void> {
  if (!place || !selectMatches) return;
  await saveTable(`${fileName(shownPath(place.address.path))}.csv`, (...output) =>
    exportMatches(observer, { ...selectMatches(place.address), ...reading?.request?.table }, ...output),
  );
}
