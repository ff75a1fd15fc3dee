import { DecodeError } from "../../budget";
import type { Rows, Table } from "../../table";
import type { CellSource } from "./layout";

/** Reads rows of a file with one cell for each source. */
export async function projectRows(
  file: Table,
  sources: readonly CellSource[],
  first: number,
  limit: number,
  signal: AbortSignal,
): Promise<Rows> {
  const indexes = sources.flatMap((source) => ("index" in source ? [source.index] : []));
  const page = await file.rows(first, limit, signal, indexes).catch(async (error: unknown) => {
    if (!(error instanceof DecodeError) || indexes.length >= file.columns.length) throw error;
    // The damage may be limited to these columns, and the number of rows must not depend on the choice of columns.
    const all = await file.rows(first, limit, signal);
    return { ...all, rows: all.rows.map((row) => indexes.map((index) => row[index])) };
  });
  const rows = page.rows.map((row) => {
    let at = 0;
    return sources.map((source) => {
      if ("value" in source) return source.value;
      const cell = row[at++];
      return cell !== undefined && source.convert ? source.convert(cell) : cell;
    });
  });
  return { ...page, rows };
}
