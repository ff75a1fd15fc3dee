// @needs nothing @gate

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { coverageWarning } from "../../../src/core/coverage";
import { english, render } from "../../../src/core/text";
import { DecodeError } from "../../../src/decoders/budget";
import { bytesSource, type Table } from "../../../src/decoders/table";
import { openParquet } from "../../../src/decoders/tables/parquet";
import { canonical } from "../canonical";
import { spoiled } from "../spoiled";
import { BINARY, I32, I64, LIST, list, STRUCT, struct, varint } from "./thrift";

interface Vector {
  readonly name: string;
  /** in base64 */
  readonly file: string;
  readonly rows: readonly string[];
}

const vectors: readonly Vector[] = JSON.parse(readFileSync(join(__dirname, "../vectors/parquet.json"), "utf8"));
const { signal } = new AbortController();

async function rowsOf(table: Table, first: number, limit: number): Promise<readonly string[]> {
  const { rows, coverage } = await table.rows(first, limit, signal);
  const problem = coverageWarning(coverage);
  assert.equal(problem, undefined);
  return rows.map((row) => canonical(row.map((value) => value ?? null)));
}

describe("Parquet", () => {
  for (const { name, file, rows } of vectors)
    it(`reads what pyarrow writes, from any row on: ${name}`, async () => {
      const bytes = Buffer.from(file, "base64");
      const table = await openParquet(bytesSource(bytes), signal);
      assert.equal(table.total, rows.length);
      assert.deepEqual(await rowsOf(table, 0, 100), rows);
      for (const first of [1, 7, 13, 19, 25]) {
        assert.deepEqual(await rowsOf(table, first, 6), rows.slice(first, first + 6));
        const fresh = await openParquet(bytesSource(bytes), signal);
        assert.deepEqual(await rowsOf(fresh, first, 6), rows.slice(first, first + 6));
      }
    });

  it("reads the durations and periods of pandas, which only Arrow's metadata names", async () => {
    const bytes = readFileSync(join(__dirname, "../vectors/pandas-types.parquet"));
    const table = await openParquet(bytesSource(bytes), signal);
    const { rows } = await table.rows(0, 2, signal);
    assert.equal(table.columns[0]?.type, "struct<id: int64, laps: list<duration[us]>>");
    assert.deepEqual(table.columns.map(({ type }, at) => [type, ...rows.map((row) => row[at])]).slice(1), [
      ["string", "Bergen", "Oslo"],
      ["duration[ns]", 93_600_000_000_000, -1_000_000],
      ["duration[ms]", 93_600_000, -1],
      ["period[h]", "2020-10-30T07:00:00", "1969-02-03T23:00:00"],
      ["period[D]", "2020-10-30", "1969-02-03"],
      ["period[W-SUN]", "2020-10-26/2020-11-01", "1969-02-03/1969-02-09"],
      ["period[M]", "2020-10", "1969-02"],
      ["period[Q-DEC]", "2020Q4", "1969Q1"],
      ["period[Y-DEC]", "2020", "1969"],
      ["period[Q-MAR]", 206, -1],
    ]);
    bytes.write("////////AAAA", bytes.indexOf("/////", bytes.indexOf("ARROW:schema")) + 8);
    assert.equal((await openParquet(bytesSource(bytes), signal)).columns[2]?.type, "int64");
  });

  it("reads of the columns only those that are asked for, in their order", async () => {
    const [vector] = vectors;
    assert.ok(vector);
    const table = await openParquet(bytesSource(Buffer.from(vector.file, "base64")), signal);
    const { rows, end } = await table.rows(29, 5, signal, [3, 2]);
    assert.deepEqual({ rows, end }, { rows: [[9, 4_294_967_266]], end: true });
  });

  it("names the types, the schema, who wrote it and what it says of its columns", async () => {
    const table = await openParquet(bytesSource(Buffer.from(vectors[0]?.file ?? "", "base64")), signal);
    const types = Object.fromEntries(table.columns.map(({ name, type }) => [name, type]));
    assert.deepEqual(types, {
      i64: "int64",
      u64: "uint64",
      u32: "uint32",
      i8: "int8",
      d: "double",
      f: "float",
      b: "boolean",
      dec: "decimal(38, 4)",
      small: "decimal(9, 2)",
      date: "date",
      utc: "timestamp[us, UTC]",
      local: "timestamp[ns]",
      time: "time[us]",
    });
    assert.match(table.schema?.text ?? "", /^message schema \{\n {2}optional int64 i64;\n/);
    const facts = table.facts.map(({ label, value }) => `${render(label, english())}: ${render(value, english())}`);
    assert.deepEqual(facts.slice(0, 2), ["Row groups: 3", "Compression: snappy"]);
    const of = (name: string) =>
      table.columns
        .find((column) => column.name === name)
        ?.facts?.slice(1)
        .map((fact) => render(fact.value, english()));
    assert.deepEqual(of("i64"), ["5", "-4611686018427387933", "4611686018427387930"]);
    assert.deepEqual(of("small"), ["0", "-0.14", "0.15"]);
    assert.deepEqual(of("date"), ["0", "1969-12-20", "1970-01-18"]);
  });

  it("reads a small file at once", async () => {
    let reads = 0;
    const bytes = Buffer.from(vectors[0]?.file ?? "", "base64");
    const source = bytesSource(bytes);
    const read = (...asked: Parameters<typeof source.read>) => {
      reads++;
      return source.read(...asked);
    };
    await (await openParquet({ size: bytes.length, read }, signal)).rows(0, 100, signal);
    assert.equal(reads, 1);
  });

  it("reads of a large page only its beginning", async () => {
    // pyarrow puts a thousand values on a page, of pictures as of numbers.
    const bytes = crafted({ values: 1_000_000, run: 1_000_000, more: 1_200_000, size: 300_000_000 });
    let taken = 0;
    const read = async (offset: number, length: number) => {
      taken += length;
      return bytes.subarray(offset, offset + length);
    };
    const { rows } = await (await openParquet({ size: bytes.length, read }, signal)).rows(0, 100, signal);
    assert.equal(rows.length, 100);
    assert.ok(taken <= 100_000, `${taken}`);
  });

  it("gives as many rows at a time as there is room for", async () => {
    // 300 rows of a text of 1 MB, which the file holds once
    const file =
      "UEFSMRUEFYiJehUoTBUCFQASAABbQ0IPQGAiF1io7UqP1wLJz3lochUAFRYVHiwV2AQVEBUGFQYcAAAACwWAAwAAANgEAQHYBAADFQQZLDUAGAZz" +
      "Y2hlbWEVAgAVDCUCGAJzMCUATBwAAAAW2AQZHBkcJgAcFQwZNQAGEBkYAnMwFQgW2AQW5ol6Fo4BJlAmCCksFQQVABUCABUAFRAVAgA8FoCMjZ4C" +
      "GQYZJgDYBAAAABbmiXoW2AQmCBaOAQAoIHBhcnF1ZXQtY3BwLWFycm93IHZlcnNpb24gMjYuMC4xGRwcAAAAnAAAAFBBUjE=";
    const table = await openParquet(bytesSource(Buffer.from(file, "base64")), signal);
    const { rows, end } = await table.rows(0, 300, signal);
    assert.ok(rows.length > 10 && rows.length < 100, `${rows.length}`);
    assert.equal(end, false);
    const last = await table.rows(299 - rows.length, 300, signal);
    assert.equal(last.end, false);
    assert.deepEqual(
      [(await table.rows(299, 300, signal)).end, last.rows[0]?.[0] === "x".repeat(1_000_000)],
      [true, true],
    );
  });

  it("says which column it cannot read, and shows the others", async () => {
    const file = Buffer.from(vectors.find(({ name }) => name === "gzip")?.file ?? "", "base64");
    // The first page of the first column: its dictionary, behind a header of 15 bytes.
    file.fill(0xff, 40, 60);
    const table = await openParquet(bytesSource(file), signal);
    const { rows, coverage } = await table.rows(1, 1, signal);
    const problem = coverageWarning(coverage);
    assert.deepEqual(rows, [[undefined, "名前 1", [null]]]);
    assert.equal(
      problem && render(problem, english()),
      "1 item was skipped. i64: The compressed data is corrupt starting at byte 0.",
    );
  });

  it("takes no memory for what a small file only claims to hold", async () => {
    const max = 0x7fff_ffff;
    for (const claims of [{ values: max }, { run: max }, { values: max, run: max }, { size: max }, { footer: max }]) {
      const before = process.memoryUsage().rss;
      const read = async () => (await openParquet(bytesSource(crafted(claims)), signal)).rows(0, 100, signal);
      await read().catch((error) => assert.ok(error instanceof DecodeError));
      assert.ok(process.memoryUsage().rss - before < 300 * 1024 * 1024, JSON.stringify(claims));
    }
    const { rows } = await (await openParquet(bytesSource(crafted({})), signal)).rows(0, 100, signal);
    assert.deepEqual(rows, [[null], [null], [null]]);
  });

  it("is not misled by numbers, types and lists in each other's places", async () => {
    const [vector] = vectors;
    const bytes = Buffer.from(vector?.file ?? "", "base64");
    const begin = bytes.length - 8 - bytes.readUInt32LE(bytes.length - 8);
    // Only in the footer, where the types of all fields stand.
    for (let at = begin; at < bytes.length - 8; at += 7) {
      const spoilt = Buffer.from(bytes);
      spoilt[at] = (spoilt[at] ?? 0) ^ ([1, 3, 0x10][at % 3] ?? 0);
      try {
        const table = await openParquet(bytesSource(spoilt), signal);
        for (const column of table.columns) assert.ok(column.facts);
        await table.rows(0, 3, signal);
      } catch (error) {
        assert.ok(error instanceof DecodeError, `${error instanceof Error ? error.stack : error} at ${at}`);
      }
    }
  });

  it("throws nothing but its own error for spoiled files", async () => {
    for (const { file, name } of vectors)
      for (const bytes of spoiled(Buffer.from(file, "base64"), vectors.length * 3))
        try {
          const table = await openParquet(bytesSource(bytes), signal);
          for (const column of table.columns) assert.ok(column.facts);
          await table.rows(0, 20, signal);
          await table.rows(17, 5, signal);
        } catch (error) {
          assert.ok(error instanceof DecodeError, `${error} of ${name}: ${Buffer.from(bytes).toString("base64")}`);
        }
  });
});

/** A file of one column with three missing numbers, by hand. */
function crafted({ values = 3, run = 3, size = 0, footer = 0, more = 0 }): Buffer {
  const levels = varint(run * 2).concat(0);
  const page = [levels.length, 0, 0, 0, ...levels, ...new Uint8Array(more)];
  const header = struct(
    [1, I32, 0],
    [2, I32, size || page.length],
    [3, I32, page.length],
    [5, STRUCT, struct([1, I32, values], [2, I32, 0], [3, I32, 3], [4, I32, 3])],
  );
  const name = [1, "a".charCodeAt(0)];
  const schema = [struct([4, BINARY, name], [5, I32, 1]), struct([1, I32, 1], [3, I32, 1], [4, BINARY, name])];
  const stored = header.length + page.length;
  const meta = struct(
    [1, I32, 1],
    [2, LIST, list(I32, [[0]])],
    [3, LIST, list(BINARY, [name])],
    [4, I32, 0],
    [5, I64, values],
    [6, I64, stored],
    [7, I64, stored],
    [9, I64, 4],
  );
  const columns = list(STRUCT, [struct([2, I64, 4], [3, STRUCT, meta])]);
  const groups = list(STRUCT, [struct([1, LIST, columns], [2, I64, stored], [3, I64, Math.max(values, 3)])]);
  // A list in a list in a list, each of which claims to be that long.
  const claimed = Array.from({ length: 30 }, () => [0xf0 | LIST, ...varint(footer)]).flat();
  const metadata = footer
    ? struct([1, I32, 1], [2, LIST, claimed])
    : struct([1, I32, 1], [2, LIST, list(STRUCT, schema)], [3, I64, 3], [4, LIST, groups]);
  const length = Buffer.alloc(4);
  length.writeUInt32LE(metadata.length);
  return Buffer.concat([
    Buffer.from("PAR1"),
    Buffer.from([...header, ...page, ...metadata]),
    length,
    Buffer.from("PAR1"),
  ]);
}
