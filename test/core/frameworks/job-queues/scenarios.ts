// A program in programs/ reads PORT, PREFIX (empty for the default) and OPTION from its environment, and has three commands:
//   send MODE…  adds a job `charge` with the argument {"order": <index>, "mode": MODE} to `invoices`, for each mode
//   work        serves `invoices` one job at a time until SIGTERM, and prints "attempt" as each attempt begins
//   count       prints `Counts` as one line of JSON, from the library's own API
// Those of libraries whose jobs can be changed have a fourth, and let every attempt succeed if OPTION is "fixed":
//   change ACTION STATE  makes the library's own call for each job of `invoices` in the state, in ascending order
import type { JobState } from "../../../../src/core/contract/job-queues";

/**
 * ok: succeeds · urgent: has a priority · later: is due in a day · astray: goes to `reports` · hang: never ends ·
 * fail: raises "card declined", without a retry · retry: the same, with a retry in a day · flaky: succeeds at its second
 * attempt · flow: three jobs that depend on each other or are unique · pause: pauses the queue, and adds no job ·
 * soon: is due in a second · doomed: a job in `reports` that waits for one in `invoices`, which fails · excused: returns
 * an error that counts as no failure, with a retry in a day · urgent-fail, urgent-later, lifo-fail, unique-later: both ·
 * kept-fail: fails, and is kept forever · nightly-fail: the first run of a recurring job, which fails
 */
export type Mode =
  | "soon"
  | "doomed"
  | "excused"
  | "ok"
  | "urgent"
  | "later"
  | "astray"
  | "hang"
  | "fail"
  | "retry"
  | "flaky"
  | "flow"
  | "urgent-fail"
  | "urgent-later"
  | "lifo-fail"
  | "unique-later"
  | "kept-fail"
  | "nightly-fail"
  | "pause";

/**
 * By queue. For an API that mixes states, `later` is delayed and retrying jobs, `stored` all that have not ended, and
 * `listed` those of them that no worker has fetched.
 */
export type Counts = Record<string, Partial<Record<JobState | "later" | "stored" | "listed" | "workers", number>>>;

export interface Scenario {
  readonly send: readonly Mode[];
  /** How many attempts a worker begins. Absent: none runs. */
  readonly attempts?: number;
  /** What then happens to the worker. Absent: it stops cleanly. */
  readonly worker?: "killed" | "alive" | "quiet";
  readonly prefix?: string;
  /** A setting that the program gets in OPTION. */
  readonly option?: "no scheduler" | "compressed results";
  /** How long before its replay the run began. */
  readonly ageMs?: number;
}

const TEN_MINUTES = 600_000;

const scenarios = {
  waiting: { send: ["ok", "ok", "ok", "ok", "ok", "ok", "ok"] },
  priorities: { send: ["ok", "urgent", "urgent"] },
  later: { send: ["later", "ok"], attempts: 1 },
  held: { send: ["later", "ok"], attempts: 1, worker: "alive" },
  overdue: { send: ["soon", "soon", "later"], ageMs: TEN_MINUTES },
  paused: { send: ["ok", "pause", "ok"] },
  failed: { send: ["ok", "fail", "ok"], attempts: 3 },
  retrying: { send: ["retry", "ok"], attempts: 2 },
  recovered: { send: ["flaky"], attempts: 2 },
  "wrong-queue": { send: ["ok", "astray", "astray", "astray"], attempts: 1 },
  killed: { send: ["hang"], attempts: 1, worker: "killed" },
  busy: { send: ["hang"], attempts: 1, worker: "alive" },
  flows: { send: ["flow"], attempts: 3 },
  prefix: { send: ["ok", "ok", "later"], prefix: "{shop}:jobs" },
} satisfies Record<string, Scenario>;

export type ScenarioName = keyof typeof scenarios;
export const SCENARIOS: Readonly<Record<ScenarioName, Scenario>> = scenarios;

interface Case extends Scenario {
  readonly libraries: readonly string[];
}

/** Scenarios that only some libraries have, each with a test of its own. */
const cases = {
  blocked: { libraries: ["bullmq", "rq"], send: ["doomed"] },
  doomed: { libraries: ["bullmq", "rq"], send: ["doomed"], attempts: 1 },
  unscheduled: {
    libraries: ["rq"],
    send: ["soon", "ok"],
    attempts: 1,
    worker: "alive",
    option: "no scheduler",
    ageMs: 60_000,
  },
  kept: { libraries: ["rq"], send: ["kept-fail", "kept-fail", "fail"], attempts: 3 },
  recurring: { libraries: ["rq"], send: ["nightly-fail", "fail"], attempts: 2 },
  compressed: { libraries: ["celery"], send: ["ok", "fail"], attempts: 2, option: "compressed results" },
  quiet: { libraries: ["sidekiq"], send: ["ok", "later"], attempts: 1, worker: "quiet" },
  excused: { libraries: ["asynq"], send: ["excused", "retry"], attempts: 2 },
} satisfies Record<string, Case>;

export type CaseName = keyof typeof cases;
export const CASES: Readonly<Record<CaseName, Case>> = cases;
export const RUNS: Readonly<Record<ScenarioName | CaseName, Scenario>> = { ...SCENARIOS, ...CASES };
export type RunName = keyof typeof RUNS;
