import { crc32 } from "node:zlib";
import type { ColumnChunk, ColumnMetaData, PageHeader } from "hyparquet";
import { text } from "../../../core/text";
import {
  blockTooLarge,
  checksumMismatch,
  DecodeError,
  endsEarly,
  TruncatedError,
  withDecodeErrors,
} from "../../budget";
import { type Arrays, Scratch } from "../../scratch";
import type { ByteSource } from "../../table";
import { chunkRange } from "./chunk";
import { missingDictionary } from "./dictionary";
import { MAX_PAGE_BYTES, pageBudget, readHeader, type Sections, splitSections } from "./page";
import { type PageStart, readPageStarts } from "./page-index";
import { PageValues } from "./page-values";
import type { Field } from "./schema";
import { decompress } from "./unpack";

/** A few bytes can claim any number of rows. Larger pages are left to the row reader. */
const MAX_PAGE_ROWS = 4 * 1024 * 1024;
/** Only long statistics make a header larger. */
const HEADER_BYTES = 1024;
const LONG_HEADER_BYTES = 64 * 1024;
/** Small pages are read together with the next ones, so that a remote file takes few requests. */
const SMALL_PAGE_BYTES = 128 * 1024;
const AHEAD_BYTES = 512 * 1024;
const MAX_REUSED_BYTES = 2 * 1024 * 1024;

interface Head {
  readonly header: PageHeader;
  /** the offset after the header */
  readonly body: number;
}

/** A data page, with its rows in the row group. */
export interface OpenPage<Content> {
  readonly content: Content;
  readonly first: number;
  readonly end: number;
  /** its memory, with what is computed later */
  readonly bytes: number;
}

/** How the pages of a column are read, in one row group after the other. */
export interface PageReading<Content> {
  readonly field: Field;
  decode(sections: Sections, field: Field, dictionary: PageValues | undefined, arrays?: Arrays): Content;
  /** true: nothing refers to a page once the next is read, so its memory is used again */
  readonly isTransient: boolean;
  /** Memory for stored and for decompressed pages. New buffers would cost a third of the time in garbage collection. */
  stored?: Uint8Array;
  plain?: Uint8Array;
  scratch?: Scratch;
}

/** The pages of a column or leaf in one row group, from front to back. */
export interface Pages<Content> {
  readonly page: OpenPage<Content> | undefined;
  /** bytes in memory */
  readonly kept: number;
  /** Decodes the page that has a row, which must not be before the current page. */
  advance(row: number, signal: AbortSignal): Promise<void>;
}

/** Takes each entry for a row. Pages before a requested row stay compressed. */
export class ColumnPages<Content> implements Pages<Content> {
  private readonly chunk: ColumnChunk;
  private readonly meta: ColumnMetaData;
  private readonly end: number;
  /** the offset and the first row of the next page */
  private offset: number;
  private row = 0;
  private held: { readonly offset: number; readonly bytes: Uint8Array } = { offset: 0, bytes: new Uint8Array() };
  private starts: readonly PageStart[] | undefined;
  private dictionaryHead: Head | undefined;
  private dictionary: PageValues | undefined;
  page: OpenPage<Content> | undefined;

  constructor(
    private readonly source: ByteSource,
    private readonly reading: PageReading<Content>,
    chunk: ColumnChunk | undefined,
  ) {
    if (!chunk?.meta_data || chunk.crypto_metadata) throw new DecodeError(text("It is encrypted."));
    this.chunk = chunk;
    this.meta = chunk.meta_data;
    const { start, end } = chunkRange(this.meta);
    if (!(start >= 0 && end > start)) throw new DecodeError(text("The data is corrupt."));
    this.offset = start;
    this.end = end;
  }

  get isAtEnd(): boolean {
    return this.offset >= this.end;
  }

  get kept(): number {
    return (
      Math.max(this.held.bytes.length, this.reading.stored?.length ?? 0) +
      (this.page?.bytes ?? 0) +
      (this.dictionary?.kept ?? 0)
    );
  }

  async advance(row: number, signal: AbortSignal): Promise<void> {
    while (!this.page || row >= this.page.end) {
      const head = await this.readHead(signal);
      const { type, compressed_page_size: size, data_page_header: one, data_page_header_v2: two } = head.header;
      const count = (two ?? one)?.num_values ?? 0;
      if (count > MAX_PAGE_ROWS || (two && two.num_rows !== count && this.reading.field.repetition === 0))
        throw new DecodeError(text("The data is corrupt."));
      if (type === "DICTIONARY_PAGE") this.dictionaryHead ??= head;
      else if (row < this.row + count) this.page = await this.decode(head, signal);
      this.row += count;
      this.offset = head.body + size;
      // Each header on the way would be a request to a server.
      if (count > 0 && row >= this.row + 2 * count && this.reading.field.repetition === 0) await this.jump(row, signal);
    }
  }

  /** Goes to the page of a row, if the chunk has an index that agrees with the pages that were seen. */
  private async jump(row: number, signal: AbortSignal): Promise<void> {
    this.starts ??= await readPageStarts(this.source, this.chunk, signal);
    if (!this.starts.some((start) => start.offset === this.offset && start.row === this.row)) return;
    const target = this.starts.findLast((start) => start.row <= row);
    if (!target || !(target.row > this.row && target.offset > this.offset && target.offset < this.end)) return;
    this.offset = target.offset;
    this.row = target.row;
  }

  private async decode(head: Head, signal: AbortSignal): Promise<OpenPage<Content>> {
    const { header } = head;
    const { reading, row } = this;
    const { field } = reading;
    const isIndexed = (header.data_page_header_v2 ?? header.data_page_header)?.encoding?.endsWith("_DICTIONARY");
    // Writers give up a dictionary that grows too large, and seldom return to it.
    this.dictionary = isIndexed ? (this.dictionary ?? (await this.readDictionary(signal))) : undefined;
    const bytes = await this.readBody(head, signal);
    const size = header.uncompressed_page_size;
    if (reading.isTransient) {
      reading.plain = provideMemory(reading.plain, size);
      reading.scratch ??= new Scratch();
      reading.scratch.reset();
    }
    return withDecodeErrors(() => {
      const sections = splitSections({ header, bytes, cut: false }, this.meta.codec, field, reading.plain);
      if (!reading.isTransient) this.keep(sections.values);
      const content = reading.decode(sections, field, this.dictionary, reading.scratch);
      return { content, first: row, end: row + sections.count, bytes: size + 12 * sections.count };
    });
  }

  private async readDictionary(signal: AbortSignal): Promise<PageValues> {
    const head = this.dictionaryHead;
    if (!head) throw missingDictionary();
    const bytes = await this.readBody(head, signal);
    const { uncompressed_page_size: size, dictionary_page_header: dictionary } = head.header;
    return withDecodeErrors(() => {
      const plain = decompress(this.meta.codec, bytes, size, false, pageBudget());
      this.keep(plain);
      return new PageValues(plain, dictionary?.num_values ?? 0, this.reading.field);
    });
  }

  /** Values without compression are still in the memory that they were read into, which is then theirs. */
  private keep({ buffer }: Uint8Array): void {
    if (buffer === this.reading.stored?.buffer) this.reading.stored = undefined;
  }

  private async readHead(signal: AbortSignal): Promise<Head> {
    const { offset } = this;
    if (offset >= this.end) throw endsEarly(this.end);
    const parse = async (size: number): Promise<Head> => {
      const isSmall = this.end - offset <= SMALL_PAGE_BYTES;
      const bytes = await this.read(offset, Math.min(size, this.end - offset), isSmall ? AHEAD_BYTES : 0, signal);
      const { header, length } = withDecodeErrors(() => readHeader(bytes));
      return { header, body: offset + length };
    };
    return parse(HEADER_BYTES).catch((error: unknown) => {
      if (error instanceof TruncatedError) return parse(LONG_HEADER_BYTES);
      throw error;
    });
  }

  private async readBody({ header, body }: Head, signal: AbortSignal): Promise<Uint8Array> {
    const size = header.compressed_page_size;
    if (size > MAX_PAGE_BYTES) throw blockTooLarge(MAX_PAGE_BYTES);
    const ahead = size < SMALL_PAGE_BYTES ? Math.min(8 * size + HEADER_BYTES, AHEAD_BYTES) : HEADER_BYTES;
    const bytes = await this.read(body, size, ahead, signal);
    if (bytes.length < size) throw endsEarly(body + bytes.length);
    if (typeof header.crc === "number" && crc32(bytes) !== header.crc >>> 0) throw checksumMismatch(body);
    return bytes;
  }

  /** @param ahead bytes that are read besides, as far as the chunk goes */
  private async read(offset: number, length: number, ahead: number, signal: AbortSignal): Promise<Uint8Array> {
    const from = offset - this.held.offset;
    if (from >= 0 && from + length <= this.held.bytes.length) return this.held.bytes.subarray(from, from + length);
    const size = Math.max(length, Math.min(length + ahead, this.end - offset));
    const { reading } = this;
    reading.stored = provideMemory(reading.stored, size);
    this.held = { offset, bytes: await this.source.read(offset, size, signal, reading.stored) };
    return this.held.bytes.subarray(0, length);
  }
}

/** Memory of at least `size` bytes, with room to spare for the next pages. Undefined for a large page. */
function provideMemory(memory: Uint8Array | undefined, size: number): Uint8Array | undefined {
  if (size > MAX_REUSED_BYTES) return undefined;
  return memory && size <= memory.length ? memory : new Uint8Array(size + (size >> 3));
}
