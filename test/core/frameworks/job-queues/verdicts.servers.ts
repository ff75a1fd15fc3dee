// @needs own:redis
// What `lag` and `jobs` say about time, dependencies and workers, for recordings and for BullMQ itself.

import assert from "node:assert/strict";
import { FlowProducer, Queue, Worker } from "bullmq";
import { Redis } from "ioredis";
import type { ApiJobs, ApiLag } from "../../../../src/api";
import { runMain } from "../../../cli/run-main";
import { eventually } from "../../../support/eventually";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";
import { PROGRAMS } from "./programs";
import { replayScenario } from "./replay";
import type { RunName } from "./scenarios";

const DB = 3;
const DAY = 86_400_000;

describe("the verdict of a job queue", () => {
  let server: OwnServer;
  /** In another database between its uses, where it cannot pass for a worker. */
  let client: Redis;
  const closers: (() => unknown)[] = [];

  before(async () => {
    server = await ownServer(["--repl-diskless-sync-delay", "0"], "job-verdicts");
    client = writer(server);
  });
  afterEach(async () => {
    for (const close of closers.splice(0).reverse()) await close();
    await client.flushall();
    await waitForClients(0);
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  const waitForClients = (count: number) =>
    eventually(async () =>
      assert.equal(
        String(await client.client("LIST")).match(/ name=(?!cluster-observer).* db=3 /g)?.length ?? 0,
        count,
      ),
    );
  async function edit(change: () => Promise<unknown>): Promise<void> {
    await client.select(DB);
    await change().finally(() => client.select(0));
  }
  const run = (command: string, url: string, ...flags: string[]) =>
    runMain([command, url, "--timeout", "5m", ...flags]);
  const readLag = async (url = server.url): Promise<ApiLag> => JSON.parse((await run("lag", url, "--json")).stdout);
  const readQueue = async (name = "invoices", url = server.url) =>
    (await readLag(url)).jobQueues.find(({ group }) => group === name) ?? assert.fail(name);
  const listJobs = async (queue: string, url = server.url): Promise<ApiJobs<string>["jobs"]> =>
    JSON.parse((await run("jobs", url, "--queue", queue, "--json")).stdout).jobs;
  const getConnection = () => ({ connection: { host: "127.0.0.1", port: server.port, db: DB } });

  /** @returns the library's own counts */
  async function replay(library: string, scenario: RunName) {
    const { counts, clients, close } = await replayScenario(server.port, library, scenario, DB);
    closers.push(close);
    await waitForClients(clients);
    return counts;
  }

  /** Opens connections with the names and last commands that CLIENT LIST showed for a real program. */
  async function connect(...clients: readonly (readonly [name: string, command: string])[]): Promise<void> {
    for (const [connectionName, command] of clients) {
      const one = new Redis({ ...getConnection().connection, connectionName, retryStrategy: () => null });
      closers.push(() => one.disconnect());
      await one.call(command).catch(() => {});
    }
  }

  describe("with overdue jobs", () => {
    for (const library of Object.keys(PROGRAMS))
      it(`is STOPPED without a worker in ${library}`, async () => {
        await replay(library, "overdue");
        const { verdict, lag, delayed } = await readQueue();
        assert.deepEqual([verdict.state, lag, delayed], ["STOPPED", "2", 1]);
      });

    it("names RQ's option if only the scheduler is missing, and lists when they were due", async () => {
      await replay("rq", "unscheduled");
      const { verdict, workers, overdue } = await readQueue();
      assert.deepEqual([verdict.state, workers, overdue], ["STOPPED", 1, 1]);
      assert.match(verdict.text, /^Nothing moves due jobs.*--with-scheduler/);
      assert.match((await run("jobs", server.url)).stdout, /waiting \(overdue\)\s+\d{4}-\d\d-\d\dT[\d:]{8}Z/);
    });

    it("is STALLED at once beside a worker if a job has been due for a day", async () => {
      await replay("sidekiq", "held");
      assert.equal((await readQueue()).verdict.state, "OK");
      await edit(async () =>
        client.zadd("schedule", (Date.now() - DAY) / 1_000, ...(await client.zrange("schedule", "0", "0"))),
      );
      assert.equal((await readQueue()).verdict.state, "STALLED");
    });

    it("counts them in a schedule that is too large to read, and lists them without it", async () => {
      const queue = new Queue("invoices", getConnection());
      const add = (jobs: number, delay: number) =>
        queue.addBulk(
          Array.from({ length: jobs }, () => ({
            name: "charge",
            data: {},
            opts: { delay, timestamp: Date.now() - DAY },
          })),
        );
      await Promise.all([add(3, 1), add(600, 2 * DAY)]).finally(() => queue.close());
      const { lag, exact, delayed } = await readQueue();
      assert.deepEqual([lag, exact, delayed], ["3", true, 600]);
      const page: ApiJobs<string> = JSON.parse(
        (await run("jobs", server.url, "--state", "waiting", "--limit", "4", "--json")).stdout,
      );
      assert.deepEqual([page.jobs.length, page.cursor], [3, undefined]);
    });

    it("has a lower bound if they are too many to read", async () => {
      await replay("sidekiq", "overdue");
      await edit(async () => {
        const [job = ""] = await client.zrange("schedule", "0", "0");
        await client.zadd(
          "schedule",
          ...Array.from({ length: 1_000 }, (_, at) => [1 + at, job.replace('"jid":"', `$&${at}`)]).flat(),
        );
      });
      assert.match((await run("lag", server.url)).stdout, /invoices\s+STOPPED\s+≥1000/);
    });
  });

  describe("with jobs that wait for others", () => {
    for (const library of ["bullmq", "rq"])
      for (const [scenario, hasFailed] of [
        ["blocked", false],
        ["doomed", true],
      ] as const)
        it(`counts them as ${library} does, ${hasFailed ? "after a failure" : "before the others run"}`, async () => {
          const { reports } = await replay(library, scenario);
          const { verdict, blocked, delayed, dependencyFailed } = await readQueue("reports");
          assert.deepEqual(
            [verdict.state, blocked, delayed, dependencyFailed],
            ["OK", reports?.blocked, reports?.later, hasFailed],
          );
          assert.equal(/has failed/.test(verdict.text), hasFailed, verdict.text);
          assert.deepEqual(
            (await listJobs("reports")).map((job) => [job.state, job.dependencyFailed]),
            [["blocked", hasFailed]],
          );
        });

    it("sees the failure of a child's child", async () => {
      const flows = new FlowProducer(getConnection());
      const toJob = (queueName: string) => ({ name: "charge", queueName });
      await flows.add({ ...toJob("reports"), children: [{ ...toJob("sums"), children: [toJob("invoices")] }] });
      const worker = new Worker("invoices", () => Promise.reject(new Error("card declined")), getConnection());
      closers.push(() => Promise.all([flows.close(), worker.close()]));
      await new Promise((resolve) => worker.once("failed", resolve));
      assert.match((await run("lag", server.url)).stdout, /^reports .*\n\s+1 job is blocked by a job that has failed/m);
    });
  });

  describe("without a worker's usual connection", () => {
    it("does not take the clients of a replica for all", async () => {
      await replay("rq", "busy");
      closers.push((await replayScenario(server.port, "celery", "busy", DB)).close);
      const replica = await ownServer(["--replicaof", "127.0.0.1", `${server.port}`], "job-replica");
      closers.push(() => replica.stop());
      const { jobQueues } = await eventually(
        "the replica's data",
        () => readLag(replica.url),
        (result) => result.jobQueues.length === 2,
      );
      assert.deepEqual(
        jobQueues.map(({ library, verdict, workers }) => `${library} ${verdict.state} ${workers}`).sort(),
        ["Celery OK null", "RQ OK 1"],
      );
      for (const { id } of jobQueues)
        assert.deepEqual(
          (await listJobs(id, replica.url)).map(({ state, abandoned }) => [state, abandoned]),
          [["active", false]],
        );
    });

    const BULL = "bull:aW52b2ljZXM=";
    for (const [title, library, scenario, workers, ...clients] of [
      [
        "a busy worker of BullMQ for Python",
        "bullmq",
        "waiting",
        1,
        ["bull:invoices", "evalsha"],
        ["bull:invoices", "info"],
      ],
      ["an idle one", "bullmq", "waiting", 1, ["bull:invoices", "evalsha"], ["bull:invoices", "bzpopmin"]],
      ["a producer of Bull 3.29", "bull", "waiting", 0, [BULL, "evalsha"]],
      ["a worker of Bull 3.29", "bull", "waiting", 1, [BULL, "evalsha"], [BULL, "subscribe"], [BULL, "brpoplpush"]],
      ["an idle worker of Bull 4.10 after a reconnect", "bull", "waiting", null, ["", "brpoplpush"]],
      ["a busy one", "bull", "killed", null, ["", "evalsha"], ["", "subscribe"]],
      ["a busy worker of Celery after an idle timeout", "celery", "killed", null, ["", "ping"]],
    ] as const)
      it(`has ${workers ?? "unknown"} workers with ${title}`, async () => {
        await replay(library, scenario);
        await connect(...clients);
        const queue = await readQueue();
        assert.deepEqual([queue.workers, queue.verdict.state === "STOPPED"], [workers, workers === 0]);
        assert.ok(!(await listJobs("invoices")).some(({ abandoned }) => abandoned));
      });
  });

  it("is OK while BullMQ's rate limit is reached", async () => {
    const queue = new Queue("invoices", getConnection());
    await queue.addBulk(Array.from({ length: 5 }, () => ({ name: "charge", data: {} })));
    const worker = new Worker("invoices", async () => {}, { ...getConnection(), limiter: { max: 2, duration: DAY } });
    closers.push(() => Promise.all([queue.close(), worker.close()]));
    await eventually("two jobs", async () => (await queue.getCompletedCount()) === 2);
    const { verdict, lag } = await readQueue();
    assert.deepEqual([verdict.state, lag], ["OK", "3"]);
    assert.match(verdict.text, /^Rate-limited/);
  });

  it("counts the failed jobs that RQ keeps forever", async () => {
    const { invoices } = await replay("rq", "kept");
    assert.deepEqual([(await readQueue()).failed, invoices?.failed], [3, 3]);
  });

  it("has no worker in a quiet process of Sidekiq", async () => {
    await replay("sidekiq", "quiet");
    assert.equal((await readQueue()).workers, 0);
  });

  it("has a delayed job after an error that asynq counts as no failure", async () => {
    await replay("asynq", "excused");
    const { delayed, retrying } = await readQueue();
    const states = (await listJobs("invoices")).map(({ state, error }) => `${state} ${error}`);
    assert.deepEqual([delayed, retrying, states], [1, 1, ["retrying card declined", "delayed busy"]]);
  });

  it("is missing for a library that is not read, and results about its database say so", async () => {
    // As Huey 3.5.6 and SAQ 0.26.4 name them.
    await edit(() => Promise.all([client.lpush("huey.redis.shop", "job"), client.lpush("saq:default:queued", "job")]));
    const check = (path: string, ...flags: string[]) => run("lag", server.url + path, "--check", ...flags);
    const { code, stderr } = await check("");
    assert.equal(code, 3);
    for (const library of ["Huey", "SAQ"])
      assert.match(stderr, new RegExp(`${library} in database 3: This library is not supported`));
    assert.equal((await check("/1")).code, 0);
    assert.match((await run("jobs", server.url)).stderr, /No job queue was found.*Huey/s);
    await replay("bullmq", "later");
    assert.deepEqual([(await check("/3")).code, (await check("", "--groups", "invoices")).code], [3, 0]);
  });
});
