// The Search panel at one collection or table, whose rows have only fields: no key, time or place.
import type { Address } from "../../../../../core/address";
import { shown } from "../../../../../core/bytes";
import { chosenBy } from "../../../../../core/collections/group-by";
import type { QueryLanguage } from "../../../../../core/contract/place-page";
import { joinSentences, type Text, text } from "../../../../../core/text";
import { decodedJson } from "../../../../../core/values/decoded-json";
import { hitId } from "../../../../../features/search/kept-hits";
import { formatTypedDocument, toReadableValue } from "../../../../../features/search/readable-fields";
import { exportedFields } from "../../../../../observer/exports/hit-export";
import { getParts } from "../../../../../observer/search/hit-parts";
import type { PanelKind } from "../../../frame/kind";
import { findPlaceOffer, isOnlyPlace, listEditActions } from "../../../frame/place-offer";
import { TableWriter } from "../../../frame/table-writer";
import type { PageHost } from "../page/page-search";
import type { PlacesSnapshot } from "../panel-search";
import { exportCoverage } from "../search-view";
import { getUnitWords } from "../units";
import { writeTableRows } from "./table-rows";

export interface TableHost extends Pick<PageHost, "sessions" | "runEdit"> {
  /** Saves all matches as CSV, also those that are not loaded. */
  exportAll(snapshot: PlacesSnapshot): Promise<void>;
}

const EXPORT_ALL = "exportAllAsCsv";

export function withTables(search: PanelKind<PlacesSnapshot>, host: TableHost): PanelKind<PlacesSnapshot> {
  const { sessions } = host;
  const listRowEdits = (address: Address) => findPlaceOffer(sessions, address)?.rowEdits ?? [];
  const findHit = (snapshot: PlacesSnapshot | undefined, id: string) =>
    snapshot?.isTable ? snapshot.hits.find((hit) => hitId(hit) === id) : undefined;
  /** A computed row is stored nowhere, so it cannot be opened or changed. */
  const listActions = ({ places: [place] }: PlacesSnapshot): readonly string[] =>
    !place || place.table?.isComputed
      ? []
      : [
          "open",
          ...(place.table?.isReadOnly ? [] : listRowEdits(place.address)).map(({ id }) => id),
          "compare",
          "copyAddress",
        ];

  return {
    ...search,
    frame(reader, address, snapshot, choices) {
      const frame = search.frame(reader, address, snapshot, choices);
      const { language } = findPlaceOffer(sessions, address) ?? {};
      if (!language || !isOnlyPlace(address, choices?.search)) return frame;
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
        language: { ...language, start: language.start.source },
        heading: place?.table?.isReadOnly ? { ...frame.heading, primary: undefined } : frame.heading,
        columns: isEmpty ? [] : frame.columns.filter(({ holdsFields }) => holdsFields),
        actions: [...frame.actions, ...listEditActions(write, sessions, address, listRowEdits(address))],
        exports: [...(snapshot?.selectMatches ? [exportAll] : []), ...(frame.exports ?? [])],
        noRows: noRows ? write.say(noRows) : "",
      };
    },

    table: (snapshot, view) =>
      snapshot.isTable ? writeTableRows(snapshot, view, listActions(snapshot)) : search.table(snapshot, view),

    details(snapshot, id, view) {
      const hit = findHit(snapshot, id);
      if (!hit) return search.details(snapshot, id, view);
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
      snapshot.isTable && !snapshot.count
        ? { ...exportedFields(chosenBy(ids, snapshot.hits, hitId)), coverage: exportCoverage(snapshot) }
        : search.exported(snapshot, ids),

    act(action, id, address, snapshot, reader) {
      const hit = findHit(snapshot, id);
      const edit = listRowEdits(address).find((one) => one.id === action);
      return hit && edit
        ? host.runEdit(edit.id, hit.address, edit.answers ?? {})
        : search.act(action, id, address, snapshot, reader);
    },

    actOnAll: async (action, rows, snapshot, open) =>
      action === EXPORT_ALL ? host.exportAll(snapshot) : search.actOnAll?.(action, rows, snapshot, open),
  };
}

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
