// @needs nothing

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import { Failure } from "../../../src/core/failure";
import { english, render, verbatim } from "../../../src/core/text";
import type { Table } from "../../../src/decoders/table";
import { openDirectory } from "../../../src/decoders/tables/directory";
import type { Files } from "../../../src/decoders/tables/directory/files";
import { Counter } from "../../../src/features/count/counter";
import { countRows } from "../../../src/tables/count/count-rows";
import { NEVER } from "../../support/session";
import { filesOf } from "./memory-files";

/** More than the rows that are read when a file is opened. */
const ROWS = 120;

const writeLines = (format: string, rows: number, last = "\n"): string =>
  (format === "csv" ? "id,city\n" : "") +
  Array.from({ length: rows }, (_, id) =>
    format === "csv" ? `${id},c${id % 3}` : JSON.stringify({ id, city: `c${id % 3}` }),
  ).join("\n") +
  last;

const toFiles = (format: string, contents: readonly (string | Uint8Array)[]): Files =>
  filesOf(Object.fromEntries(contents.map((content, at) => [`${100 + at}.${format}`, content])));

async function countScanned(table: Table): Promise<number> {
  let rows = 0;
  for await (const { count } of table.scan?.({ first: 0, columns: [0] }, NEVER) ?? []) rows += count;
  return rows;
}

async function countCities(files: Files, hasScan: boolean, conditions = {}) {
  const table = await openDirectory(files, "/data", NEVER);
  const counter = new Counter({ by: ["city"] }, conditions);
  const { read, gaps } = await countRows(hasScan ? table : Object.assign(table, { scan: undefined }), counter, NEVER);
  const reasons = gaps.map(({ why, amount }) => `${render(why, english())} ${amount?.count}`).sort();
  return { ...(await counter.groups.list(1, 999, NEVER)), read, reasons };
}

describe("a scan of a directory", () => {
  for (const format of ["csv", "jsonl"])
    it(`goes through all ${format} files, also empty ones and those without a last line break`, async () => {
      const contents = [writeLines(format, ROWS), "", writeLines(format, ROWS, ""), gzipSync(writeLines(format, ROWS))];
      assert.equal(await countScanned(await openDirectory(toFiles(format, contents), "/data", NEVER)), 3 * ROWS);
    });

  it("goes on where a file has a column only in its later lines", async () => {
    const rare = '{"id":1,"error":"late"}\n';
    const contents = [rare, writeLines("jsonl", ROWS) + rare, rare];
    const files = toFiles("jsonl", contents);
    assert.equal(await countScanned(await openDirectory(files, "/data", NEVER)), ROWS + 3);
  });

  it("opens each file once and a few ahead, and again only after a failure", async () => {
    const files = toFiles("jsonl", Array(30).fill(writeLines("jsonl", 2)));
    let opened = 0;
    const open: Files["open"] = (...file) => {
      if (++opened === 25) throw new Failure({ code: "cancelled", what: verbatim("Canceled") });
      return files.open(...file);
    };
    const table = await openDirectory({ ...files, open }, "/data", NEVER);
    const counts: number[] = [];
    for await (const _batch of table.scan?.({ first: 0, columns: [0] }, NEVER) ?? []) counts.push(opened);
    assert.deepEqual([counts[0], counts[1], counts[10], opened, table.total], [1, 2, 18, 31, 60]);
  });

  for (const other of ["_hidden.csv", "inner/_spark_metadata/0"])
    it(`takes a column that a file lacks for absent, also beside ${other}`, async () => {
      const files = filesOf({ "1.csv": "id,city\n1,Oslo\n", [other]: "x", "b.csv": "id,name\n2,Ann\n3,Bo\n" });
      for (const hasScan of [true, false]) {
        const { total, reasons } = await countCities(files, hasScan);
        assert.deepEqual([total, reasons.length], [3, 1], reasons.join());
      }
    });

  it("counts what the pages of rows count, with the same gaps", async () => {
    const ending = fc.constantFrom("\n", "", "\n\n", '\n{"id":', '\n7,"c1', "\n7", '\n{"late":1}', "\n1,c1,3\n");
    const file = fc.tuple(fc.constantFrom(0, 1, ROWS), ending, fc.constantFrom(undefined, undefined, 0, 9));
    const conditions = fc.constantFrom({}, { expression: "id > 5" }, { text: "c2" });
    const format = fc.constantFrom("csv", "jsonl");
    const property = fc.property(format, fc.array(file, { maxLength: 5 }), conditions, async (kind, all, query) => {
      const contents = all.map(([rows, last, cut]) => {
        const lines = writeLines(kind, rows, last);
        return cut === undefined ? lines : gzipSync(lines).subarray(0, -cut || undefined);
      });
      const files = toFiles(kind, [writeLines(kind, ROWS), ...contents]);
      assert.deepEqual(await countCities(files, true, query), await countCities(files, false, query));
    });
    await fc.assert(property, { numRuns: 80 });
  });
});
