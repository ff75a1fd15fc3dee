// The field columns of a search. Their names are the paths that conditions use, such as `value.total`.

import { clip, isReadable, utf8 } from "../../../../../core/bytes";
import { getOrCreate } from "../../../../../core/collections/group-by";
import type { SearchedItem, SearchHit } from "../../../../../core/contract/search";
import { isFailureHeader, ORIGIN_HEADERS } from "../../../../../core/frameworks/dead-letters";
import type { Decoded } from "../../../../../core/values/decoded";
import { parseField } from "../../../../../features/search/fields";
import { isDatabaseItem, toReadableValue } from "../../../../../features/search/readable-fields";
import { readParts } from "../../../../../observer/search/hit-parts";
import type { Choices } from "../../../../../webview/panel/protocol/messages";
import { type Cell, type Column, FIELD, type Fields } from "../../../../../webview/panel/protocol/table";
import { compileHighlight } from "../../../../../webview/panel/search/highlight";
import {
  buildFieldCell,
  FieldColumns,
  type FieldValue,
  formatCell,
  listFields,
  MAX_CELL_LENGTH,
  type RowFields,
} from "../../../frame/field-columns";
import type { RowView } from "../../../frame/kind";
import type { PlacesSnapshot } from "../reading/snapshot";
import { findDeadLetter } from "./dead-letters";

export const PREFIX = "value.";
/** The number of hits from which columns are chosen. */
const SAMPLES = 200;
/** The number of field columns that are usually in sight in a split editor. */
const IN_SIGHT = 3;

/** The Columns menu has the rest. */
const MAX_HEADERS = 4;

type Wanted = NonNullable<PlacesSnapshot["wanted"]>;

/** The fields that each search is about. Its first rows decide, so that later ones do not move the columns. */
const searchedFields = new WeakMap<Wanted, readonly string[]>();

/** The header columns of each panel, which are chosen apart from the fields of its values. */
const headerColumns = new WeakMap<FieldColumns, FieldColumns>();

/** Undefined unless the user has chosen columns. Those of a favorite, or of an earlier release, are in the search. */
export const getChosenFields = ({ search, fields }: Partial<Choices>): readonly string[] | undefined =>
  search?.fields.length ? search.fields : fields;

/**
 * @param seen further paths that the menu offers, such as those of headers
 * @param isAutomatic false: there are no columns unless the user has chosen some
 */
export async function selectFields(
  { hits, wanted }: Pick<PlacesSnapshot, "hits" | "wanted">,
  { choices, fieldColumns = new FieldColumns() }: RowView,
  seen: readonly string[],
  isAutomatic: boolean,
): Promise<Fields> {
  const chosen = getChosenFields(choices) ?? (isAutomatic ? undefined : []);
  const ofHeaders = getOrCreate(headerColumns, fieldColumns, () => new FieldColumns()).follow(wanted);
  const headers = chosen ? [] : selectHeaders(hits.slice(0, SAMPLES), ofHeaders);
  const samples: RowFields[] = [];
  for (const { item } of hits.slice(0, SAMPLES)) {
    // A tombstone says nothing about the fields of the other values.
    if (item.value) samples.push(await readFields(item, chosen ?? []));
  }
  const usual = fieldColumns.follow(wanted).select(samples, chosen, PREFIX);
  const order = usual.columns.map(({ id }) => id.slice(FIELD.length));
  const searched =
    wanted && !chosen && samples.length > 0 && order.length > 0
      ? getOrCreate(searchedFields, wanted, () => listSearchedFields(samples, wanted))
      : [];
  const ofValue = searched.every((name) => order.slice(0, IN_SIGHT).includes(name))
    ? usual
    : fieldColumns.select(samples, [...new Set([...searched, ...order])], PREFIX);
  const columns = [...ofValue.columns, ...headers];
  const { offered } = ofValue;
  const names = new Set(["key", ...offered.map(({ name }) => name)]);
  const others = [...new Set([...seen, ...headers.map(({ id }) => id.slice(FIELD.length))])]
    .filter((name) => !names.has(name))
    .map((name) => ({ name, label: removePrefix(name) }));
  return {
    columns: columns.map((column) => ({ ...column, field: column.id.slice(FIELD.length) })),
    offered: [...offered, ...others],
    keepsValue: !isAutomatic || !columns.some(({ id }) => id.startsWith(FIELD + PREFIX)),
  };
}

/** The headers that at least half of the records have as one line of text, which a stack trace or schema ID is not. */
function selectHeaders(hits: readonly SearchHit[], memory: FieldColumns): readonly Column[] {
  const samples = hits.map((hit): RowFields => {
    const fields = new Map<string, FieldValue>();
    for (const { key, value: bytes } of hit.item.headers) {
      const name = utf8(key) ?? "";
      // The columns Reason and Origin stand for these.
      if (findDeadLetter(hit) && (isFailureHeader(name) || ORIGIN_HEADERS.includes(name))) continue;
      const value = bytes && bytes.length <= MAX_CELL_LENGTH && isReadable(bytes) ? utf8(bytes) : undefined;
      if (name && value && !value.includes("\n")) fields.set(`headers.${name}`, { path: [], value });
    }
    return fields;
  });
  const { columns } = memory.select(samples, undefined);
  const isCause = ({ id }: Column) => Number(/(error|exception.message|reason)$/i.test(id));
  return columns.toSorted((one, other) => isCause(other) - isCause(one)).slice(0, MAX_HEADERS);
}

/** The fields that the conditions name, and the first one of each value that has the searched text. */
export function listSearchedFields(samples: readonly RowFields[], wanted: Wanted): readonly string[] {
  const highlight = compileHighlight(wanted);
  const named = (wanted.conditions ?? [])
    .flatMap((condition) => condition.split(/[^\p{L}\d_.-]+/u))
    .map((word) => PREFIX + removePrefix(word))
    .filter((name) => samples.some((fields) => fields.has(name)));
  const matched = highlight
    ? samples.flatMap((fields) => [...fields].find(([, { value }]) => highlight.test(formatCell(value)))?.[0] ?? [])
    : [];
  return [...new Set([...named, ...matched])].slice(0, IN_SIGHT);
}

const removePrefix = (name: string): string => (name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name);

/** The fields of an item's value, and those of `paths` that lead through a list, or into its key or headers. */
export async function readFields(item: SearchedItem, paths: readonly string[]): Promise<RowFields> {
  // A value that a program has written as JSON is shown as it is.
  const simplify = (value: Decoded) => (isDatabaseItem(item) ? toReadableValue(value) : value);
  const fields = new Map(listFields(simplify((await readParts(item)).value), PREFIX));
  for (const path of paths) {
    if (fields.has(path)) continue;
    const { values: all } = await parseField(path).read(item);
    // A list is followed by its items.
    const values = all
      .filter((one, at) => !(Array.isArray(one) && one.length > 0 && all[at + 1] === one[0]))
      .map(simplify);
    const value = values.length > 1 ? clip(values.map(formatCell).join(", "), MAX_CELL_LENGTH) : values[0];
    if (value !== undefined) fields.set(path, { path: [], value });
  }
  return fields;
}

/** A field that the item lacks has no cell. */
export async function buildHitFieldCells(item: SearchedItem, { columns }: Fields): Promise<Record<string, Cell>> {
  const cells: Record<string, Cell> = {};
  if (columns.length === 0) return cells;
  const names = columns.map(({ id }) => id.slice(FIELD.length));
  const fields = await readFields(item, names);
  for (const name of names) {
    const field = fields.get(name);
    if (field) cells[FIELD + name] = buildFieldCell(field.value);
  }
  return cells;
}

/** Whether these cells show anything of the value itself. */
export const hasValueField = (cells: Readonly<Record<string, Cell>>): boolean =>
  Object.keys(cells).some((id) => id.startsWith(FIELD + PREFIX));
