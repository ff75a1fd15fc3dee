import { randomBytes } from "node:crypto";
import { createWriteStream } from "node:fs";
import { rename, rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { isDeepStrictEqual } from "node:util";
import { addCoverage, coverageOf, coverageWarning } from "../../core/coverage";
import { Decimal, type Decoded } from "../../core/decoded";
import { decodedLine } from "../../core/decoded-json";
import type { Text } from "../../core/text";
import { DecodeError } from "../../decoders/budget";
import { rowPage, type Table } from "../../decoders/table";
import { NUMBER } from "../../decoders/tables/text/cell-types";
import { formatValue, rowsAtOnce, toNamedRow } from "../tables/rows";
import type { Field } from "./csv";
import { BYTE_ORDER_MARK, csv } from "./csv";

export type TableFormat = "csv" | "jsonl";

export interface Exported {
  readonly rows: number;
  /** number of fields that were marked because a spreadsheet would run them as a formula */
  readonly guarded: number;
  /** why rows or values are missing */
  readonly problem?: Text;
}

/**
 * Writes all rows to a file. Until it is complete, it has a temporary name: half a table would look like the whole
 * one, and the target may be the file that is being read. Rejects if the rows end too early without a gap that says so.
 */
export async function exportTable(
  table: Table,
  format: TableFormat,
  path: string,
  signal: AbortSignal,
  progress: (rows: number) => void,
): Promise<Exported> {
  const unfinished = `${path}.${randomBytes(4).toString("hex")}.part`;
  try {
    for (;;) {
      const columns = table.columns.length;
      let done: Exported = { rows: 0, guarded: 0 };
      const parts = formatTable(table, format, signal, (now) => {
        done = now;
        progress(now.rows);
      });
      await pipeline(parts, createWriteStream(unfinished, { flags: "w" }), { signal });
      // Later rows may have brought new columns: then the file is written again with all of them.
      if (format === "csv" && table.columns.length > columns) continue;
      await rename(unfinished, path);
      return done;
    }
  } catch (error) {
    await rm(unfinished, { force: true });
    throw error;
  }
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
