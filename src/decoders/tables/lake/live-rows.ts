import { text } from "../../../core/text";
import { DecodeError } from "../../budget";
import type { Batch, ItemVector, LeafVector, SearchedVector } from "../../column-scan";
import { type Row, type Rows, rowPage, type Table } from "../../table";
import { RowBudget } from "../row-budget";
import type { DeletedRows } from "./deleted-rows";

/** Max deleted rows that one read decodes in order to reach the live ones behind them. */
const MAX_EXTRA_ROWS = 1_000;

const TOO_FEW_ROWS = text("It has fewer rows than the table's metadata says.");

/** A data file without its deleted rows. */
export function omitDeletedRows(file: Table, deleted: DeletedRows): Table {
  const { format, columns, schema, facts } = file;
  const total = (file.total ?? deleted.stored ?? 0) - deleted.count;
  const toStoredIndex = (live: number) => deleted.toStoredIndex(live);
  return {
    format,
    columns,
    schema,
    facts,
    total,
    toStoredIndex,
    storedFields: file.storedFields?.bind(file),
    async rows(first, limit, signal, wanted): Promise<Rows> {
      const end = Math.min(total, first + limit);
      const rows: Row[] = [];
      const budget = new RowBudget();
      while (first + rows.length < end && !budget.isFull) {
        const from = toStoredIndex(first + rows.length);
        const length = Math.min(toStoredIndex(end - 1) + 1 - from, limit + MAX_EXTRA_ROWS);
        const page = await file.rows(from, length, signal, wanted).catch((error: unknown) => {
          // The next page begins at the damage, and reports it.
          if (error instanceof DecodeError && rows.length > 0) return rowPage([], false);
          throw error;
        });
        for (const row of page.rows.filter((_, at) => !deleted.has(from + at))) {
          rows.push(row);
          budget.take(row);
        }
        const { gaps } = page.coverage;
        // Avro that is cut between two blocks looks complete.
        if (page.end && page.rows.length === 0 && rows.length === 0) throw new DecodeError(TOO_FEW_ROWS);
        if (gaps.length > 0 || page.rows.length === 0) return rowPage(rows, first + rows.length >= total, ...gaps);
      }
      return rowPage(rows, first + rows.length >= total);
    },
    async *scan(request, signal) {
      let first = toStoredIndex(request.first);
      for await (const batch of file.scan?.({ ...request, first }, signal) ?? []) {
        const live = deleted.listLive(first, batch.count);
        first += batch.count;
        if (live.length > 0) yield live.length === batch.count ? batch : filterBatch(batch, live);
      }
    },
    async *pick(indexes, signal) {
      yield* file.pick?.(indexes.map(toStoredIndex), signal) ?? [];
    },
  };
}

/** The rows of a batch at these positions. Its values stay as they are, and only the slots change. */
const filterBatch = (batch: Batch, kept: Int32Array): Batch => ({
  count: kept.length,
  gaps: batch.gaps,
  vectors: batch.vectors.map((vector) => filterVector(vector, kept)),
  searched: batch.searched?.map((vector) => filterSearched(vector, kept)),
  isIntact: redirect(batch.isIntact, kept),
  row: redirect(batch.row?.bind(batch), kept),
});

const redirect = <Result>(read: ((at: number) => Result) | undefined, kept: Int32Array) =>
  read && ((at: number): Result => read(kept[at] as number));

const filterVector = ({ values, slots, leaves, items, isAbsent }: LeafVector, kept: Int32Array): LeafVector => ({
  values,
  slots: slots ? kept.map((at) => slots[at] as number) : kept,
  leaves: leaves && new Map([...leaves].map(([path, leaf]) => [path, filterVector(leaf, kept)])),
  items: items && { ...filterLists(items, items.offsets, kept), endsAtList: items.endsAtList },
  isAbsent: redirect(isAbsent, kept),
});

function filterSearched(vector: SearchedVector, kept: Int32Array): SearchedVector {
  const { column, prefilter } = vector;
  const filterLeaf = (leaf: ItemVector) =>
    leaf.offsets ? filterLists(leaf, leaf.offsets, kept) : filterVector(leaf, kept);
  return {
    ...filterVector(vector, kept),
    column,
    prefilter: prefilter && { text: prefilter.text, leaves: prefilter.leaves.map(filterLeaf) },
  };
}

function filterLists(items: ItemVector, stored: Int32Array, kept: Int32Array) {
  const offsets = new Int32Array(kept.length + 1);
  const positions: number[] = [];
  for (const [at, row] of kept.entries()) {
    for (let item = stored[row] as number; item < (stored[row + 1] as number); item++) positions.push(item);
    offsets[at + 1] = positions.length;
  }
  return { ...filterVector(items, Int32Array.from(positions)), offsets };
}
