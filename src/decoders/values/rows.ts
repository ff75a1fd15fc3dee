import { coverageWarning } from "../../core/coverage";
import { english, render } from "../../core/text";
import { type Decoded, Tagged } from "../../core/values/decoded";
import { openTable } from "../open-table";
import { bytesSource, type TextOptions } from "../table";

/**
 * rows of a value that are shown: larger tables are files, which have a view of their own
 * @limit Decoded values | Rows of a table inside a value | {count}
 */
const MAX_ROWS = 1_000;

/** A table that is a value: a record for each row. @param format `csv`, or any other that `openTable` knows */
export async function decodeRows(
  bytes: Uint8Array,
  format: string,
  signal: AbortSignal,
  options?: TextOptions,
): Promise<Decoded> {
  const table = await openTable(bytesSource(bytes), "", signal, [format], options);
  const { rows, end, coverage } = await table.rows(0, MAX_ROWS, signal);
  const records: Decoded[] = rows.map((row) => {
    const cells = table.columns.map(({ name }, at): [string, Decoded | undefined] => [name, row[at]]);
    return new Map(cells.filter((cell): cell is [string, Decoded] => cell[1] !== undefined));
  });
  const warning = coverageWarning(coverage);
  if (!end) records.push(new Tagged("omitted", warning && rows.length < MAX_ROWS ? "unreadable rows" : "more rows"));
  if (warning) records.push(new Tagged("warning", render(warning, english())));
  return records;
}
