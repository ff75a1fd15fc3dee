import type { ApiJob, ApiJobs, JobsOptions } from "../../api";
import { shown } from "../../core/bytes";
import {
  JOB_STATES,
  type Job,
  type JobQueueRequest,
  type JobQueueSample,
  type JobState,
} from "../../core/contract/job-queues";
import type { Missing } from "../../core/contract/lag";
import { coverageOf, gap, missingGap } from "../../core/coverage";
import { Failure } from "../../core/failure";
import { parseQueueId } from "../../core/frameworks/job-queues/queue-ids";
import { joinSentences, type Text, text } from "../../core/text";
import { hasWithheldPart, PARTLY_WITHHELD } from "../../features/masking/mask-value";
import { maskAt } from "../masking/mask-at";
import { maskJob } from "../masking/mask-job";
import { readWhileScanning, selectMissing } from "../monitors/job-queues";
import { type Call, chooseExport } from "./call";
import { addHints, apiCoverage } from "./completeness";

const DEFAULT_STATES: readonly JobState[] = ["failed", "retrying", "active", "waiting", "blocked", "delayed"];
/** Max queues that an error names. */
const MAX_NAMED = 20;

export async function listJobs<Link>(
  call: Call<Link>,
  options: JobsOptions & { readonly limit: number },
): Promise<ApiJobs<Link>> {
  const { observer, address, signal, render, mask } = call;
  const { state, limit, cursor } = options;
  const { lag } = await observer.monitors();
  const { queue, unread } = await findQueue(call, options.queue);
  const states = state ? [state] : DEFAULT_STATES;
  const page = await lag.jobs.readPage(address, { queue: queue.id, states, limit, cursor }, signal);
  const jobs: Job[] = [];
  for (const job of page.jobs) jobs.push(mask ? await maskJob(job, maskAt(observer, mask, job.address)) : job);
  const isWithheld =
    mask && jobs.some((job) => hasWithheldPart([job.arguments ?? null, job.error ?? null, job.traceback ?? null]));
  const unknown = states.filter((one) => queue[one] === undefined && !jobs.some((job) => job.state === one));
  const note =
    unknown.length && cursor === undefined
      ? text("It is unknown whether the queue has jobs in these states: {0}.", unknown.join(", "))
      : undefined;
  const coverage = coverageOf(jobs.length, state && note && gap(note), isWithheld ? gap(PARTLY_WITHHELD) : undefined);
  const result = {
    queue: queue.id,
    jobs: jobs.map((job) => apiJob(job, call)),
    ...(page.cursor !== undefined && { cursor: page.cursor }),
    ...apiCoverage(coverage, render),
  };
  const absence = options.queue === queue.id && !jobs.length ? await describeAbsence(call, queue) : [];
  return addHints(
    render,
    result,
    ...absence,
    !state && note,
    ...(cursor === undefined ? unread.map((one) => missingGap(one).why) : []),
  );
}

/** Rejects unless the address and the name leave exactly one queue. `unread` has the libraries whose queues may have been meant. */
async function findQueue(
  call: Call,
  name: string | undefined,
): Promise<{ queue: JobQueueSample; unread: readonly Missing[] }> {
  const request = name === undefined ? {} : parseQueueId(name) ? { queues: [name] } : { names: [name] };
  const { inside, missing: all } = await readQueues(call, request);
  const named = inside.filter((queue) => name === undefined || name === queue.name || name === queue.id);
  const missing = selectMissing(all, call.address, { hasRows: named.length > 0, isNamed: name !== undefined });
  if (named[0] && named.length === 1) return { queue: named[0], unread: missing.filter(({ place }) => place) };
  const fix = offerQueues(named.length ? named : request.names ? (await readQueues(call, {})).inside : inside);
  if (named.length) throw new Failure({ code: "invalid", what: text("Several job queues match."), fix });
  const what =
    name === undefined ? text("No job queue was found.") : text("The job queue {0} was not found.", shown(name));
  const why = missing.length
    ? missing
        .slice(0, MAX_NAMED)
        .map((one) => missingGap(one).why)
        .reduce(joinSentences)
    : undefined;
  throw new Failure({ code: "notFound", what, why, fix });
}

/** The queues that the address covers. */
async function readQueues({ observer, address, signal }: Call, request: JobQueueRequest) {
  const { lag } = await observer.monitors();
  await lag.includeQueues(address, signal);
  const { queues, missing } = await readWhileScanning(
    () => lag.jobs.sample(address, request, signal),
    (sample) => sample.missing,
  );
  return { inside: await lag.jobs.select(address, queues, signal), missing };
}

/**
 * Hints for a queue that was named by its ID, which is read whether it exists or not. It is no error if it does not,
 * since a library creates the keys of a queue with its first job.
 */
async function describeAbsence(call: Call, queue: JobQueueSample): Promise<readonly (Text | undefined)[]> {
  if (queue.workers?.length || JOB_STATES.some((state) => queue[state])) return [];
  const { inside } = await readQueues(call, {});
  if (inside.some(({ id }) => id === queue.id)) return [];
  return [
    text(
      "The job queue {0} was not found. Either the ID is wrong, or the queue has no keys until it gets a job.",
      shown(queue.id),
    ),
    offerQueues(inside),
  ];
}

function offerQueues(queues: readonly JobQueueSample[]): Text | undefined {
  const names = queues
    .slice(0, MAX_NAMED)
    .map((queue) =>
      shown(queues.some((other) => other !== queue && other.name === queue.name) ? queue.id : queue.name),
    );
  return names.length
    ? text("Name one of these queues: {0}.", [...names, ...(queues.length > MAX_NAMED ? ["…"] : [])].join(", "))
    : undefined;
}

function apiJob<Link>(job: Job, { frontEnd }: Call<Link>): ApiJob<Link> {
  const { id, state, task, attempts, error, traceback, enqueuedAt, dueAt, startedAt, endedAt } = job;
  const values = job.arguments === undefined ? undefined : chooseExport(frontEnd)(job.arguments);
  const stored = {
    task,
    arguments: values,
    attempts,
    error,
    traceback,
    enqueuedAt,
    dueAt,
    startedAt,
    endedAt,
    abandoned: job.isAbandoned,
    overdue: job.overdueAs && true,
    dependencyFailed: job.hasFailedDependency,
  };
  const known = Object.entries(stored).filter(([, value]) => value !== undefined);
  return { id, state, ...Object.fromEntries(known), uri: frontEnd.toLink(job.address) };
}
