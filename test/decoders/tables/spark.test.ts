import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { warningLines } from "../../../src/core/coverage";
import { english, render } from "../../../src/core/text";
import { DecodeError } from "../../../src/decoders/budget";
import { openTable } from "../../../src/decoders/open-table";
import { bytesSource } from "../../../src/decoders/table";
import { openDirectory } from "../../../src/decoders/tables/directory";
import { spoiled } from "../spoiled";
import { written } from "./files";
import { filesOf, scan } from "./memory-files";

const { signal } = new AbortController();

/** See vectors/spark.py. */
const file = (name: string) => readFileSync(join(__dirname, "../vectors/spark", name));
const read = async (bytes: Uint8Array, columns?: readonly number[]) =>
  (await openTable(bytesSource(bytes), "", signal)).rows(0, 100, signal, columns);

describe("files that Spark writes", () => {
  const days = ["0001-01-01", "1000-03-01", "1582-10-04", "1582-10-15", "1850-06-01", "2026-03-04"];

  for (const name of ["dates.orc", "dates.parquet", "legacy.parquet", "legacy-int96.parquet"])
    it(`show the dates and times that were written: ${name}`, async () => {
      // In the writer's zone that evening is on 5 October, which the old calendar lacks: Spark stores the next valid day.
      const dayOfTime = (day: string) => (name.startsWith("legacy") && day === "1582-10-04" ? "1582-10-14" : day);
      // ORC was given 20:30 in Shanghai, which was 8:05:43 ahead of UTC until 1901.
      const clock = (day: string) => (name !== "dates.orc" ? "20:30:00" : day < "1901" ? "12:24:17" : "12:30:00");
      const expected = days.map((day) => [day, [day], `${dayOfTime(day)}T${clock(day)}Z`]);
      assert.deepEqual((await read(file(name))).rows, expected);
    });

  it("show an instant in one form, whether a file of a directory has it as INT96 or in UTC", async () => {
    const [utc, int96] = [file("legacy.parquet"), file("legacy-int96.parquet")];
    for (const [a, b] of [
      [utc, int96],
      [int96, utc],
    ] as const) {
      const { rows } = await scan(await openDirectory(filesOf({ a, b }), "/data", signal));
      assert.deepEqual([rows[5]?.[2], rows[11]?.[2]], Array(2).fill("2026-03-04T20:30:00Z"));
    }
  });

  for (const name of ["variant.parquet", "variant-shredded.parquet"]) {
    it(`show a VARIANT as its value: ${name}`, async () => {
      assert.deepEqual(written(await read(file(name))), [
        '[{"id":9007199254740993,"tags":["a",null,1.25]}]',
        '[{"id":"x","note":null,"tags":[]}]',
        '[{"more":{"ok":true}}]',
        '["上海"]',
        "[null]",
      ]);
    });

    it(`fail only with a decoding error if damaged: ${name}`, async () => {
      for (const bytes of spoiled(file(name), 40))
        await read(bytes).catch((error) => assert.ok(error instanceof DecodeError, String(error)));
    });
  }

  it("warn of an encrypted ORC column, if it is read", async () => {
    const warnings = async (columns?: readonly number[]) =>
      warningLines((await read(file("encrypted.orc"), columns)).coverage).map((line) => render(line, english()));
    assert.match((await warnings()).join(), /^Column “salary” is encrypted/);
    assert.deepEqual(await warnings([0]), []);
  });
});
