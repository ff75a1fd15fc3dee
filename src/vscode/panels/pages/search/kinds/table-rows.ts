// The documents of a collection or the rows of a table, with a column for each field.

import { getOrCreate } from "../../../../../core/collections/group-by";
import type { SearchHit } from "../../../../../core/contract/search";
import { TimeSlice } from "../../../../../core/deadline";
import { hitId } from "../../../../../features/search/kept-hits";
import { typeOf } from "../../../../../features/search/unwrap";
import { getParts } from "../../../../../observer/search/hit-parts";
import { FIELD, type Fields } from "../../../../../webview/panel/protocol/table";
import {
  buildFieldCell,
  buildFieldCells,
  FieldColumns,
  formatCell,
  listFields,
  type RowFields,
} from "../../../frame/field-columns";
import type { RowView, Table } from "../../../frame/kind";
import { TableWriter, writeRows } from "../../../frame/table-writer";
import type { PlacesSnapshot } from "../reading/snapshot";
import { getChosenFields, listSearchedFields, PREFIX, readFields } from "../rows/hit-fields";
import { hasMoreHits, listProblems, searchView, summarizeHits } from "../rows/search-view";

/** Further fields get a column only if the user chooses them. */
const MAX_COLUMNS = 60;
/** A searched field beyond so many columns is moved into sight. */
const IN_SIGHT = 6;

/** The widths of the columns of each query. Another query may have other fields. */
const columnsOfQuery = new WeakMap<object, FieldColumns>();
/** The last columns of each panel. Its headers stay while it loads, since one of them may have the focus. */
const lastFields = new WeakMap<object, Fields>();

export async function writeTableRows(
  snapshot: PlacesSnapshot,
  view: RowView,
  actions: readonly string[],
): Promise<Table> {
  const write = new TableWriter(view.reader);
  const { hits, places, takenAt } = snapshot;
  const { state, table } = places[0] ?? {};
  const chosen = getChosenFields(view.choices);
  const values: RowFields[] = [];
  const slice = new TimeSlice();
  for (const { item } of hits) {
    values.push(await readFields(item, chosen ?? []));
    if (slice.isOver) await slice.next(new AbortController().signal);
  }
  const panel = view.fieldColumns ?? view;
  const fields =
    (!hits.length && state === "searching" && lastFields.get(panel)) || selectColumns(snapshot, values, chosen);
  lastFields.set(panel, fields);
  const numeric = fields.columns.filter(({ field = "" }) =>
    values.some((own) => typeOf(own.get(field)?.value ?? null) === "number"),
  );
  const rows = await writeRows([...hits.entries()], ([at, hit]) => {
    const cells = buildFieldCells(values[at] ?? new Map(), fields);
    // A text among numbers is often the bug that is looked for, so it has quotes.
    for (const { id, field = "" } of numeric) {
      const value = values[at]?.get(field)?.value;
      if (typeof value === "string" && /^-?\d/.test(value) && isStoredText(hit, field))
        cells[id] = buildFieldCell(`"${value}"`);
    }
    return {
      id: hitId(hit),
      actions,
      item: table?.isComputed || table?.isReadOnly ? undefined : { address: hit.address },
      cells: Object.keys(cells).length ? cells : { value: formatCell(getParts(hit)?.value ?? null) },
    };
  });
  const search = await searchView(snapshot, [], write, () => "");
  const isUnknown = !hits.length && (state === "failed" || state === "searching");
  return {
    rows,
    facets: [],
    fields,
    isPartial: hasMoreHits(snapshot),
    isSorted: table?.isSorted,
    takenAt: isUnknown ? undefined : takenAt,
    summary: search.groups?.summary ?? (isUnknown ? "" : write.say(summarizeHits(snapshot))),
    search: state === "searching" && !snapshot.count ? { plan: "", ...search } : search,
    missing: listProblems(snapshot, write),
  };
}

/** False for an ObjectId or a date, which a cell shows by its text too. */
const isStoredText = (hit: SearchHit, field: string): boolean =>
  typeof listFields(getParts(hit)?.value, PREFIX).get(field)?.value === "string";

function selectColumns(
  snapshot: PlacesSnapshot,
  values: readonly RowFields[],
  chosen: readonly string[] | undefined,
): Fields {
  const { wanted, places } = snapshot;
  const present = new Set<string>();
  const filled = new Set<string>();
  for (const fields of values)
    for (const [name, { value }] of fields) {
      present.add(name);
      if (value !== null) filled.add(name);
    }
  // An object that is null in some rows needs no column beside those of its fields.
  const parents = new Set([...present].map((name) => name.slice(0, name.lastIndexOf("."))));
  const all = [...present].filter((name) => filled.has(name) || !parents.has(name));
  const searched = wanted ? listSearchedFields(values.slice(0, 1), wanted) : [];
  const ordered = new Set([...all.slice(0, 1), ...searched.filter((name) => all.indexOf(name) >= IN_SIGHT), ...all]);
  // The user has chosen among the stored fields, which the result of a pipeline may lack.
  const applies = chosen && (!places[0]?.table?.isComputed || chosen.every((name) => present.has(name)));
  const memory = getOrCreate(columnsOfQuery, wanted ?? snapshot, () => new FieldColumns());
  const { columns, offered } = memory.select(values, applies ? chosen : [...ordered].slice(0, MAX_COLUMNS), PREFIX);
  return { columns: columns.map((column) => ({ ...column, field: column.id.slice(FIELD.length) })), offered };
}
