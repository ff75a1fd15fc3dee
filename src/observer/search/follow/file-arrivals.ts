import { type Address, segmentBytes } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { Gap } from "../../../core/contract/coverage";
import type { SearchHit, SearchRequest } from "../../../core/contract/search";
import { gap } from "../../../core/coverage";
import { TimeSlice } from "../../../core/deadline";
import { Failure, nothingAt } from "../../../core/failure";
import { size, text } from "../../../core/text";
import { formatValue } from "../../../core/values/format-value";
import { binaryTable, decodeHead, detectFileCompression, detectWideEncoding } from "../../../decoders/file-kind";
import { bytesSource } from "../../../decoders/table";
import { type Content, NamedItem } from "../../../systems/kit/search/items";
import { readRows } from "../../../systems/kit/search/read-file";
import { rawContent } from "../../../systems/kit/search/read-value";
import type { Part } from "../../../systems/kit/search/reading";
import { type ArrivalSource, type Arrivals, type FollowedSessions, NO_ARRIVALS } from "./arrivals";

/** The most bytes of one look, and so of one line. */
const MAX_READ_BYTES = 4 * 1024 * 1024;
/** The bytes at both ends of a file in which its first and last line ends are looked for. */
const EDGE_BYTES = 64 * 1024;
/** The bytes before the position that are read again, to notice another file under the same name. */
const ANCHOR_BYTES = 256;
const MAX_SHOWN_CHARACTERS = 2_000;

const LINE_FEED = 0x0a;
const QUOTE = 0x22;

const REPLACED = gap(
  text("The file was truncated or replaced, and is read from its start. The old file's last lines may be missing."),
);
const LONG_LINE = gap(text("A line of more than {0} was skipped.", size(MAX_READ_BYTES)));

interface FilePosition {
  /** The start of the first line that was not searched. */
  readonly offset: number;
  /** The bytes before `offset`. */
  readonly anchor: Buffer;
  /** The file's size and time when nothing more was to be read. */
  readonly version?: string;
  readonly isInLongLine?: boolean;
}

const START: FilePosition = { offset: 0, anchor: Buffer.alloc(0) };

/** Follows a text file as `tail -F` does. Each line is an item once it has ended, and so is each row of CSV. */
export class FileArrivals implements ArrivalSource {
  private position: FilePosition | undefined;
  /** The first line of CSV, which names the cells of all others. */
  private header: Buffer | undefined;
  private readonly name: string;

  constructor(
    private readonly sessions: FollowedSessions,
    private readonly file: Address,
  ) {
    this.name = file.path.at(-1) ?? "";
  }

  async look(request: SearchRequest, signal: AbortSignal): Promise<Arrivals> {
    const node = await this.sessions.find(this.file, signal);
    if (!node) throw nothingAt(this.file);
    const { size: total = 0, modified } = node;
    const { position } = this;
    if (!position) {
      this.position = await this.findEnd(total, signal);
      return NO_ARRIVALS;
    }
    const version = `${total} ${modified}`;
    if (version === position.version) return NO_ARRIVALS;
    const { offset, anchor, isInLongLine } = position;
    const start = offset - anchor.length;
    const read = total < offset ? undefined : await this.read(start, Math.min(total, offset + MAX_READ_BYTES), signal);
    if (!read?.subarray(0, anchor.length).equals(anchor)) {
      this.position = START;
      this.header = undefined;
      return { ...NO_ARRIVALS, gaps: [REPLACED], hasMore: true };
    }
    const added = read.subarray(anchor.length);
    if (offset === 0) this.assertText(added);
    const hasMore = added.length === MAX_READ_BYTES;
    // A text is searched as it is written, like in any other search of a file.
    const hasRows = /\.[ctp]sv$/i.test(this.name) && !request.filter.matchesName;
    const first = isInLongLine ? added.indexOf(LINE_FEED) + 1 : 0;
    const end = hasRows && !isInLongLine ? findRowsEnd(added) : added.lastIndexOf(LINE_FEED) + 1;
    const isTooLong = end === 0 && hasMore;
    const found = await this.search(added.subarray(first, end), hasRows, request, signal);
    const passed = anchor.length + (isTooLong ? added.length : end);
    this.position = {
      offset: start + passed,
      anchor: Buffer.from(read.subarray(Math.max(0, passed - ANCHOR_BYTES), passed)),
      version: hasMore ? undefined : version,
      isInLongLine: isTooLong || (isInLongLine && end === 0),
    };
    return { ...found, gaps: [...found.gaps, ...(isTooLong ? [LONG_LINE] : [])], hasMore };
  }

  /** The start of the last line, which its writer may not have finished. */
  private async findEnd(total: number, signal: AbortSignal): Promise<FilePosition> {
    const head = await this.read(0, Math.min(total, EDGE_BYTES), signal);
    this.assertText(head);
    if (head.includes(LINE_FEED)) this.header = head.subarray(0, head.indexOf(LINE_FEED) + 1);
    const start = Math.max(0, total - EDGE_BYTES);
    const tail = start ? await this.read(start, total, signal) : head;
    const end = tail.lastIndexOf(LINE_FEED) + 1;
    const anchor = tail.subarray(Math.max(0, end - ANCHOR_BYTES), end);
    return { offset: start + end, anchor, isInLongLine: start > 0 && end === 0 };
  }

  private async read(offset: number, end: number, signal: AbortSignal): Promise<Buffer> {
    if (end <= offset) return Buffer.alloc(0);
    return Buffer.from((await this.sessions.read(this.file, { offset, length: end - offset }, signal)).bytes);
  }

  private assertText(bytes: Uint8Array): void {
    const head = decodeHead(bytes);
    if (!bytes.length || !(binaryTable(head) ?? detectFileCompression(head, this.name) ?? detectWideEncoding(head)))
      return;
    throw new Failure({
      code: "unsupported",
      misuse: true,
      what: text("Only a file of plain text in UTF-8 can be followed."),
    });
  }

  private async search(lines: Buffer, hasRows: boolean, { filter }: SearchRequest, signal: AbortSignal) {
    const hits: SearchHit[] = [];
    const gaps: Gap[] = [];
    const named = { name: segmentBytes(this.name), address: this.file, isEntry: true };
    const slice = new TimeSlice();
    let read = 0;
    for await (const part of hasRows ? this.parseRows(lines, signal) : this.splitLines(lines, signal)) {
      gaps.push(...(part.gaps ?? []));
      read += part.contents.length;
      for (const content of part.contents) {
        if (slice.isOver) await slice.next(signal);
        const item = new NamedItem(named, content, signal);
        const match = await filter.matches(item);
        if (typeof match === "object") gaps.push(gap(match.why, { count: 1, unit: "rows" }));
        if (typeof match !== "string") continue;
        const line = hasRows
          ? formatValue(await item.decoded("value"), MAX_SHOWN_CHARACTERS)
          : (content.text ?? shown(content.bytes ?? ""));
        hits.push({ address: this.file, found: clip(line, MAX_SHOWN_CHARACTERS), item });
      }
    }
    return { hits, read, gaps };
  }

  private async *splitLines(lines: Buffer, signal: AbortSignal): AsyncGenerator<Part> {
    const decoder = await this.sessions.decoder(this.file, signal);
    // A decoding rule for the file's name describes the whole file, and not a line.
    const source = { name: "", role: "value" } as const;
    const contents: Content[] = [];
    for (let start = 0; start < lines.length;) {
      const end = lines.indexOf(LINE_FEED, start);
      const line = lines.subarray(start, lines[end - 1] === 0x0d ? end - 1 : end);
      if (line.length) contents.push(rawContent(line, source, decoder));
      if (contents.length === 1_000) yield { contents: contents.splice(0), bytes: 0 };
      start = end + 1;
    }
    yield { contents, bytes: 0 };
  }

  private async *parseRows(lines: Buffer, signal: AbortSignal): AsyncGenerator<Part> {
    if (!lines.length) return;
    const isFirst = this.position?.offset === 0;
    if (isFirst) this.header = Buffer.from(lines.subarray(0, lines.indexOf(LINE_FEED) + 1));
    const rows = isFirst || !this.header ? lines : Buffer.concat([this.header, lines]);
    const { openTable } = await import("../../../decoders/open-table");
    const table = await openTable(bytesSource(rows), this.name, signal, ["csv"], { headerLine: 1 });
    let part: Part | undefined = await readRows(table, undefined, 0, signal);
    for (; part; part = await part.next?.(signal)) yield part;
  }
}

/** The end of the last whole row of CSV. A quoted cell may have line breaks. */
function findRowsEnd(bytes: Buffer): number {
  let end = 0;
  let isQuoted = false;
  let canOpen = true;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    // A quote inside an unquoted cell, as in `5" disk`, is text. A doubled one closes the cell and opens it again.
    const isMark: boolean = byte === QUOTE && (isQuoted || canOpen);
    if (isMark) isQuoted = !isQuoted;
    else if (byte === LINE_FEED && !isQuoted) end = at + 1;
    canOpen = isMark || ",;|\t\n".includes(String.fromCharCode(byte));
  }
  return end;
}
