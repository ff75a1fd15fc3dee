import { shownPath } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { SearchHit } from "../../../core/contract/search";

const MAX_CHARACTERS = 100;

/** What a notification calls a match: its key, or else its field, ID or position. */
export function nameMatch({ address, item }: SearchHit): string {
  const name = item.isEntry
    ? shownPath(address.path.slice(-1))
    : item.key
      ? (item.text("key") ?? item.key)
      : shownPath(address.path.slice(-2));
  return clip(shown(name), MAX_CHARACTERS);
}
