import { hash } from "node:crypto";
import type { Job, JobState } from "../../../../core/contract/job-queues";
import { findRootCause } from "../../../../core/frameworks/stack-traces";
import { joinSentences, type Text, text } from "../../../../core/text";
import type { Finding, RuleId } from "../../finding";
import { formatName } from "../../names";
import { countJobs, formatQueueName } from "../../queue-activity";
import { formatError } from "../failed-work/dead-letter";
import { hasWorkers, type QueueRun, toKeyId, wasServed } from "./queue-run";

/** The states in which the jobs of each rule's finding are. */
export const JOB_RULE_STATES = {
  "failed-job": ["failed", "retrying", "waiting"],
  "unserved-queue": ["waiting"],
  "abandoned-job": ["active"],
} as const satisfies Partial<Record<RuleId, readonly JobState[]>>;

export type JobRule = keyof typeof JOB_RULE_STATES;

/** Number of tasks with their errors that a finding names. */
const MAX_EXAMPLES = 3;

/** Findings are stored, and a job's ID may be application data. */
export const digestJob = ({ id }: Job): string => hash("sha256", id, "base64url").slice(0, 8);

/** @param runs those of one library */
export function judgeQueue(run: QueueRun, runs: readonly QueueRun[], isPaused: boolean): readonly Finding[] {
  const findings = isPaused ? [findFailed(run)] : [findFailed(run), findAbandoned(run), findUnserved(run, runs)];
  return findings.filter((finding) => finding !== undefined);
}

const listJobs = ({ jobs }: QueueRun, wanted: JobState): Job[] => jobs.filter(({ state }) => state === wanted);

function findFailed(run: QueueRun): Finding | undefined {
  // A retry without a delay waits among the new jobs, but so does an old failed job that was sent again.
  const hasStopped = !hasWorkers(run.now) && wasServed(run);
  const due = hasStopped
    ? listJobs(run, "waiting").filter(({ error, attempts }) => error !== undefined && attempts !== 0)
    : [];
  const [failed, retrying] = [listJobs(run, "failed"), [...listJobs(run, "retrying"), ...due]];
  const queue = formatQueueName(run);
  const sentences: Text[] = [];
  if (failed.length === 1) sentences.push(text("A job of {0} has failed.", queue));
  else if (failed.length)
    sentences.push(text("{0} jobs of {1} have failed.", countJobs(failed.length, run.partial.has("failed")), queue));
  if (retrying.length === 1) sentences.push(text("A job of {0} has failed and waits for a retry.", queue));
  else if (retrying.length) {
    const jobs = countJobs(retrying.length, run.partial.has("retrying"));
    sentences.push(text("{0} jobs of {1} have failed and wait for a retry.", jobs, queue));
  }
  return report("failed-job", run, [...failed, ...retrying], sentences);
}

function findAbandoned(run: QueueRun): Finding | undefined {
  const jobs = listJobs(run, "active").filter(({ isAbandoned }) => isAbandoned);
  const [total, queue] = [countJobs(jobs.length, run.partial.has("active")), formatQueueName(run)];
  return report("abandoned-job", run, jobs, [
    jobs.length === 1
      ? text("A worker of {0} has ended without finishing a job that it had taken.", queue)
      : text("A worker of {0} has ended without finishing {1} jobs that it had taken.", queue, total),
  ]);
}

function findUnserved(run: QueueRun, runs: readonly QueueRun[]): Finding | undefined {
  const { now, marked } = run;
  const jobs = listJobs(run, "waiting");
  if (!jobs.length || !now || now.isPaused || wasServed(run)) return undefined;
  const hasLostOldJobs = (now.waiting ?? 0) < (marked?.waiting ?? 0) + jobs.length;
  const evidence = describeOtherWorker(
    run,
    runs.filter((other) => other !== run),
    hasLostOldJobs,
  );
  const [total, queue] = [countJobs(jobs.length, run.partial.has("waiting")), formatQueueName(run)];
  const waiting =
    jobs.length === 1 ? text("A new job waits in {0}.", queue) : text("{0} new jobs wait in {1}.", total, queue);
  return evidence && report("unserved-queue", run, jobs, [waiting, evidence.text], evidence.names);
}

/** Undefined if no worker has run, as after a program that only sends jobs. */
function describeOtherWorker(run: QueueRun, others: readonly QueueRun[], hasLostOldJobs: boolean) {
  // An idle worker in another database is probably that of another application.
  const isNear = (other: QueueRun) => other.now?.db === run.now?.db || other.name === run.name || other.jobs.length > 0;
  const served = others.find((other) => other.now && wasServed(other) && isNear(other));
  if (served?.name === run.name)
    return { text: text("A worker served only a queue of that name with another prefix or database."), names: [] };
  if (served) {
    const name = formatQueueName(served);
    return { text: text("A worker served {0}, but there is no sign of one for this queue.", name), names: [name] };
  }
  if (hasLostOldJobs || !others.some((other) => !other.now && wasServed(other))) return undefined;
  if (run.now?.finished !== undefined)
    return { text: text("A worker ran, but there is no sign that it served this queue."), names: [] };
  // This library does not record the queue of a finished job.
  const empty = others.find((other) => other.now?.waiting === 0 && isNear(other));
  if (!empty) return undefined;
  const name = formatQueueName(empty);
  return {
    text: text("A worker ran and left {0} empty, so it probably does not serve this queue.", name),
    names: [name],
  };
}

/** @param names of other queues in the sentences */
function report(
  rule: JobRule,
  run: QueueRun,
  jobs: readonly Job[],
  sentences: readonly Text[],
  names: readonly string[] = [],
): Finding | undefined {
  if (!jobs.length) return undefined;
  const findError = ({ error, traceback }: Job) =>
    (rule === "failed-job" && findRootCause(error ?? traceback ?? "")) || undefined;
  const causes = Map.groupBy(jobs, (job) => `${job.task} ${findError(job)?.replace(/\d+/g, "")}`);
  const examples = [...causes.values()].slice(0, MAX_EXAMPLES).flatMap(([job]) => job ?? []);
  const described = examples.flatMap((job) => describeJob(job.task, findError(job)) ?? []);
  const details = described.length ? [described.reduce((first, second) => text("{0} · {1}", first, second))] : [];
  // An error may be in another key that is named after the job.
  const quoted = run.changes.filter(({ name }) => examples.some(({ id }) => name.path.endsWith(id)));
  return {
    rule,
    subject: run.name ?? run.library,
    text: [...sentences, ...details].reduce(joinSentences),
    items: [...new Map(jobs.map(({ address }) => [toKeyId(address), { address }])).values()],
    searchText: (rule !== "unserved-queue" && examples[0]?.task?.split(/\.|::/).at(-1)) || run.name,
    symptom: { kind: run.id, jobs: jobs.map(digestJob) },
    quotes: { names, from: [...examples, ...quoted.slice(0, 2 * MAX_EXAMPLES)].map(({ address }) => address) },
  };
}

function describeJob(task: string | undefined, error: string | undefined): Text | undefined {
  if (task === undefined) return error === undefined ? undefined : text("Error: {0}", formatError(error));
  if (error === undefined) return text("Task: {0}", formatName(task));
  return text("Task: {0}. Error: {1}", formatName(task), formatError(error));
}
