import { type Address, child } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { CollectionType } from "../../../core/contract/entries";
import type { Node } from "../../../core/contract/system";
import { count, expiry, size, type Text, text, verbatim } from "../../../core/text";
import { ttlText } from "../../kit/keys/ttl";
import { GONE, javaNameLength, labelBelow, MIN_LONG_NAME_BYTES } from "../../kit/names/name-tree";
import type { LongNamed } from "../../kit/names/scanner";
import type { KeySummary } from "../keys/summaries";
import { formatMemory } from "../values/memory";
import { isCollection, TYPES } from "../values/types";
import { getKeyTraits } from "./traits";

/** @param above number of bytes of the name that the parent row already shows */
export function keyNode(database: Address, key: Uint8Array, above: number, look: KeySummary): Node {
  const gone = look.type === "none";
  // Deeper in the tree, the parent row already says so.
  const notes = above === 0 && javaNameLength(key) !== undefined ? [text("Java name")] : [];
  const style = TYPES[look.type ?? ""];
  return {
    address: child(database, key),
    ...getKeyTraits(look.type),
    ...labelBelow(key, above),
    detail: [...(gone ? [GONE] : formatDetail(look)), ...notes],
    ...(!gone && !look.denied && { moreDetail: formatImplied(look) }),
    icon: gone ? "circle-slash" : (style?.icon ?? "symbol-key"),
    ...(style && { iconColor: style.color }),
    ...(gone || look.denied ? { tone: "muted" as const } : {}),
    ...(isCollection(look.type) ? collectionMarks(look.type) : {}),
    role: look.type === undefined || gone ? text("key") : verbatim(shown(look.type)),
  };
}

const collectionMarks = (type: CollectionType): Partial<Node> => ({
  opens: "entries",
  collectionType: type,
});

/** The row for keys with truncated names, which are too long for a row and for the address of a document. */
export function longNamesNode(
  database: Address,
  beginning: Uint8Array,
  above: number,
  { keys, longest }: LongNamed = { keys: 1, longest: beginning.length },
): Node {
  return {
    address: child(database, beginning),
    kind: "redis.longNames",
    label: clip(shown(beginning.subarray(above)), 100),
    detail: [
      keys === 1
        ? text("name of {0}", size(longest))
        : text("{0} keys with names of up to {1}", count(keys), size(longest)),
    ],
    icon: "symbol-key",
    tone: "muted",
    expandable: false,
    readable: false,
    role: text("key"),
  };
}

export const longNamesText = (): Text =>
  text("Names of {0} or more are truncated, and their keys cannot be opened here.", size(MIN_LONG_NAME_BYTES));

/** A TTL is shown only if there is one, and counts down. Only a type without an icon is named. */
function formatDetail({ type, ttl, memory, denied }: KeySummary): readonly Text[] {
  if (denied) return [text("access denied")];
  return [
    ...(ttl === undefined || ttl < 0 ? [] : [expiry(Date.now() + ttl)]),
    ...(memory === undefined ? [] : [formatMemory(type, memory)]),
    ...(type === undefined || TYPES[type] ? [] : [verbatim(shown(type))]),
  ];
}

/** What the sidebar says by an icon, or by saying nothing. */
const formatImplied = ({ type, ttl }: KeySummary): readonly Text[] => [
  ...(ttl !== undefined && ttl < 0 ? [ttlText(ttl)] : []),
  ...(type !== undefined && TYPES[type] ? [verbatim(type)] : []),
];
