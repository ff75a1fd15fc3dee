import type { RowGroup } from "hyparquet";
import { text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { estimateMemory } from "../../../core/values/estimate-memory";
import { Budget, DecodeError, LimitError, withDecodeErrors } from "../../budget";
import type { ByteSource } from "../../table";
import { MAX_ROW_BYTES } from "../row-budget";
import { assemble } from "./assemble";
import { ColumnChunk, chunkRange, type Leaf } from "./chunk";
import { SMALL_CHUNK_BYTES } from "./page-source";
import { collectLeaves, type Field } from "./schema";

/** What a column gives at once, with the values in lists and structures. The time includes reading. */
const COLUMN_LIMITS = { values: 4_000_000, unpacked: MAX_ROW_BYTES, time: 600_000 };
/** Open pages and dictionaries of all columns. */
const MAX_KEPT_BYTES = 128 * 1024 * 1024;
/** Decoded values of all columns whose pages did not fit. */
const MAX_AHEAD_BYTES = 64 * 1024 * 1024;
/** Small neighbouring chunks are fetched in one request. */
const MAX_SPAN_BYTES = 1024 * 1024;

interface OpenColumn {
  readonly chunks: readonly ColumnChunk[];
  kept: number;
  /** the row after the last one that was returned */
  next?: number;
  ahead?: { readonly from: number; readonly cells: readonly Decoded[] };
}

interface Span {
  readonly start: number;
  end: number;
  fetched?: Promise<void>;
}

/** Reads the columns of a row group, and bounds what they keep between reads. */
export class RowGroupReader {
  private readonly columns = new Map<Field, OpenColumn>();
  private kept = 0;

  /** @param file cached, since spans are fetched into it */
  constructor(
    private readonly file: ByteSource,
    readonly group: RowGroup,
  ) {}

  /** Returns a function to call before each field is read. It fetches the field with its neighbours if they are small. */
  prefetcher(fields: readonly Field[], signal: AbortSignal): (field: Field) => Promise<void> | undefined {
    const spans = new Map<Field, Span>();
    let last: Span | undefined;
    for (const field of fields) {
      const [first, final] = [field.first, field.end - 1].map((leaf) => this.group.columns[leaf]?.meta_data);
      if (this.columns.has(field) || !first || !final) continue;
      const [{ start }, { end }] = [chunkRange(first), chunkRange(final)];
      if (!(start >= 0 && end > start && end - start <= SMALL_CHUNK_BYTES)) continue;
      if (last?.end === start && end - last.start <= MAX_SPAN_BYTES) last.end = end;
      else last = { start, end };
      spans.set(field, last);
    }
    return (field) => {
      const span = spans.get(field);
      if (span) span.fetched ??= this.file.read(span.start, span.end - span.start, signal).then(() => {});
      return span?.fetched;
    };
  }

  /** Values of a column from the row `from` on: `count`, or fewer if these are too large. */
  async cells(field: Field, from: number, count: number, signal: AbortSignal): Promise<readonly Decoded[]> {
    const column = this.open(field);
    const { ahead, chunks, next } = column;
    column.next = from + count;
    if (ahead && from >= ahead.from && from + count <= ahead.from + ahead.cells.length)
      return ahead.cells.slice(from - ahead.from, from - ahead.from + count);
    column.ahead = undefined;
    try {
      const cells = await readCells(field, chunks, from, count, signal);
      if (!this.fits(column) && from === next) await this.readAhead(field, column, from + cells.length, cells, signal);
      return cells;
    } finally {
      if (column.ahead || !this.fits(column)) for (const chunk of chunks) chunk.release();
      this.kept += keptBy(column) - column.kept;
      column.kept = keptBy(column);
    }
  }

  private fits(column: OpenColumn): boolean {
    return this.kept - column.kept + keptBy(column) <= MAX_KEPT_BYTES;
  }

  /** In a scan, a column that cannot keep its pages decodes its share of the next rows, and so reads them less often. */
  private async readAhead(
    field: Field,
    column: OpenColumn,
    from: number,
    sample: readonly Decoded[],
    signal: AbortSignal,
  ) {
    const share = MAX_AHEAD_BYTES / this.group.columns.length;
    const count = Math.min(
      Number(this.group.num_rows) - from,
      Math.floor((0.9 * share * sample.length) / estimateMemory(sample)),
    );
    if (count < sample.length) return;
    try {
      const cells = await readCells(field, column.chunks, from, count, signal);
      if (estimateMemory(cells) <= share) column.ahead = { from, cells };
    } catch (error) {
      // It is reported when those rows are requested.
      if (!(error instanceof DecodeError)) throw error;
    }
  }

  private open(field: Field): OpenColumn {
    const column = this.columns.get(field) ?? {
      chunks: collectLeaves(field).map((leaf) => this.openChunk(leaf)),
      kept: 0,
    };
    this.columns.set(field, column);
    return column;
  }

  private openChunk(leaf: Field): ColumnChunk {
    const head = this.group.columns[leaf.first];
    if (!head) throw new DecodeError(text("The data is corrupt."));
    return new ColumnChunk(this.file, leaf, head);
  }
}

const keptBy = ({ chunks }: OpenColumn): number => chunks.reduce((sum, chunk) => sum + chunk.kept, 0);

async function readCells(
  field: Field,
  chunks: readonly ColumnChunk[],
  from: number,
  count: number,
  signal: AbortSignal,
): Promise<readonly Decoded[]> {
  const request = { from, to: from + count, budget: new Budget(COLUMN_LIMITS), signal };
  try {
    const leaves: Leaf[] = [];
    for (const chunk of chunks) leaves.push(await chunk.read(request));
    return withDecodeErrors(() => assemble(field, leaves, count, new Budget(COLUMN_LIMITS)));
  } catch (error) {
    if (count <= 1 || !(error instanceof LimitError)) throw error;
    return readCells(field, chunks, from, Math.ceil(count / 8), signal);
  }
}
