// What the cells of an entry hold: the fields of its value, and the texts that can be edited in place.
import { survivesEditing } from "../../../../core/bytes";
import type { CollectionType, Entry, EntryContent } from "../../../../core/contract/entries";
import { type Text, text } from "../../../../core/text";
import { Decimal, type Decoded } from "../../../../core/values/decoded";
import { parseJson } from "../../../../decoders/values/json";
import { FIELD } from "../../../../webview/panel/protocol/table";
import { listFields, type RowFields } from "../../frame/field-columns";

/** A longer value stays in one cell, since every loaded row is parsed. */
const MAX_PARSED_LENGTH = 64 * 1024;
const MAX_EDITED_LENGTH = 2_000;

export function listEntryFields({ name, value = name, fields }: Entry): RowFields {
  if (!fields) return listFields(value && parseContent(value));
  const named = new Map(fields.map(([field, content]) => [field.text, parseContent(content)]));
  // A stream entry may have a field twice, and a column could show only one of them.
  return listFields(named.size === fields.length ? named : undefined);
}

/** A value with a problem stays in its cell, which has the warning. */
function parseContent({ text, problem }: EntryContent): Decoded {
  if (problem || text.length > MAX_PARSED_LENGTH || !/^\s*\{/.test(text)) return text;
  try {
    return parseJson(text);
  } catch {
    return text;
  }
}

export interface EditableCell {
  readonly text: string;
  /** Present if the cell is one field of a JSON value. */
  readonly path?: readonly string[];
}

/** Undefined if the cell cannot be edited. Decoded text cannot be written back, and an input drops line breaks. */
export function findEditable(
  type: CollectionType,
  entry: Entry,
  fields: RowFields,
  column: string,
): EditableCell | undefined {
  if (column === "score") return entry.score === undefined ? undefined : { text: entry.score };
  const [own, content] = type === "set" ? ["name", entry.name] : ["value", entry.value];
  if (!content || content.format || content.isTruncated) return undefined;
  const field = column.startsWith(FIELD) ? fields.get(column.slice(FIELD.length)) : undefined;
  const text = column === own ? content.text : field && formatScalar(field.value);
  if (text === undefined || text.length > MAX_EDITED_LENGTH || /[\p{Cc}\p{Cs}\u2028\u2029]/u.test(text))
    return undefined;
  return { text, path: field?.path };
}

/** The column with what “Change…” changes. */
export const getChangedColumn = (type: CollectionType): string =>
  type === "zset" ? "score" : type === "set" ? "name" : "value";

/** Why nothing edits the cells of a column. Undefined if they hold the value, or a part of it. */
export function explainFixedColumn(type: CollectionType, column: string): Text | undefined {
  if (type === "stream") return text("Redis cannot change an entry of a stream.");
  const isField = column.startsWith(FIELD);
  if (column === getChangedColumn(type) || (isField && type !== "zset")) return undefined;
  if (column === "name" || isField) return text("Redis cannot rename this. Add a new row, and delete this one.");
  if (column === "ttl") return text("To change a field's time to live, run HEXPIRE in the console.");
  if (type === "zset") return text("This follows from the score. Edit that instead.");
  return column === "position"
    ? text("The index follows from the order of the list.")
    : text("This follows from the value. Edit that instead.");
}

/** Why the document of an entry cannot be saved. Undefined if it can. */
export function explainUnsaved({ value }: Entry, maxBytes: number): Text | undefined {
  if (!value) return text("A member cannot be saved from its own editor. Replace it, or edit the key as JSON.");
  if (value.isTruncated || value.size > maxBytes) return text("This value is too large to be saved from the editor.");
  if (value.format) return text("This value is shown decoded ({0}), and cannot be saved in that form.", value.format);
  return survivesEditing(Buffer.from(value.text))
    ? undefined
    : text("This value has line endings or control characters that the editor would change.");
}

function formatScalar(value: Decoded): string | undefined {
  if (value instanceof Decimal) return value.digits;
  return typeof value === "object" && value !== null ? undefined : String(value);
}
