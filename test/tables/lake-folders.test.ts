import assert from "node:assert/strict";
import { formatValue } from "../../src/core/values/format-value";
import { openDirectory } from "../../src/decoders/tables/directory";
import { CurrentFiles } from "../../src/decoders/tables/lake/current-files";
import { type Contents, explainRefusal, filesOf, scan } from "../decoders/tables/memory-files";
import { loadWriterTable } from "../decoders/tables/writer-tables";
import { NEVER, say } from "../support/session";
import { countTable } from "./count-table";

const open = (contents: Contents, folder = "") =>
  openDirectory(filesOf(contents), folder ? `/data/${folder}` : "/data", NEVER);
const count = async (contents: Contents, folder = "", condition = "") =>
  countTable(await open(contents, folder), condition);

const ELSEWHERE = /Files in other folders may have rows of this partition.* whole table at \/data,/;
const commitPath = (version: number) => `_delta_log/${String(version).padStart(20, "0")}.json`;

/** Moves the files of the last commit to where later versions of Delta put them. Version 4.0 still used partition folders. */
function loadWithPrefixes(name: string) {
  const { files, answers } = loadWriterTable(name);
  const last = Object.keys(files).findLast((path) => path.endsWith(".json")) ?? assert.fail();
  const commit = String(files[last]);
  const move = (path: string) => path.replace(/day=[^/]*\/city=[^/]*\//g, "2Y/");
  const isMoved = (path: string) => commit.includes(path.slice(path.lastIndexOf("/")));
  const moved = Object.entries(files).map(([path, bytes]) => [isMoved(path) ? move(path) : path, bytes] as const);
  assert.ok(moved.some(([path]) => path.startsWith("2Y/")));
  return { files: { ...Object.fromEntries(moved), [last]: move(commit) }, answers };
}

describe("a partition folder of a lake table", () => {
  for (const name of ["delta-renamed", "delta-prefixes"])
    it(`has the rows of its partition in random folders: ${name}`, async () => {
      const { files, answers } = loadWithPrefixes(name);
      for (const [folder, expected] of Object.entries(answers)) {
        const { answer, warning } = await count(files, folder);
        assert.deepEqual([answer, warning], [expected, ""], folder);
      }
    });

  it("has them when its own files were removed, even by actions without partition values", async () => {
    const { files } = loadWithPrefixes("delta-renamed");
    const own = Object.keys(files).filter((path) => path.startsWith("day="));
    const removals = own.map((path) => JSON.stringify({ remove: { path: encodeURI(path) } })).join("\n");
    const { answer, warning } = await count({ ...files, [commitPath(4)]: removals }, "day=2026-03-01");
    // The even IDs from 100 to 298.
    assert.deepEqual([answer, warning], [{ count: 100, sum: 19_900 }, ""]);
  });

  it("is found by its values where its name has the writer's local time", async () => {
    const { files } = loadWriterTable("delta-partitions");
    const [folder] = Object.keys(files).flatMap((path) => /^at=[^/]*(?=\/clock=2026-03-01 12)/.exec(path) ?? []);
    const { answer, warning } = await count(files, folder ?? assert.fail());
    assert.deepEqual([answer, warning], [{ count: 1, sum: 20 }, ""]);
  });

  it("warns a search that lists the folder of the files that it does not reach", async () => {
    async function listGaps(name: string, folder: string) {
      const current = await CurrentFiles.load(filesOf(loadWithPrefixes(name).files), folder, NEVER);
      return current
        .listGaps(folder)
        .map(({ why }) => say(why))
        .join();
    }
    assert.match(await listGaps("delta-renamed", "/data/day=2026-03-01"), ELSEWHERE);
    assert.doesNotMatch(await listGaps("delta-renamed", "/data"), ELSEWHERE);
  });

  for (const name of ["iceberg_hashed", "iceberg_evolved"])
    it(`warns of files in other folders, which a condition on the table finds: ${name}`, async () => {
      const { files, answers } = loadWriterTable(name);
      assert.match((await count(files, "data/day=2026-03-01")).warning, ELSEWHERE);
      const { answer, warning } = await count(files, "", "day = '2026-03-01'");
      assert.deepEqual([answer, warning], [answers["day = '2026-03-01'"], ""]);
    });

  it("is complete if all other files are in other partitions", async () => {
    const { answer, warning } = await count(loadWriterTable("iceberg_avro").files, "data/clock_day=2026-03-01");
    assert.deepEqual([answer, warning], [{ count: 2, sum: 39 }, ""]);
  });
});

describe("the reader features of Delta Lake", () => {
  const { files, answers } = loadWriterTable("delta-widened");

  it("leave a table complete if they are applied", async () => {
    const withFeature = async (feature: string) => {
      const protocol = { minReaderVersion: 3, minWriterVersion: 7, readerFeatures: [feature] };
      const { files: plain } = loadWriterTable("deltalake-vectors");
      return (await count({ ...plain, [commitPath(1)]: JSON.stringify({ protocol }) })).warning;
    };
    const applied =
      "columnMapping deletionVectors timestampNtz typeWidening v2Checkpoint vacuumProtocolCheck variantType variantShredding";
    for (const feature of applied.split(" ")) assert.equal(await withFeature(feature), "", feature);
    for (const feature of ["catalogManaged", "catalogOwned-preview"])
      assert.match(await withFeature(feature).catch(explainRefusal), new RegExp(`not supported: ${feature}`));
  });

  it("convert the values from before a column was widened", async () => {
    for (const [condition, expected] of Object.entries(answers)) {
      const { answer, warning } = await count(files, "", condition);
      assert.deepEqual([answer, warning], [expected, ""], condition);
    }
    const { rows } = await scan(await open(files));
    assert.deepEqual(rows.map((row) => row.map((cell) => formatValue(cell))).sort(), [
      ["1", "2026-03-01T00:00:00", "0.10000000149011612", "1.500", "2.00", '{"a":1}'],
      ["2", "2026-03-01T00:00:00", "0.1", "1.500", "2.00", '{"a":2}'],
    ]);
  });

  it("read a VARIANT that only the table's schema names", async () => {
    const withoutSpark = (bytes: Buffer) =>
      Buffer.from(bytes.toString("latin1").replaceAll("org.apache.spark", "org.example.else"), "latin1");
    const other = Object.entries(files).map(([path, bytes]) => [
      path,
      path.endsWith(".parquet") ? withoutSpark(bytes) : bytes,
    ]);
    assert.deepEqual((await count(Object.fromEntries(other), "", "note.a = 2")).answer, { count: 1, sum: 2 });
  });
});
