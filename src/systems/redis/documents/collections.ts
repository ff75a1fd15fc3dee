// The pieces of hashes, lists, sets and sorted sets.
import type { CollectionType } from "../../../core/contract/entries";
import { Failure } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import type { Piece } from "../../kit/document-part";
import { compareBytes } from "../../kit/names/arena";
import { withFallback } from "../client/refusals";
import { bytesListIn } from "../client/replies";
import { compareNames, type TextEntry, toTextEntries } from "../values/entries";
import { readFields } from "../values/hash-fields";
import { elementsAtOnce, type KeyReader } from "../values/key-reader";
import type { MemberWriter } from "../values/member-writer";
import { digestAnchor, formatPosition, parsePosition, readPage, SHIFTED } from "../values/pages";
import { MAX_ELEMENTS } from "../values/types";
import { MAX_PIECE_LENGTH, PieceWriter } from "./piece-writer";

export interface PieceRequest {
  readonly reader: KeyReader;
  readonly members: MemberWriter;
  readonly type: CollectionType;
  /** The `part` of the address. */
  readonly part: string;
  /** The number of entries, unless the server refuses to tell. */
  readonly total: number | undefined;
  /** Whether the server supports HSCAN … NOVALUES. */
  readonly namesOnly: boolean;
  /** Whether the editor shows the piece, and no program reads it. */
  readonly isForDisplay?: boolean;
}

type Links = Omit<Piece, "json">;

/** An index, which the link to the next piece extends with an anchor. */
const POSITION = /^(\d{1,15}(_[0-9a-f]{12,28})?)?$/;

/** Elements of a list by index, or members of a sorted set by rank. */
export async function readOrdered({ reader, members, type, part, total, isForDisplay }: PieceRequest): Promise<Piece> {
  if (!POSITION.test(part)) throw invalidPart(part);
  const step = await elementsAtOnce(reader, total);
  const writer = new PieceWriter(members, type, isForDisplay);
  let cursor: string | undefined = part;
  let begin: number | undefined;
  let isShifted = false;
  while (cursor !== undefined && !writer.isFull) {
    const page = await readPage(reader, { type, cursor, count: writer.countWanted(step) });
    begin ??= page.index;
    isShifted ||= page.isShifted === true;
    const taken = await writer.fill(toTextEntries(page));
    if (taken === page.starts.length) cursor = page.cursor;
    else if (taken > 0) cursor = page.cursorAfter?.(taken);
  }
  const links = linkByIndex(begin ?? 0, writer.lines.length, total, cursor);
  return { json: await writer.toJson(), ...(isShifted ? reportShift(links) : links) };
}

/** @param total undefined if the command that returns it is refused */
export const totalText = (total: number | undefined): Text => (total === undefined ? verbatim("?") : count(total));

/** The position of a piece with `length` entries, and the links to the others. */
export function linkByIndex(begin: number, length: number, known: number | undefined, next?: string): Links {
  if (begin === 0 && next === undefined) return {};
  const end = begin + length;
  const total = known ?? (next === undefined && length > 0 ? end : undefined);
  const last = Math.floor(((total ?? 0) - 1) / MAX_ELEMENTS) * MAX_ELEMENTS;
  const previous = Math.min(begin, total ?? begin) - MAX_ELEMENTS;
  const empty = total === undefined ? text("No entries") : text("It has fewer elements: {0}", count(total));
  return {
    ...(begin > 0 && { previous: previous > 0 ? `${previous}` : "" }),
    ...(next !== undefined && { next, ...(last > end && { last: `${last}` }) }),
    notice: length ? text("Elements {0} to {1} of {2}", count(begin + 1), count(end), totalText(total)) : empty,
  };
}

/** Tells a reader by the notice, and a search by a gap. */
const reportShift = (links: Links): Links => ({
  ...links,
  notice: links.notice ? text("{0} · {1}", links.notice, SHIFTED) : SHIFTED,
  omitted: SHIFTED,
});

export function invalidPart(part: string): Failure {
  return new Failure({
    code: "invalid",
    what: text("“{0}” is not a valid part of this key.", part),
    fix: text("Remove the query string from the address to see the beginning."),
  });
}

/** The cursor of a scan, the number of entries before it, and the length that the collection had there. */
const SCAN_POSITION = /^(?:(\d{1,20})@(\d{1,15})(?:_(\d{1,15}))?)?$/;

/**
 * Entries in the order of a scan, sorted within each piece. The only link is to the next piece. A scan repeats entries
 * if the server shrinks its table, so a piece says if the collection has become shorter.
 */
export async function readScanned({ reader, members, type, part, total, namesOnly }: PieceRequest): Promise<Piece> {
  const [match, begin = "0", before = "0", earlierTotal = "0"] = SCAN_POSITION.exec(part) ?? [];
  if (match === undefined) throw invalidPart(part);
  const step = await elementsAtOnce(reader, total);
  const entries = new Map<string, TextEntry>();
  const longFields = new Map<string, number>();
  let cursor: string | undefined = begin;
  for (let bytes = 0; cursor !== undefined && entries.size + step / 2 < MAX_ELEMENTS && bytes < MAX_PIECE_LENGTH / 2;) {
    const page = await readPage(reader, { type, cursor, count: step, omitsLongFields: namesOnly });
    for (const entry of toTextEntries(page)) entries.set(entry[0], entry);
    for (const [name, length] of page.longFields ?? []) longFields.set(name, length);
    bytes += page.value.length;
    cursor = page.cursor;
  }
  const writer = new PieceWriter(members, type);
  for (const entry of [...entries.values()].sort(compareNames)) await writer.add(entry, longFields);
  const json = await writer.toJson();
  if (begin === "0" && cursor === undefined) return { json };
  const end = Number(before) + entries.size;
  const notice = text(
    "Elements {0} to {1} of about {2}, in server order",
    count(Number(before) + 1),
    count(end),
    totalText(total),
  );
  const hasShrunk = total !== undefined && total < Number(earlierTotal);
  return {
    json,
    ...(cursor !== undefined && { next: `${cursor}@${end}${total === undefined ? "" : `_${total}`}` }),
    notice: hasShrunk
      ? text("{0} · {1}", notice, text("Entries were removed meanwhile, so others may appear again."))
      : notice,
  };
}

/**
 * Up to this number of fields, all names are read, so that they can be sorted and paged in both directions.
 * @limit Servers | A Redis hash that is shown sorted | {count} fields
 */
export const MAX_NAMES = 20_000;
/**
 * Largest hash in bytes whose names are all read.
 * @limit Servers | A Redis hash that is shown sorted, in bytes | {size}
 */
const MAX_NAMED_HASH_BYTES = 64 * 1024 * 1024;
/** Number of fields up to which a hash of unknown size counts as small. */
const MAX_SMALL_HASH_FIELDS = 1_000;

/** Fields of a hash: sorted if they are few enough, and otherwise as a scan returns them. */
export async function readHash(request: PieceRequest): Promise<Piece> {
  const { reader, part, total } = request;
  const memory = await reader.memory();
  const isSmall =
    total !== undefined &&
    total <= MAX_NAMES &&
    (memory === undefined ? total <= MAX_SMALL_HASH_FIELDS : memory <= MAX_NAMED_HASH_BYTES);
  if (!isSmall || part.includes("@")) return readScanned(request);
  // HSCAN with values needs no other command.
  return withFallback(readSorted(request), () => readScanned({ ...request, namesOnly: false }));
}

/** The anchor of a position is the digest of the name before it. */
async function readSorted({ reader, members, part, total }: PieceRequest): Promise<Piece> {
  if (!POSITION.test(part)) throw invalidPart(part);
  const names = [...bytesListIn(await reader.ask("HKEYS"))].sort(compareBytes);
  const { index, anchor } = parsePosition(part);
  const isAnchor = (name?: Buffer) => name !== undefined && digestAnchor(name) === anchor;
  const isInPlace = anchor === undefined || isAnchor(names[index - 1]);
  const found = isInPlace ? index : names.findIndex(isAnchor) + 1;
  const begin = found || index;
  const writer = new PieceWriter(members, "hash");
  let end = begin;
  for await (const [bytes, value] of readFields(reader, names.slice(begin, begin + MAX_ELEMENTS))) {
    const name = bytes.toString("latin1");
    const longFields = typeof value === "number" ? new Map([[name, value]]) : undefined;
    const entry: TextEntry = Buffer.isBuffer(value) ? [name, value.toString("latin1")] : [name];
    if (value !== undefined && !(await writer.fill([entry], longFields))) break;
    end++;
  }
  const next = end < names.length ? formatPosition(end, digestAnchor(names[end - 1] as Buffer)) : undefined;
  const links = linkByIndex(begin, end - begin, names.length || total, next);
  return { json: await writer.toJson(), ...(isInPlace || found ? links : reportShift(links)) };
}
