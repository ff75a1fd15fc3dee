import type { Job, JobState } from "../../../core/contract/job-queues";
import { gap, uniteGaps } from "../../../core/coverage";
import { inSlices } from "../../../core/deadline";
import { parseQueueId } from "../../../core/frameworks/job-queues/queue-ids";
import { text } from "../../../core/text";
import type { Change } from "../../../features/changes/change";
import {
  digestJob,
  JOB_RULE_STATES,
  type JobRule,
  judgeQueue,
} from "../../../features/changes/rules/jobs/job-findings";
import { summarizeRun } from "../../../features/changes/rules/jobs/queue-run";
import type { Check, CheckResult, ListedCheck, Recheck } from "../checks";
import { DEFAULT_KEYS, RunReader } from "./jobs/run-reader";

const NO_QUEUES: CheckResult = { findings: [], applied: [] };
const NOT_READ = gap(text("Jobs are checked only where values are read."));

const check: Check = {
  async start(observer, mark, markSignal) {
    const { lag } = await observer.monitors();
    if (!lag.offer(mark.address)?.kinds.includes("jobs")) return async () => NO_QUEUES;
    if (!mark.readsValues) return ({ changes, signal }) => inSlices(skipUnread(changes), signal);
    const marked = await new RunReader(observer, mark, markSignal).readMarked();
    return async ({ changes, isPaused, signal }) => {
      const reader = new RunReader(observer, mark, signal);
      const libraries = await reader.readRuns(marked, changes);
      const busy = libraries.flat().filter((run) => run.changes.length + run.jobs.length > 0);
      return {
        findings: libraries.flatMap((runs) => runs.flatMap((run) => judgeQueue(run, runs, isPaused))),
        queues: busy.map(summarizeRun),
        gaps: uniteGaps([], [...reader.gaps]),
        applied: busy.length ? (isPaused ? ["failed-job"] : undefined) : [],
      };
    };
  },
};

/** Reading a queue leaves the same trace as reading a value. */
function* skipUnread(changes: readonly Change[]): Generator<void, CheckResult> {
  for (const [at, { name }] of changes.entries()) {
    if (at % 1_000 === 0) yield;
    if (DEFAULT_KEYS.test(name.path)) return { ...NO_QUEUES, gaps: [NOT_READ] };
  }
  return NO_QUEUES;
}

/** A finding is there while one of its jobs is. Libraries keep failed jobs as a history, so after a clean run only retries count. */
const recheck: Recheck = async ({ rule, symptom = {}, items }, { observer, mark, queues, signal }) => {
  const { kind: id, jobs: digests } = symptom;
  if (!mark.readsValues || typeof id !== "string" || typeof digests !== "object") return undefined;
  const wasClean = queues?.some((queue) => queue.id === id && queue.counts.finished);
  const reader = new RunReader(observer, mark, signal);
  const states: readonly JobState[] = JOB_RULE_STATES[rule as JobRule].filter(
    (state) => state !== "failed" || !wasClean,
  );
  const wanted = new Set(digests);
  const isLeft = (job: Job) => states.includes(job.state) && job.isAbandoned !== false && wanted.has(digestJob(job));
  if ((await reader.readResults(items.map(({ address }) => address))).some(isLeft)) return true;
  const lists = await Promise.all(parseQueueId(id) ? states.map((state) => reader.readJobs(id, state, isLeft)) : []);
  if (lists.some(({ jobs }) => jobs.length)) return true;
  return lists.some(({ isPartial }) => isPartial) ? undefined : false;
};

/** It runs before the other checks, which do not get the keys of its `queues`. */
export const JOBS: ListedCheck = { rules: Object.keys(JOB_RULE_STATES) as JobRule[], check, recheck, isWarning: true };
