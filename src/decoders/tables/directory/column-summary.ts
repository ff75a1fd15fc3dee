// Merges the statistics in the footers of a directory's files, column by column.
import type { Gap } from "../../../core/contract/coverage";
import { gap, mergeGaps } from "../../../core/coverage";
import { text } from "../../../core/text";
import { formatValue } from "../../../core/values/format-value";
import { type ColumnBound, type ColumnStatistics, compareBounds } from "../../column-statistics";
import { openTable } from "../../open-table";
import type { Column, Table } from "../../table";
import { type Part, skip } from "../parts";
import { type Files, skipReason } from "./files";
import { ABSENT, type CellSource } from "./layout";
import { planDirectory } from "./plan";

const MAX_OPEN_FILES = 4;

/** The statistics of a column across files. A figure is absent unless each file that was read has it. */
export interface SummarizedColumn extends Pick<Column, "name" | "type">, ColumnStatistics {}

export interface ColumnSummary {
  readonly columns: readonly SummarizedColumn[];
  /** The number of files that the statistics cover. */
  readonly files: number;
  /** The rows of the whole table, once all its files are read, and unless some rows are deleted or skipped. */
  readonly rows?: number;
  /** False if there are further files. */
  readonly isAll: boolean;
  readonly gaps: readonly Gap[];
}

const HAS_DELETES = gap(text("Some files have deleted rows, so their bounds and numbers of nulls are unknown."));

/** Yields the summary so far after every few files, so that the caller decides how many are read. */
export async function* summarizeColumns(
  files: Files,
  folder: string,
  signal: AbortSignal,
): AsyncGenerator<ColumnSummary> {
  const { parts, layout, isSnapshot } = await planDirectory(files, folder, signal);
  const merged: MergedColumn[] = [];
  let gaps: readonly Gap[] = [];
  let [read, rows] = [0, 0n];

  const open = async ({ path, size, skipped }: Part): Promise<Table | undefined> => {
    const source = skipped ? undefined : await files.open(path, size, signal);
    return source && (source.size > 0 || isSnapshot) ? openTable(source, path, signal, ["parquet"]) : undefined;
  };
  const add = (file: Table, part: Part): void => {
    const own = BigInt(file.total ?? 0);
    const sources = layout.bind(file, part);
    for (const at of layout.columns.keys()) {
      // The rows of earlier files have no value in a column that is new.
      merged[at] ??= new MergedColumn(rows);
      const statistics = readSource(file, sources[at] ?? ABSENT, own);
      // A footer also describes the deleted rows.
      merged[at].add(part.readDeleted ? { bytes: statistics.bytes } : statistics, own);
    }
    if (part.readDeleted) gaps = mergeGaps([...gaps, HAS_DELETES]);
    read++;
    rows += own;
  };

  for (let next = 0, isAll = false; !isAll;) {
    const batch: Part[] = [];
    let part = await parts.at(next, signal);
    for (; part && batch.length < MAX_OPEN_FILES; part = await parts.at(++next, signal)) batch.push(part);
    isAll = !part;
    const opening = batch.map(open);
    await Promise.allSettled(opening);
    for (const [at, one] of batch.entries()) {
      await opening[at]?.then((file) => file && add(file, one)).catch((error) => skip(one, skipReason(error)));
      if (one.skipped) gaps = mergeGaps([...gaps, one.skipped]);
    }
    const columns = layout.columns.map(({ name, type }, at) => ({ name, type, ...merged[at]?.statistics }));
    const all = [...parts.gaps, ...gaps];
    yield { columns, files: read, isAll, gaps: all, ...(isAll && !all.length && { rows: Number(rows) }) };
  }
}

interface FileStatistics extends ColumnStatistics {
  /** Bounds can be compared only if this is equal: two files may store times in different units. */
  readonly unit?: string;
}

function readSource(file: Table, source: CellSource, rows: bigint): FileStatistics {
  if ("value" in source) {
    if (source.value === undefined || source.value === null) return { bytes: 0, nulls: rows };
    const value = formatValue(source.value);
    return { bytes: 0, nulls: 0n, min: { key: value, text: value }, max: { key: value, text: value } };
  }
  const { numeric, type } = file.columns[source.index] ?? {};
  const statistics = file.readStatistics?.(source.index);
  const convert = (bound: ColumnBound | undefined) =>
    bound && source.convert ? { ...bound, text: formatValue(source.convert(bound.text)) } : bound;
  return {
    ...statistics,
    min: convert(statistics?.min),
    max: convert(statistics?.max),
    unit: numeric ? "number" : type,
  };
}

class MergedColumn {
  private bytes: number | undefined = 0;
  /** The bounds so far, which are undefined until a file has a value. */
  private bounds: Pick<FileStatistics, "min" | "max" | "unit"> | undefined;

  constructor(private nulls: bigint | undefined) {}

  get statistics(): ColumnStatistics {
    return { bytes: this.bytes, nulls: this.nulls, min: this.bounds?.min, max: this.bounds?.max };
  }

  add(file: FileStatistics, rows: bigint): void {
    if (rows === 0n) return;
    const { bytes, nulls, bounds = file } = this;
    this.bytes = bytes === undefined || file.bytes === undefined ? undefined : bytes + file.bytes;
    this.nulls = nulls === undefined || file.nulls === undefined ? undefined : nulls + file.nulls;
    if (file.nulls === rows) return;
    const choose = (one: ColumnBound | undefined, other: ColumnBound | undefined, sign: number) =>
      one && other && (compareBounds(other.key, one.key) * sign > 0 ? other : one);
    const { unit } = file;
    this.bounds =
      unit === bounds.unit ? { unit, min: choose(bounds.min, file.min, -1), max: choose(bounds.max, file.max, 1) } : {};
  }
}
