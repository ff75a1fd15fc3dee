import { withoutCutCharacter } from "../../core/binary/utf8-character";
import { encodeUtf8, isContinuation, looksBinary } from "../../core/bytes";
import type { DocumentPart } from "../../core/contract/document";
import type { Range } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { count, type Text, text } from "../../core/text";

/** size of a part in bytes, if the range does not ask for whole lines */
const PART = 1024 * 1024;

/** number of bytes at the edge of a part that are searched for a line end */
const NEARBY = 64 * 1024;

const LINE_END = 0x0a;

export interface ReadBytes {
  readonly bytes: Uint8Array;
  /** size of the whole document in bytes */
  readonly total: number;
  /** whether more bytes follow; if absent, it is derived from `total` */
  readonly more?: boolean;
}

/**
 * Reads one part of a document from a server, with links to the other parts.
 * @param part the address's `part`: `1048576` begins at that byte, `~1048576` at the next line, "" at the start
 * @param range relative to the beginning of the part
 */
export async function readPart(
  part: string | undefined,
  range: Range,
  read: (offset: number, length: number) => Promise<ReadBytes>,
): Promise<DocumentPart> {
  const request = requestFor(part, range);
  return buildDocumentPart(await read(request.offset, request.length), request, range);
}

/** One part of a document that is completely in memory. */
export function partOfBytes(bytes: Uint8Array, part: string | undefined, range: Range): DocumentPart {
  const request = requestFor(part, range);
  const { offset, length } = request;
  return buildDocumentPart({ bytes: bytes.subarray(offset, offset + length), total: bytes.length }, request, range);
}

/**
 * One piece of a document that the server delivers in pieces: its JSON, and links to the other pieces. The `part` of
 * the first piece is "".
 */
export interface Piece extends Pick<DocumentPart, "facts" | "rereading"> {
  readonly json: string;
  readonly previous?: string;
  readonly next?: string;
  readonly last?: string;
  readonly notice?: Text;
  readonly omitted?: Text;
}

/** Reads a piece of a document. If it does not fit into the range, the rest has parts named `<piece>+<offset>`. */
export async function readPiece(
  part: string | undefined,
  range: Range,
  read: (piece: string) => Promise<Piece>,
): Promise<DocumentPart> {
  const [, piece = "", offset] = /^(.*?)(?:\+(~?\d{1,15}))?$/s.exec(part ?? "") ?? [];
  const { json, notice, ...beside } = await read(piece);
  const documentPart = partOfBytes(encodeUtf8(`${json}\n`), offset, range);
  const inPiece = (begin: string) => (begin ? `${piece}+${begin}` : piece);
  const { previous, next, last } = documentPart;
  return {
    ...documentPart,
    ...(notice && !documentPart.notice ? { notice } : {}),
    ...beside,
    ...(previous === undefined ? {} : { previous: inPiece(previous) }),
    ...(next === undefined ? {} : { next: inPiece(next) }),
    ...(last === undefined || beside.last !== undefined ? {} : { last: inPiece(last) }),
    language: "json",
  };
}

interface Request {
  readonly offset: number;
  readonly length: number;
  /** true: the part begins at the first line found, and the byte at `offset` belongs to the previous part */
  readonly toLine: boolean;
}

/**
 * The bytes to request for a part. A part reached forwards begins at an exact byte, so that nothing is left out. A part
 * reached backwards, from another part or from the end, begins at a line.
 */
function requestFor(part = "", { offset, length }: Range): Request {
  const [, near, digits = "0"] = /^(?:(~?)(\d{1,16}))?$/.exec(part) ?? [];
  const begin = Number(digits) + Math.max(0, Math.floor(offset));
  if (!/^(~?\d{1,16})?$/.test(part) || !Number.isSafeInteger(begin)) {
    throw new Failure({ code: "invalid", what: text("“{0}” is not an offset in a document.", part) });
  }
  const toLine = near === "~" && begin > 0;
  const lead = toLine ? 1 : 0;
  return { offset: begin - lead, length: Math.max(0, Math.floor(length)) + lead, toLine };
}

function buildDocumentPart(
  { bytes, total, more: told }: ReadBytes,
  { offset, toLine }: Request,
  range: Range,
): DocumentPart {
  const { lines, length } = range;
  const more = told ?? (bytes.length > 0 && offset + bytes.length < total);
  const from = toLine ? skippedToLine(bytes) : 0;
  const to = lines && more && !toLine ? lengthInLines(bytes) : bytes.length;
  const begin = offset + from;
  const end = offset + to;
  const step = lines ? Math.max(1, Math.floor(length)) : PART;
  const near = lines ? "~" : "";
  const before = Math.max(0, Math.min(begin, total) - step);
  const notice =
    begin >= total
      ? text("The document ends before byte {0}: its length is {1}", count(begin), count(total))
      : text("Bytes {0} to {1} of {2}", count(begin + 1), count(end), count(total));
  return {
    bytes: bytes.subarray(from, to),
    total,
    ...(begin > 0 ? { begin, previous: before > 0 ? `${near}${before}` : "" } : {}),
    ...(more ? { next: `${end}` } : {}),
    ...(more && total > step ? { last: `${near}${Math.floor((total - 1) / step) * step}` } : {}),
    ...(begin > 0 || more ? { notice } : {}),
  };
}

/**
 * The length of a part that ends at the last line end nearby, so that the next part begins with a line. Without one,
 * it ends between two characters. Binary content is not shortened.
 */
function lengthInLines(bytes: Uint8Array): number {
  const whole = withoutCutCharacter(bytes);
  if (looksBinary(bytes.subarray(0, whole))) return bytes.length;
  const last = bytes.lastIndexOf(LINE_END);
  return last >= Math.max(0, bytes.length - NEARBY) ? last + 1 : whole;
}

/**
 * The number of bytes to skip so that a part begins with a line.
 * @param bytes including the byte before the part, which is always skipped
 */
function skippedToLine(bytes: Uint8Array): number {
  const first = bytes.subarray(0, NEARBY).indexOf(LINE_END);
  let character = Math.min(1, bytes.length);
  while (character < 4 && isContinuation(bytes[character])) character++;
  if (looksBinary(bytes.subarray(character, withoutCutCharacter(bytes)))) return Math.min(1, bytes.length);
  return first >= 0 && first + 1 < bytes.length ? first + 1 : character;
}

/**
 * Whether generated JSON has a marker for omitted data. It cannot match inside a string, where quotes are escaped.
 * Where an object contains itself, as a line refers to its order, nothing is missing.
 */
export const hasTruncatedMember = (json: string): boolean =>
  /\{\s*"\$omitted": ?"(?!contains itself")|\{ "clipped": /.test(json);
