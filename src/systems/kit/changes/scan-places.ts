import { hash } from "node:crypto";
import { type Address, shownPath } from "../../../core/address";
import { type ItemPage, type ItemState, MAX_ITEM_BYTES, type ScannedItem } from "../../../core/contract/changes";
import { placeGap } from "../../../core/coverage";
import { formatReason, hasCode, isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";

/** A page begins no further read after this many milliseconds. Until then, small collections and tables share it. */
const PAGE_MS = 100;

/** One read of a database, keyspace, collection or table. Its `cursor` continues the same place. */
export interface PlacePage extends ItemPage {
  /** the places below it, which are read next */
  readonly places?: readonly Address[];
}

export type ReadPlace = (place: Address, cursor: string | undefined) => Promise<PlacePage>;

/** The paths that are left, of which the last is being read, and the cursor within that. */
type Position = [paths: (readonly string[])[], cursor?: string | null];

/**
 * Reads the next page of a scan that goes through nested places. A place below `top` that the server refuses is a gap,
 * and the scan continues.
 */
export async function scanPlaces(
  top: Address,
  cursor: string | undefined,
  read: ReadPlace,
  signal: AbortSignal,
): Promise<ItemPage> {
  let [paths, inner]: Position = cursor === undefined ? [[top.path]] : JSON.parse(cursor);
  const pages: PlacePage[] = [];
  const end = performance.now() + PAGE_MS;
  let isAbsent = false;
  for (let path = paths.pop(); path; path = inner || performance.now() > end ? undefined : paths.pop()) {
    const place = { profile: top.profile, connection: top.connection, path };
    const isTop = path.length === top.path.length;
    const page = await read(place, inner ?? undefined).catch(orFailure(signal));
    if (isFailure(page)) {
      if (isTop || isUnanswered(page) || hasCode(page, "authentication")) throw page;
      pages.push({
        items: [],
        unlisted: [place],
        gaps: [placeGap(place, text("{0}: {1}", shownPath(path), formatReason(page)))],
      });
      inner = undefined;
      continue;
    }
    pages.push(page);
    isAbsent ||= isTop && page.isAbsent === true;
    inner = page.cursor;
    if (inner) paths.push(path);
    for (const below of page.places?.toReversed() ?? []) paths.push(below.path);
  }
  return {
    items: pages.flatMap(({ items }): readonly ScannedItem[] => items),
    gaps: pages.flatMap(({ gaps = [] }) => gaps),
    unlisted: pages.flatMap(({ unlisted = [] }) => unlisted),
    listed: pages.flatMap(({ listed = [] }) => listed),
    cursor: paths.length ? JSON.stringify([paths, inner] satisfies Position) : undefined,
    isAbsent,
  };
}

/** A value, or its digest if it is too large to be kept. */
export const toContent = (value: Uint8Array): Pick<ItemState, "value" | "digest" | "size"> =>
  value.length > MAX_ITEM_BYTES
    ? { digest: hash("sha256", value, "buffer"), size: value.length }
    : { value, size: value.length };
