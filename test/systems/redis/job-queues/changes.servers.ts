// @needs own:redis java

import assert from "node:assert/strict";
import { FlowProducer, Queue, Worker } from "bullmq";
import type { Redis } from "ioredis";
import { LIBS } from "../../../../dev/servers/folders";
import { embeddedRedis } from "../../../../dev/servers/redis";
import type { JobAction, JobState } from "../../../../src/core/contract/job-queues";
import type { Session } from "../../../../src/core/contract/system";
import { planLines } from "../../../../src/core/edits/edit-plan";
import { formatReason, isFailure } from "../../../../src/core/failure";
import { allowJobChanges } from "../../../../src/systems/redis/permits/jobs";
import { applyPlan, loadChanges, planChange } from "../../../core/frameworks/job-queues/changes";
import { describeKeys, readKeys } from "../../../core/frameworks/job-queues/read-keys";
import { writeRecording } from "../../../core/frameworks/job-queues/replay";
import { CutProxy } from "../../../support/cut-proxy";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { opened, withSession } from "../opened";
import { type OwnServer, ownServer, writer } from "../own-server";

const QUEUE = "0/bullmq/bull:/invoices";
const EDIT = { access: "edit" } as const;

const saying = (reason: RegExp) => (error: unknown) => {
  assert.match(isFailure(error) ? say(formatReason(error)) : `${error}`, reason);
  return true;
};

describe("changes of jobs beside BullMQ", () => {
  let server: OwnServer;
  let client: Redis;
  let session: Session;
  let queue: Queue;
  const connect = () => ({ connection: { host: "127.0.0.1", port: server.port } });

  before(async () => {
    server = await ownServer();
    client = writer(server);
    session = await opened({ url: server.url }, EDIT);
  });

  beforeEach(async () => {
    await client.flushall();
    queue = new Queue("invoices", connect());
    await queue.waitUntilReady();
  });

  afterEach(() => queue.close());

  after(async () => {
    await session?.close();
    client?.disconnect();
    await server?.stop();
  });

  const plan = (action: JobAction, state: JobState = "failed", own = session) =>
    planChange(own, { queue: QUEUE, action, state });
  const readAll = async () => describeKeys(await readKeys(client));

  /** Runs a worker until that many jobs have failed. */
  async function failUntil(failed: number): Promise<void> {
    const worker = new Worker("invoices", () => Promise.reject(new Error("card declined")), connect());
    await eventually("the failures", async () => (await queue.getFailedCount()) === failed).finally(() =>
      worker.close(),
    );
  }

  async function addFailed(jobs: number): Promise<void> {
    const earlier = await queue.getFailedCount();
    await queue.addBulk(Array.from({ length: jobs }, (_, order) => ({ name: "charge", data: { order } })));
    await failUntil(earlier + jobs);
  }

  it("lets a running worker finish each job exactly once, although two plans and the library race", async () => {
    await addFailed(620);
    await queue.add("remind", {}, { delay: 3_600_000 });
    const runs: string[] = [];
    const worker = new Worker("invoices", async ({ id = "" }) => void runs.push(id), connect());
    try {
      const [first, second] = [await plan("retry"), await plan("retry")];
      assert.equal(say(first.question), "Retry 620 jobs?");
      assert.equal(say(first.summary), "They return to the queue “invoices”.");
      const own = await queue.getFailed(0, 19);
      const [retried, ...reports] = await Promise.all([
        Promise.allSettled(own.map((job) => job.retry())),
        applyPlan(first),
        applyPlan(second),
      ]);
      const done = reports.reduce((sum, report) => sum + Number(/\bDone (\d+)/.exec(report)?.[1] ?? 0), 0);
      assert.equal(done + retried.filter(({ status }) => status === "fulfilled").length, 620);
      assert.equal(await applyPlan(await plan("runNow", "delayed")), "Done 1 job was queued.");
      await eventually("all jobs", async () => (await queue.getCompletedCount()) === 621);
    } finally {
      await worker.close();
    }
    assert.deepEqual([runs.length, new Set(runs).size, await queue.count()], [621, 621, 0]);
  });

  it("removes only the jobs that the plan has counted, and none that has failed again since", async () => {
    await addFailed(3);
    const planned = await plan("remove");
    assert.match(say(planLines(planned)[0]), /^This cannot be undone\./);
    assert.equal(say(planLines(planned)[1]), "Deletes 3 jobs with their arguments, errors and logs.");
    const again = (await queue.getJob("2")) ?? assert.fail();
    await eventually("a later time", () => Date.now() > (again.finishedOn ?? 0));
    await again.retry();
    await failUntil(3);
    await addFailed(1);
    assert.equal(
      await applyPlan(planned),
      "Failed 1 job was not changed: 2. The state has changed in the meantime. Done 2 jobs were removed.",
    );
    assert.deepEqual((await queue.getFailed()).map(({ id }) => id).sort(), ["2", "4"]);
  });

  it("changes only the chosen jobs", async () => {
    await addFailed(3);
    const request = { queue: QUEUE, state: "failed", limit: 10, withEntries: true } as const;
    const page = await session.jobQueues?.readJobs(request, NEVER);
    const jobs = page?.jobs.flatMap(({ id, task, entry }) => (entry && id === "2" ? { id, task, entry } : []));
    const planned = await planChange(session, { ...request, action: "retry", jobs });
    assert.equal(say(planned.question), "Retry the job 2 (charge)?");
    await applyPlan(planned);
    assert.deepEqual(await client.lrange("bull:invoices:wait", 0, -1), ["2"]);
  });

  it("keeps the failed child of a flow, and retries it so that its parent runs", async () => {
    const flows = new FlowProducer(connect());
    const job = { name: "charge", queueName: "invoices" };
    await flows.add({ ...job, children: [{ ...job, opts: { jobId: "child" } }] }).finally(() => flows.close());
    await failUntil(1);
    await addFailed(1);
    const removal = await plan("remove");
    assert.match(planLines(removal).map(say).join(" "), /\. Deletes 1 job .* 1 job is left out: child\. Other jobs/);
    await applyPlan(removal);
    assert.equal(await applyPlan(await plan("retry")), "Done 1 job was queued again.");
    const worker = new Worker("invoices", async () => {}, connect());
    await eventually("both jobs", async () => (await queue.getCompletedCount()) === 2).finally(() => worker.close());
  });

  it("refuses the jobs of a flow that has failed as a whole, and the next job of a scheduler", async () => {
    const flows = new FlowProducer(connect());
    const job = { name: "charge", queueName: "invoices" };
    const children = [{ ...job, opts: { failParentOnFailure: true } }];
    await flows.add({ ...job, children }).finally(() => flows.close());
    await failUntil(2);
    await assert.rejects(plan("retry"), saying(/2 jobs are left out: .* Other jobs of a flow/));
    await queue.upsertJobScheduler("nightly", { pattern: "0 0 1 1 *", startDate: Date.now() + 86_400_000 });
    for (const action of ["runNow", "remove"] as const)
      await assert.rejects(plan(action, "delayed"), saying(/schedule of a repeating job/));
  });

  it("changes nothing if a key of the queue has another type, or a worker has taken the lock", async () => {
    await addFailed(1);
    for (const [key, report] of [
      ["marker", /^Failed 1 job was not changed: 1\. .*WRONGTYPE/],
      ["1:lock", /^Failed 1 job was not changed: 1\. The state has changed/],
    ] as const) {
      const planned = await plan("retry");
      await client.set(`bull:invoices:${key}`, "other");
      const before = await readAll();
      assert.match(await applyPlan(planned), report);
      assert.deepEqual(await readAll(), before);
      await client.del(`bull:invoices:${key}`);
    }
  });

  it("changes nothing for a read-only profile, or a user who lacks one of the commands", async () => {
    await addFailed(2);
    const before = await readAll();
    await withSession({ url: server.url }, {}, (own) =>
      assert.rejects(plan("retry", "failed", own), saying(/read-only/)),
    );
    for (const [command, report] of [
      ["eval", /^Failed 2 jobs were not changed: 1, 2\. .* needs EVAL\.$/],
      ["xadd", /^Failed 2 jobs were not changed: 1, 2\. .* may not run XADD/],
    ] as const) {
      await client.acl("SETUSER", "limited", "reset", "on", ">k3yq-81zw", "~*", "+@all", `-${command}`);
      await withSession(
        { url: server.url, user: "limited" },
        { ...EDIT, secrets: { password: "k3yq-81zw" } },
        async (own) => assert.match(await applyPlan(await plan("retry", "failed", own)), report),
      );
    }
    assert.deepEqual(await readAll(), before);
  });

  it("puts a job back on Redis 6, where a script learns of a missing permission only by writing", async () => {
    const old = await ownServer([], "redis6", await embeddedRedis(LIBS));
    const other = writer(old);
    const retryWithout = async (command: string) => {
      await other.acl("SETUSER", "limited", "reset", "on", ">k3yq-81zw", "~*", "+@all", `-${command}`);
      const options = { ...EDIT, secrets: { password: "k3yq-81zw" } };
      return withSession({ url: old.url, user: "limited" }, options, async (own) =>
        applyPlan(await planChange(own, { queue: "0/rq/rq:/invoices", action: "retry", state: "failed" })),
      );
    };
    try {
      await writeRecording(other, loadChanges("rq")[0] ?? assert.fail());
      const before = describeKeys(await readKeys(other));
      assert.match(await retryWithout("rpush"), /^Failed 2 jobs were not changed/);
      assert.deepEqual(describeKeys(await readKeys(other)), before);
      assert.match(await retryWithout("hset"), /^Failed The server refused a part of the change/);
    } finally {
      other.disconnect();
      await old.stop();
    }
  });

  it("sends no other script and no other write", () => {
    const permit = allowJobChanges("return 1");
    permit([["EVAL", "return 1", "0"]]);
    assert.throws(() => permit([["EVAL", "return 2", "0"]]), { code: "forbidden" });
    assert.throws(() => permit([["DEL", "return 1"]]), { code: "forbidden" });
  });

  it("reports a lost response as unconfirmed, and never queues a job twice", async () => {
    const proxy = await new CutProxy(server.port).start();
    const reports = new Set<string>();
    try {
      await proxy.atEachStep(
        async (arm) => {
          await queue.drain(true);
          await queue.add("remind", {}, { delay: 3_600_000 });
          const report = await withSession({ url: `redis://127.0.0.1:${proxy.port}` }, EDIT, async (own) => {
            const planned = await plan("runNow", "delayed", own);
            arm();
            return applyPlan(planned).catch(() => "Rejected");
          });
          const { waiting = 0, delayed = 0 } = await queue.getJobCounts();
          assert.equal(waiting + delayed, 1);
          if (!report.startsWith("Not confirmed")) assert.equal(waiting, Number(report.startsWith("Done")), report);
          reports.add(`${report.slice(0, 13)} ${waiting}`);
        },
        { staysDown: false },
      );
    } finally {
      await proxy.stop();
    }
    assert.ok(reports.has("Not confirmed 1"), [...reports].join());
  });

  it("needs the keys of a queue in one slot of a cluster", async () => {
    await queue.add("remind", {}, { delay: 3_600_000 });
    const node = await ownServer(["--cluster-enabled", "yes"]);
    const other = writer(node);
    try {
      await other.call("CLUSTER", "ADDSLOTSRANGE", "0", "16383");
      await eventually("the cluster", async () => `${await other.call("CLUSTER", "INFO")}`.includes("state:ok"));
      for (const key of await client.keys("*"))
        for (const prefix of ["bull", "{bull}"])
          await other.restore(key.replace("bull", prefix), 0, await client.dumpBuffer(key));
      await withSession({ url: node.url }, EDIT, async (own) => {
        await assert.rejects(plan("runNow", "delayed", own), saying(/several slots/));
        const queues = (await own.jobQueues?.sample({}, NEVER))?.queues;
        const { id } = queues?.find(({ prefix }) => prefix === "{bull}:") ?? assert.fail();
        await applyPlan(await planChange(own, { queue: id, action: "runNow", state: "delayed" }));
      });
      assert.deepEqual(await other.lrange("{bull}:invoices:wait", 0, -1), ["1"]);
    } finally {
      other.disconnect();
      await node.stop();
    }
  });
});
