// @needs hdfs

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import type { SearchQuery } from "../../../../src/core/contract/search";
import { listGroups, withCount } from "../../../support/count";
import { Files } from "../../hdfs/files";
import { at, withSession } from "../../hdfs/opened";
import { searchAll } from "./search-all";

const TOP = "table-files.servers";

describe("a search of table files", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  const write = (path: string, content: string) => files.write([TOP, ...path.split("/")], Buffer.from(content));
  const search = (path: string, query: SearchQuery) =>
    withSession({ url: hdfs.url, user: "hdfs" }, {}, (session) =>
      searchAll(session.search, at(TOP, ...path.split("/")), query),
    );

  after(() => files.remove(TOP));

  it("matches partition columns", async () => {
    await write("parts/at=10%3A30/a.csv", "id,name\n1,x\n");
    await write("parts/at=other/b.csv", "id,name\n1,x\n");
    assert.deepEqual((await search("parts", { expression: 'value.at == "10:30"' })).names, ["a.csv"]);
  });

  it("matches padded names and cells", async () => {
    await write("padded/before.csv", "id, city, amount\n1, Bergen, 1234.50\n   \n");
    await write("padded/after.csv", "id ,city ,amount \n1 ,Bergen ,1234.50 \n");
    await write("padded/other.jsonl", '{"id":1,"city":" Bergen","amount":1}\n');
    const queries = [
      { expression: "value.amount > 100" },
      { expression: 'value.city = "Bergen"' },
      { where: [{ field: "city", equals: "Bergen" }] },
    ];
    for (const query of queries) assert.deepEqual((await search("padded", query)).names, ["after.csv", "before.csv"]);
    assert.deepEqual((await search("padded", { expression: "not value.id" })).names, []);
  });

  it("reads part files with the header and the number format of the first", async () => {
    await write("joined/part-0.csv", "city;n\nBonn;0,5\n");
    await write("joined/part-1.csv", "Ulm;1.200\n");
    await write("joined/unrelated.csv", "city;n\nUlm;1.200\nBonn;0.5\n");
    const { names, why } = await search("joined", { expression: "n > 1000" });
    assert.deepEqual([names, why || undefined], [["part-1.csv"], undefined]);
  });

  it("says what it assumed about the files of a time range", async () => {
    await write("assumed/a.csv", "city;n\nUlm;1.200\n;\n");
    await withCount([{ system: "hdfs", url: hdfs.url, user: "hdfs" }], async (count) => {
      const { hint = "" } = await count(`hdfs/${TOP}/assumed`, { measure: "n", from: 1 });
      assert.match(hint, /^A decimal point was assumed for “n”.* a\.csv: .*empty cells.*row 2\./);
    });
  });

  it("finds a CSV cell that contains a quote", async () => {
    await write("tv.csv", 'id,name\n1,"27"" tv"\n');
    assert.deepEqual((await search("tv.csv", { text: '27" tv' })).names, ["tv.csv"]);
  });

  it("reports a file that it cannot decompress", async () => {
    await write("book.xlsx", "PK\x03\x04\x14\0\0\0");
    assert.match((await search("book.xlsx", { text: "bob" })).why ?? "", /ZIP files are not decompressed/);
  });

  it("counts the rows of a file or directory, also of the files that have changed since a time", async () => {
    await write("counted/day=1/a.csv", "city,amount\nBergen,0.10\nOslo,1\n");
    await write("counted/day=2/b.csv", "city,amount\nBergen,0.20\n");
    await write("counted/_SUCCESS", "");
    await write("counted/_temporary/0/c.csv", "city,amount\nBergen,5\n");
    await withCount([{ system: "hdfs", url: hdfs.url, user: "hdfs" }], async (count) => {
      for (const range of [{}, { from: 1 }]) {
        const groups = async (path: string, by: string) =>
          listGroups(await count(`hdfs/${TOP}/counted${path}`, { by: [by], measure: "amount", ...range })).map(String);
        assert.deepEqual(await groups("", "city"), ["Bergen,2,0.30", "Oslo,1,1"]);
        assert.deepEqual(await groups("", "day"), ["1,2,1.10", "2,1,0.20"]);
        assert.deepEqual(await groups("/day=2/b.csv", "city"), ["Bergen,1,0.20"]);
      }
      await write("counted/notes.bin", "\0\x01");
      const { total, why } = await count(`hdfs/${TOP}/counted`, { from: 1 });
      assert.equal(`${total} ${why}`, "3 1 file was skipped. Only the rows of data files are counted.");
      await assert.rejects(count(`hdfs/${TOP}/counted/notes.bin`), { code: "invalid" });
    });
  });
});
