import type { ColumnChunk } from "hyparquet";
import type { Decoded } from "../../../core/values/decoded";
import { doesNotFit, rowTooLarge } from "../../budget";
import { type ItemVector, listPositions, readCell } from "../../column-scan";
import { Reader } from "../../reader";
import type { ByteSource } from "../../table";
import type { Leaf } from "./chunk";
import { ColumnPages, type OpenPage, type PageReading, type Pages } from "./column-pages";
import { decodeVector, type LevelVector } from "./decode-page";
import { readRuns } from "./packed";
import type { Field } from "./schema";

/** A dictionary lets a few bytes unfold to gigabytes. Larger rows are left to the row reader, which has a budget. */
const MAX_ROW_BYTES = 4 * 1024 * 1024;
const ENTRY_BYTES = 16;
const MAX_BATCH_ENTRIES = 131_072;

/** A page of a leaf in a list or a map. Its slots and levels are by entry, of which each row has at least one. */
interface EntryPage extends LevelVector {
  readonly repetitions: Int32Array;
  /** the first entry of each row that begins in this page, and then the number of entries */
  readonly starts: Int32Array;
  /** the most memory that the entries of one row can take */
  readonly maxRowBytes: number;
}

const decodeEntries: PageReading<EntryPage>["decode"] = (sections, field, dictionary) => {
  const { count } = sections;
  const repetitions = new Int32Array(count);
  if (readRuns(new Reader(sections.repetition), 32 - Math.clz32(field.repetition), repetitions) > field.repetition)
    throw doesNotFit(0);
  const all = new Int32Array(count + 1);
  let rows = 0;
  for (let entry = 0; entry < count; entry++) {
    all[rows] = entry;
    rows += +(repetitions[entry] === 0);
  }
  all[rows] = count;
  let longest = all[0] as number;
  for (let row = 0; row < rows; row++) longest = Math.max(longest, (all[row + 1] as number) - (all[row] as number));
  const maxRowBytes = longest * (ENTRY_BYTES + (dictionary?.maxLength ?? 0));
  return { ...decodeVector(sections, field, dictionary), repetitions, starts: all.subarray(0, rows + 1), maxRowBytes };
};

/** The entries of some rows in one page. */
interface RowEntries extends Required<Pick<ItemVector, "values" | "slots" | "offsets">> {
  readonly levels: Int32Array | undefined;
}

/** The rows that begin in a page. The last of them may continue in later pages. */
export class ListRows {
  constructor(
    private readonly field: Field,
    private readonly page: EntryPage,
    private readonly continued: readonly EntryPage[],
  ) {}

  read(row: number): Leaf {
    const leaf = { definition: [] as number[], repetition: [] as number[], values: [] as Decoded[] };
    const max = this.field.definition;
    for (const { page, start, end } of this.listRanges(row, row + 1))
      for (let entry = start; entry < end; entry++) {
        const level = page.levels?.[entry] ?? max;
        leaf.definition.push(level);
        leaf.repetition.push(page.repetitions[entry] as number);
        if (level === max) leaf.values.push(readCell(page, entry) ?? null);
      }
    return leaf;
  }

  /** The rows of a batch that starts at `from`, at most `max`. A row that continues in another page is a batch of its own. */
  countBatchRows(from: number, max: number): number {
    const { starts } = this.page;
    let rows = Math.min(max, starts.length - 1 - from - Math.sign(this.continued.length));
    while (rows > 1 && (starts[from + rows] as number) - (starts[from] as number) > MAX_BATCH_ENTRIES) rows >>= 1;
    return Math.max(1, rows);
  }

  /** The values of the rows from `from` to before `to`, with the rows counted from `from`. */
  listItems(from: number, to: number): readonly RowEntries[] {
    return this.listRanges(from, to).map(({ page, start, end }) => {
      const offsets = new Int32Array(to - from + 1).fill(end - start, -1);
      if (page === this.page)
        for (let row = from; row < to; row++) offsets[row - from] = (page.starts[row] as number) - start;
      const slots = page.slots?.subarray(start, end) ?? listPositions(start, end);
      return { values: page.values, slots, offsets, levels: page.levels?.subarray(start, end) };
    });
  }

  private listRanges(from: number, to: number): readonly { page: EntryPage; start: number; end: number }[] {
    const { page } = this;
    const ranges = [{ page, start: page.starts[from] as number, end: page.starts[to] as number }];
    if (to < page.starts.length - 1) return ranges;
    return ranges.concat(this.continued.map((later) => ({ page: later, start: 0, end: later.starts[0] as number })));
  }
}

/** Like `ColumnPages`, for a leaf in a list or a map. It reads a page ahead, since only that tells where a row ends. */
export class ListPages implements Pages<ListRows> {
  private readonly entries: ColumnPages<EntryPage>;
  /** the page in which the next row begins */
  private ahead: OpenPage<EntryPage> | undefined;
  page: OpenPage<ListRows> | undefined;

  constructor(
    source: ByteSource,
    private readonly field: Field,
    chunk: ColumnChunk | undefined,
  ) {
    this.entries = new ColumnPages(source, { field, decode: decodeEntries, isTransient: false }, chunk);
  }

  get kept(): number {
    return this.entries.kept + (this.page?.bytes ?? 0);
  }

  async advance(row: number, signal: AbortSignal): Promise<void> {
    while (!this.page || row >= this.page.end) {
      const { content, bytes } = this.ahead ?? (await this.readPage(signal));
      if (!this.page && content.starts[0] !== 0) throw doesNotFit(0);
      const rows = new ListRows(this.field, content, await this.readContinuation(content.maxRowBytes, signal));
      const first = this.page?.end ?? 0;
      this.page = { content: rows, first, end: first + content.starts.length - 1, bytes: 2 * bytes };
    }
  }

  private async readContinuation(rowBytes: number, signal: AbortSignal): Promise<readonly EntryPage[]> {
    const pages: EntryPage[] = [];
    this.ahead = undefined;
    for (let bytes = rowBytes; bytes <= MAX_ROW_BYTES;) {
      if (this.ahead || this.entries.isAtEnd) return pages;
      const page = await this.readPage(signal);
      const { starts, maxRowBytes } = page.content;
      if (starts[0] !== 0) pages.push(page.content);
      if (starts.length > 1) this.ahead = page;
      bytes += maxRowBytes + (this.ahead ? 0 : page.bytes);
    }
    throw rowTooLarge(MAX_ROW_BYTES);
  }

  private async readPage(signal: AbortSignal): Promise<OpenPage<EntryPage>> {
    await this.entries.advance(this.entries.page?.end ?? 0, signal);
    return this.entries.page as OpenPage<EntryPage>;
  }
}
