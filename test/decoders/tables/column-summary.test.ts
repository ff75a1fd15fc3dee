import assert from "node:assert/strict";
import { formatValue } from "../../../src/core/values/format-value";
import { openDirectory } from "../../../src/decoders/tables/directory";
import { type ColumnSummary, summarizeColumns } from "../../../src/decoders/tables/directory/column-summary";
import { NEVER } from "../../support/session";
import { lakeTable } from "./lake-tables";
import { type Contents, filesOf, scan } from "./memory-files";

async function compareWithRows(contents: Contents): Promise<void> {
  let summary: ColumnSummary | undefined;
  for await (const next of summarizeColumns(filesOf(contents), "/data", NEVER)) summary = next;
  const table = await openDirectory(filesOf(contents), "/data", NEVER);
  const { rows } = await scan(table);
  assert.ok(summary?.isAll && summary.files > 1);
  assert.deepEqual(
    [summary.gaps, summary.columns.map(({ name }) => name)],
    [[], table.columns.map(({ name }) => name)],
  );
  assert.ok(summary.columns.filter(({ nulls, min, max }) => nulls !== undefined && min && max).length > 1);
  for (const [at, { name, nulls, min, max }] of summary.columns.entries()) {
    const values = rows
      .map((row) => row[at] ?? null)
      .filter((value) => value !== null)
      .map((value) => formatValue(value));
    values.sort(table.columns[at]?.numeric ? (one, other) => Number(one) - Number(other) : undefined);
    if (nulls !== undefined) assert.equal(Number(nulls), rows.length - values.length, name);
    if (min) assert.equal(min.text, values[0], name);
    if (max) assert.equal(max.text, values.at(-1), name);
  }
}

describe("the statistics from the footers of a directory", () => {
  for (const name of ["delta", "iceberg-v1", "iceberg-v2"] as const) {
    it(`equal those of the current rows of ${name}`, () => compareWithRows(lakeTable(name).files));

    it(`equal those of all data files of ${name}, whose columns may differ`, () => {
      const data = Object.entries(lakeTable(name).files).filter(([path]) => !/_delta_log|metadata/.test(path));
      return compareWithRows(Object.fromEntries(data));
    });
  }
});
