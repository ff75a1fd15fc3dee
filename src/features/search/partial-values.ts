// What a condition may conclude from a part of a value. It may find something there, but it never learns that the value
// lacks something. A cut text is no value either: it can contain a word, but it equals nothing and has no fields.
import type { SearchedItem, Undecided } from "../../core/contract/search";
import { text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { Field, FieldValues } from "./fields";
import { listParts } from "./find-in-value";

const NEEDS_WHOLE: Undecided = { why: text("Only a part of the value was read, which does not decide the condition.") };

/**
 * Reads a field for a test. Of a part, it gives only values that the whole has too, and says that there may be others.
 * @param findsInside True if the test looks for a text within a value, so that a cut one can pass it.
 */
export const readTested = (field: Field, item: SearchedItem, findsInside = false): Promise<FieldValues> =>
  item.isPart ? readPart(field, item, findsInside) : field.read(item);

async function readPart(field: Field, item: SearchedItem, findsInside: boolean): Promise<FieldValues> {
  const found = await field.read(item);
  const unknown = await explainPart(field, item);
  if (!unknown) return found;
  const values = (await isTrueOfWhole(field, item, findsInside)) ? found.values : [];
  // The first value of a whole collection is its document, which its members follow.
  const own = findsInside ? values : values.slice(field.isWhole ? 1 : 0).filter((value) => !isTruncated(value));
  return { values: own, unread: found.unread ?? unknown };
}

/** Why a field is not known in full; undefined if the item has all of it, as a row has each cell that was read. */
export async function explainPart(field: Field, item: SearchedItem): Promise<Undecided | undefined> {
  if (!item.isPart || (field.part !== "value" && !field.storedPath)) return undefined;
  const [name] = field.inValue?.path ?? field.storedPath ?? [];
  if (name === undefined) return NEEDS_WHOLE;
  if (item.facts.has(name) && (field.storedPath || item.isEntry)) return undefined;
  const value = await item.decoded("value");
  const member = value instanceof Map && !item.problem("value") ? value.get(name) : undefined;
  return member === undefined || isTruncated(member) ? NEEDS_WHOLE : undefined;
}

/** Whether what a part has in a field is in the whole value's field, too. */
async function isTrueOfWhole({ isWhole, inValue }: Field, item: SearchedItem, findsInside: boolean): Promise<boolean> {
  const hasMembers = item.shape === "collection";
  if (isWhole) return findsInside || hasMembers;
  const value = await item.decoded("value");
  // Each piece of a list counts its items from 0.
  if (Array.isArray(value) && /^\d+$/.test(inValue?.path[0] ?? "")) return false;
  return hasMembers || !item.problem("value");
}

/** Whether a value has a marker with which a generated document replaces a long member. */
const isTruncated = (value: Decoded): boolean =>
  [...listParts(value)].some(
    (part) => part instanceof Map && (part.has("$omitted") || (part.has("clipped") && part.has("bytes"))),
  );
