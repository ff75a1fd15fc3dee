// @needs hdfs java:older python

import assert from "node:assert/strict";
import { LIBS } from "../../dev/servers/folders";
import { fetchLibrary } from "../../dev/servers/maven";
import { python } from "../../dev/servers/python";
import { servers } from "../../dev/servers/shared";
import { findOlderJava } from "../../scripts/programs.mjs";
import { hasCode } from "../../src/core/failure";
import type { Observer } from "../../src/observer/observer";
import type { SparkQuestion } from "../../src/tables/spark/question";
import { Random } from "../support/random";
import { Files } from "../systems/hdfs/files";
import { askHere, askSpark, openPlace } from "./engines";
import {
  keepSparkSession,
  type OwnSpark,
  observeLake,
  runPySpark,
  startOwnSpark,
  toAddress,
  writeRandomTables,
} from "./own-spark";
import { createQuestion } from "./random-questions";

const TOP = "spark-3";
const PYSPARK_3 = { folder: "python-spark-3.5.7", packages: ["pyspark==3.5.7"] };
const PLUGINS = {
  name: "spark-3.5.7-plugins",
  bare: true,
  artifacts: [
    "org.apache.spark:spark-connect_2.12:3.5.7",
    "io.delta:delta-spark_2.12:3.3.2",
    "io.delta:delta-storage:3.3.2",
    "org.apache.iceberg:iceberg-spark-runtime-3.5_2.12:1.9.2",
  ],
} as const;

/** Both tables keep the files of their deleted rows, which a reader of plain files would count. */
const WRITE_LAKES = `
import sys
from pyspark.sql import SparkSession
spark = SparkSession.builder.remote(sys.argv[1]).getOrCreate()
rows = spark.range(20).selectExpr("id", "concat('c', id % 3) AS city", "timestamp_seconds(1774742400 + id * 3600) AS at")
for first in [0, 5]:
    kept = rows.where(rows.id >= first)
    kept.write.format("delta").mode("overwrite").partitionBy("city").save(f"{sys.argv[2]}/delta")
    kept.writeTo("lake.iceberg").using("iceberg").partitionedBy("city").createOrReplace()`;

describe("Spark 3.5 with Delta Lake and Iceberg", () => {
  const { hdfs } = servers();
  let spark: OwnSpark;
  let observer: Observer;
  const open = (...path: string[]) => openPlace(observer, toAddress(TOP, ...path));

  before(async () => {
    const [plugins] = await Promise.all([fetchLibrary(LIBS, PLUGINS), python(PYSPARK_3)]);
    const settings = {
      "spark.sql.extensions": "io.delta.sql.DeltaSparkSessionExtension",
      "spark.sql.catalog.spark_catalog": "org.apache.spark.sql.delta.catalog.DeltaCatalog",
      "spark.databricks.delta.snapshotPartitions": "2",
      "spark.sql.catalog.lake": "org.apache.iceberg.spark.SparkCatalog",
      "spark.sql.catalog.lake.type": "hadoop",
      "spark.sql.catalog.lake.warehouse": `${hdfs.fs}/${TOP}`,
    };
    spark = await startOwnSpark({
      packages: PYSPARK_3,
      java: findOlderJava(),
      zone: "Asia/Kolkata",
      jars: [`${plugins}/*`],
      settings,
    });
    await writeRandomTables(hdfs, spark.url, TOP, 3);
    await runPySpark(["-c", WRITE_LAKES, spark.url, `${hdfs.fs}/${TOP}`]);
    observer = keepSparkSession(observeLake(hdfs, { spark: spark.url }));
  });

  after(async () => {
    await observer?.dispose();
    await spark?.stop();
    await new Files(hdfs).remove(TOP);
  });

  for (const [index, name] of ["arrow", "spark-orc", "cells"].entries())
    it(`has our own answers for the table ${name}`, async () => {
      const { table } = await openPlace(observer, toAddress(TOP, name), true);
      const random = new Random(index);
      let answered = 0;
      for (let asked = 0; asked < 12; asked++) {
        const question = createQuestion(
          random,
          table.columns.map((column) => column.name),
        );
        const theirs = await askSpark(await open(name), question).catch((error: unknown) =>
          assert.ok(hasCode(error, "unsupported"), `${error}`),
        );
        if (theirs) assert.deepEqual(theirs, await askHere(table, question), JSON.stringify(question));
        if (theirs) answered++;
      }
      assert.ok(answered >= 8, `only ${answered} questions were answered`);
    });

  const ALL: SparkQuestion = { filter: { conditions: [] }, by: [], minCount: 0, limit: 10 };

  it("refuses JSON lines, which need Spark 4", async () => {
    await assert.rejects(askSpark(await open("lines"), ALL), /JSON lines need Spark 4/);
  });

  for (const name of ["delta", "iceberg"])
    it(`reads the current rows of ${name}, and refuses a part of it`, async () => {
      const place = await open(name);
      assert.deepEqual((await askSpark(place, ALL)).totals, [15, 1, 1]);
      const filter = { conditions: [{ expression: "at >= 2026-03-29T10:00:00Z and city != c1" }] };
      for (const question of [
        { filter, by: ["city"], measure: "id", minCount: 0, limit: 10 },
        { filter, offset: 0, limit: 20 },
      ])
        assert.deepEqual(await askSpark(place, question), await askHere(place.table, question));
      await assert.rejects(
        askSpark(await open(name, ...(name === "delta" ? [] : ["data"]), "city=c1"), ALL),
        /Use the whole table/,
      );
    });
});
