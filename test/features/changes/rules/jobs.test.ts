import assert from "node:assert/strict";
import type { Job, JobFigures } from "../../../../src/core/contract/job-queues";
import { inEnglish } from "../../../../src/core/text";
import type { Change } from "../../../../src/features/changes/change";
import { describeActivity } from "../../../../src/features/changes/queue-activity";
import { judgeQueue } from "../../../../src/features/changes/rules/jobs/job-findings";
import {
  isNewJob,
  NEW_QUEUE,
  type QueueRun,
  summarizeRun,
} from "../../../../src/features/changes/rules/jobs/queue-run";

const address = { profile: "p", connection: "redis", path: ["0", "jobs"] };
const job = (state: Job["state"], facts: Partial<Job> = {}): Job => ({ id: "a1b2", state, address, ...facts });

function queue(name: string, figures: JobFigures & { db?: number }, parts: Partial<QueueRun> = {}): QueueRun {
  const identity = { id: name, name, library: "Any", address };
  const now = { ...identity, db: 0, prefix: "", ...figures };
  return {
    ...identity,
    now,
    marked: NEW_QUEUE,
    jobs: [],
    partial: new Set(),
    changes: [],
    hasWorkerWrite: false,
    ...parts,
  };
}

describe("a queue that no worker serves", () => {
  const reports = (figures: JobFigures = {}, parts: Partial<QueueRun> = {}) =>
    queue("reports", { waiting: 1, ...figures }, { jobs: [job("waiting")], ...parts });
  const workers = [{ name: "w" }];
  const served = queue("invoices", {}, { hasWorkerWrite: true });
  const anyWorker = { ...served, name: undefined, now: undefined };
  const empty = queue("invoices", { waiting: 0 });
  const judge = (runs: readonly QueueRun[], isPaused = false) =>
    runs.flatMap((run) => judgeQueue(run, runs, isPaused)).map(({ rule, subject }) => `${rule} ${subject}`);

  for (const [title, runs] of Object.entries({
    "an idle worker of another queue": [reports(), queue("invoices", { workers })],
    "a worker of that name in another database": [reports(), queue("reports", { workers, db: 1 })],
    "a worker that would have left finished jobs": [reports({ finished: 0 }), anyWorker],
    "a worker and an empty queue": [reports(), anyWorker, empty],
  }))
    it(`is reported beside ${title}, but not at a breakpoint`, () =>
      assert.deepEqual([judge(runs), judge(runs, true)], [["unserved-queue reports"], []]));

  for (const [title, runs] of Object.entries({
    "only a producer ran": [reports(), empty],
    "it is paused": [reports({ isPaused: true }), served],
    "its worker is behind": [reports({ workers }), served],
    "its worker has stopped since the mark": [reports({}, { marked: { workers } }), served],
    "its jobs are old": [reports({}, { jobs: [] }), served],
    "its old jobs were taken": [reports({}, { marked: { waiting: 5 } }), anyWorker, empty],
    "there is no other queue for the worker": [reports(), anyWorker],
    "another application's worker is idle": [reports(), queue("mail", { workers, db: 1 })],
  }))
    it(`is not reported if ${title}`, () => assert.deepEqual(judge(runs), []));
});

describe("the jobs since a mark", () => {
  const hash = (value: string) => ({ type: "hash", value: Buffer.from(value) });
  const added: Change = { address, name: { path: "jobs" }, kind: "added", after: hash("a1b2 c3d4") };

  it("leave out the old ones in a shared key, unless they have failed again", () => {
    const change = { ...added, before: hash("a1b2") };
    const jobs = [{ endedAt: 999 }, { endedAt: 1_001 }, { id: "c3d4", endedAt: 999 }];
    assert.deepEqual(
      jobs.map((facts) => isNewJob(job("retrying", facts), change, 1_000)),
      [false, true, true],
    );
  });

  it("leave out an old retry that a worker has only fetched", () => {
    const jobs = [job("retrying"), job("active")];
    assert.deepEqual(
      jobs.map((one) => isNewJob(one, added, 1_000, [Buffer.from("a1b2")])),
      [false, true],
    );
  });

  it("are counted only as far as they are known", () => {
    const summarize = (parts: Partial<QueueRun>) =>
      inEnglish(
        describeActivity(summarizeRun(queue("invoices", { totalFinished: 10 }, { jobs: [job("failed")], ...parts }))),
      );
    assert.equal(summarize({ marked: { totalFinished: 4 } }), "invoices: 6 finished, 1 failed");
    assert.equal(summarize({ marked: undefined, partial: new Set(["failed"]) }), "invoices: 1 or more failed");
  });
});
