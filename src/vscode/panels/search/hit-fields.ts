// The field columns of a search. Their names are the paths that conditions use, such as `value.total`.
import { clip } from "../../../core/bytes";
import type { SearchedItem, SearchHit } from "../../../core/contract/search";
import { parseField } from "../../../features/search/fields";
import { readParts } from "../../../observer/search/hit-parts";
import type { Choices } from "../../../webview/panel/protocol/messages";
import { type Cell, FIELD, type Fields } from "../../../webview/panel/protocol/table";
import {
  buildFieldCell,
  FieldColumns,
  formatCell,
  listFields,
  MAX_CELL_LENGTH,
  type RowFields,
} from "../field-columns";
import type { RowView } from "../kind";

const PREFIX = "value.";
/** The number of hits from which columns are chosen. */
const SAMPLES = 200;

/** Undefined unless the user has chosen columns. Those of a favorite, or of an earlier release, are in the search. */
export const getChosenFields = ({ search, fields }: Partial<Choices>): readonly string[] | undefined =>
  search?.fields.length ? search.fields : fields;

/**
 * @param seen further paths that the menu offers, such as those of headers
 * @param isAutomatic false: there are no columns unless the user has chosen some
 */
export async function selectFields(
  hits: readonly SearchHit[],
  { choices, fieldColumns = new FieldColumns() }: RowView,
  seen: readonly string[],
  isAutomatic: boolean,
): Promise<Fields> {
  const chosen = getChosenFields(choices) ?? (isAutomatic ? undefined : []);
  const samples: RowFields[] = [];
  for (const { item } of hits.slice(0, SAMPLES)) {
    // A tombstone says nothing about the fields of the other values.
    if (item.value) samples.push(await readFields(item, chosen ?? []));
  }
  const { columns, offered } = fieldColumns.select(samples, chosen, PREFIX);
  const names = new Set(["key", ...offered.map(({ name }) => name)]);
  const others = seen.filter((name) => !names.has(name)).map((name) => ({ name, label: removePrefix(name) }));
  return {
    columns: columns.map((column) => ({ ...column, field: column.id.slice(FIELD.length) })),
    offered: [...offered, ...others],
    keepsValue: !isAutomatic || !columns.some(({ id }) => id.startsWith(FIELD + PREFIX)),
  };
}

const removePrefix = (name: string): string => (name.startsWith(PREFIX) ? name.slice(PREFIX.length) : name);

/** The fields of an item's value, and those of `paths` that lead through a list, or into its key or headers. */
async function readFields(item: SearchedItem, paths: readonly string[]): Promise<RowFields> {
  const fields = new Map(listFields((await readParts(item)).value, PREFIX));
  for (const path of paths) {
    if (fields.has(path)) continue;
    const { values: all } = await parseField(path).read(item);
    // A list is followed by its items.
    const values = all.filter((one, at) => !(Array.isArray(one) && one.length > 0 && all[at + 1] === one[0]));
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
