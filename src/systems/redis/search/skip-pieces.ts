import type { CollectionType } from "../../../core/contract/entries";
import type { SearchFilter } from "../../../core/contract/search";
import { MAX_VALUE_BYTES } from "../../kit/search/read-value";
import type { Part, ReadFromPiece } from "../../kit/search/reading";
import { ifRefused } from "../client/refusals";
import { numberIn } from "../client/replies";
import { MAX_NAMES } from "../documents/collections";
import { pinned } from "../replicas/pins";
import { type ElementRequest, findLastId, hasLongFields, readElements } from "../values/elements";
import { ReplyReader } from "../values/encoding";
import { MAX_MEMBER_BYTES } from "../values/json-text";
import { elementsAtOnce, KeyReader } from "../values/key-reader";
import { TYPES } from "../values/types";
import { findTextLiteral, isPlain, lacksLiteral } from "./plain-elements";
import type { SearchedCollection } from "./read-entries";

/**
 * Searches a large collection for a text. Entries whose stored bytes lack it are skipped, since writing their document
 * takes ten times as long as reading them. From the first that may have it, the document is searched.
 */
export async function skipPieces(
  { key: { db, key }, route, openBulk, decoder, namesOnly }: SearchedCollection,
  type: CollectionType,
  getFilter: () => SearchFilter,
  readFrom: ReadFromPiece,
  opening: AbortSignal,
): Promise<Part | undefined> {
  if (!findTextLiteral(getFilter())) return undefined;
  const reader = new KeyReader(route, db, key, opening);
  const total = await reader.length(TYPES[type]?.length ?? "");
  if (!total) return undefined;
  // The document of such a hash is sorted, and asks for the length of each field.
  const isSorted = type === "hash" && total <= MAX_NAMES;
  if (isSorted && !namesOnly) {
    const memory = await reader.ask("MEMORY", "USAGE", "SAMPLES", `${MAX_NAMES}`).catch(ifRefused);
    if (!memory || numberIn(memory) > total * MAX_MEAN_FIELD_BYTES) return undefined;
  }

  /** @param piece the part of the document that begins at the cursor, after `skipped` entries */
  async function readNext(request: ElementRequest, piece: string, skipped: number, signal: AbortSignal): Promise<Part> {
    const bulk = await openBulk(signal);
    const isLong = type === "hash" && namesOnly && (await hasLongFields(bulk, key, request));
    const elements = isLong ? undefined : await readElements(bulk, key, request).catch(ifRefused);
    if (!elements || !canSkip(elements.value)) return readFrom(isSorted ? "" : pinned(piece, route.pin), signal);
    const { value, cursor, length } = elements;
    if (cursor === undefined) return { contents: [], bytes: value.length };
    const isScanned = type === "hash" || type === "set";
    const next = isScanned
      ? `${cursor}@${skipped + length}`
      : type === "stream"
        ? `after-${findLastId(value)}`
        : cursor;
    return {
      contents: [],
      bytes: value.length,
      next: (inner) => readNext({ ...request, cursor }, next, skipped + length, inner),
      nextSize: MAX_VALUE_BYTES,
    };
  }

  const canSkip = (value: Buffer) =>
    lacksLiteral(value, findTextLiteral(getFilter())) && isPlain(key, value, decoder) && !hasLongMember(value);

  return readNext({ type, count: await elementsAtOnce(reader, total) }, "", 0, opening);
}

/** A hash with more memory for each field may have a huge one. */
const MAX_MEAN_FIELD_BYTES = 2048;

/** Whether a document would truncate a member, and report a gap. */
function hasLongMember(value: Buffer): boolean {
  const reader = new ReplyReader(value);
  for (let left = reader.readArrayLength(); left > 0; left--) {
    const start = reader.at;
    if (reader.skip(1) - start > MAX_MEMBER_BYTES) return true;
  }
  return false;
}
