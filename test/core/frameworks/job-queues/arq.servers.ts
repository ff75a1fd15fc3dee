// @needs own:redis

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Redis } from "ioredis";
import type { JobQueueSource, JobState } from "../../../../src/core/contract/job-queues";
import { decodedLine } from "../../../../src/core/values/decoded-json";
import { NEVER } from "../../../support/session";
import { keyAt, withSession } from "../../../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";
import { getRecordingPath, type Recording, writeRecording } from "./replay";

/** What programs/arq_cases.py left. */
const RECORDING: Recording = JSON.parse(readFileSync(getRecordingPath("arq-cases"), "utf8"));

describe("arq", () => {
  let server: OwnServer;
  let client: Redis;

  before(async () => {
    server = await ownServer([], "arq");
    client = writer(server);
  });
  beforeEach(async () => {
    await client.select(0);
    await client.flushall();
    await writeRecording(client, RECORDING);
  });
  after(async () => {
    client?.disconnect();
    await server?.stop();
  });

  const withSource = <T>(use: (source: JobQueueSource) => Promise<T>) =>
    withSession({ url: server.url }, {}, ({ jobQueues = assert.fail() }) => use(jobQueues));
  const scan = () => withSource(async (source) => (await source.sample({}, NEVER)).queues);
  const readQueue = async (name: string) => (await scan()).find((queue) => queue.name === name) ?? assert.fail(name);

  async function recognize(names: readonly string[]) {
    const keys = await Promise.all(
      names.map(async (key) => ({ address: keyAt(0, key), type: await client.type(key) })),
    );
    return withSource(async (source) => (await source.recognize(keys, NEVER)).queues);
  }

  async function listJobs(name: string, state: JobState) {
    const { id } = await readQueue(name);
    return withSource(async (source) => (await source.readJobs({ queue: id, state, limit: 100 }, NEVER)).jobs);
  }

  it("counts as arq does, under any name", async () => {
    const counts = (await recognize(await client.keys("*"))).map(({ name, waiting, active, delayed }) => [
      name,
      { waiting, active, later: delayed },
    ]);
    assert.deepEqual(Object.fromEntries(counts), RECORDING.counts);
  });

  it("finds a custom queue without a worker among other sorted sets", async () => {
    // The scan looks further only if there are more job keys than jobs in the known queues.
    await client.zrem("arq:queue", "expired");
    await Promise.all(Array.from({ length: 900 }, (_, at) => client.zadd(`scores:${at}`, at, "alice")));
    assert.deepEqual(
      (await scan()).map(({ name }) => name),
      ["arq:packed", "arq:queue", "busy", "timed", "unserved"],
    );
  });

  it("finds a queue in spite of one unusual job", async () => {
    await client.zrem("arq:queue", "aborted", "deferred", "plain");
    // As with `_defer_by=0.01`, the score is near the time of enqueueing.
    await client.zadd("unserved", Number(await client.zscore("busy", "busy-24")) + 10, "busy-24");
    assert.deepEqual(
      (await recognize(["arq:queue", "unserved"])).map(({ name }) => name),
      ["arq:queue", "unserved"],
    );
  });

  it("lists aborted and expired jobs as waiting, and takes no age from an abort", async () => {
    const jobs = await listJobs("arq:queue", "waiting");
    assert.deepEqual(
      jobs.map(({ id, task }) => [id, task]),
      [
        ["aborted", "charge"],
        ["expired", undefined],
        ["plain", "charge"],
      ],
    );
    assert.equal((await readQueue("arq:queue")).oldestAt, undefined);
  });

  it("reads MessagePack", async () => {
    const [job] = await listJobs("arq:packed", "waiting");
    assert.equal(decodedLine(job?.arguments ?? null), '{"args":["ok"],"kwargs":{"order":7}}');
  });

  it("reads the errors and attempts of results", async () => {
    const keys = (await client.keys("arq:result:*")).map((key) => keyAt(0, key));
    const { jobs } = await withSource((source) => source.readResults(keys, NEVER));
    assert.deepEqual(Object.fromEntries(jobs.map(({ id, state, attempts, error }) => [id, [state, attempts, error]])), {
      ok: ["finished", 1, undefined],
      custom: ["failed", 1, "Declined: no funds"],
      named: ["failed", 1, "Refused"],
      os: ["failed", 1, "OSError: 5, disk"],
      again: ["failed", 2, "JobExecutionFailed: max 2 retries exceeded"],
      hang: ["failed", 1, "TimeoutError"],
      typo: ["failed", 1, "JobExecutionFailed: function 'chrage' not found"],
      packed: ["failed", 1, "unable to serialize result"],
    });
  });

  it("calls the jobs of a lost worker abandoned, but no cron job that ended", async () => {
    const countAbandoned = async (name: string) =>
      (await listJobs(name, "active")).filter((job) => job.isAbandoned).length;
    assert.equal(await countAbandoned("busy"), 0);
    await client.select(1);
    assert.deepEqual([await countAbandoned("busy"), await countAbandoned("timed")], [22, 0]);
  });

  it("has no row for keys that only look like its own", async () => {
    const job = (await client.getBuffer("arq:job:plain")) ?? assert.fail();
    const { enqueuedAt = 0 } =
      (await listJobs("arq:queue", "waiting")).find(({ id }) => id === "plain") ?? assert.fail();
    await client.flushall();
    await client.set("arq:job:plain", job);
    await client.zadd("arq:queue", 7, "alice");
    await client.zadd("sessions", enqueuedAt, "0123456789abcdef".repeat(2));
    await client.zadd("arq:abort", enqueuedAt, "other");
    await client.zadd("jobs-by-second", enqueuedAt / 1_000, "plain");
    await client.zadd("arq:jobs-by-time", enqueuedAt + 2, "plain");
    await client.set("sessions:health-check", "ok");
    assert.deepEqual([...(await scan()), ...(await recognize(await client.keys("*")))], []);
  });

  it("reads no sorted set among keys that show no sign of arq", async () => {
    await client.config("RESETSTAT");
    assert.deepEqual(await recognize(["unserved"]), []);
    assert.doesNotMatch(await client.info("commandstats"), /cmdstat_z/);
  });

  it("counts a long queue without reading it", async () => {
    const last = Number(await client.zscore("busy", "busy-24"));
    const scores = [last + 1, last + 86_400_000];
    await client.zadd("busy", ...Array.from({ length: 20_000 }, (_, at) => [scores[at % 2] ?? 0, `job-${at}`]).flat());
    await client.config("RESETSTAT");
    const { waiting, active, delayed, retrying, head } = await readQueue("busy");
    assert.deepEqual([waiting, active, delayed, retrying, head], [10_003, 22, 10_000, undefined, "busy-22"]);
    assert.ok(Number(/total_commands_processed:(\d+)/.exec(await client.info("stats"))?.[1]) < 500);
  });
});
