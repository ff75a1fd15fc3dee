import { isDeepStrictEqual } from "node:util";
import { addCoverage, coverageOf, coverageWarning } from "../../core/coverage";
import { Decimal, type Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import { DecodeError } from "../../decoders/budget";
import { rowPage, type Table } from "../../decoders/table";
import { NUMBER } from "../../decoders/tables/text/cell-types";
import { formatValue, rowsAtOnce, toNamedRow } from "../tables/rows";
import type { Field } from "./csv";
import { BYTE_ORDER_MARK, csv } from "./csv";
import { type Exported, writeWhole } from "./write-whole";

export type TableFormat = "csv" | "jsonl";

/** Writes all rows to a file. Rejects if the rows end too early without a gap that says so. */
export async function exportTable(
  table: Table,
  format: TableFormat,
  path: string,
  signal: AbortSignal,
  progress: (rows: number) => void,
): Promise<Exported> {
  let done: Exported = { rows: 0, guarded: 0 };
  let columns = 0;
  const formatAll = () => {
    columns = table.columns.length;
    return formatTable(table, format, signal, (now) => {
      done = now;
      progress(now.rows);
    });
  };
  await writeWhole(path, formatAll, () => format === "csv" && table.columns.length > columns, signal);
  return done;
}

async function* formatTable(
  table: Table,
  format: TableFormat,
  signal: AbortSignal,
  progress: (done: Exported) => void,
): AsyncGenerator<string> {
  const header = table.columns.map(({ name }) => name);
  // In CSV, numbers are text, and an empty cell is a missing value.
  const isTyped = !table.format.includes("csv");
  const first = csv({ header, lines: [] }, isTyped);
  let done: Exported = { rows: 0, guarded: format === "csv" ? first.guarded : 0 };
  if (format === "csv") yield BYTE_ORDER_MARK + first.text;
  let all = coverageOf(0);
  for (let isEnd = false; !isEnd; ) {
    const { rows, end, coverage } = await table.rows(done.rows, rowsAtOnce(table), signal).catch((error: unknown) => {
      // The previous page ended at this damage, and the warning names it.
      if (error instanceof DecodeError && all.gaps.some(({ why }) => isDeepStrictEqual(why, error.why)))
        return rowPage([], true);
      throw error;
    });
    all = addCoverage(all, coverage);
    const problem = coverageWarning(all);
    isEnd = end || rows.length === 0;
    done = { ...done, rows: done.rows + rows.length, ...(problem && { problem }) };
    if (format === "csv") {
      // Each line has all columns, even if the row is shorter.
      const lines = rows.map((row) => header.map((_, index) => toField(row[index], isTyped)));
      const { text, guarded } = csv({ header, lines }, isTyped);
      done = { ...done, guarded: done.guarded + guarded - first.guarded };
      yield text.slice(first.text.length);
    } else yield rows.map((row) => `${decodedLine(toNamedRow(table, row), Number.POSITIVE_INFINITY)}\n`).join("");
    progress(done);
  }
}

/** Numbers stay numbers, since a spreadsheet never runs them as a formula. */
function toField(value: Decoded | undefined, isTyped: boolean): Field {
  if (value === undefined || value === null) return value;
  if (!isTyped && typeof value === "string" && NUMBER.test(value)) return new Decimal(value);
  if (typeof value === "number" || typeof value === "bigint" || typeof value === "boolean") return value;
  return value instanceof Decimal ? value : formatValue(value, Number.POSITIVE_INFINITY);
}
