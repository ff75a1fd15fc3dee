// @needs hdfs java python openssl

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createServer } from "node:tls";
import { Authority } from "../../dev/servers/certificates";
import { daemonsIn, freePort } from "../../dev/servers/process";
import { servers } from "../../dev/servers/shared";
import { createApi } from "../../src/observer/create-api";
import type { Observer } from "../../src/observer/observer";
import { runOperation } from "../../src/observer/operations/run";
import { TEXT_ADDRESSES } from "../../src/observer/plain-host";
import { runMain } from "../cli/run-main";
import { eventually } from "../support/eventually";
import { Files } from "../systems/hdfs/files";
import { type OwnSpark, observeLake, runPySpark, startOwnSpark, TWO_EXECUTORS, toLink } from "./own-spark";

const TOP = "spark-jobs";
const TOKEN = "k7Qx-spark-token";
const ROWS = 12_000_000;
/** Each of the IDs 0 to 6 occurs twice. */
const WRITE_LARGE_TABLE = `
import sys
from pyspark.sql import SparkSession, functions as F
rows = SparkSession.builder.remote(sys.argv[1]).getOrCreate().range(0, ${ROWS}, 1, 24)
rows.select((F.col("id") % ${ROWS - 7}).alias("id")).write.parquet(sys.argv[2])`;
const WRITE_WIDENED = `
import sys
from pyspark.sql import SparkSession
rows = SparkSession.builder.remote(sys.argv[1]).getOrCreate().range(0, 3, 1, 1)
for kind in ["int", "bigint"]:
    rows.select(rows.id.cast(kind)).write.mode("append").parquet(sys.argv[2])`;
const DUPLICATES = { by: ["id"], minCount: 2, engine: "spark" } as const;
const ON_SPARK = { engine: "spark" } as const;

describe("a job on Spark", () => {
  const { hdfs } = servers();
  const files = new Files(hdfs);
  const write = (path: string, content: string) => files.write([TOP, ...path.split("/")], Buffer.from(content));
  const observers: Observer[] = [];
  let spark: OwnSpark;
  let uiPort: number;

  const observe = (fields: object = {}, token = TOKEN) => {
    observers.push(observeLake(hdfs, { spark: spark.url, sparkToken: "${env:TOKEN}", ...fields }, { TOKEN: token }));
    return observers.at(-1) as Observer;
  };
  const openApi = (...options: Parameters<typeof observe>) => createApi(observe(...options), TEXT_ADDRESSES);
  /** The jobs as Spark's own REST API lists them, the newest first. */
  async function listJobs(): Promise<
    { status: string; numTasks: number; numCompletedTasks: number; numFailedTasks: number }[]
  > {
    const get = async (path: string) => (await fetch(`http://127.0.0.1:${uiPort}/api/v1/applications${path}`)).json();
    const [{ id }] = (await get("")) as [{ id: string }];
    return get(`/${id}/jobs`) as ReturnType<typeof listJobs>;
  }
  const awaitScan = () =>
    eventually("a scan under way", async () =>
      (await listJobs()).some((job) => job.status === "RUNNING" && job.numTasks >= 12 && job.numCompletedTasks > 0),
    );

  before(async () => {
    uiPort = await freePort();
    const settings = {
      "spark.ui.enabled": "true",
      "spark.ui.port": `${uiPort}`,
      "spark.connect.authenticate.token": TOKEN,
      "spark.connect.progress.reportInterval": "200ms",
      "spark.sql.files.maxPartitionBytes": "4m",
      "spark.sql.execution.arrow.compression.codec": "zstd",
    };
    spark = await startOwnSpark({ ...TWO_EXECUTORS, settings });
    await write("orders/day=01/a.csv", "id,city,total\n1,Oslo,5.50\n2,Lyon,7.25\n");
    await write("orders/day=02/a.csv", "id,city,total\n3,Oslo,0.25\n");
    await files.set("SETOWNER", [TOP], { owner: "hadoop" });
    await runPySpark(["-c", WRITE_LARGE_TABLE, `${spark.url}/;token=${TOKEN}`, `${hdfs.fs}/${TOP}/large`]);
  });

  after(async () => {
    for (const observer of observers) await observer.dispose();
    await spark?.stop();
    await files.remove(TOP);
  });

  it("gives the usual JSON on the command line, with the server and token of SPARK_REMOTE", async () => {
    const address = `${hdfs.url.replace("http", "webhdfs")}/${TOP}/orders?user.name=hadoop`;
    const args = ["count", address, "--by", "city", "--measure", "total", "--timeout", "5m"];
    const environment = { SPARK_REMOTE: `${spark.url}/;token=${TOKEN}` };
    const { code, stdout } = await runMain([...args, "--json", "--engine", "spark"], { environment });
    const { groups, total, distinct, complete, engine } = JSON.parse(stdout);
    assert.deepEqual(groups, [
      { values: ["Oslo"], count: 2, sum: "5.75", min: "0.25", max: "5.50", mean: "2.875" },
      { values: ["Lyon"], count: 1, sum: "7.25", min: "7.25", max: "7.25", mean: "7.25" },
    ]);
    assert.deepEqual([code, total, distinct, complete, engine], [0, 3, 2, true, "spark"]);
    const printed = await runMain([...args, "--engine", "spark"], { environment });
    assert.match(printed.stderr, /Counted by Spark/);
    assert.match((await runMain([...args, "--engine", "spark"])).stderr, /Set SPARK_REMOTE/);
  });

  it("continues a search at its cursor", async () => {
    const api = openApi();
    const first = await api.search(toLink(TOP, "orders"), { ...ON_SPARK, limit: 2 });
    const second = await api.search(toLink(TOP, "orders"), { ...ON_SPARK, limit: 2, cursor: first.cursor });
    assert.deepEqual(
      [first, second].map(({ hits, complete }) => [hits.map(({ row }) => row?.cells.id), complete]),
      [
        [["1", "2"], false],
        [["3"], true],
      ],
    );
    assert.deepEqual(second.hits[0]?.row?.cells, { id: "3", city: "Oslo", total: "0.25", day: "02" });
  });

  it("reads only the files of a pattern, and starts no job if no partition can match", async () => {
    const api = openApi();
    assert.equal((await api.count(`${toLink(TOP, "orders")}/*02`, ON_SPARK)).total, 1);
    const { length } = await listJobs();
    assert.equal((await api.count(toLink(TOP, "orders"), { ...ON_SPARK, expression: "day = 9" })).total, 0);
    assert.equal((await listJobs()).length, length);
  });

  it("is never started for an agent, nor without the option", async () => {
    const observer = observe();
    const { length } = await listJobs();
    const agent = { ...TEXT_ADDRESSES, isAgent: true };
    for (const operation of ["count", "search"] as const) {
      await assert.rejects(runOperation(observer, agent, operation, toLink(TOP, "orders"), ON_SPARK), {
        code: "forbidden",
      });
      await runOperation(observer, TEXT_ADDRESSES, operation, toLink(TOP, "orders"), {});
    }
    assert.equal((await listJobs()).length, length);
  });

  it("reports lines that are no JSON, and refuses a CSV row with too few cells", async () => {
    const api = openApi();
    await write("cut.jsonl", '{"id":1}\n\n{"id":2}\n{"id":');
    const { total, complete, coverage } = await api.count(toLink(TOP, "cut.jsonl"), ON_SPARK);
    assert.deepEqual([total, complete, coverage.gaps.map(({ count }) => count)], [2, false, [1]]);
    await write("short.csv", "id,city,total\n1,Oslo,5\n2,Lyon,6\n3,Graz\n");
    await assert.rejects(
      api.count(toLink(TOP, "short.csv"), { ...ON_SPARK, by: ["city"] }),
      /The job on Spark at .* failed/,
    );
  });

  it("reads CSV files with the unnamed index of pandas", async () => {
    for (const name of ["a", "b"])
      await write(`indexed/${name}.csv`, ",zip,bal\n0,01234,1.5\n1,99999,2.0\n2,01234,3.0\n");
    const { groups } = await openApi().count(toLink(TOP, "indexed"), { ...ON_SPARK, by: ["zip"], measure: "1" });
    assert.deepEqual(
      groups.map(({ values, count, sum }) => [values[0], count, `${sum}`]),
      [
        ["01234", 4, "4"],
        ["99999", 2, "2"],
      ],
    );
  });

  it("names the cause if files differ in their header, or in the type of a column", async () => {
    await write("headers/a.csv", "id,city\n1,Oslo\n2,Lyon\n");
    await write("headers/b.csv", "city,id\nGraz,3\nOslo,4\n");
    await assert.rejects(openApi().count(toLink(TOP, "headers"), { ...ON_SPARK, by: ["city"] }), {
      code: "unsupported",
      message: /differ in their header.*headers\/b\.csv/,
    });
    await runPySpark(["-c", WRITE_WIDENED, `${spark.url}/;token=${TOKEN}`, `${hdfs.fs}/${TOP}/widened`]);
    await assert.rejects(openApi().count(toLink(TOP, "widened"), ON_SPARK), {
      code: "unsupported",
      message: /differ in the type of a column.*"INT"/,
    });
  });

  it("is refused if Spark sees other files at the path", async () => {
    // Spark's default file system is its own disk. Nothing tells it of the HDFS, whose name a gateway would hide.
    const path = join(tmpdir(), `${TOP}-${process.pid}`);
    const names = path.split("/").slice(1);
    mkdirSync(path);
    writeFileSync(join(path, "a.csv"), "id,city\n9,Graz\n");
    await files.write([...names, "a.csv"], Buffer.from("id,city\n1,Oslo\n"));
    try {
      const observer = observe();
      const hidden: Observer["spark"] = async (...request) => {
        const source = await observer.spark(...request);
        return source && { ...source, readFileSystem: async () => undefined };
      };
      const blind = createApi(Object.assign(Object.create(observer), { spark: hidden }), TEXT_ADDRESSES);
      await assert.rejects(blind.search(toLink(...names), ON_SPARK), {
        code: "changed",
        message: /does not see the same files.*a\.csv/,
      });
      const { hits } = await createApi(observer, TEXT_ADDRESSES).search(toLink(...names), ON_SPARK);
      assert.deepEqual(
        hits.map(({ row }) => row?.cells.city),
        ["Oslo"],
      );
    } finally {
      rmSync(path, { recursive: true });
      await files.remove(...names);
    }
  });

  it("says that Spark's user may not read the files", async () => {
    await write("private/a.csv", "id,city\n1,Oslo\n");
    await files.set("SETPERMISSION", [TOP, "private"], { permission: "700" });
    await assert.rejects(openApi({ user: "hdfs" }).count(toLink(TOP, "private"), ON_SPARK), {
      code: "denied",
      message: /user=hadoop/,
    });
  });

  it("names the token if it is wrong, and the port if that is not Spark's", async () => {
    await assert.rejects(openApi({}, "wrong").count(toLink(TOP, "orders"), ON_SPARK), {
      code: "authentication",
      message: /sparkToken/,
    });
    await assert.rejects(
      openApi({ spark: `sc://localhost:${uiPort}` }).count(toLink(TOP, "orders"), ON_SPARK),
      /port of Spark Connect/,
    );
  });

  it("goes through a gateway with TLS, whose certificate is checked", async () => {
    const authority = new Authority();
    authority.sign("localhost");
    const options = {
      key: authority.read("localhost.key"),
      cert: authority.read("localhost.crt"),
      ALPNProtocols: ["h2"],
    };
    const gateway = createServer(options, (client) => {
      if (client.alpnProtocol !== "h2") return void client.destroy();
      const server = connect(spark.port, "127.0.0.1");
      client
        .on("error", () => server.destroy())
        .pipe(server)
        .on("error", () => client.destroy())
        .pipe(client);
    });
    await once(gateway.listen(0, "127.0.0.1"), "listening");
    try {
      const url = `sc://localhost:${(gateway.address() as AddressInfo).port}/;use_ssl=true`;
      assert.equal(
        (await openApi({ spark: url, ca: authority.file("ca.crt") }).count(toLink(TOP, "orders"), ON_SPARK)).total,
        3,
      );
      await assert.rejects(openApi({ spark: url }).count(toLink(TOP, "orders"), ON_SPARK), { code: "tls" });
    } finally {
      gateway.close();
      authority.remove();
    }
  });

  it("reports its progress, and ends on the server when it is cancelled", async () => {
    const stop = new AbortController();
    const lines: string[] = [];
    const frontEnd = { ...TEXT_ADDRESSES, onProgress: (line: string) => lines.push(line) };
    const counting = runOperation(observe(), frontEnd, "count", toLink(TOP, "large"), {
      ...DUPLICATES,
      signal: stop.signal,
    });
    await awaitScan();
    await eventually("progress", () => lines.some((line) => /^Spark: \d+ of \d+ tasks done$/.test(line)));
    stop.abort();
    await assert.rejects(counting, { code: "cancelled" });
    const [last] = await eventually("the job's end", listJobs, (jobs) =>
      jobs.every(({ status }) => status !== "RUNNING"),
    );
    assert.equal(last?.status, "FAILED");
    assert.ok(last.numCompletedTasks < last.numTasks);
  });

  it("has the same answer if an executor is killed", async () => {
    const counting = openApi().count(toLink(TOP, "large"), DUPLICATES);
    await awaitScan();
    const children = execFileSync("pgrep", [
      "-P",
      `${daemonsIn(spark.dir)[0]?.pid}`,
      "-f",
      "CoarseGrainedExecutorBackend",
    ]);
    const executors = `${children}`.trim().split("\n");
    assert.equal(executors.length, 2);
    process.kill(Number(executors[0]), "SIGKILL");
    const { groups, total, distinct, complete } = await counting;
    assert.deepEqual(
      groups,
      [0, 1, 2, 3, 4, 5, 6].map((id) => ({ values: [id], count: 2 })),
    );
    assert.deepEqual([total, distinct, complete], [ROWS, ROWS - 7, true]);
    assert.ok((await listJobs()).some(({ numFailedTasks }) => numFailedTasks > 0));
  });

  it("fails if the server stops responding, although a job may be silent for long", async () => {
    const observer = observeLake(hdfs, { spark: spark.url, sparkToken: "${env:TOKEN}" }, { TOKEN });
    observers.push(observer);
    const counting = createApi(observer, TEXT_ADDRESSES).count(toLink(TOP, "large"), DUPLICATES);
    await awaitScan();
    const pid = daemonsIn(spark.dir)[0]?.pid as number;
    process.kill(pid, "SIGSTOP");
    await assert.rejects(counting, { code: "timeout" }).finally(() => process.kill(pid, "SIGCONT"));
  });
});
