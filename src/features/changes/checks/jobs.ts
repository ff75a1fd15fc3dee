import { JOB_STATES, type Job, type JobState } from "../../../core/contract/job-queues";
import { gap, uniteGaps } from "../../../core/coverage";
import { inSlices } from "../../../core/deadline";
import { DEFAULT_KEYS, JOB_LIBRARIES } from "../../../core/frameworks/job-queues/libraries";
import { parseQueueId } from "../../../core/frameworks/job-queues/queue-ids";
import { findUnreadLibrary } from "../../../core/frameworks/job-queues/unread-libraries";
import { text } from "../../../core/text";
import type { Change } from "../change";
import type { QueueActivity } from "../queue-activity";
import { digestJob, JOB_RULE_STATES, type JobRule, judgeQueue } from "../rules/jobs/job-findings";
import { summarizeRun, toKeyId } from "../rules/jobs/queue-run";
import type { Check, CheckResult, ListedCheck, Recheck } from "./check";
import { RunReader } from "./jobs/run-reader";

const RULES = Object.keys(JOB_RULE_STATES) as JobRule[];
const NEEDS_RESULTS = JOB_LIBRARIES.flatMap(({ name, results }) => (results ? name : []));
const NO_QUEUES: CheckResult = { findings: [], applied: [] };
const NOT_READ = gap(text("Jobs are checked only where values are read."));

const check: Check = {
  async start(host, mark, markSignal) {
    if (!host.findSystem(mark.address)?.offers?.lag?.kinds.includes("jobs")) return async () => NO_QUEUES;
    if (!mark.readsValues)
      return async ({ changes, signal }) => ({
        ...(await inSlices(skipUnread(changes), signal)),
        queues: await inSlices(listUnsupported(changes), signal),
      });
    const marked = await new RunReader(host, mark, markSignal).readMarked();
    return async ({ changes, isPaused, signal }) => {
      const reader = new RunReader(host, mark, signal);
      const libraries = await reader.readRuns(marked, changes);
      const busy = libraries.flat().filter((run) => run.changes.length + run.jobs.length > 0);
      const findings = libraries.flatMap((runs) => runs.flatMap((run) => judgeQueue(run, runs, isPaused)));
      // Celery and arq record a failure only in the job's result, which may be stored elsewhere or not at all.
      const seesFailures =
        findings.some(({ rule }) => rule === "failed-job") ||
        busy.some(({ library }) => reader.withResults.has(library) || !NEEDS_RESULTS.includes(library));
      return {
        findings,
        queues: [...busy.map(summarizeRun), ...(await inSlices(listUnsupported(changes), signal))],
        gaps: uniteGaps([], [...reader.gaps]),
        applied: RULES.filter((rule) => (rule === "failed-job" ? seesFailures : busy.length > 0 && !isPaused)),
      };
    };
  },
};

/** A line for each library whose keys have changed, but whose queues are not read. As a gap, it would fail each check. */
function* listUnsupported(changes: readonly Change[]): Generator<void, readonly QueueActivity[]> {
  const found = new Map<string, QueueActivity>();
  for (const [at, { address, name }] of changes.entries()) {
    if (at % 1_000 === 0) yield;
    const library = findUnreadLibrary(name.path);
    if (!library || found.has(library)) continue;
    const id = library.toLowerCase();
    found.set(library, { id, address, library, counts: {}, partial: JOB_STATES, changes: [], isUnsupported: true });
  }
  return [...found.values()];
}

/** Reading a queue leaves the same trace as reading a value. */
function* skipUnread(changes: readonly Change[]): Generator<void, CheckResult> {
  for (const [at, { name }] of changes.entries()) {
    if (at % 1_000 === 0) yield;
    if (DEFAULT_KEYS.test(name.path)) return { ...NO_QUEUES, gaps: [NOT_READ] };
  }
  return NO_QUEUES;
}

/** A finding is there while one of its jobs is. Libraries keep failed jobs as a history, so after a clean run only retries count. */
const recheck: Recheck = async ({ rule, symptom = {}, items }, { host, mark, queues, items: present, signal }) => {
  const { kind: id, jobs: digests } = symptom;
  if (!mark.readsValues || typeof id !== "string" || typeof digests !== "object") return undefined;
  const wasClean = queues?.some((queue) => queue.id === id && queue.counts.finished);
  const reader = new RunReader(host, mark, signal);
  const states: readonly JobState[] = JOB_RULE_STATES[rule as JobRule].filter(
    (state) => state !== "failed" || !wasClean,
  );
  const wanted = new Set(digests);
  const isLeft = (job: Job) => states.includes(job.state) && job.isAbandoned !== false && wanted.has(digestJob(job));
  const results = await reader.readResults(items.map(({ address }) => address));
  if (results.jobs.some(isLeft)) return true;
  // Only a finding that came from the log is looked for there: the log also has the failures that a user has cleaned up.
  const own = new Set(items.map(({ address }) => toKeyId(address)));
  const isLogged = present.some(({ address, after }) => after?.type === "stream" && own.has(toKeyId(address)));
  const selection = { isWanted: isLeft, removedSince: isLogged ? 0 : undefined };
  const lists = await Promise.all(parseQueueId(id) ? states.map((state) => reader.readJobs(id, state, selection)) : []);
  if (lists.some(({ jobs }) => jobs.length)) return true;
  return results.unreadable || lists.some(({ isPartial, isLogCut }) => isPartial || isLogCut) ? undefined : false;
};

/** It runs before the other checks, which do not get the keys of its `queues`. */
export const JOBS: ListedCheck = { rules: RULES, check, recheck };
