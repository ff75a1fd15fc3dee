// @needs own:redis @gate

import assert from "node:assert/strict";
import { redisCli } from "../../dev/servers/redis";
import { callTool } from "../../src/agents/call-tool";
import type { ApiJobs, ApiLag } from "../../src/api";
import { createPlainObserver } from "../../src/observer/plain-host";
import { fillBullQueue } from "../support/bull-queue";
import { type OwnServer, ownServer } from "../systems/redis/own-server";
import { runMain } from "./run-main";

const CANARY = "zq7k-canary";
const ID = "0/bullmq/bull:/invoices";

describe("job queues for programs and agents", () => {
  let server: OwnServer;
  let counts: Record<string, number>;

  before(async () => {
    server = await ownServer();
    const failed = [{ note: "visible", password: CANARY, customer: { email: CANARY } }];
    const charge = (data: object) => assert.fail(`declined ${JSON.stringify(data)}`);
    counts = await fillBullQueue(server.port, { failed, waiting: 7, charge });
    await fillBullQueue(server.port, { db: 2 });
    await redisCli(server, ["XGROUP", "CREATE", "events", "audit", "$", "MKSTREAM"]);
  });

  after(() => server.stop());

  const run = (command: string, path: string, ...flags: string[]) =>
    runMain([command, `redis://127.0.0.1:${server.port}${path}`, ...flags]);
  const lag = async (path: string, ...flags: string[]): Promise<ApiLag> =>
    JSON.parse((await run("lag", path, "--json", ...flags)).stdout);

  it("are listed apart from the groups, with the library's own counts", async () => {
    const {
      groups,
      jobQueues: [queue],
      complete,
    } = await lag("");
    assert.deepEqual([groups.map(({ group }) => group), complete], [["0/events/audit"], true]);
    assert.deepEqual(
      [queue?.group, queue?.verdict.state, queue?.lag, queue?.failed, queue?.delayed, queue?.workers],
      ["invoices", "STOPPED", `${counts.waiting}`, counts.failed, counts.delayed, 0],
    );
    assert.match((await run("lag", "")).stdout, /invoices\s+STOPPED\s+7\s+BullMQ/);
    assert.match((await run("lag", "", "--jsonl")).stdout, /invoices/);
  });

  it("are found by one call among more keys than a refresh scans", async () => {
    await redisCli(server, ["-n", "1", "EVAL", "for n = 1, 210000 do redis.call('SET', n, '') end", "0"]);
    try {
      const { jobQueues, unchecked } = await lag("/2", "--groups", "invoices");
      assert.deepEqual([jobQueues.length, unchecked], [1, []]);
      assert.match((await run("jobs", "/2")).stdout, /remind/);
    } finally {
      await redisCli(server, ["-n", "1", "FLUSHDB"]);
    }
  });

  it("are selected by database, prefix, key, name and ID", async () => {
    for (const [databases, path, ...flags] of [
      ["2", "/2"],
      ["0", "/0/bull:invoices:/"],
      ["2", "/2/bull:invoices:wait"],
      ["0", "/0/bull:invoices:failed"],
      ["", "/0/events"],
      ["0,2", "", "--groups", "invoices"],
      ["0", "", "--groups", ID],
    ] as const) {
      const { jobQueues, complete } = await lag(path, ...flags);
      assert.deepEqual([jobQueues.map(({ database }) => database).join(), complete], [databases, true], path);
    }
  });

  it("fail a check, unless they are ignored", async () => {
    const check = async (...flags: string[]) => (await run("lag", "", "--check", ...flags)).code;
    assert.deepEqual([await check(), await check("--strict")], [4, 4]);
    for (const subject of ["invoices", ID]) assert.equal(await check("--ignore", `lag-stopped:${subject}`), 0);
  });

  it("make the result partial if they cannot be read", async () => {
    await redisCli(server, ["ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@all", "-llen"]);
    const check = ["lag", `redis://reader:secret@127.0.0.1:${server.port}`, "--check"];
    const { code, stdout } = await runMain([...check, "--json"]);
    assert.deepEqual([code, JSON.parse(stdout).complete], [3, false]);
  });

  it("have their jobs listed in pages, failed ones first", async () => {
    const page = async (...flags: string[]): Promise<ApiJobs<string>> =>
      JSON.parse((await run("jobs", "/0", "--json", ...flags)).stdout);
    const {
      jobs: [failed, next],
      cursor = "",
    } = await page("--limit", "2");
    assert.deepEqual(
      [failed?.state, failed?.task, failed?.attempts, next?.arguments],
      ["failed", "charge", 1, { order: 0 }],
    );
    assert.match(failed?.traceback ?? "", /declined.*job-queues\.servers\.ts/s);
    assert.deepEqual(
      (await page("--cursor", cursor)).jobs.map(({ id }) => id),
      [..."3456789"],
    );
    assert.match((await run("jobs", "", "--queue", "invoices")).stderr, /Several.*2\/bullmq/s);
    assert.match((await run("jobs", "/0", "--queue", "typo")).stderr, /not found.*invoices/s);
    assert.equal((await run("jobs", "/0", "--cursor", "typo")).code, 2);
  });

  it("get a hint, and no error, if an ID names none", async () => {
    const { code, stderr } = await run("jobs", "/0", "--queue", `${ID}-typo`);
    assert.equal(code, 0);
    assert.match(stderr.replace(/\s+/g, " "), /invoices-typo was not found.*queues: invoices\./);
    await redisCli(server, ["-n", "7", "HSET", "bull:idle:meta", "version", "bullmq:6.7.0"]);
    const idle = await run("jobs", "/7", "--queue", "7/bullmq/bull:/idle", "--json");
    await redisCli(server, ["-n", "7", "FLUSHDB"]);
    assert.deepEqual([idle.code, JSON.parse(idle.stdout).hint], [0, undefined]);
  });

  it("do not have their log of events printed beside a failure", async () => {
    const program = `const { Queue, Worker } = require("bullmq");
      const settings = { connection: { host: "127.0.0.1", port: ${server.port}, db: 5 } };
      const job = { name: "charge", opts: { removeOnComplete: true, removeOnFail: true } };
      new Queue("mail", settings).addBulk(Array(100).fill(job));
      new Worker("mail", async ({ id }) => { if (id === "100") throw new Error("declined"); }, settings)
        .on("failed", () => process.exit());`;
    const { stdout } = await run("changes", "/5", "--allow-trace", "--", process.execPath, "-e", program);
    await redisCli(server, ["-n", "5", "FLUSHDB"]);
    assert.match(stdout, /failed-job.*declined.*bull:mail:events.*--json has the value/s);
    assert.ok(stdout.length < 2_000, stdout);
  });

  it("are masked for agents in arguments, errors and tracebacks", async () => {
    for (const mask of [["customer.email"], ["data.customer"], ["data", "failedReason"], ["invoices"]]) {
      const connections = [{ system: "redis", url: server.url }];
      const observer = createPlainObserver({
        profiles: [{ name: "shop", agents: { mask }, connections }],
        environment: {},
      });
      const ask = async (tool: string) =>
        (await callTool(observer, tool, { address: "cluster://shop/redis/0" }, new AbortController().signal)).text;
      const answers = (await Promise.all([ask("lag"), ask("jobs")]).finally(() => observer.dispose())).join("\n");
      assert.match(answers, /^jobQueue \{"group":"invoices".*^job \{.*"state":"failed"/ms);
      assert.ok(!answers.includes(CANARY), answers);
      assert.equal(answers.includes("visible"), mask.join().includes("customer"), answers);
    }
  });
});
