// @needs nothing @gate

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { decompressedSource } from "../../../src/decoders/compression/stream";
import { bytesSource, type Table, type TextOptions } from "../../../src/decoders/table";
import { openCsv } from "../../../src/decoders/tables/csv";
import { spoiled } from "../spoiled";

const { signal } = new AbortController();
const open = (content: string | Uint8Array, options?: TextOptions) =>
  openCsv(bytesSource(Buffer.from(content)), signal, options);
const all = async (table: Table) => (await table.rows(0, 1000, signal)).rows;
const columns = (table: Table) => table.columns.map(({ name, type }) => `${name}: ${type}`);

describe("CSV", () => {
  it("finds out delimiter, header and types, and keeps the exact text of each cell", async () => {
    for (const [delimiter, end] of [",\n", ";\r\n", "\t\n", "|\n"].map((marks) => [
      marks.slice(0, 1),
      marks.slice(1),
    ])) {
      const lines = ["id,price,day,city", "007,1.50,2026-01-02,北京", "8,,2026-01-03,Łódź", "", "9,1e5,,"];
      const table = await open(lines.map((line) => line.replaceAll(",", delimiter ?? "")).join(end));
      assert.deepEqual(columns(table), ["id: number", "price: number", "day: time", "city: text"]);
      assert.deepEqual(await all(table), [
        ["007", "1.50", "2026-01-02", "北京"],
        ["8", "", "2026-01-03", "Łódź"],
        ["9", "1e5", "", ""],
      ]);
    }
  });

  it("reads a file as people type it, with padding and lines of spaces", async () => {
    for (const delimiter of [",", ";", "|", "\t"]) {
      const table = await open(
        " \nid, city, amount\n1, Bergen, 1234.50\n  \r\n2, Oslo, 7 \n ".replaceAll(",", delimiter),
      );
      assert.deepEqual(columns(table), ["id: number", " city: text", " amount: number"]);
      assert.deepEqual(await all(table), [
        ["1", " Bergen", " 1234.50"],
        ["2", " Oslo", " 7 "],
      ]);
    }
    assert.deepEqual(await all(await open("id,\tcity,\tn\n1,\tBergen,\t5\n")), [["1", "\tBergen", "\t5"]]);
    assert.deepEqual(await all(await open('id; city\n1; "Bergen; Vestland"\n')), [["1", "Bergen; Vestland"]]);
    assert.deepEqual((await all(await open("id\tcity\n1\tOslo\n\t\n"))).at(-1), ["", ""]);
  });

  it("reads quotes, with delimiters and line breaks in them, and leaves alone those within a cell", async () => {
    const table = await open('name,size\n"Smith, ""J""","two\nlines"\nscrew,5" long\n"",\n');
    assert.deepEqual(await all(table), [
      ['Smith, "J"', "two\nlines"],
      ["screw", '5" long'],
      ["", ""],
    ]);
    const spark = await open('id,text\n1,"say \\"hi\\", he said"\n2,"a\\\\"\n3,"b"\n');
    assert.deepEqual(await all(spark), [
      ["1", 'say "hi", he said'],
      ["2", "a\\"],
      ["3", "b"],
    ]);
  });

  it("knows all columns of a table whose lines are long", async () => {
    const names = Array.from({ length: 10_000 }, (_, at) => `column ${at}`);
    const row = names.map((_, at) => at);
    const table = await open([names, row, row].map((cells) => `${cells.join(",")}\n`).join(""));
    assert.deepEqual([table.columns.length, table.columns.at(-1)?.name], [10_000, "column 9999"]);
  });

  it("takes the first row for a header only where it differs from the others", async () => {
    const header = async (content: string) => (await open(content)).columns.map(({ name }) => name);
    assert.deepEqual(await header("name,city\nAnna,Berlin\nMax,New York\n"), ["name", "city"]);
    assert.deepEqual(await header("Anna,Berlin\nMax,New York\n"), ["1", "2"]);
    assert.deepEqual(await header("anna,berlin\nmax,new york\ntom,rome\n"), ["1", "2"]);
    assert.deepEqual(await header("1,2\n3,4\n"), ["1", "2"]);
    assert.deepEqual(await header("a,b\nc,d\n"), ["1", "2"]);
    assert.deepEqual(
      (await open("a,b\nc,d\n", { hasHeader: true })).columns.map(({ name }) => name),
      ["a", "b"],
    );
  });

  it("reads what Hive writes: 01 between cells, \\N for what is missing", async () => {
    assert.deepEqual(await all(await open("1\u0001a,b\u0001\\N\n2\u0001c\u0001\n")), [
      ["1", "a,b", null],
      ["2", "c", ""],
    ]);
  });

  it("gives the bytes of a cell that is no UTF-8, and skips a byte order mark", async () => {
    const bytes = Buffer.concat([Buffer.from("\ufeffid,name\n1,"), Buffer.from([0xe9]), Buffer.from("\n2,é\n")]);
    const table = await open(bytes);
    assert.deepEqual(columns(table), ["id: number", "name: text"]);
    assert.deepEqual(await all(table), [
      ["1", new Uint8Array([0xe9])],
      ["2", "é"],
    ]);
  });

  it("reads other encodings where they are chosen, and UTF-16 by its byte order mark", async () => {
    // 编号,城市 and 1,北京 in GB18030
    const gb = Buffer.from("b1e0bac52cb3c7cad00a312cb1b1bea90a", "hex");
    const chinese = await open(gb, { encoding: "gb18030" });
    assert.deepEqual([columns(chinese), await all(chinese)], [["编号: number", "城市: text"], [["1", "北京"]]]);
    const excel = Buffer.from("\ufeffid\tcity\r\n1\tKöln\r\n", "utf16le");
    for (const bytes of [excel, Buffer.from(excel).swap16()]) {
      const table = await open(bytes);
      assert.deepEqual([columns(table), await all(table)], [["id: number", "city: text"], [["1", "Köln"]]]);
    }
  });

  it("goes to any row, packed or not, and remembers the way", async () => {
    const lines = Array.from({ length: 60_000 }, (_, n) => `${n},"row\n${n}",${"x".repeat(n % 40)}`);
    const bytes = Buffer.from(`id,text,more\n${lines.join("\n")}`);
    for (const packed of [false, true]) {
      let taken = 0;
      const plain = packed ? decompressedSource(bytesSource(gzipSync(bytes)), "gzip") : bytesSource(bytes);
      const table = await openCsv(
        {
          size: plain.size,
          read: async (...asked) => {
            const piece = await plain.read(...asked);
            taken += piece.length;
            return piece;
          },
        },
        signal,
      );
      for (const first of [0, 59_990, 30_000, 59_999, 60_000, 70_000, 12]) {
        const { rows, end } = await table.rows(first, 20, signal);
        assert.deepEqual(
          rows,
          lines
            .slice(first, first + 20)
            .map((_, n) => [`${first + n}`, `row\n${first + n}`, "x".repeat((first + n) % 40)]),
        );
        assert.equal(end, first + 20 > 60_000, `${first}`);
      }
      assert.ok(taken < bytes.length * 1.5, `${taken} of ${bytes.length}`);
    }
  });

  it("takes its time only once for rows of a million quoted cells", async () => {
    const table = await open(`${'"a",'.repeat(300_000)}"b"\n1,2\n`, { hasHeader: false, delimiter: "," });
    const [long, short] = await all(table);
    assert.deepEqual([long?.length, long?.at(-1), short], [300_001, "b", ["1", "2"]]);
  });

  it("reads something of any bytes", async () => {
    for (const bytes of spoiled(Buffer.from('id,name\n1,"a ""b"" c"\n2,\\N\n3,"x\ny"\n4;5;6\n'.repeat(5)))) {
      const { rows, end } = await (await open(bytes)).rows(0, 1000, signal);
      assert.ok(end && rows.length <= 100);
    }
  });
});
