import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { gzipSync } from "node:zlib";
import { coverageWarning } from "../../../src/core/coverage";
import { english, render } from "../../../src/core/text";
import { DecodeError } from "../../../src/decoders/budget";
import { bytesSource, rowPage, type Table } from "../../../src/decoders/table";
import { openDirectory } from "../../../src/decoders/tables/directory";
import type { Files } from "../../../src/decoders/tables/directory/files";
import { say } from "../../support/session";
import { type Contents, filesOf, scan } from "./memory-files";

const { signal } = new AbortController();

const names = (table: Table) => table.columns.map(({ name }) => name);
const facts = (table: Table) =>
  table.facts.map(({ label, value }) => `${render(label, english())}: ${render(value, english())}`);

describe("a directory of data", () => {
  it("is one table, with the keys of its folders as columns", async () => {
    const files = filesOf({
      _SUCCESS: "",
      "day=2026-01-02/city=K%C3%B6ln/part-00000.csv": "id,name\n1,a\n2,b\n",
      "day=2026-01-02/city=K%C3%B6ln/.part-00000.csv.crc": "x",
      "day=2026-01-02/city=K%C3%B6ln/part-00001.csv": "",
      "day=2026-01-02/city=__HIVE_DEFAULT_PARTITION__/part-00000.csv.gz": gzipSync("id,name\n3,c\n"),
      "day=2026-01-03/city=Rom/_temporary/part-00009.csv": "id,name\n8,x\n",
      "day=2026-01-03/city=Rom/part-00000.csv": "id,name\nfour,d\n5,e",
    });
    const table = await openDirectory(files, "/data", signal);
    assert.deepEqual(names(table), ["id", "name", "day", "city"]);
    assert.deepEqual([table.format, table.total], [["directory", "csv"], undefined]);
    const all = [
      ["1", "a", "2026-01-02", "Köln"],
      ["2", "b", "2026-01-02", "Köln"],
      ["3", "c", "2026-01-02", null],
      ["four", "d", "2026-01-03", "Rom"],
      ["5", "e", "2026-01-03", "Rom"],
    ];
    assert.deepEqual(await table.rows(0, 2, signal), rowPage(all.slice(0, 2), false));
    assert.ok(!files.seen.some((path) => path.includes("01-03/")), "looks into what nobody wants to see");
    for (const [first, limit] of [
      [4, 5],
      [0, 9],
      [1, 2],
      [2, 2],
      [3, 1],
      [5, 1],
    ] as const) {
      const { rows, end } = await table.rows(first, limit, signal);
      assert.deepEqual(rows, all.slice(first, first + limit));
      assert.equal(end, first + limit > 5);
    }
    assert.deepEqual(
      [table.total, (await table.rows(2, 2, signal, [3, 0])).rows],
      [
        5,
        [
          [null, "3"],
          ["Rom", "four"],
        ],
      ],
    );
  });

  it("puts columns together by their names, and says where files differ", async () => {
    const vectors: readonly { readonly name: string; readonly file: string }[] = JSON.parse(
      readFileSync("test/decoders/vectors/parquet.json", "utf8"),
    );
    const file = (name: string) => Buffer.from(vectors.find((one) => one.name === name)?.file ?? "", "base64");
    const table = await openDirectory(
      filesOf({
        "part-0": file("gzip"),
        "part-1": file("other encodings"),
        "part-2": file("zstd"),
      }),
      "/data",
      signal,
    );
    const { rows } = await table.rows(29, 2, signal);
    assert.deepEqual(names(table), ["i64", "s", "list", "i8", "d", "bin"]);
    assert.deepEqual([rows[0]?.[0], rows[0]?.[3]], [-4611686018427387933n, undefined]);
    assert.deepEqual([rows[1]?.[2], rows[1]?.[3]], [undefined, -20]);
    assert.equal((await table.rows(89, 9, signal)).rows.length, 1);
    assert.equal(table.total, 90);
    assert.ok(facts(table).includes("Files with other columns: 1"), facts(table).join());
    const labels = table.columns[0]?.facts?.map(({ label }) => say(label));
    assert.ok(labels?.includes("Maximum (one file)") && !labels.includes("Maximum"), labels?.join());
    assert.ok(facts(table).includes("Sampled file: /data/part-0"));
  });

  const ROW = '{"n":1}\n';
  const read = async (contents: Contents, path = "/data") => scan(await openDirectory(filesOf(contents), path, signal));

  it("reads folders of any name", async () => {
    const { rows, warning } = await read({ "2026/01/a": ROW, "metadata/b": ROW, "base_1/c": ROW, d: ROW });
    assert.deepEqual([rows.length, warning], [4, ""]);
  });

  it("keeps columns apart that have the same name", async () => {
    assert.deepEqual((await read({ "a.csv": "x,x\n1,2\n3,4\n" })).rows.at(-1), ["3", "4"]);
  });

  for (const [other, path, rows, expected] of [
    ["inner/_delta_log/0.json", "/data", 1, /^1 folder was skipped. .data.inner: It is a separate Delta Lake table/],
    [".part-0.inprogress", "/data", 1, /^1 file was skipped. .data..part-0.inprogress/],
  ] as const)
    it(`warns in ${path} about ${other}`, async () => {
      const found = await read({ "p=1/a": ROW, [other]: ROW }, path);
      assert.match(found.warning, expected);
      assert.equal(found.rows.length, rows);
    });

  it("may have very many files", async () => {
    const entries = Array.from({ length: 200_000 }, (_, at) => ({ name: `part-${at}`, isDirectory: false, size: 4 }));
    const files: Files = { list: async () => entries, open: () => bytesSource(Buffer.from('{"a":1}\n')) };
    const table = await openDirectory(files, "/data", signal);
    assert.deepEqual((await table.rows(0, 3, signal)).rows, [[1], [1], [1]]);
  });

  it("brings the fields of later lines of JSON", async () => {
    const table = await openDirectory(filesOf({ a: '{"x":1}\n', b: '{"y":2,"x":3}\n' }), "/data", signal);
    await table.rows(0, 10, signal);
    assert.deepEqual(names(table), ["x", "y"]);
    assert.deepEqual((await table.rows(0, 10, signal)).rows, [
      [1, undefined],
      [3, 2],
    ]);
  });

  it("goes on behind a file that cannot be read, and names it", async () => {
    const table = await openDirectory(
      filesOf({ a: "PAR1\x15 or not", b: "1,2\n3,4\n", c: Buffer.from([0, 1]), d: "5,6\n" }),
      "/data",
      signal,
    );
    const { rows, coverage } = await table.rows(0, 10, signal);
    const problem = coverageWarning(coverage);
    assert.deepEqual(rows, [
      ["1", "2"],
      ["3", "4"],
      ["5", "6"],
    ]);
    assert.equal(
      problem && render(problem, english()),
      "1 file was skipped. /data/a: It has no Parquet footer: it is truncated, still being written, or not a Parquet file. " +
        "1 file was skipped. /data/c: This is not a supported table format.",
    );
    const long = gzipSync(Array.from({ length: 5000 }, (_, n) => `${n},${Math.sin(n)}`).join("\n"));
    const cut = await openDirectory(
      filesOf({ a: long.subarray(0, long.length / 2), b: "1,2\n3,4\n" }),
      "/data",
      signal,
    );
    const shown = await cut.rows(0, 6000, signal);
    assert.deepEqual(
      [shown.rows.length > 100, shown.end, coverageWarning(shown.coverage) !== undefined],
      [true, false, true],
    );
    const behind = await cut.rows(shown.rows.length, 6000, signal);
    assert.deepEqual(
      [behind.rows.at(-1), behind.end, coverageWarning(behind.coverage) !== undefined],
      [["3", "4"], true, true],
    );
    assert.equal(cut.total, shown.rows.length + 2);
    // Whoever goes back and on again finds the same rows in the same places.
    assert.equal((await cut.rows(10, 5, signal)).rows.length, 5);
    assert.deepEqual((await cut.rows(shown.rows.length + 1, 6000, signal)).rows, [["3", "4"]]);
    const vectors = JSON.parse(readFileSync("test/decoders/vectors/parquet.json", "utf8"));
    const [whole, broken] = [0, 1].map(() => Buffer.from(vectors[1].file, "base64"));
    broken?.fill(0xff, 4, 100);
    const parquet = await openDirectory(filesOf({ a: broken ?? "", b: whole ?? "" }), "/data", signal);
    const left = await parquet.rows(0, 100, signal);
    assert.deepEqual([left.rows.length, left.end, parquet.total], [30, true, 30]);
    assert.match(say(coverageWarning(left.coverage)), /^1 file was skipped\. \/data\/a: /);
    await assert.rejects(openDirectory(filesOf({ _SUCCESS: "" }), "/data", signal), DecodeError);
  });
});
