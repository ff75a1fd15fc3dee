import { count, text } from "../../../core/text";
import type { Piece } from "../../kit/document-part";
import { toTextEntries } from "../values/entries";
import { elementsAtOnce, type KeyReader } from "../values/key-reader";
import type { MemberWriter } from "../values/member-writer";
import { readPage } from "../values/pages";
import { boundAfter } from "../values/stream-ids";
import { invalidPart, type PieceRequest, totalText } from "./collections";
import { PieceWriter } from "./piece-writer";

/** The beginning, the end, or the entries next to an ID. */
const PART = /^(?:end|(after|before)-(\d{1,20}-\d{1,20}))?$/;

/** Entries of a stream, oldest first. */
export async function readStream({ reader, members, type, part, total }: PieceRequest): Promise<Piece> {
  const [match, side, id] = PART.exec(part) ?? [];
  if (match === undefined) throw invalidPart(part);
  const isDescending = side === "before" || part === "end";
  const step = await elementsAtOnce(reader, total);
  const writer = new PieceWriter(members, type);
  let cursor = id ? boundAfter(id, isDescending) : isDescending ? "+" : "-";
  while (cursor !== undefined && !writer.isFull) {
    const page = await readPage(reader, { type, cursor, isDescending, count: writer.countWanted(step) });
    if ((await writer.fill(toTextEntries(page))) === page.starts.length) cursor = page.cursor;
  }
  const lines = isDescending ? writer.lines.toReversed() : writer.lines;
  const json = await writer.toJson(lines);
  const [first, last] = [lines[0]?.[0], lines.at(-1)?.[0]];
  if (!first || !last) return total !== 0 && part ? { json, previous: "", notice: text("No entries") } : { json };
  const hasMore = cursor !== undefined;
  const [hasEarlier, hasLater] = isDescending ? [hasMore, side === "before"] : [side === "after", hasMore];
  if (!hasEarlier && !hasLater) return { json };
  return {
    json,
    ...(hasEarlier && { previous: `before-${first}` }),
    ...(hasLater && { next: `after-${last}`, last: "end" }),
    notice: text("{0} of {1} entries, {2} to {3}", count(lines.length), totalText(total), first, last),
  };
}

/** One entry, or null if it has just been deleted. */
export async function readStreamEntry(reader: KeyReader, members: MemberWriter, id: string): Promise<Piece> {
  const writer = new PieceWriter(members, "stream");
  await writer.fill(toTextEntries(await readPage(reader, { type: "stream", cursor: id, end: id, count: 1 })));
  return { json: writer.lines[0]?.[1] ?? "null" };
}
