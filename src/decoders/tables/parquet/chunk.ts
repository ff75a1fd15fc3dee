import type { ColumnChunk as ChunkHead, ColumnMetaData } from "hyparquet";
import { text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { asDecodeError, type Budget, DecodeError, endsEarly, LimitError } from "../../budget";
import type { ByteSource } from "../../table";
import { Dictionary, missingDictionary } from "./dictionary";
import type { Stored } from "./encodings";
import { interpretField } from "./meaning";
import { splitSections } from "./page";
import { type Entries, PageCursor } from "./page-cursor";
import { type PageStart, readPageStarts } from "./page-index";
import { type PageHead, PageSource } from "./page-source";
import type { Field } from "./schema";

/** The values of a column for some rows, as they were written: missing ones and lists are told by the levels. */
export type Leaf = Entries<Decoded>;

interface OpenPage {
  readonly offset: number;
  readonly head: PageHead;
  readonly cursor: PageCursor;
  /** of the stored page that was read, from 0 to 1 */
  readonly share: number;
}

/** The rows from `from` before `to`, counted from the beginning of the row group. */
interface Request {
  readonly from: number;
  readonly to: number;
  readonly budget: Budget;
  readonly signal: AbortSignal;
}

/** Where a column chunk is in the file. */
export function chunkRange(meta: ColumnMetaData): { readonly start: number; readonly end: number } {
  const [data, dictionary] = [Number(meta.data_page_offset), Number(meta.dictionary_page_offset ?? 0)];
  const start = dictionary > 0 && dictionary < data ? dictionary : data;
  return { start, end: start + Number(meta.total_compressed_size) };
}

/** What a row group holds of one column. It reads of it only as much as the rows need. */
export class ColumnChunk {
  private readonly meta: ColumnMetaData;
  private readonly meaning: (stored: Stored) => Decoded;
  private readonly end: number;
  /** the pages that were seen, the first one first */
  private pageStarts: PageStart[];
  private indexed = false;
  private dictionaryRange: { readonly start: number; readonly end: number } | undefined;
  private dictionary: Dictionary | undefined;
  private pages: PageSource;
  private open: OpenPage | undefined;

  constructor(
    private readonly source: ByteSource,
    private readonly field: Field,
    private readonly head: ChunkHead,
  ) {
    if (!head.meta_data || head.crypto_metadata) throw new DecodeError(text("It is encrypted."));
    this.meta = head.meta_data;
    this.meaning = interpretField(field).of;
    const data = Number(this.meta.data_page_offset);
    const { start, end } = chunkRange(this.meta);
    if (!(start >= 0)) throw new DecodeError(text("The data is corrupt."));
    if (start < data) this.dictionaryRange = { start, end: data };
    this.end = end;
    this.pages = new PageSource(source, end);
    this.pageStarts = [{ offset: data, row: 0 }];
  }

  /** bytes that are kept for the next rows */
  get kept(): number {
    return this.pages.kept + (this.open?.cursor.kept ?? 0) + (this.dictionary?.kept ?? 0);
  }

  release(): void {
    this.pages = new PageSource(this.source, this.end);
    this.open = undefined;
    this.dictionary = undefined;
  }

  async read(request: Request): Promise<Leaf> {
    const parts: Leaf[] = [];
    let start: PageStart | undefined = this.findPageStart(request.from);
    while (start && start.offset < this.end) start = await this.readPage(start, request, parts);
    const leaf = joined(parts);
    const rows = this.field.repetition === 0 ? leaf.definition : leaf.repetition.filter((level) => level === 0);
    if (rows.length < request.to - request.from) throw endsEarly(this.end);
    return leaf;
  }

  /** Adds what the page at `start` has of the rows. Returns where to read on, unless that was all. */
  private async readPage(start: PageStart, request: Request, parts: Leaf[]): Promise<PageStart | undefined> {
    const { from, to, signal } = request;
    const head = this.open?.offset === start.offset ? this.open.head : await this.readHead(start, request);
    const { type, compressed_page_size: size, data_page_header: one, data_page_header_v2: two } = head.header;
    const behind = head.body + size;
    if (type === "DICTIONARY_PAGE") this.dictionaryRange ??= { start: start.offset, end: behind };
    if (!one && !two) return this.remember({ offset: behind, row: start.row });
    const known = two ? two.num_rows : this.field.repetition === 0 ? one?.num_values : undefined;
    if (known !== undefined && start.row + known <= from) {
      const next = this.remember({ offset: behind, row: start.row + known });
      return !this.indexed && (await this.readIndex(signal)) ? this.findPageStart(from) : next;
    }
    const convert = (stored: Stored): Decoded => {
      if (stored instanceof Uint8Array) request.budget.decompress(stored.length);
      return this.meaning(stored);
    };
    const hasIndexes = (two ?? one)?.encoding?.endsWith("_DICTIONARY");
    const share = (to - start.row) / (known ?? to);
    const { entries, endRow } = await this.entries(start, head, share, request, hasIndexes ? Number : convert);
    parts.push(hasIndexes ? await this.resolve(entries, convert, signal) : entries);
    if (endRow === undefined) return undefined;
    const next = this.remember({ offset: behind, row: endRow });
    // The last row may go on in the next page, unless pages begin with a row.
    const whole = this.field.repetition === 0 || two !== undefined || this.indexed;
    return whole && next.row === to ? undefined : next;
  }

  /** The first rows nearly always need the dictionary, so it is requested together with their page. */
  private async readHead({ offset }: PageStart, { from, signal }: Request): Promise<PageHead> {
    const dictionary = from === 0 ? this.openDictionary() : undefined;
    const [head] = await Promise.all([this.pages.head(offset, signal), dictionary?.prefetch(signal)]);
    return head;
  }

  private openDictionary(): Dictionary | undefined {
    if (!this.dictionaryRange) return undefined;
    const { start, end } = this.dictionaryRange;
    this.dictionary ??= new Dictionary(new PageSource(this.source, end), start, this.meta.codec, this.field.element);
    return this.dictionary;
  }

  /** Continues in the open page if it holds the rows, and reads more of the page if not. `endRow`: the page is finished. */
  private async entries(
    start: PageStart,
    head: PageHead,
    share: number,
    request: Request,
    convert: (stored: Stored) => Decoded,
  ) {
    const { from, to, budget, signal } = request;
    const advance = (page: OpenPage) => {
      const cursor = page.cursor.reaching(from);
      const entries = cursor.read(from, to, convert, budget);
      // The last rows wait for the whole page, so that a scan verifies the checksum.
      if (cursor.isAtEnd && page.share < 1) throw endsEarly();
      this.open = cursor.isAtEnd ? undefined : { ...page, cursor };
      return { entries, endRow: cursor.isAtEnd ? cursor.rows : undefined };
    };
    const open = this.open?.offset === start.offset ? this.open : undefined;
    this.open = undefined;
    try {
      if (open) return advance(open);
    } catch (error) {
      if (open?.share === 1 || error instanceof LimitError) throw asDecodeError(error, head.body);
    }
    return this.pages.body(head, Math.max(share, 3 * (open?.share ?? 0)), signal, (page) => {
      const cursor = new PageCursor(splitSections(page, this.meta.codec, this.field), this.field, start.row);
      const read = page.cut ? page.bytes.length / head.header.compressed_page_size : 1;
      return advance({ offset: start.offset, head, cursor, share: read });
    });
  }

  private async resolve(indexes: Leaf, convert: (stored: Stored) => Decoded, signal: AbortSignal): Promise<Leaf> {
    if (indexes.values.length === 0) return indexes;
    const dictionary = this.openDictionary();
    if (!dictionary) throw missingDictionary();
    return { ...indexes, values: await dictionary.resolve(indexes.values.map(Number), convert, signal) };
  }

  private findPageStart(row: number): PageStart {
    return this.pageStarts.findLast((start) => start.row <= row) ?? { offset: this.end, row };
  }

  private remember(start: PageStart): PageStart {
    if (!this.indexed && start.offset > (this.pageStarts.at(-1)?.offset ?? 0)) this.pageStarts.push(start);
    return start;
  }

  /** Where the file says where its pages are, nobody needs to look at those before a row. */
  private async readIndex(signal: AbortSignal): Promise<boolean> {
    const starts = await readPageStarts(this.source, this.head, signal);
    if (starts.length === 0) return false;
    this.pageStarts = starts;
    this.indexed = true;
    return true;
  }
}

function joined(parts: readonly Leaf[]): Leaf {
  const [only] = parts;
  if (only && parts.length === 1) return only;
  return {
    definition: parts.flatMap((part) => part.definition),
    repetition: parts.flatMap((part) => part.repetition),
    values: parts.flatMap((part) => part.values),
  };
}
