import { gap } from "../../../core/coverage";
import { DecodeError } from "../../budget";
import { type Batch, readCell, type ScanRequest, type Vector } from "../../column-scan";
import { expectRanges } from "../../read-ahead/read-ahead";
import { identifyScan, listDenseGroups, PICK } from "../../read-ahead/scan-ranges";
import type { Steps } from "../../read-ahead/steps";
import { type Row, type Rows, rowPage } from "../../table";
import { RowBudget } from "../row-budget";
import { type Selection, type StripeBatch, StripeCursor } from "./cursor";
import { planScan } from "./scan";
import type { OrcFile, StripeRange } from "./stripe";
import { listStripeSteps } from "./stripe-steps";
import { withInner } from "./types";

/** A search continues its scan, and picks the matches in between. */
const MAX_IDLE_CURSORS = 2;
/** Rows that are built between two looks at the clock. */
const STEP_ROWS = 64;

/** A batch, and its first row in the file. */
interface Located {
  readonly batch: StripeBatch;
  readonly first: number;
  readonly end: number;
  readonly cursor: StripeCursor;
}

/** The rows and batches of all stripes. A call continues where an earlier one with the same columns stopped. */
export class OrcReader {
  private idle: readonly { readonly key: string; readonly range: StripeRange; readonly cursor: StripeCursor }[] = [];
  private readonly total: number;

  /** @param columns their ids */
  constructor(
    private readonly file: OrcFile,
    private readonly columns: readonly number[],
    private readonly stripes: readonly StripeRange[],
  ) {
    this.total = stripes.reduce((sum, { rows }) => sum + rows, 0);
  }

  async rows(from: number, limit: number, signal: AbortSignal, only?: readonly number[]): Promise<Rows> {
    const ids = only ? only.flatMap((index) => this.columns[index] ?? []) : this.columns;
    const rows: Row[] = [];
    const room = new RowBudget();
    const until = from + limit;
    const next = () => from + rows.length;
    try {
      for await (const { batch, first, end, cursor } of this.read(this.selectWhole(ids), next, until, signal)) {
        const readRow = bindRows(batch, ids);
        while (next() < Math.min(end, until) && !room.isFull) {
          const row = readRow(next() - first);
          room.take(row);
          if (rows.push(row) % STEP_ROWS === 0) await cursor.pause();
        }
        if (room.isFull) break;
      }
    } catch (error) {
      if (rows.length === 0 || !(error instanceof DecodeError)) throw error;
      return rowPage(rows, false, gap(error.why, { count: this.total - from - rows.length, unit: "rows" }));
    }
    return rowPage(rows, from + rows.length >= this.total);
  }

  listSteps(request: ScanRequest, signal: AbortSignal): Steps {
    const ids = planScan(this.file.types, this.columns, request)?.selection.ids;
    let end = 0;
    const stripes = this.stripes.filter(({ rows }) => {
      end += rows;
      return rows > 0 && request.first < end;
    });
    return ids ? listStripeSteps(this.file, stripes, ids, signal) : [];
  }

  async *scan(request: ScanRequest, signal: AbortSignal): AsyncGenerator<Batch> {
    const plan = planScan(this.file.types, this.columns, request);
    if (!plan) return;
    expectRanges(this.file.source, identifyScan(request), (ahead) => this.listSteps(request, ahead), signal);
    let row = request.first;
    try {
      for await (const { batch, first, end } of this.read(plan.selection, () => row, this.total, signal)) {
        yield plan.buildBatch(batch, row - first);
        row = end;
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
  }

  async *pick(indexes: readonly number[], signal: AbortSignal): AsyncGenerator<Row> {
    const until = (indexes.at(-1) ?? -1) + 1;
    let done = 0;
    const next = () => indexes[done] ?? Number.POSITIVE_INFINITY;
    const selection = this.selectWhole(this.columns);
    const listSteps = (ahead: AbortSignal) =>
      listStripeSteps(this.file, [...listDenseGroups(this.stripes, indexes)], selection.ids, ahead);
    expectRanges(this.file.source, PICK, listSteps, signal);
    try {
      for await (const { batch, first, end } of this.read(selection, next, until, signal))
        for (const readRow = bindRows(batch, this.columns); next() < end; done++) yield readRow(next() - first);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;
    }
  }

  private selectWhole(ids: readonly number[]): Selection {
    return { roots: [...new Set(ids)], ids: withInner(this.file.types, ids), isTransient: true, stopsEarly: false };
  }

  /** Yields the batch with the row `next()` for as long as that is before `until`. */
  private async *read(
    selection: Selection,
    next: () => number,
    until: number,
    signal: AbortSignal,
  ): AsyncGenerator<Located> {
    const key = JSON.stringify(selection);
    let end = 0;
    for (const range of this.stripes) {
      const before = end;
      end = Math.min(until, before + range.rows);
      if (next() >= end) continue;
      const known = this.idle.find((one) => one.key === key && one.range === range);
      this.idle = this.idle.filter((one) => one.key !== key);
      const cursor = known?.cursor ?? new StripeCursor(this.file, range, selection, signal);
      cursor.signal = signal;
      try {
        while (next() < end) {
          const batch = await cursor.seek(next() - before, end - before);
          yield { batch, first: before + batch.first, end: before + batch.end, cursor };
        }
      } finally {
        // A directory keeps several files open, so a stripe that was read to its end is released.
        if (end - before < range.rows || next() < end)
          this.idle = [...this.idle, { key, range, cursor }].slice(-MAX_IDLE_CURSORS);
      }
    }
  }
}

function bindRows({ vectors }: StripeBatch, ids: readonly number[]): (at: number) => Row {
  const columns = ids.map((id) => vectors.get(id) as Vector);
  return (at) => columns.map((vector) => readCell(vector, at));
}
