// A document that is opened from a row keeps showing that element while the list shifts. Its `part` is then a pin:
// the version and the surroundings that the row had.
import { type Address, formatAddress } from "../../../core/address";
import { RecentCache } from "../../kit/recent-cache";
import { findElement, parseSeen, type SeenElement } from "./find-elements";
import type { KeyReader } from "./key-reader";
import { readInPlace, type Surrounded } from "./surroundings";

const MAX_SAVED = 100;

/** What the pinned documents have saved last, since a pin names the old value. It holds only digests. */
const saved = new RecentCache<SeenElement>(Number.POSITIVE_INFINITY, MAX_SAVED);

export function notePinnedSave(address: Address, element: SeenElement): void {
  saved.set(formatAddress(address), element);
}

export async function readPinned(reader: KeyReader, address: Address, name: Buffer): Promise<Surrounded | undefined> {
  const pin = { name, version: address.part ?? "" };
  const last = saved.get(formatAddress(address));
  for (const seen of last ? [last, pin] : [pin]) {
    const found = await findElement(reader, seen);
    if (typeof found !== "string") return found;
  }
  // Another client may have changed the value in its place.
  const { index, surroundings } = parseSeen(last ?? pin);
  return readInPlace(reader, index, surroundings);
}

/** The `anchor` of an element's document: where it was read, and the document's pin. */
export const formatAnchor = ({ index, surroundings }: Surrounded, pin = ""): string =>
  `${index} ${surroundings} ${pin}`;

export function parseAnchor(anchor = "") {
  const [index, surroundings = "", pin] = anchor.split(" ");
  return { index, surroundings, pin };
}
