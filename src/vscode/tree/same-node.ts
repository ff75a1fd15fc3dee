import { same } from "../../core/collections/same";
import type { Node } from "../../core/contract/system";
import { isExpiry, type Text } from "../../core/text";

/** An expiry is computed from a TTL, so it moves with the time that the response took. */
const EXPIRY_TOLERANCE_MS = 2_000;

export const getShownDetail = ({ detail }: Node): readonly Text[] => detail ?? [];

/** Below this, the size of a key is mostly the server's overhead, and about the same on all its siblings. */
const MIN_DRAWN_KEY_BYTES = 1024;

const isSmallSize = (part: Text): boolean => "as" in part && part.as === "size" && part.value < MIN_DRAWN_KEY_BYTES;

/** The description of a row. The size of a small key is left out, but `isSameNode` compares it: it reveals a write. */
export const getDrawnDetail = (node: Node): readonly Text[] =>
  node.kind.endsWith(".key") ? getShownDetail(node).filter((part) => !isSmallSize(part)) : getShownDetail(node);

/** Whether two readings of a row are equal for a tree. A TTL that has only counted down is no change. */
export function isSameNode(one: Node, other: Node): boolean {
  if (one === other) return true;
  const [mine, theirs] = [getShownDetail(one), getShownDetail(other)];
  const ignored = { address: undefined, detail: undefined, moreDetail: undefined };
  return (
    mine.length === theirs.length &&
    mine.every((part, index) => isSamePart(part, theirs[index])) &&
    same({ ...one, ...ignored }, { ...other, ...ignored })
  );
}

const isSamePart = (one: Text, other: Text | undefined): boolean =>
  other && isExpiry(one) && isExpiry(other)
    ? Math.abs(one.value - other.value) <= EXPIRY_TOLERANCE_MS
    : same(one, other);
