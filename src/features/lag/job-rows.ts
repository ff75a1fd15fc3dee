// Job queues as rows of Consumer Lag.
import { shown } from "../../core/bytes";
import type { JobQueue, JobQueueSample } from "../../core/contract/job-queues";
import type { GroupSample, Problem } from "../../core/contract/lag";
import type { QueueFigures } from "../../core/contract/queue-figures";
import { text } from "../../core/text";

/** What the list of a queue's active jobs shows beyond their number. */
export interface ActiveJobFigures {
  /** The longest time in milliseconds that a job had been active when the list was read. */
  readonly activeFor?: number;
  /** The number of active jobs whose worker is known to be gone. */
  readonly abandoned?: number;
  /** Whether some active jobs were not read. */
  readonly isActiveUnread?: boolean;
}

type JobRow = JobQueueSample & ActiveJobFigures;

interface JobRowFigures extends QueueFigures {
  readonly jobs?: JobRow;
}

const NOT_COUNTED: Problem = { kind: "failed", why: text("The waiting jobs could not be counted.") };

export function toJobRow(jobs: JobRow): GroupSample {
  const { id, library, name, waiting, workers, oldestAt, problem } = jobs;
  const lag = problem || waiting === undefined ? { problem: problem ?? NOT_COUNTED } : { lag: BigInt(waiting) };
  const queue: JobRowFigures = { oldestAt, jobs };
  return {
    kind: "jobs",
    id,
    type: library,
    phase: workers ? (workers.length ? "stable" : "empty") : "unknown",
    partitions: [{ topic: name, partition: 0, queue, ...lag }],
  };
}

export const getJobs = (queue: JobRowFigures | undefined): JobRow | undefined => queue?.jobs;

/** The figures of a job queue, or undefined for any other row. */
export const jobFigures = ({ partitions }: GroupSample): JobQueueSample | undefined => getJobs(partitions[0]?.queue);

/** Counts the failed jobs that a queue has kept. Returns 0 for other rows, and if the number is unknown. */
export const countFailedJobs = (sample: GroupSample): number => jobFigures(sample)?.failed ?? 0;

/**
 * Lists the names by which an option or an ignore rule can select a row. Queues of several libraries or databases may
 * share a plain name.
 */
export function listRowNames(sample: GroupSample): readonly string[] {
  const jobs = jobFigures(sample);
  return jobs ? [sample.id, jobs.name] : [sample.id];
}

/** Names a queue as `invoices (BullMQ)`, or as `invoices (BullMQ, db2)` outside of database 0. */
export const formatQueueName = ({ name, library, db }: JobQueue): string =>
  `${shown(name)} (${library}${db ? `, db${db}` : ""})`;
