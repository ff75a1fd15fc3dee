// @needs hdfs

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import type { SearchQuery } from "../../../../src/core/contract/search";
import { openTable } from "../../../../src/decoders/open-table";
import { bytesSource } from "../../../../src/decoders/table";
import { lakeTable } from "../../../decoders/tables/lake-tables";
import { scan } from "../../../decoders/tables/memory-files";
import { loadSparkTable, type SparkTableName } from "../../../decoders/tables/spark-tables";
import { NEVER } from "../../../support/session";
import { searchAll } from "../../kit/search/search-all";
import { Files, forEach } from "../files";
import { at, withSession } from "../opened";

const TOP = "table-search.servers";

describe("a search of table folders", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  const write = (path: string, content: string) => files.write([TOP, ...path.split("/")], Buffer.from(content));
  const search = (path: string, query: SearchQuery) =>
    withSession({ url: hdfs.url, user: "hdfs" }, {}, (session) =>
      searchAll(session.search, at(TOP, ...path.split("/")), query),
    );

  after(() => files.remove(TOP));

  async function writeTable(name: string, folder = name): Promise<readonly string[]> {
    const entries = Object.entries(lakeTable(name).files);
    await forEach(entries, 8, ([path, bytes]) => files.write([TOP, folder, "t", ...path.split("/")], bytes));
    return entries.map(([path]) => path);
  }

  for (const [name, column, subfolder] of [
    ["delta", "id", "city=Oslo"],
    ["iceberg-v2", "number", "data"],
  ] as const)
    it(`finds the rows that the format's own library reads, from above, at and inside the root: ${name}`, async () => {
      await writeTable(name);
      const current = lakeTable(name).rows.map((row) => Number.parseInt(row.slice(1), 10));
      const deleted = [0, 1, 2, 3].filter((id) => !current.includes(id));
      assert.equal(deleted.length, 1);
      for (const path of [name, `${name}/t`, `${name}/t/${subfolder}`])
        for (const id of [0, ...deleted]) {
          const { names, why } = await search(path, { expression: `value.${column} = ${id}` });
          assert.deepEqual([names.length, why], [Number(current.includes(id)), ""], `${path} ${id}`);
        }
      assert.deepEqual((await search(name, { text: "commitInfo" })).names, []);
    });

  async function writeSparkTable(name: SparkTableName) {
    const table = loadSparkTable(name, `/${TOP}/${name}`);
    await forEach(Object.entries(table.files), 8, ([path, bytes]) =>
      files.write([TOP, name, ...path.split("/")], bytes),
    );
    return table.files;
  }

  it("finds no deleted row, and gives a row the index that it has in its file", async () => {
    const contents = await writeSparkTable("vectors");
    for (const [id, count] of [
      [10, 0],
      [181, 1],
      [179, 1],
    ]) {
      const { allHits: hits, names, why } = await search("vectors", { expression: `value.id = ${id}` });
      assert.deepEqual([hits.length, why], [count, ""]);
      for (const { file } of hits) {
        const [path, bytes] = Object.entries(contents).find(([one]) => one.endsWith(`/${names[0]}`)) ?? assert.fail();
        const { rows } = await scan(await openTable(bytesSource(bytes), path, NEVER), 500);
        assert.deepEqual(file, { row: rows.findIndex(([cell]) => cell === id) });
      }
    }
  });

  it("finds only the committed files of a sink, and never its log", async () => {
    const contents = await writeSparkTable("json-sink");
    const last = await search("json-sink", { text: '"id":15' });
    const first = await search("json-sink", { expression: "value.id = 0" });
    assert.deepEqual([last.names.length, first.names.length, last.why], [1, 1, ""]);
    await write(`json-sink/${first.names[0]}`, "");
    await files.remove(TOP, "json-sink", last.names[0] ?? "");
    const { why } = await search("json-sink", { text: "Oslo" });
    for (const cause of [/has only 0 of/, /does not exist/]) assert.match(why, cause);
    await write("json-sink/_spark_metadata/1", `${contents["_spark_metadata/1"]}`.slice(0, -1));
    const damaged = await search("json-sink", { text: "blockSize" });
    assert.deepEqual(damaged.names, []);
    assert.match(damaged.why, /cannot be determined.*_spark_metadata\/1: /);
  });

  it("finds renamed columns, and names a file of the snapshot that is missing", async () => {
    await writeTable("delta-name");
    assert.deepEqual((await search("delta-name", { expression: "at.x = 7 and day = 9" })).names, ["a.parquet"]);
    await files.remove(TOP, "delta-name", "t", "a.parquet");
    const { why } = await search("delta-name", { text: "7" });
    assert.match(why, /^1 file was skipped\. .*a\.parquet: It belongs to the table's current snapshot/);
  });

  for (const [folder, marker, warning] of [
    ["broken-delta", "_delta_log/0.json", /Delta Lake table cannot be determined/],
    ["broken-iceberg", "metadata/v1.metadata.json", /Iceberg table cannot be determined/],
    ["plain", "metadata/notes.json", /^$/],
  ] as const)
    it(`skips a table only if its metadata is damaged, and says so: ${folder}`, async () => {
      await write(`${folder}/t/${marker}`, "{}");
      await write(`${folder}/t/data/old`, "bob");
      for (const path of [folder, `${folder}/t`, `${folder}/t/data`]) {
        const { names, why } = await search(path, { text: "bob" });
        assert.deepEqual(names, folder === "plain" ? ["old"] : []);
        assert.match(why ?? "", warning);
      }
    });
});
