// @needs own:redis

import assert from "node:assert/strict";
import { Queue } from "bullmq";
import type { Redis } from "ioredis";
import type { JobAction, JobState } from "../../../../src/core/contract/job-queues";
import type { Session } from "../../../../src/core/contract/system";
import { planLines } from "../../../../src/core/edits/edit-plan";
import { formatReason, isFailure } from "../../../../src/core/failure";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { opened } from "../../../systems/redis/opened";
import { type OwnServer, ownServer, writer } from "../../../systems/redis/own-server";
import { applyPlan, CHANGES, compareLines, getQueueId, loadChanges, planChange } from "./changes";
import { CHANGED_PROGRAMS } from "./programs";
import { describeKeys, readKeys } from "./read-keys";
import { replayScenario, writeRecording } from "./replay";

describe("changes of the jobs that real libraries have left", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;

  before(async () => {
    server = await ownServer();
    client = writer(server);
    session = await opened({ url: server.url }, { access: "edit" });
  });

  beforeEach(() => client.flushall());

  after(async () => {
    await session?.close();
    client?.disconnect();
    await server?.stop();
  });

  const plan = (program: string, action: JobAction, state: JobState) =>
    planChange(session, { queue: getQueueId(program), action, state });
  const replay = (program: string) => writeRecording(client, loadChanges(program)[0] ?? assert.fail(program));
  const readValues = async () => describeKeys(await readKeys(client));

  async function assertRefused(program: string, action: JobAction, state: JobState, reason: RegExp): Promise<void> {
    const before = await readValues();
    await assert.rejects(plan(program, action, state), (error) => {
      assert.match(isFailure(error) ? say(formatReason(error)) : `${error}`, reason);
      return true;
    });
    assert.deepEqual(await readValues(), before);
  }

  /** Runs a command for each member of a sorted set. */
  async function forMembers(set: string, change: (member: string) => Promise<unknown>): Promise<void> {
    for (const member of await client.zrange(set, "0", "-1")) await change(member);
  }

  for (const program of Object.keys(CHANGED_PROGRAMS))
    it(`leaves the same keys as the calls of ${program}`, async () => {
      for (const recording of loadChanges(program))
        for (const [at, [action, state]] of CHANGES.entries()) {
          await client.flushall();
          await writeRecording(client, recording);
          const before = await readValues();
          const report = await applyPlan(await plan(program, action, state));
          const label = `${action} ${state}${recording.isPaused ? ", paused" : ""}`;
          assert.match(report, /^Done \d jobs? \w+ (queued|queued again|removed)\.$/, label);
          const { added, removed } = compareLines(before, await readValues());
          // RQ 2 leaves the results of a deleted job behind, and RQ 3 does not.
          const isCompared = (line: string) => program !== "rq-2" || !line.startsWith("rq:results:");
          // Unlike asynq's inspector, we record since when a task is pending.
          const difference = {
            added: added.map((line) => line.replace(" pending_since=<time 19>", "")),
            removed: removed.filter(isCompared),
          };
          assert.deepEqual({ [label]: difference }, { [label]: recording.differences[at] });
        }
    });

  for (const program of ["bullmq", "bull", "sidekiq", "rq", "asynq"])
    it(`changes a job of ${program} once if two people retry it`, async () => {
      await replay(program);
      const [first, second] = [await plan(program, "retry", "failed"), await plan(program, "remove", "failed")];
      await applyPlan(first);
      const before = await readValues();
      assert.match(await applyPlan(second), /^Failed \d jobs were not changed: .* has changed in the meantime\.$/);
      assert.deepEqual(await readValues(), before);
    });

  it("says that it cannot change the jobs of other libraries", async () => {
    await replayScenario(server.port, "dramatiq", "failed");
    await assertRefused("dramatiq", "retry", "failed", /Jobs of Dramatiq cannot be retried or removed/);
  });

  it("refuses other versions of BullMQ", async () => {
    await replay("bullmq");
    // The port for Python records no version, and that for .NET its own.
    for (const version of ["", "bullmq:1.1.0", "bullmq:7.0.0", "bullmq-pro:7.1.0"]) {
      await client.hset("bull:invoices:meta", "version", version);
      await assertRefused("bullmq", "retry", "failed", /BullMQ 5 or 6 for Node\.js.* Python and \.NET/);
    }
  });

  for (const [action, state] of CHANGES.filter(([one]) => one !== "remove"))
    it(`loses no ${state} job of a paused BullMQ queue whose clients have different versions`, async () => {
      const readList = (name: string) => client.lrange(`bull:invoices:${name}`, 0, -1);
      const replayPaused = async (program: string) => {
        await client.flushall();
        await writeRecording(client, loadChanges(program).find(({ isPaused }) => isPaused) ?? assert.fail());
      };
      // Version 5 resumes by renaming `paused` over `wait`, so only one of them may have jobs.
      for (const isEmpty of [false, true]) {
        await replayPaused("bullmq-5");
        if (isEmpty) await client.del("bull:invoices:paused");
        const dashboard = new Queue("invoices", { connection: { host: "127.0.0.1", port: server.port } });
        try {
          await eventually(async () => assert.match(`${await dashboard.getVersion()}`, /^bullmq:6/));
          const before = await readList("paused");
          await applyPlan(await plan("bullmq", action, state));
          const paused = await readList("paused");
          assert.deepEqual([await readList("wait"), paused.length > before.length], [[], true]);
          await dashboard.resume();
          assert.deepEqual(await readList("wait"), paused);
        } finally {
          await dashboard.close();
        }
      }
      await replayPaused("bullmq");
      await client.hset("bull:invoices:meta", "version", "bullmq:5.81.6");
      await applyPlan(await plan("bullmq", action, state));
      assert.deepEqual(await readList("paused"), []);
    });

  for (const [program, list] of [
    ["bullmq", "bull:invoices:wait"],
    ["bullmq-5", "bull:invoices:wait"],
    ["bull", "bull:invoices:wait"],
    ["sidekiq", "queue:invoices"],
    ["rq", "rq:queue:invoices"],
    ["asynq", "asynq:{invoices}:pending"],
  ] as const)
    it(`counts the age of a job of ${program} from when it was queued on request`, async () => {
      const readOldest = async () =>
        (await session.jobQueues?.sample({ queues: [getQueueId(program)] }, NEVER))?.queues[0]?.oldestAt;
      for (const [action, state] of CHANGES.filter(([one]) => one !== "remove")) {
        await client.flushall();
        // As if the jobs had been added an hour ago.
        const recording = loadChanges(program)[0] ?? assert.fail(program);
        await writeRecording(client, { ...recording, startedAt: recording.startedAt + 3_600_000 });
        await client.del(list, "bull:invoices:prioritized", "bull:invoices:priority");
        const start = Date.now();
        await applyPlan(await plan(program, action, state));
        const end = Date.now();
        await eventually("a later time", () => Date.now() > end);
        const oldestAt = await readOldest();
        // Bull does not record when a job is promoted.
        if (program === "bull" && action === "runNow") assert.equal(oldestAt, undefined);
        else assert.ok(oldestAt && oldestAt >= start && oldestAt <= end, `${state}: ${oldestAt}`);
      }
    });

  it("keeps the failed job that a schedule of rq-scheduler needs, but retries it", async () => {
    const schedule = "rq:scheduler:scheduled_jobs";
    await replayScenario(server.port, "rq", "recurring");
    const [id = "", due = ""] = await client.zrange(schedule, "0", "-1", "WITHSCORES");
    const removal = await plan("rq", "remove", "failed");
    assert.match(planLines(removal).map(say).join(" "), /\. Deletes 1 job .* 1 job is left out: .* repeating job/);
    await applyPlan(removal);
    // The scheduler takes a job out of its set for a moment at each run.
    await client.zrem(schedule, id);
    const early = await plan("rq", "remove", "failed");
    await client.zadd(schedule, due, id);
    assert.match(await applyPlan(early), /^Failed 1 job was not changed/);
    assert.equal(await applyPlan(await plan("rq", "retry", "failed")), "Done 1 job was queued again.");
    assert.deepEqual([await client.zscore(schedule, id), await client.lrange("rq:queue:invoices", 0, -1)], [due, [id]]);
  });

  it("keeps a job of RQ that has failed again since the plan, although its score is the same", async () => {
    await replayScenario(server.port, "rq", "kept");
    const removal = await plan("rq", "remove", "failed");
    const [id] = await client.zrangebyscore("rq:failed:invoices", -1, -1);
    await client.hset(`rq:job:${id}`, "ended_at", "2099-01-01T00:00:00.000000Z");
    assert.match(await applyPlan(removal), /^Failed 1 job was not changed.* Done 2 jobs were removed\.$/);
  });

  it("keeps a job of RQ that others wait for, but retries it", async () => {
    await replayScenario(server.port, "rq", "doomed");
    await assertRefused("rq", "remove", "failed", /Other jobs of a flow/);
    assert.equal(await applyPlan(await plan("rq", "retry", "failed")), "Done 1 job was queued again.");
  });

  it("leaves a job to RQ's scheduler that has become due", async () => {
    await replay("rq");
    const set = "rq:scheduled:invoices";
    await forMembers(set, (id) => client.zadd(set, Math.floor(Date.now() / 1_000) + 600, id));
    const planned = await plan("rq", "runNow", "delayed");
    const [before, now] = [await readValues(), Date.now];
    Date.now = () => now() + 600_000;
    const report = await applyPlan(planned).finally(() => (Date.now = now));
    assert.match(report, /^Failed 2 jobs were not changed: .* scheduler may be at work\.$/);
    assert.deepEqual(await readValues(), before);
  });

  for (const [program, set, prefix, field, value, action, reason] of [
    ["rq", "rq:failed:invoices", "rq:job:", "rate_limit_key", "shop", "retry", /rate limit/],
    ["rq", "rq:failed:invoices", "rq:job:", "group_id", "night", "remove", /A group/],
    ["rq", "rq:scheduled:invoices", "rq:job:", "repeats_left", "2", "remove", /repeating/],
    ["asynq", "asynq:{invoices}:scheduled", "asynq:{invoices}:t:", "group", "night", "runNow", /A group/],
    ["bull", "bull:invoices:delayed", "bull:invoices:", "opts", '{"repeat":{"every":9}}', "remove", /repeating/],
  ] as const)
    it(`refuses to ${action} a job of ${program} with ${field} ${value}`, async () => {
      await replay(program);
      await forMembers(set, (id) => client.hset(prefix + id, field, value));
      await assertRefused(program, action, set.includes("failed") ? "failed" : "delayed", reason);
    });

  it("refuses Sidekiq's batches and unique jobs", async () => {
    for (const [field, reason] of [
      ["bid", /flow or batch/],
      ["lock_digest", /unique jobs/],
    ] as const) {
      await client.flushall();
      await client.zadd("dead", 1, JSON.stringify({ class: "Charge", args: [], queue: "invoices", [field]: "a1" }));
      await assertRefused("sidekiq", "retry", "failed", reason);
    }
  });

  it("says what Sidekiq's own calls would do besides", async () => {
    const listCaveats = async (action: JobAction) => (await plan("sidekiq", action, "delayed")).sideEffects.map(say);
    const add = (jid: string, more: object) =>
      client.zadd("schedule", 9e9, JSON.stringify({ class: "Charge", args: [], queue: "invoices", jid, ...more }));
    await add("1", {});
    assert.deepEqual(await listCaveats("remove"), []);
    for (const jid of "23")
      await add(jid, { class: "ActiveJob::QueueAdapters::SidekiqAdapter::JobWrapper", wrapped: "Charge" });
    assert.match((await listCaveats("remove")).join("\n"), /^If the application uses activejob-uniqueness.*$/);
    assert.deepEqual(await listCaveats("runNow"), ["The application's client middleware does not run."]);
  });

  it("keeps the bytes of Sidekiq's arguments, its unit of time, and the jobs of other queues", async () => {
    const args = String.raw`[9007199254740993,1.0,"é\\","\",}",{"retry_count":7,"enqueued_at":1}]`;
    const job = (queue: string, rest: string) =>
      `{"class":"Charge","args":${args},"queue":"${queue}","created_at":1790000000000,${rest}}`;
    await client.zadd("dead", 1, job("invoices", '"retry_count":3'), 1, job("reports", '"retry_count":3'));
    await applyPlan(await plan("sidekiq", "retry", "failed"));
    const queued = (await client.lrange("queue:invoices", 0, -1)).map((one) => one.replace(/\d{13}}$/, "NOW}"));
    assert.deepEqual(queued, [job("invoices", '"retry_count":2,"enqueued_at":NOW')]);
    assert.deepEqual(await client.zrange("dead", "0", "-1"), [job("reports", '"retry_count":3')]);
  });
});
