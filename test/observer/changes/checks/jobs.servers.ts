// @needs own:redis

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
import { listWarnings } from "../../../support/change-lines";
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
          assert.deepEqual(
            [listWarnings(result), result.findings, result.unchecked],
            [expected ? [expected] : [], [], []],
          );
          assert.deepEqual(
            result.groups.flatMap(({ unusual = [] }) => unusual),
            [],
          );
          if (scenario === "prefix") assert.match(listLines(result).join(), /invoices: 1 delayed, 2 waiting$/);
          if (!expected) return;
          const hasError = expected.startsWith("failed") && !WITHOUT_ERROR.includes(title);
          assert.match(result.warnings[0]?.text ?? "", hasError ? /charge.*card declined/i : /charge/i);
          // Binary messages cannot be masked.
          if (library !== "asynq") assert.doesNotMatch(await ask({ id }), /^warning .*withheld/m);
          const idle = await api().changes(await mark());
          assert.deepEqual([idle.warnings, listStatuses(idle)], [[], ["stillThere"]]);
          await redis.flushall();
          assert.deepEqual(listStatuses(await api().changes(await mark())), ["gone"]);
        } finally {
          replay.close();
        }
      });
    }

  /** Runs one real job for each entry, which fails with that error unless it is empty. */
  async function work(errors: readonly string[], options?: JobsOptions): Promise<void> {
    const settings = { connection: { host: "127.0.0.1", port: server.port }, prefix: "shop" };
    const queue = new Queue("invoices", settings);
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
        return [...listLines(result), ...listWarnings(result), ...listStatuses(result)];
      };
      assert.deepEqual(await run("", "", "", "card declined", "", "", ""), [
        "invoices: 6 finished, 1 failed",
        "failed-job invoices",
      ]);
      assert.deepEqual(await run("", ""), ["invoices: 2 finished", "gone"]);
    });

  it("folds the keys for agents, and quotes only errors without a masked part", async () => {
    const [id, strict] = [await mark(), await mark("strict")];
    await work(["", "card declined", 'rejected {"salary":"canary-1"}']);
    const [folded, listed] = [await ask({ id }), await ask({ id, within: "cluster://shop/redis/0" })];
    assert.match(folded, /^warning .*Task: charge\. Error: card declined/m);
    assert.match(folded, /^jobs .*invoices: 1 finished, 2 failed/m);
    assert.deepEqual(
      [folded, listed].map((report) => report.includes("invoices:meta")),
      [false, true],
    );
    assert.doesNotMatch(folded + listed, /canary/);
    assert.doesNotMatch(await ask({ id: strict }), /declined|canary/);
  });
});
