// What Spark answers is compared in test/spark/. These tests need no server: they look at what would be sent.

import assert from "node:assert/strict";
import type { SparkRow, SparkSession } from "../../../src/core/contract/spark";
import { english, render, text } from "../../../src/core/text";
import type { Table, TableFiles } from "../../../src/decoders/table";
import { compareListing, orderFiles } from "../../../src/tables/spark/check-files";
import { column } from "../../../src/tables/spark/expressions";
import { type ListedTable, planLayout, planRead } from "../../../src/tables/spark/layout";
import { formatPySpark } from "../../../src/tables/spark/pyspark";
import type { SparkFilter } from "../../../src/tables/spark/question";
import { openSparkTable } from "../../../src/tables/spark/spark-table";
import { translateFilter } from "../../../src/tables/spark/translate-filter";
import { isCertain } from "../../../src/tables/spark/verdict";
import { NEVER } from "../../support/session";

const COLUMNS = {
  id: "int64",
  city: "string",
  total: "decimal(10, 2)",
  at: "timestamp[us, UTC]",
  "a`.b": "string",
  tags: "list<string>",
  clock: "time[us]",
};

function listTable({
  format = "parquet",
  paths = ["/t/a.parquet"],
  lake,
}: {
  format?: string;
  paths?: string[];
  lake?: TableFiles["lake"];
} = {}): ListedTable {
  const columns = Object.entries(COLUMNS).map(([name, type]) => ({ name, type }));
  const table: Table = {
    format: ["directory", format],
    columns,
    facts: [],
    rows: () => assert.fail("No row is read."),
  };
  const files = paths.map((path) => ({ path, size: 10, modified: 5, keys: new Map() }));
  return { table, path: "/t", files, isSelection: false, gaps: [], lake };
}

const where = (expression: string): SparkFilter => ({ conditions: [{ expression, timeZone: "Europe/Berlin" }] });

function translate(filter: SparkFilter) {
  const listed = listTable();
  return translateFilter(filter, listed.table, planLayout(listed, planRead(listed, ""), undefined));
}

const copyRows = (expression: string, listed = listTable()) =>
  formatPySpark({ filter: where(expression), offset: 0, limit: 1 }, listed, "hdfs://nn:8020");

describe("a condition for Spark", () => {
  it("needs no second attempt for words and numbers in their own types", () => {
    for (const expression of ["city = Oslo", "total > 300 and not id = 7", "tags = new or city is null"])
      assert.ok(isCertain(translate(where(expression)).combine()), expression);
  });

  it("leaves to our own filter what may be in another notation or encoding", async () => {
    for (const [expression, cell] of [
      ["city = 1000", "1e3"],
      ["city contains refund", "cmVmdW5k"],
    ] as const) {
      const { combine, leaves } = translate(where(expression));
      assert.equal(isCertain(combine()), false);
      assert.equal(await leaves[0]?.decide(cell), true);
    }
  });

  it("names a column that does not exist, and one that Spark reads differently", () => {
    assert.throws(() => translate(where("citty = Oslo")), /No column is named “citty”. Did you mean “city”/);
    assert.throws(() => translate(where("clock > 10:00")), /same answer for “clock”/);
  });

  it("says if no value of the type can match", () => {
    assert.match(render(translate(where("id = Oslo")).hint ?? text(""), english()), /“id”.*int64/);
  });
});

describe("a query that is copied as PySpark", () => {
  it("is the program that a person would write", () => {
    const question = {
      filter: where("total > 300 and city = Oslo"),
      by: ["city"],
      measure: "total",
      minCount: 2,
      limit: 1,
    };
    const lines = formatPySpark(question, listTable(), "hdfs://nn:8020")
      .split("\n")
      .map((line) => line.trim());
    assert.deepEqual(lines.slice(lines.indexOf('.load("hdfs://nn:8020/t")') + 1, -3), [
      '.where((F.col("total") > F.lit("300").cast("decimal(10,2)")) & (F.col("city") == "Oslo"))',
      '.groupBy(F.col("city"))',
      '.agg(F.count(F.lit(1)).alias("count"), F.sum(F.col("total")).alias("sum"), F.min(F.col("total")).alias("min"), F.max(F.col("total")).alias("max"), F.avg(F.col("total")).alias("mean"))',
      '.where(F.col("count") >= 2)',
      '.orderBy(F.col("count").desc_nulls_last())',
    ]);
  });

  it("keeps values, names and paths as text", () => {
    const program = copyRows('"a`.b" = "x\\")\u202e; import os #"', { ...listTable(), path: "/t[1]*" });
    assert.ok(program.includes('F.col("`a``.b`") == '), program);
    assert.ok(program.includes(String.raw`"x\")\u202e; import os #"`), program);
    assert.ok(program.includes(String.raw`.load("hdfs://nn:8020/t\\[1\\]\\*")`), program);
  });

  it("writes a time with its zone", () => {
    assert.ok(copyRows("at >= 2026-07-01").includes('F.lit("2026-06-30T22:00:00Z").cast("timestamp")'));
  });

  it("warns if our own filter may find more", () => {
    assert.deepEqual(
      ["city = Oslo", "city contains refund"].map((expression) => copyRows(expression).includes("\n# ")),
      [false, true],
    );
  });
});

describe("Spark's reader of a table", () => {
  it("is that of Delta Lake or Iceberg, at the commit that we have opened", () => {
    const delta = planRead(listTable({ lake: { format: "Delta Lake", root: "/t", version: 7 } }), "");
    assert.deepEqual([delta.format, delta.paths, delta.options], ["delta", ["/t"], { versionAsOf: "7" }]);
    const iceberg = planRead(
      listTable({ lake: { format: "Iceberg", root: "/t", metadataFile: "v3.metadata.json" } }),
      "",
    );
    assert.deepEqual([iceberg.format, iceberg.paths], ["iceberg", ["/t/metadata/v3.metadata.json"]]);
  });

  it("never takes a part of such a table for plain files", () => {
    assert.throws(
      () => planRead(listTable({ lake: { format: "Delta Lake", root: "" } }), ""),
      /Use the whole table at \//,
    );
  });

  it("does not exist for Avro", () => {
    assert.throws(() => planRead(listTable({ format: "avro" }), ""), { code: "unsupported" });
  });
});

describe("the files that Spark sees", () => {
  const row = (path: string, size = 10n, modified = 5_000n): SparkRow => ({
    path: `hdfs://nn:8020${path}`,
    size,
    modified,
  });
  const listed = listTable({ paths: ["/t/a b/1", "/t/a b-c"] });
  const [first, second] = [row("/t/a%20b/1"), row("/t/a%20b-c")];
  const compare = (...rows: SparkRow[]) => render(compareListing(listed, rows) ?? text("same"), english());

  it("must have our names, sizes and times, apart from empty files", () => {
    assert.equal(compare(second, first, row("/t/empty", 0n)), "same");
    assert.equal(compare(first), "Spark does not read /t/a b-c.");
    assert.equal(compare(first, second, row("/t/c")), "Spark also reads /t/c.");
    assert.match(compare(first, row("/t/a%20b-c", 11n)), /has 11 bytes instead of 10/);
    assert.match(compare(first, row("/t/a%20b-c", 10n, 6_000n)), /changed at another time/);
  });

  it("are ordered by their URLs only if that is our order", () => {
    const url = column("url");
    assert.notEqual(orderFiles(url, listed, [first, second]), url);
    assert.equal(orderFiles(url, listTable({ paths: ["/t/a", "/t/b"] }), [row("/t/b"), row("/t/a")]), url);
  });

  it("are looked for under the cluster's name too, before the table is refused", async () => {
    const asked: string[] = [];
    const session = {
      name: text("Spark"),
      version: "4.2.0",
      readSchema: async () => [],
      run: async (plan) =>
        asked.push(...("input" in plan && plan.input.kind === "read" ? plan.input.paths : [])) ? [first] : [],
    } as Pick<SparkSession, "name" | "version" | "readSchema" | "run"> as SparkSession;
    const job = {
      session,
      listed,
      lateNames: [],
      signal: NEVER,
      openFile: () => assert.fail(),
      readFileSystem: async () => "hdfs://nn",
    };
    await assert.rejects(
      openSparkTable(job),
      /Spark does not see the same files at hdfs:\/\/nn\/t\. Spark does not read/,
    );
    assert.deepEqual(asked, ["/t", "hdfs://nn/t"]);
  });
});
