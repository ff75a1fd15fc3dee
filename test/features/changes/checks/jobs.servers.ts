// @needs own:redis @gate

import assert from "node:assert/strict";
import { type JobsOptions, Queue, Worker } from "bullmq";
import type { Redis } from "ioredis";
import { callTool } from "../../../../src/agents/call-tool";
import type { ApiChanges } from "../../../../src/api";
import { createApi } from "../../../../src/observer/create-api";
import type { Observer } from "../../../../src/observer/observer";
import { createPlainObserver, TEXT_ADDRESSES } from "../../../../src/observer/plain-host";
import { listScenarios, PROGRAMS } from "../../../core/frameworks/job-queues/programs";
import { loadRecording, replayScenario } from "../../../core/frameworks/job-queues/replay";
import type { ScenarioName } from "../../../core/frameworks/job-queues/scenarios";
import { listFindings } from "../../../support/change-lines";
import { eventually } from "../../../support/eventually";
import { NEVER } from "../../../support/session";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";

const WARNINGS: Partial<Record<ScenarioName, string>> = {
  failed: "failed-job invoices",
  retrying: "failed-job invoices",
  "wrong-queue": "unserved-queue reports",
  killed: "abandoned-job invoices",
};
/** What a library does not record. */
const WITHOUT_SIGN = ["dramatiq wrong-queue"];
const WITHOUT_ERROR = ["dramatiq failed", "rq retrying", "arq retrying"];

const listLines = ({ jobQueues }: ApiChanges<string>) => jobQueues.map(({ text }) => text);
const listStatuses = ({ previous }: ApiChanges<string>) => previous.map(({ status }) => status);

describe("the jobs of a run", () => {
  let server: OwnServer;
  let redis: Redis;
  let observer: Observer;
  const api = () => createApi(observer, TEXT_ADDRESSES);
  const mark = async (profile = "shop") => (await api().mark(`cluster://${profile}`)).id;
  const ask = async (input: object) => (await callTool(observer, "changes", input, NEVER)).text;
  /** Whether workers are alive is judged by their connections. */
  const waitForClients = (count: number) =>
    eventually(async () =>
      assert.equal(String(await redis.client("LIST")).match(/ name=(?!cluster-observer).* db=0 /g)?.length ?? 0, count),
    );

  before(async () => {
    server = await ownServer();
    redis = writer(server, 9);
  });
  beforeEach(async () => {
    await redis.flushall();
    const connections = [{ system: "redis", url: server.url, allowTrace: true }];
    const profiles = [
      { name: "shop", agents: { mask: ["salary"] }, connections },
      { name: "strict", agents: { mask: ["failedReason", "stacktrace"] }, connections },
    ];
    observer = createPlainObserver({ profiles, timeoutMs: 300_000 });
  });
  afterEach(() => observer.dispose());
  after(async () => {
    redis.disconnect();
    await server.stop();
  });

  for (const library of Object.keys(PROGRAMS))
    for (const scenario of listScenarios(library)) {
      const title = `${library} ${scenario}`;
      const expected = WITHOUT_SIGN.includes(title) ? undefined : WARNINGS[scenario];
      it(`${title}: ${expected ?? "silent"}`, async () => {
        const id = await mark();
        const replay = await replayScenario(server.port, library, scenario);
        try {
          await waitForClients(loadRecording(library, scenario).clients.length);
          const result = await api().changes(id, { ended: true });
          assert.deepEqual([listFindings(result), result.unchecked], [expected ? [expected] : [], []]);
          assert.deepEqual(
            result.groups.flatMap(({ unusual = [] }) => unusual),
            [],
          );
          if (scenario === "prefix") assert.match(listLines(result).join(), /invoices: 1 delayed, 2 waiting$/);
          if (!expected) return;
          const hasError = expected.startsWith("failed") && !WITHOUT_ERROR.includes(title);
          assert.match(result.findings[0]?.text ?? "", hasError ? /charge.*card declined/i : /charge/i);
          // Binary messages cannot be masked.
          if (library !== "asynq") assert.doesNotMatch(await ask({ id }), /^finding .*withheld/m);
          const idle = await api().changes(await mark());
          assert.deepEqual([idle.findings, listStatuses(idle)], [[], ["stillThere"]]);
          await redis.flushall();
          assert.deepEqual(listStatuses(await api().changes(await mark())), ["gone"]);
        } finally {
          replay.close();
        }
      });
    }

  /** Runs one real job for each entry, which fails with that error unless it is empty. */
  async function work(errors: readonly string[], options?: JobsOptions, maxLen?: number): Promise<void> {
    const settings = { connection: { host: "127.0.0.1", port: server.port }, prefix: "shop" };
    const queue = new Queue("invoices", { ...settings, streams: maxLen ? { events: { maxLen } } : undefined });
    await queue.addBulk(errors.map((_, at) => ({ name: "charge", data: at, opts: options })));
    let begun = 0;
    const worker = new Worker(
      "invoices",
      async ({ data }) => {
        begun++;
        if (errors[data]) throw new Error(errors[data]);
      },
      settings,
    );
    await eventually("all jobs", () => begun === errors.length).finally(() =>
      Promise.all([worker.close(), queue.close()]),
    );
  }

  for (const isRemoved of [false, true])
    it(`counts only its own ${isRemoved ? "removed" : "kept"} jobs on a used server`, async () => {
      const run = async (...errors: string[]) => {
        const id = await mark();
        await work(errors, { removeOnComplete: isRemoved, removeOnFail: isRemoved });
        const result = await api().changes(id);
        return [...listLines(result), ...listFindings(result), ...listStatuses(result)];
      };
      assert.deepEqual(await run("", "", "", "card declined", "", "", ""), [
        "invoices: 6 finished, 1 failed",
        "failed-job invoices",
      ]);
      assert.deepEqual(await run("", ""), ["invoices: 2 finished", "gone"]);
    });

  const REMOVED = { removeOnComplete: true, removeOnFail: true };
  /** The fourth job fails. BullMQ writes about four events for each. */
  const failFourth = (jobs: number) => Array.from({ length: jobs }, (_, at) => (at === 3 ? "card declined" : ""));

  it("reads the events of removed jobs back to the mark, and again for an earlier finding", async () => {
    const id = await mark();
    await work(failFourth(1_100), REMOVED);
    const result = await api().changes(id);
    assert.deepEqual(
      [listLines(result), listFindings(result), result.unchecked],
      [["invoices: 1,099 finished, 1 failed"], ["failed-job invoices"], []],
    );
    assert.deepEqual(listStatuses(await api().changes(await mark())), ["stillThere"]);
  });

  it("calls a failed job gone after a clean-up, although its event remains", async () => {
    const id = await mark();
    await work(["card declined"]);
    assert.deepEqual(listFindings(await api().changes(id)), ["failed-job invoices"]);
    const queue = new Queue("invoices", { connection: { host: "127.0.0.1", port: server.port }, prefix: "shop" });
    await queue.remove("1").finally(() => queue.close());
    assert.deepEqual(listStatuses(await api().changes(await mark())), ["gone"]);
  });

  it("has a gap if the events were trimmed, which keeps an earlier finding open", async () => {
    const run = async (jobs: number, options: JobsOptions) => {
      const id = await mark();
      await work(failFourth(jobs), options, 100);
      return api().changes(id);
    };
    assert.deepEqual((await run(5, REMOVED)).unchecked, []);
    const trimmed = await run(150, REMOVED);
    assert.deepEqual([listFindings(trimmed), listStatuses(trimmed)], [[], ["unknown"]]);
    assert.match(trimmed.unchecked.join(), /^Failed jobs may be missing: the queue removes them/);
    // A queue that keeps its failed jobs needs no events.
    const kept = await run(150, { removeOnComplete: true });
    assert.deepEqual([listFindings(kept), kept.unchecked], [["failed-job invoices"], []]);
  });

  it("reads Celery's compressed results, and has a gap for those that it cannot read", async () => {
    const id = await mark();
    await replayScenario(server.port, "celery", "compressed");
    assert.match((await api().changes(id)).findings[0]?.text ?? "", /charge.*card declined/);
    const next = await mark();
    const client = writer(server);
    try {
      for (const key of await client.keys("celery-task-meta-*"))
        await client.set(key, "\0celery-compressed\0application/x-brotli\0\x0b");
    } finally {
      client.disconnect();
    }
    const result = await api().changes(next);
    assert.match(result.unchecked.join(), /some results are in a format that cannot be read/);
    assert.deepEqual([listStatuses(result), result.checked.includes("failed-job")], [["unknown"], false]);
    assert.deepEqual(listStatuses(await api().changes(await mark())), ["unknown"]);
  });

  it("does not claim to have checked failures that Celery does not store in Redis", async () => {
    for (const [library, isChecked] of [
      ["celery", false],
      ["rq", true],
    ] as const) {
      const id = await mark();
      await replayScenario(server.port, library, "waiting");
      assert.equal((await api().changes(id)).checked.includes("failed-job"), isChecked, library);
    }
  });

  it("names a library that it does not read, and does not claim to have checked its locks", async () => {
    const id = await mark();
    // As Huey 3.5.6 writes them, without the pickles.
    await redis.lpush("huey.redis.shop", "job");
    assert.ok((await api().changes(id)).checked.includes("lock-left"));
    await redis.hset("huey.results.shop", "shop.lock.report", "1");
    const result = await api().changes(id);
    assert.deepEqual(
      [listLines(result), result.changes.map(({ jobQueue }) => jobQueue)],
      [["Huey: jobs not checked, since this library is not supported"], [undefined, undefined]],
    );
    assert.deepEqual(
      result.checked.filter((rule) => rule === "lock-left" || rule === "failed-job"),
      [],
    );
  });

  it("reports a retry that is overdue as a failure", async () => {
    const id = await mark();
    await replayScenario(server.port, "rq", "retrying");
    const client = writer(server);
    const [job = ""] = await client.zrange("rq:scheduled:invoices", "0", "0");
    await client.zadd("rq:scheduled:invoices", 1, job).finally(() => client.disconnect());
    assert.deepEqual(listFindings(await api().changes(id)), ["failed-job invoices"]);
  });

  it("folds the keys for agents, and quotes only errors without a masked part", async () => {
    const [id, strict] = [await mark(), await mark("strict")];
    await work(["", "card declined", 'rejected {"salary":"canary-1"}']);
    const [folded, listed] = [await ask({ id }), await ask({ id, within: "cluster://shop/redis/0" })];
    assert.match(folded, /^finding .*Task: charge\. Error: card declined/m);
    assert.match(folded, /^jobs .*invoices: 1 finished, 2 failed/m);
    assert.deepEqual(
      [folded, listed].map((report) => report.includes("invoices:meta")),
      [false, true],
    );
    assert.doesNotMatch(folded + listed, /canary/);
    assert.doesNotMatch(await ask({ id: strict }), /declined|canary/);
  });
});
