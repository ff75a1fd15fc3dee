import { type Entry, listContents } from "../../../core/contract/entries";
import { listIdEncodings, listWholeEncodings, nameMatcher } from "../../../core/names/stored-forms";
import type { StoredEntry } from "../values/stored-entry";

/**
 * Compiles the test of “Find”: by the text that an entry shows, or by another stored form of the wanted text.
 * @param inValues false: only the field or member is compared
 */
export function entryMatcher(find: string, inValues: boolean): (entry: Entry, stored: StoredEntry) => boolean {
  const matches = nameMatcher(find);
  const [ids, wholes] = [listIdEncodings(find.trim()), listWholeEncodings(find.trim())];
  const isEncoding = (part: Buffer | number) =>
    typeof part !== "number" &&
    (ids.some(({ bytes }) => part.includes(bytes)) || wholes.some(({ bytes }) => part.equals(bytes)));
  return (entry, { name, content, fields = [] }) =>
    (inValues ? listContents(entry) : [entry.name]).some((one) => one && matches(one.text)) ||
    (inValues ? [name, content, ...fields] : [name]).some(isEncoding);
}
