import { UNLOCK_LATCHES } from "../frameworks/library-locks";
import { isIdentifier } from "./name-patterns";

/**
 * The prefix that a name shares with others of its kind, with its delimiter. It ends before the first identifier, so that
 * `user:1:cart` and `user:2:cart` both have `user:`. It is empty for a name without levels.
 */
export function findKindPrefix(name: string, delimiter: string): string {
  if (!delimiter) return "";
  if (delimiter === ":" && name.startsWith(UNLOCK_LATCHES)) return UNLOCK_LATCHES;
  let start = 0;
  for (let end = name.indexOf(delimiter); end >= 0; end = name.indexOf(delimiter, start)) {
    if (start > 0 && isIdentifier(name.slice(start, end))) break;
    start = end + delimiter.length;
  }
  return name.slice(0, start);
}
