// @needs nothing @gate

import assert from "node:assert/strict";
import { openDirectory } from "../../../../src/decoders/tables/directory";
import { type ColumnSummary, summarizeColumns } from "../../../../src/decoders/tables/directory/column-summary";
import { NEVER } from "../../../support/session";
import { lakeTable } from "../lake-tables";
import { type Contents, explainRefusal, filesOf, scan } from "../memory-files";
import { readRecordedTables, type WrittenTable } from "./random-tables";
import { assertSameRows, showRows } from "./same-rows";

const read = async (contents: Contents, path = "/data") =>
  scan(await openDirectory(filesOf(contents), path, NEVER), 100);

describe("an Iceberg table with deletes", () => {
  let tables: readonly WrittenTable[];

  before(async () => {
    tables = await readRecordedTables();
  });

  for (let index = 0; index < 4; index++)
    it(`has the rows of Iceberg's reader: table ${index}`, () => assertSameRows(tables[index] as WrittenTable));

  it("compares keys of each type across Parquet, Avro and ORC", async () => {
    const [{ files, rows }] = (await readRecordedTables("iceberg-keys")) as [WrittenTable];
    const found = await read(files);
    const ids = found.rows.map(([id]) => [`${id}`]);
    assert.deepEqual([ids.sort(), found.warning], [rows.toSorted(), ""]);
  });

  it("skips a file whose keys have another type than their column", async () => {
    const [{ files }] = (await readRecordedTables("iceberg-keys")) as [WrittenTable];
    const changed = Object.entries(files).map(([path, bytes]) => [
      path,
      path.endsWith(".json") ? `${bytes}`.replace(/"type" ?: ?"boolean"/, '"type":"date"') : bytes,
    ]);
    const found = await read(Object.fromEntries(changed));
    assert.deepEqual(found.rows, []);
    assert.match(found.warning, /A key is not stored as date/);
  });

  it("shows no deleted row, whichever file is missing or cut", async () => {
    const outcomes = new Set<string>();
    for (const { files } of tables.slice(0, 2)) {
      const live = new Set(showRows((await read(files)).rows));
      for (const [path, bytes] of Object.entries(files).filter(([name]) => !name.endsWith(".json"))) {
        const { [path]: _, ...others } = files;
        // The header of Avro ends with the same 16 bytes as each block.
        const header = path.endsWith(".avro") ? bytes.indexOf(bytes.subarray(-16)) + 16 : 20;
        for (const damaged of [others, { ...others, [path]: bytes.subarray(0, header) }]) {
          const found = await read(damaged).catch(explainRefusal);
          outcomes.add(
            typeof found === "string" ? "refused" : (/delete file|deletion vector|$/.exec(found.warning)?.[0] ?? ""),
          );
          if (typeof found !== "string")
            for (const row of showRows(found.rows)) assert.ok(live.has(row), `${path}: ${row}`);
        }
      }
    }
    assert.deepEqual([...outcomes].sort(), ["", "delete file", "deletion vector", "refused"]);
  });

  it("applies them in a partition's folder", async () => {
    const { files } = tables[2] as WrittenTable;
    const live = new Set(showRows((await read(files)).rows));
    const inFolder = showRows((await read(files, "/data/data/city=Oslo")).rows);
    assert.ok(inFolder.length > 0 && inFolder.every((row) => live.has(row)));
  });

  it("has no bounds from footers, which include the deleted rows", async () => {
    let last: ColumnSummary | undefined;
    for await (last of summarizeColumns(filesOf(lakeTable("iceberg-deletes").files), "/data", NEVER));
    assert.ok(last?.files && last.columns.every(({ min, max, nulls }) => (min ?? max ?? nulls) === undefined));
  });
});
