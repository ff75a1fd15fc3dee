import assert from "node:assert/strict";
import fc from "fast-check";
import { root } from "../../../src/core/address";
import type { Job, JobFigures, JobRequest } from "../../../src/core/contract/job-queues";
import { readJobPage } from "../../../src/features/lag/job-pages";
import { toJobRow } from "../../../src/features/lag/job-rows";
import { LagMonitor } from "../../../src/features/lag/monitor";
import { lagRecords } from "../../../src/observer/exports/lag-export";
import { apiLag } from "../../../src/observer/operations/lag";
import { group, partition, Scenario, SECOND } from "./scenario";
import { build, DOWN } from "./simulated";

const address = root("local", "redis");
const QUEUE = { id: "0/bullmq/bull:/invoices", db: 0, library: "BullMQ", prefix: "bull:", name: "invoices", address };
const workers = [{ name: "one" }];

const repeat = (times: number, figures: JobFigures) => Array<JobFigures>(times).fill(figures);
const served = (...backlogs: number[]) => backlogs.map((waiting, at) => ({ waiting, workers, head: `${at}` }));
const UNTAKEN = { waiting: 7, head: "1" };

/** Samples are 20 seconds apart. */
const VERDICTS: Record<string, readonly [state: string, samples: readonly JobFigures[]]> = {
  "waiting jobs without a worker": ["STOPPED", [{ ...UNTAKEN, workers: [] }]],
  "an active job without a worker": ["STOPPED", [{ waiting: 0, active: 1, workers: [] }]],
  "waiting jobs whose workers are unknown": ["UNKNOWN", [UNTAKEN]],
  "jobs that were not counted": ["UNKNOWN", [{ workers: [] }]],
  "jobs that nobody takes for 40 s": ["SILENT", repeat(3, UNTAKEN)],
  "jobs that nobody takes for 5 min": ["STALLED", repeat(16, { ...UNTAKEN, workers })],
  "jobs for later, and failed ones": [
    "OK",
    repeat(20, { waiting: 0, delayed: 3, retrying: 1, failed: 2, workers: [] }),
  ],
  "a pause": ["OK", repeat(20, { ...UNTAKEN, isPaused: true, workers: [] })],
  "a long pause that has just ended": [
    "UNKNOWN",
    [...repeat(20, { ...UNTAKEN, workers, isPaused: true }), { ...UNTAKEN, workers, isPaused: false }],
  ],
  "a worker that has just started": ["OK", [...repeat(20, { ...UNTAKEN, workers: [] }), { ...UNTAKEN, workers }]],
  "a steady backlog that is served": ["OK", served(...Array<number>(20).fill(7))],
  "small ups and downs": ["OK", served(2, 1, 2, 4)],
  "a batch that has just arrived": ["OK", served(0, 0, 0, 900, 990)],
  "a batch that is worked off": ["CATCHING_UP", served(0, 0, 1_000, 980, 960)],
  "a growing backlog": ["FALLING_BEHIND", served(0, 10, 20, 30)],
};

describe("a job queue", () => {
  for (const [name, [state, samples]] of Object.entries(VERDICTS))
    it(`is ${state} with ${name}`, async () => {
      const scenario = new Scenario();
      for (const figures of samples) await scenario.take(20 * SECOND, [toJobRow({ ...QUEUE, ...figures })]);
      assert.equal(scenario.group().verdict.state, state);
    });

  it("is exported with its own columns, in which unknown is not 0", async () => {
    const snapshot = await new Scenario().take(0, [toJobRow({ ...QUEUE, waiting: 7, failed: 0 })]);
    const { header, lines } = lagRecords(snapshot, [QUEUE.id]);
    const fields = ["group", "type", "lag", "failed", "workers"].map((name) => [...lines][0]?.[header.indexOf(name)]);
    assert.deepEqual(fields, ["invoices", "BullMQ", 7n, 0, null]);
  });

  it("leaves the groups complete if it cannot be read", async () => {
    const { source, clock } = build(() => [group([partition([1, 1])])]);
    const monitor = new LagMonitor({
      run: (signal, call) => call(source, signal),
      sampleJobs: () => Promise.reject(DOWN),
      clock,
    });
    const { groups, complete, missing, unchecked } = apiLag(await monitor.once(new AbortController().signal));
    assert.deepEqual([groups.length, complete, missing, unchecked.length], [1, true, [], 1]);
  });

  it("lists each job once, in pages within the limit, whatever the pages of its source", async () => {
    const sizes = fc.array(fc.nat(9), { minLength: 1, maxLength: 70, size: "max" });
    const property = fc.asyncProperty(sizes, fc.integer({ min: 1, max: 400 }), async (pages, limit) => {
      const states = ["failed", "waiting"] as const;
      const listJobs = (state: Job["state"], page: number): Job[] =>
        Array.from({ length: pages[page] ?? 0 }, (_, at) => ({ id: `${page}.${at}`, state, address }));
      const read = async ({ state, cursor = "0" }: JobRequest) => ({
        jobs: listJobs(state, +cursor),
        cursor: +cursor + 1 < pages.length ? `${+cursor + 1}` : undefined,
      });
      const found: Job[] = [];
      let cursor: string | undefined;
      do {
        const page = await readJobPage({ queue: QUEUE.id, states, limit, cursor }, read);
        assert.ok(page.jobs.length <= limit);
        found.push(...page.jobs);
        cursor = page.cursor;
      } while (cursor !== undefined);
      assert.deepEqual(
        found,
        states.flatMap((state) => pages.flatMap((_, page) => listJobs(state, page))),
      );
    });
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });
});
