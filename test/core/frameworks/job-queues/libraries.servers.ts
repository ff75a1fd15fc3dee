// @needs own:redis

import assert from "node:assert/strict";
import * as fc from "fast-check";
import type { Redis } from "ioredis";
import {
  JOB_STATES,
  type Job,
  type JobQueueSample,
  type JobQueueSource,
  type JobState,
  type SeenKey,
} from "../../../../src/core/contract/job-queues";
import { JOB_LIBRARIES } from "../../../../src/core/frameworks/job-queues/libraries";
import { decodedLine } from "../../../../src/core/values/decoded-json";
import { NEVER } from "../../../support/session";
import { keyAt, withSession } from "../../../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";
import { listScenarios } from "./programs";
import { loadRecording, type RecordedKey, replayScenario, writeRecording } from "./replay";
import { type Counts, SCENARIOS, type ScenarioName } from "./scenarios";

type Fact =
  | "clue"
  | "age"
  | "idle queue"
  | "live workers"
  | "idle worker"
  | "failed count"
  | "failed arguments"
  | "failed error"
  | "retrying error"
  | "traceback"
  | "attempts";

/**
 * What each library does not store. "clue": a key by which a scan finds every queue · "idle worker": that a live worker
 * has no job
 */
const UNRECORDED: Readonly<Record<string, readonly Fact[]>> = {
  celery: ["age", "live workers", "idle worker", "failed count", "failed arguments"],
  rq: ["retrying error", "attempts"],
  dramatiq: ["idle queue", "live workers", "failed error"],
  asynq: ["traceback"],
  arq: ["clue", "live workers", "failed count", "retrying error", "traceback"],
};

/** The jobs that each scenario leaves in `invoices`. The other open states have none. */
const EXPECTED: Readonly<Record<ScenarioName, Partial<Record<JobState, number>>>> = {
  waiting: { waiting: 7 },
  priorities: { waiting: 3 },
  later: { delayed: 1 },
  held: { delayed: 1 },
  overdue: { waiting: 2, delayed: 1 },
  paused: { waiting: 2 },
  failed: { failed: 1 },
  retrying: { retrying: 1 },
  recovered: {},
  "wrong-queue": {},
  killed: { active: 1 },
  busy: { active: 1 },
  flows: {},
  prefix: { waiting: 2, delayed: 1 },
};
const OPEN_STATES = JOB_STATES.filter((state) => state !== "finished");
/** The test's own connection is in another database, where it cannot pass for a worker. */
const DB = 3;

async function listJobs(source: JobQueueSource, { id }: JobQueueSample, state: JobState): Promise<Job[]> {
  const jobs: Job[] = [];
  let cursor: string | undefined;
  do {
    const page = await source.readJobs({ queue: id, state, limit: 2, cursor }, NEVER);
    jobs.push(...page.jobs);
    cursor = page.cursor;
  } while (cursor !== undefined);
  return jobs;
}

function assertOwnCounts(queue: JobQueueSample, counts: Counts, scenario: ScenarioName): void {
  const { active = 0, delayed = 0, retrying = 0, overdue = 0, workers } = queue;
  // A library counts a job by the key that holds it.
  const [waiting, later] = [(queue.waiting ?? 0) - overdue, delayed + retrying + overdue];
  const { worker } = SCENARIOS[scenario];
  const sums = {
    waiting,
    delayed: delayed + overdue,
    later,
    stored: waiting + active + later,
    listed: waiting + (worker ? 0 : later),
  };
  const ours: Record<string, unknown> = { ...queue, ...sums, workers: workers?.length };
  // A library counts a killed worker until its record expires.
  for (const [figure, count] of Object.entries(counts[queue.name] ?? assert.fail(queue.name)))
    if (figure !== "workers" || worker !== "killed") assert.equal(ours[figure], count, `${figure} of ${queue.name}`);
}

describe("job libraries", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer([], "job-libraries");
    client = writer(server);
  });
  beforeEach(() => client.flushall());
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  /** @param seen keys that replace the scan, as in Changes */
  const withQueues = <T>(
    use: (queues: readonly JobQueueSample[], source: JobQueueSource) => Promise<T>,
    seen?: readonly SeenKey[],
  ) =>
    withSession({ url: server.url }, {}, async ({ jobQueues = assert.fail() }) => {
      const { queues, missing } = await (seen ? jobQueues.recognize(seen, NEVER) : jobQueues.sample({}, NEVER));
      // Parts with a place are libraries that are not read, such as Resque among the look-alikes.
      assert.deepEqual(
        [...missing.filter(({ place }) => !place), ...queues.flatMap(({ problem }) => problem ?? [])],
        [],
      );
      return use(queues, jobQueues);
    });
  const readQueue = () => withQueues(async ([queue]) => queue ?? assert.fail("no queue"));
  const write = (library: string, scenario: ScenarioName) => writeRecording(client, loadRecording(library, scenario));

  for (const { name: title } of JOB_LIBRARIES) {
    const library = title.toLowerCase();
    const records = (fact: string) => !UNRECORDED[library]?.some((one) => one === fact);
    const listSeenKeys = (scenario: ScenarioName, db: number) =>
      records("clue")
        ? undefined
        : loadRecording(library, scenario).keys.map(([name, type]) => ({ address: keyAt(db, name), type }));

    function assertJob(job: Job, scenario: ScenarioName): void {
      const hasFailed = job.state === "failed" || job.state === "retrying";
      assert.match(job.task ?? "", /charge$/i);
      if (records(`${job.state} arguments`)) {
        assert.match(decodedLine(job.arguments ?? null), /^\[?\{"order":\d,"mode":"\w+"\}\]?$/);
        if (job.state !== "active") assert.equal(job.attempts, records("attempts") ? Number(hasFailed) : undefined);
      }
      const hasError = hasFailed && records(`${job.state} error`);
      assert.match(job.error ?? "", hasError ? /^(\w+: )?card declined$/ : /^$/);
      if (hasError && records("traceback")) assert.match(job.traceback ?? "", /\.py", line \d|\.(rb|cjs):\d/);
      if (job.state === "delayed" || job.state === "retrying") assert.ok((job.dueAt ?? 0) > Date.now());
      if (job.overdueAs) assert.ok((job.dueAt ?? Number.NaN) < Date.now());
      assert.equal(job.isAbandoned ?? false, scenario === "killed");
    }

    async function assertQueue(source: JobQueueSource, queue: JobQueueSample, scenario: ScenarioName): Promise<void> {
      const expected = queue.name === "reports" ? { waiting: 3 } : EXPECTED[scenario];
      const isAlive = SCENARIOS[scenario].worker === "alive";
      for (const state of OPEN_STATES) {
        const isKnown =
          records(`${state} count`) && (scenario !== "held" || state !== "active" || records("idle worker"));
        assert.equal(queue[state], isKnown ? (expected[state] ?? 0) : undefined, state);
        const jobs = await listJobs(source, queue, state);
        assert.equal(new Set(jobs.map(({ id }) => id)).size, queue[state] ?? 0, `${state} jobs`);
        for (const job of jobs) assertJob(job, scenario);
        if (scenario === "waiting")
          for (const [order, job] of jobs.entries())
            assert.ok(decodedLine(job.arguments ?? null).includes(`:${order},`));
      }
      assert.equal(queue.workers?.length, isAlive && !records("live workers") ? undefined : Number(isAlive), "workers");
      assert.equal(queue.isPaused ?? false, scenario === "paused");
      const isRecent = Math.abs((queue.oldestAt ?? 0) - Date.now()) < 3_600_000;
      assert.equal(isRecent, records("age") && Boolean(expected.waiting), "age");
    }

    async function assertKeys(
      source: JobQueueSource,
      queues: readonly JobQueueSample[],
      scenario: ScenarioName,
    ): Promise<void> {
      const keys = loadRecording(library, scenario).keys.map(([name, type]) => ({
        name,
        type,
        address: keyAt(DB, name),
      }));
      const recognized = await source.recognize(keys, NEVER);
      assert.deepEqual(
        recognized.queues.map(({ id }) => id),
        queues.map(({ id }) => id),
      );
      const findOwner = source.indexKeys(queues);
      for (const { name, address } of queues.length ? keys : []) {
        const isAmbiguous = library === "celery" && name.endsWith("invoices:5");
        assert.equal(findOwner(address)?.library, isAmbiguous ? undefined : title, name);
        if (!SCENARIOS[scenario].attempts) assert.ok(!findOwner(address)?.isFromWorker, name);
      }
      assert.equal(findOwner(keyAt(DB, "invoices:5")), undefined);
      if (records("failed count")) return;
      const { jobs: results } = await source.readResults(
        keys.map(({ address }) => address).filter((key) => findOwner(key)?.isResult),
        NEVER,
      );
      const failed = results.filter(({ state }) => state === "failed");
      assert.equal(failed.length, EXPECTED[scenario].failed ?? 0);
      for (const job of failed) assertJob(job, scenario);
    }

    for (const scenario of listScenarios(library))
      it(`${title}: ${scenario}`, async () => {
        const replay = await replayScenario(server.port, library, scenario, DB);
        await withQueues(
          async (queues, source) => {
            const names = records("idle queue") || Object.keys(EXPECTED[scenario]).length ? ["invoices"] : [];
            if (scenario === "wrong-queue") names.push("reports");
            assert.deepEqual(
              queues.map((queue) => `${queue.library} ${queue.name}`),
              names.map((name) => `${title} ${name}`),
            );
            for (const queue of queues) {
              assertOwnCounts(queue, replay.counts, scenario);
              await assertQueue(source, queue, scenario);
            }
            await assertKeys(source, queues, scenario);
          },
          listSeenKeys(scenario, DB),
        ).finally(replay.close);
      });

    it(`${title}: damaged values cause no error`, async () => {
      const junk = fc.oneof(
        fc.json(),
        fc.string({ unit: "binary-ascii" }),
        fc.constantFrom("1e999", "-1", "__proto__"),
      );
      const scenarios = fc.constantFrom<ScenarioName>("waiting", "failed", "retrying", "killed");
      const damages = fc.iterator(fc.option(junk, { freq: 2 }));
      const property = fc.property(scenarios, damages, async (scenario, damage) => {
        const recording = loadRecording(library, scenario);
        const keys = recording.keys.map(([name, type, ttl, ...values]): RecordedKey => {
          const isValue = (at: number) => type === "list" || type === "string" || (type === "hash" && at % 2 === 1);
          return [
            name,
            type,
            ttl,
            ...values.map((value, at) => (isValue(at) ? (damage.next().value ?? value) : value)),
          ];
        });
        await client.flushall();
        await writeRecording(client, { ...recording, keys });
        await withQueues(
          async (queues, source) => {
            for (const queue of queues) for (const state of JOB_STATES) await listJobs(source, queue, state);
          },
          listSeenKeys(scenario, 0),
        );
      });
      await fc.assert(property, { numRuns: 8 });
    });
  }

  it("are told apart in one database", async () => {
    const libraries = JOB_LIBRARIES.filter(({ name }) => !UNRECORDED[name.toLowerCase()]?.includes("clue"));
    // Bull has the same keys as BullMQ.
    for (const { name } of libraries) await write(name.toLowerCase(), name === "Bull" ? "prefix" : "waiting");
    assert.deepEqual(
      await withQueues(async (queues) => queues.map(({ library, waiting }) => `${library} ${waiting}`).sort()),
      libraries.map(({ name }) => `${name} ${name === "Bull" ? 2 : 7}`).sort(),
    );
  });

  it("have no row for keys that only look like theirs", async () => {
    const lists = [
      "celery",
      "queue:mail",
      "app:queue:mail",
      "resque:queue:mail",
      "bull:mail:wait",
      "app:mail:wait",
      "chat:mail",
      "asynq:{mail}:pending",
    ];
    for (const key of lists) await client.rpush(key, '{"class":"Mail","args":[1]}');
    for (const key of ["queues", "resque:queues", "processes", "app:queues"])
      await client.sadd(key, "mail", "app:queue:mail");
    for (const key of ["bull:mail:id", "app:mail:id", "resque:stat:processed", "resque:stat:failed"])
      await client.set(key, 1);
    for (const key of ["app:mail:meta", "chat:mail.msgs", "_kombu.binding.celery"])
      await client.hset(key, "version", 1);
    await client.zadd("schedule", 1, '{"queue":"mail"}');
    await withQueues(async (queues, source) => {
      const recognized = await source.recognize(
        lists.map((key) => ({ address: keyAt(0, key), type: "list" })),
        NEVER,
      );
      assert.deepEqual([...queues, ...recognized.queues], []);
    });
  });

  async function repeatLast(key: string, times: number): Promise<void> {
    await client.lpush(key, ...Array(times).fill(await client.lindex(key, -1)));
  }

  it("read no more for longer queues", async () => {
    for (const library of ["celery", "sidekiq", "bullmq", "rq", "dramatiq", "asynq"]) await write(library, "waiting");
    const [, lists] = await client.scan(0, "COUNT", 1_000, "TYPE", "list");
    const measure = async (added: number, waiting: number) => {
      for (const key of lists) await repeatLast(key, added);
      await client.config("RESETSTAT");
      assert.deepEqual(
        await withQueues(async (queues) => queues.map((queue) => queue.waiting)),
        Array(6).fill(waiting),
      );
      return Number(/total_net_output_bytes:(\d+)/.exec(await client.info("stats"))?.[1]);
    };
    const [short, long] = [await measure(1_000, 1_007), await measure(9_000, 10_007)];
    assert.ok(long < short * 1.5, `${short} and ${long} bytes`);
  });

  it("Celery: has an unknown lag if a long list has no due job at its start", async () => {
    await write("celery", "later");
    await repeatLast("invoices", 2_000);
    const { waiting, delayed } = await readQueue();
    assert.deepEqual([waiting, delayed], [undefined, undefined]);
  });

  it("Celery: is recognized by a list alone", async () => {
    await write("celery", "waiting");
    const { queues } = await withQueues((_, source) =>
      source.recognize([{ address: keyAt(0, "invoices"), type: "list" }], NEVER),
    );
    assert.deepEqual(
      queues.map(({ name, waiting }) => [name, waiting]),
      [["invoices", 7]],
    );
  });

  it("Sidekiq: has an unknown count for a shared set that is too large", async () => {
    await write("sidekiq", "failed");
    const [job = ""] = await client.zrange("dead", "0", "0");
    await client.zadd(
      "dead",
      ...Array.from({ length: 1_000 }, (_, at) => [at, job.replace('"jid":"', `$&${at}`)]).flat(),
    );
    const { waiting, failed } = await readQueue();
    assert.deepEqual([waiting, failed], [0, undefined]);
  });

  const listWaiting = () =>
    withQueues(async ([queue = assert.fail("no queue")], source) => [
      queue.waiting,
      (await listJobs(source, queue, "waiting")).length,
    ]);

  for (const job of ['{"class":"Charge","args":[],"queue":"invoices"}', '{"class":"Charge","args":{},"jid":"1"}', "{"])
    it(`Sidekiq: lists a queue whose next job is ${job}`, async () => {
      await write("sidekiq", "waiting");
      await client.rpush("queue:invoices", job);
      assert.deepEqual(await listWaiting(), [8, 8]);
    });

  for (const [library, scenario, key, waiting] of [
    ["bull", "waiting", "bull:invoices:1", 7],
    ["rq", "prefix", "*:job:*", 2],
  ] as const)
    it(`${library}: lists a queue whose next job has lost its key`, async () => {
      await write(library, scenario);
      const next = await client.lindex("{shop}:jobs:queue:invoices", 0);
      await client.del("{shop}:jobs:scheduled:invoices");
      assert.equal(await client.del(await client.keys(next ? `${key}${next}` : key)), 1);
      assert.equal((await readQueue()).waiting, waiting);
    });

  it("Bull: has no marker, so a job's ID may look like one", async () => {
    await write("bull", "waiting");
    await client.rename("bull:invoices:1", "bull:invoices:0:1");
    await client.lset("bull:invoices:wait", -1, "0:1");
    assert.deepEqual(await listWaiting(), [7, 7]);
  });

  it("BullMQ: does not count the marker of older versions", async () => {
    await write("bullmq", "waiting");
    await client.rpush("bull:invoices:wait", "0:0");
    assert.equal((await readQueue()).waiting, 7);
  });

  it("BullMQ: finds a removed job's failure in the events", async () => {
    await write("bullmq", "failed");
    await client.del("bull:invoices:failed", "bull:invoices:2");
    const { jobs } = await withQueues(([queue], source) =>
      source.readJobs({ queue: queue?.id ?? "", state: "failed", limit: 9, removedSince: 0 }, NEVER),
    );
    assert.deepEqual(
      jobs.map(({ id, task, error }) => [id, task, error]),
      [["2", "charge", "card declined"]],
    );
  });
});
