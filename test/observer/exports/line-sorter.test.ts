import assert from "node:assert/strict";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { LineSorter } from "../../../src/observer/exports/line-sorter";
import { compareKeys, type SortKey, sortKeys } from "../../../src/tables/sort-key";

const toKey = sortKeys({ format: ["parquet"], columns: [] }, 0);
const values = fc.constantFrom(
  null,
  1,
  2,
  2n ** 60n,
  2n ** 60n + 1n,
  -Infinity,
  Infinity,
  Number.NaN,
  "a",
  "😀",
  "\uffff",
);
const rows = fc.array(fc.tuple(values, fc.constantFrom(1, 1, 40_000)), { maxLength: 30, size: "max" });

describe("sorting the lines of an export", () => {
  const folder = mkdtempSync(join(tmpdir(), "cluster-observer-sort-"));
  after(() => rmSync(folder, { recursive: true, force: true }));

  it("gives the order of a stable sort in memory, and removes its file", async () => {
    const files = new Set<number>();
    await fc.assert(
      fc.property(rows, fc.boolean(), fc.constantFrom(1, 150_000, 1e9), async (all, descending, runSize) => {
        const lines = all.map(([value, length], at) => ({ key: toKey(value), text: `${at}é${"x".repeat(length)}\n` }));
        const sorter = new LineSorter<SortKey>(
          (one, other) => compareKeys(one, other, descending),
          join(folder, "out"),
          new AbortController().signal,
          runSize,
        );
        for (const { key, text } of lines) await sorter.add(key, text);
        let written = "";
        for await (const part of sorter.read()) written += part;
        files.add(readdirSync(folder).length);
        await sorter.dispose();
        lines.sort((one, other) => compareKeys(one.key, other.key, descending));
        return written === lines.map(({ text }) => text).join("") && readdirSync(folder).length === 0;
      }),
      { numRuns: 40 },
    );
    assert.deepEqual(files, new Set([0, 1]));
  });
});
