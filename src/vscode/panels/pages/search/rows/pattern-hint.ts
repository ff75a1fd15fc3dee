// What a search says about a text that may be meant otherwise. No hint suggests a bare text, which would also match values.
import { formatAddress, segmentText } from "../../../../../core/address";
import type { SearchHit } from "../../../../../core/contract/search";
import { type Text, text } from "../../../../../core/text";
import { namespaceAt } from "../../../../../systems/kit/names/name-address";
import { hasNameWildcard } from "../../../../../webview/panel/search/meaning";
import type { PlacesSnapshot } from "../reading/snapshot";

/** Opens the table of the prefix whose address is in place of the row. */
export const OPEN_PREFIX = "openPrefix";
/** Searches for a pattern as text, or the reverse. */
export const SWITCH_PATTERN = "switchPattern";

/** Searches for the items that have the field whose path was typed as text. */
export const AS_FIELD = "asField";

const FIELD_PATH = /^[\p{L}_$][\p{L}\d_$]*(?:\.[\p{L}_$][\p{L}\d_$]*)+$/u;

export interface PatternHint {
  readonly text: Text;
  readonly link: { readonly label: Text; readonly action: string; readonly row: string };
}

export function findPatternHint({ unit, wanted, hits, places, count }: PlacesSnapshot): PatternHint | undefined {
  const { pattern, text: literal = "" } = wanted ?? {};
  const isEmpty = !hits.length && !count?.listed?.total && places.every(({ state }) => state !== "searching");
  if (isEmpty && FIELD_PATH.test(literal.trim())) {
    const link = { label: text("Search for the Field"), action: AS_FIELD, row: "" };
    return { text: text("“{0}” was searched for as text.", literal), link };
  }
  if (unit !== "keys" || !(pattern || hasNameWildcard(literal))) return undefined;
  const said = pattern
    ? text("“{0}” is matched against the whole names of keys.", pattern)
    : text("“{0}” was taken literally.", literal);
  if (!hits.length) {
    if (!isEmpty) return undefined;
    const label = pattern ? text("Search as Text") : text("Match Key Names");
    return { text: said, link: { label, action: SWITCH_PATTERN, row: "" } };
  }
  const [, prefix] = /^([^*?]+)\*$/.exec(pattern?.trim() ?? "") ?? [];
  const table = prefix && findPrefixTable(prefix, hits);
  if (!table || places.some(({ address }) => formatAddress(address) === table)) return undefined;
  return { text: said, link: { label: text("Open Prefix “{0}”", prefix), action: OPEN_PREFIX, row: table } };
}

/** The address of the prefix, if one database has keys with it. Unlike a pattern, it does not ignore case. */
function findPrefixTable(prefix: string, hits: readonly SearchHit[]): string | undefined {
  const tables = new Set<string>();
  for (const { address } of hits)
    if (segmentText(address.path.at(-1) ?? "")?.startsWith(prefix))
      tables.add(formatAddress(namespaceAt({ ...address, path: address.path.slice(0, -1), part: undefined }, prefix)));
  return tables.size === 1 ? [...tables][0] : undefined;
}
