// What the cells of an entry hold: the fields of its value, and the texts that can be edited in place.
import type { CollectionType, Entry, EntryContent } from "../../../core/contract/entries";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import { parseJson } from "../../../decoders/values/json";
import { FIELD } from "../../../webview/panel/protocol/table";
import { listFields, type RowFields } from "../field-columns";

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

function formatScalar(value: Decoded): string | undefined {
  if (value instanceof Decimal) return value.digits;
  return typeof value === "object" && value !== null ? undefined : String(value);
}
