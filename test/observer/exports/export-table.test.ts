import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { constants, gzipSync } from "node:zlib";
import { coverageOf, gap } from "../../../src/core/coverage";
import { text } from "../../../src/core/text";
import { DecodeError } from "../../../src/decoders/budget";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource, type Table } from "../../../src/decoders/table";
import { openJsonLines } from "../../../src/decoders/tables/json-lines";
import { exportTable, type TableFormat } from "../../../src/observer/exports/export-table";

const { signal } = new AbortController();

describe("exporting a table", () => {
  const folder = mkdtempSync(join(tmpdir(), "cluster-observer-export-"));
  const path = join(folder, "file");
  after(() => rmSync(folder, { recursive: true, force: true }));
  afterEach(() => rmSync(path, { force: true }));

  const exported = async (table: Table, format: TableFormat) => {
    const done = await exportTable(table, format, path, signal, () => {});
    return { ...done, written: readFileSync(path, "utf8") };
  };
  const lines = (written: string) => openJsonLines(bytesSource(Buffer.from(written)), signal);
  const tableOf = (columns: readonly string[], rows: Table["rows"]): Table => ({
    ...{ format: ["parquet"], columns: columns.map((name) => ({ name, type: "any" })), facts: [] },
    rows,
  });

  it("writes all rows as CSV and as JSON lines, with exact values", async () => {
    const line = (n: number) => `{"id":${2n ** 60n + BigInt(n)},"name":"name ${n}","tags":["a"],"none":null}\n`;
    const file = Array.from({ length: 5_000 }, (_, n) => line(n)).join("");
    assert.equal((await exported(await lines(file), "jsonl")).written, file);
    const { written, rows } = await exported(await lines(file), "csv");
    const csv = written.split("\r\n");
    assert.deepEqual(csv.slice(0, 2), ["\ufeffid,name,tags,none", '1152921504606846976,name 0,"[""a""]",']);
    assert.deepEqual([csv.length, rows], [5_002, 5_000]);
  });

  it("names every column, also those that lines of JSON bring at the end", async () => {
    const { written } = await exported(await lines(`${'{"a":1}\n'.repeat(2_000)}{"a":2,"b":3}\n`), "csv");
    const csv = written.split("\r\n");
    assert.deepEqual([csv[0], csv[1], csv.at(-2), csv.length], ["\ufeffa,b", "1,", "2,3", 2_003]);
  });

  it("marks formulas and says how many, but no number", async () => {
    const table = await lines('{"a":-12.50,"b":"=1+1"}\n{"a":-9007199254740993,"b":"x"}\n');
    const { written, guarded } = await exported(table, "csv");
    assert.deepEqual([written, guarded], ["\ufeffa,b\r\n-12.50,'=1+1\r\n-9007199254740993,x\r\n", 1]);
  });

  it("keeps the numbers of a CSV file, unless the line continues one as a formula", async () => {
    const table = await openTable(bytesSource(Buffer.from("a,b\n-7,-2.5E-3\n1,+4\n-1,5+SUM(A1)\n")), "a.csv", signal);
    const { written, guarded } = await exported(table, "csv");
    assert.deepEqual([written, guarded], ["\ufeffa,b\r\n-7,-2.5E-3\r\n1,+4\r\n'-1,5+SUM(A1)\r\n", 1]);
  });

  it("writes no blank line, and tells an empty text from null", async () => {
    assert.equal((await exported(await lines('{"a":null}\n{"a":""}\n'), "csv")).written, '\ufeffa\r\n""\r\n""\r\n');
    assert.equal((await exported(await lines('{"a":null,"b":""}\n'), "csv")).written, '\ufeffa,b\r\n,""\r\n');
  });

  it("writes the rows before the cut of a compressed file, with a warning", async () => {
    const cut = gzipSync("a,b\n1,2\n3,4", { finishFlush: constants.Z_SYNC_FLUSH });
    const { written, problem } = await exported(await openTable(bytesSource(cut), "a.csv.gz", signal), "csv");
    assert.equal(written, "\ufeffa,b\r\n1,2\r\n");
    assert.ok(problem);
  });

  it("keeps both values of columns with one name", async () => {
    const table = tableOf(["id", "id"], async () => ({ rows: [[1, 2]], end: true, coverage: coverageOf(0) }));
    assert.equal((await exported(table, "jsonl")).written, '{"id":1,"id (2)":2}\n');
  });

  it("says what is missing", async () => {
    const problem = text("The data is corrupt.");
    const table = tableOf(["a", "b"], async () => ({
      rows: [[1, undefined]],
      end: true,
      coverage: coverageOf(0, gap(problem)),
    }));
    assert.equal((await exported(table, "csv")).problem, problem);
  });

  it("asks for fewer rows of a wide table than would be too much at once", async () => {
    const names = Array.from({ length: 10_000 }, (_, at) => `c${at}`);
    const asked: number[] = [];
    const table = tableOf(names, async (_, limit) => {
      asked.push(limit);
      return { rows: [], end: true, coverage: coverageOf(0) };
    });
    await exported(table, "csv");
    assert.deepEqual(asked, [50]);
  });

  it("leaves a file as it was where it fails or is stopped", async () => {
    writeFileSync(path, "before");
    const broken = tableOf(["a"], async (first) => {
      if (first > 0) throw new DecodeError(text("The data is corrupt."));
      return { rows: [[1]], end: false, coverage: coverageOf(0) };
    });
    await assert.rejects(
      exportTable(broken, "csv", path, signal, () => {}),
      DecodeError,
    );
    const endless = tableOf(["a"], async () => ({ rows: [[1]], end: false, coverage: coverageOf(0) }));
    const stop = new AbortController();
    const stopped = exportTable(endless, "csv", path, stop.signal, (rows) => rows > 10 && stop.abort());
    await assert.rejects(stopped, { name: "AbortError" });
    await assert.rejects(
      exportTable(endless, "csv", join(folder, "none", "file"), signal, () => {}),
      /ENOENT/,
    );
    assert.deepEqual([readFileSync(path, "utf8"), readdirSync(folder)], ["before", ["file"]]);
  });
});
