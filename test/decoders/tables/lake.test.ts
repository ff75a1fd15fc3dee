import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { Failure } from "../../../src/core/failure";
import { verbatim } from "../../../src/core/text";
import { openDirectory } from "../../../src/decoders/tables/directory";
import { NEVER } from "../../support/session";
import { written } from "./files";
import { LAKE_TABLES, lakeTable } from "./lake-tables";
import { type Contents, filesOf, scan } from "./memory-files";

async function read(contents: Contents, path = "/data", limit?: number) {
  const files = filesOf(contents);
  const table = await openDirectory(files, path, NEVER);
  const { total } = table;
  const found = await scan(table, limit);
  return { table, total, seen: files.seen, rows: written(found).sort(), warning: found.warning };
}

async function assertExact(contents: Contents, rows: readonly string[], path?: string): Promise<void> {
  const found = await read(contents, path);
  assert.deepEqual([found.warning, found.rows], ["", rows]);
}

const without = (contents: Contents, path: string): Contents =>
  Object.fromEntries(Object.entries(contents).filter(([name]) => name !== path));

describe("the current snapshot", () => {
  for (const name of LAKE_TABLES)
    it(`of ${name} equals what the format's Python library reads`, async () => {
      const { files, columns, rows } = lakeTable(name);
      const found = await read(files);
      assert.match(found.warning, name === "iceberg-deletes" ? /^Iceberg delete files .*\(1\) are not applied/ : /^$/);
      assert.deepEqual(
        [found.table.columns.map((column) => column.name), found.rows, found.total],
        [columns, rows, rows.length],
      );
    });

  it("is exact or has a warning, whichever file is missing or truncated", async () => {
    const fault = fc.record({ file: fc.nat(), length: fc.option(fc.nat(), { freq: 3 }) });
    const names = fc.constantFrom("delta", "delta-parts", "delta-v2-parquet", "iceberg-v1", "iceberg-v2");
    const property = fc.property(
      names,
      fault,
      fc.integer({ min: 1, max: 6 }),
      async (name, { file, length }, limit) => {
        const { files, rows } = lakeTable(name);
        // Without its latest commit, a table is a valid older one.
        const latest = Object.keys(files).findLast((path) => path.endsWith(".json"));
        const entries = Object.entries(files).filter(([path]) => path !== latest);
        const [path, bytes] = entries[file % entries.length] ?? assert.fail();
        const damaged =
          length === null ? without(files, path) : { ...files, [path]: bytes.subarray(0, length % bytes.length) };
        const found = await read(damaged, "/data", limit);
        if (found.warning === "") assert.deepEqual(found.rows, rows);
      },
    );
    await fc.assert(property, { seed: 25, numRuns: 30 });
  });
});

describe("a Delta Lake table", () => {
  const { files, rows } = lakeTable("delta");
  const log = (version: number, ending = "json") => `_delta_log/${String(version).padStart(20, "0")}.${ending}`;
  const commit = (...actions: readonly object[]) => actions.map((action) => JSON.stringify(action)).join("\n");
  const { add } = JSON.parse(/^\{"add".*/m.exec(String(files[log(3)]))?.[0] ?? "");

  it("gives the current rows of a partition folder", () =>
    assertExact(
      files,
      rows.filter((row) => row.includes("Oslo")),
      "/data/city=Oslo",
    ));

  it("warns in a folder that has no current files", async () => {
    const found = await read({ ...files, "city=Rome/a": '{"id":1}' }, "/data/city=Rome");
    assert.match(found.warning, /^No file in this folder belongs to the current snapshot of the Delta Lake table/);
  });

  it("ignores damaged and incomplete checkpoints", async () => {
    await assertExact({ ...files, [log(2, "checkpoint.parquet")]: "PAR1" }, rows);
    const part = files[log(2, "checkpoint.parquet")] ?? "";
    await assertExact({ ...files, [log(3, "checkpoint.0000000001.0000000002.parquet")]: part }, rows);
  });

  it("names a missing commit, and shows all files", async () => {
    const found = await read({ ...files, [log(5)]: commit({ commitInfo: {} }) });
    assert.match(found.warning, /^The Delta Lake metadata is not applied.*0004\.json/);
    assert.ok(found.rows.length > rows.length);
  });

  it("names an invalid deletion vector while a current file has one", async () => {
    const marked = {
      ...add,
      stats: null,
      deletionVector: { storageType: "u", pathOrInlineDv: "x", offset: 1, cardinality: 1 },
    };
    const deleted = { ...files, [log(4)]: commit({ add: marked }, { remove: add }) };
    const found = await read(deleted);
    assert.match(found.warning, /^1 file was skipped\. .*Its deletion vector in _delta_log cannot be read/);
    assert.equal(found.rows.length, rows.length - JSON.parse(add.stats).numRecords);
    await assertExact({ ...deleted, [log(5)]: commit({ remove: marked }, { add }) }, rows);
  });

  it("names unknown reader features", async () => {
    const protocol = { minReaderVersion: 4, readerFeatures: ["timestampNtz", "catalogManaged"] };
    const { warning } = await read({ ...files, [log(4)]: commit({ protocol }) });
    assert.match(warning, /not supported: catalogManaged, minReaderVersion 4\.$/);
  });

  it("reads absolute paths only inside its directory", async () => {
    const absolute = { ...add, path: `hdfs://nn:8020/data/${add.path}` };
    await assertExact({ ...files, [log(4)]: commit({ remove: add }, { add: absolute }) }, rows);
    for (const path of [
      "../other",
      "%2E%2E/other",
      "a\\..\\..\\other",
      "/data2/other",
      "file:/data/../other",
      "s3://b/other",
    ]) {
      const found = await read({ ...files, [log(4)]: commit({ add: { ...add, path } }) });
      assert.match(found.warning, /^1 file was skipped\. .*outside the table's directory/, path);
      assert.deepEqual([found.rows, found.seen.filter((one) => one.includes("other"))], [rows, []]);
    }
  });
});

describe("an Iceberg table", () => {
  const { files, rows } = lakeTable("iceberg-v2");
  const versions = Object.keys(files).filter((path) => path.endsWith(".metadata.json"));
  const [first = "", latest = ""] = [versions[0], versions.at(-1)];
  const [empty, current] = [String(files[first]), String(files[latest])];
  const rivalOf = (path: string) => path.replace(/-[\da-f]{8}/, "-00000000");

  it("gives the current rows of its data folder", () => assertExact(files, rows, "/data/data"));

  it("uses the highest version, also compressed and despite a stale hint", () =>
    assertExact(
      {
        ...versions.reduce(without, files),
        "metadata/version-hint.text": "9",
        "metadata/v9.metadata.json": empty,
        "metadata/v10.gz.metadata.json": gzipSync(current),
        "metadata/12345678-0000-4000-8000-000000000000.metadata.json": empty,
      },
      rows,
    ));

  it("warns if the current metadata file is ambiguous", async () => {
    await assertExact({ ...files, [rivalOf(first)]: empty }, rows);
    const failedCommit = await read({ ...files, [rivalOf(latest)]: empty });
    const recreated = await read({ ...files, [rivalOf(first)]: empty.replace(/"last-updated-ms":/, "$&1") });
    assert.deepEqual([failedCommit.rows, recreated.rows], [rows, []]);
    for (const { warning } of [failedCommit, recreated]) assert.match(warning, /^Only the catalog knows/);
  });

  it("reads no manifest outside its directory", async () => {
    const { warning, seen } = await read({ ...files, [latest]: current.replaceAll("/metadata/snap-", "/../snap-") });
    assert.match(warning, /^The Iceberg metadata is not applied.*outside the table's directory/);
    assert.ok(!seen.some((path) => path.includes("snap-")));
  });

  it("warns in its data folder if the metadata may not be listed", async () => {
    const all = filesOf(files);
    const denied = new Failure({ code: "denied", what: verbatim("Denied.") });
    const list = (path: string) => (path.endsWith("/metadata") ? Promise.reject(denied) : all.list(path, NEVER));
    const { warning } = await scan(await openDirectory({ ...all, list }, "/data/data", NEVER));
    assert.match(warning, /^The Iceberg metadata is not applied.*Denied/);
  });

  it("names the size limit of its metadata", async () => {
    const { warning } = await read({ ...files, [latest]: Buffer.alloc(33 * 1024 * 1024) });
    assert.match(warning, /limit of 32 MB/);
  });
});
