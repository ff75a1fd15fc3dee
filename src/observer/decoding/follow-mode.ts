import type { DocumentPart } from "../../core/contract/document";
import { type EntryPage, MAX_SMALL_ENTRIES } from "../../core/contract/entries";

/** A larger value is followed only on request. */
const MAX_AUTOMATIC_BYTES = 256 * 1024;

/** With "follow", a document is read again. With "watch", only its status is read, to say that it has changed. */
export type FollowMode = "follow" | "watch";

/** How an editor keeps up with the server without being asked, by what the document's system declares. */
export function chooseFollowMode(part: DocumentPart, allowsTrace: boolean): FollowMode | undefined {
  const { bytes, previous, next, rereading, revision } = part;
  const isSmall = previous === undefined && next === undefined && bytes.length <= MAX_AUTOMATIC_BYTES;
  if (isSmall && mayReread(rereading, allowsTrace)) return "follow";
  return revision === undefined ? undefined : "watch";
}

export const mayReread = (rereading: DocumentPart["rereading"], allowsTrace: boolean): boolean =>
  rereading === "noTrace" || (rereading === "trace" && allowsTrace);

/** Whether a collection is known to be as small as a document that is followed without being asked. */
export const isSmallCollection = ({ total, memory }: Pick<EntryPage, "total" | "memory">): boolean =>
  total !== undefined && total <= MAX_SMALL_ENTRIES && memory !== undefined && memory <= MAX_AUTOMATIC_BYTES;
