// Job queues as rows of Consumer Lag.
import { shown } from "../../core/bytes";
import type { JobQueue, JobQueueSample } from "../../core/contract/job-queues";
import type { GroupSample, Problem } from "../../core/contract/lag";
import type { QueueFigures } from "../../core/contract/queue-figures";
import { text } from "../../core/text";

/** What the list of a queue's active jobs shows beyond their number. */
export interface ActiveJobFigures {
  /** The longest time in milliseconds that one of them had been active when they were read. */
  readonly activeFor?: number;
  /** The active jobs whose worker is known to be gone. */
  readonly abandoned?: number;
  /** True: some active jobs were not read. */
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

/** Undefined unless the row is a job queue. */
export const jobFigures = ({ partitions }: GroupSample): JobQueueSample | undefined => getJobs(partitions[0]?.queue);

/** The failed jobs that a queue has kept. 0 for other rows, and if their number is unknown. */
export const countFailedJobs = (sample: GroupSample): number => jobFigures(sample)?.failed ?? 0;

/** What selects a row in options and ignores. Queues of several libraries or databases may share a plain name. */
export function listRowNames(sample: GroupSample): readonly string[] {
  const jobs = jobFigures(sample);
  return jobs ? [sample.id, jobs.name] : [sample.id];
}

/** `invoices (BullMQ)`, and `invoices (BullMQ, db2)` in another database. */
export const formatQueueName = ({ name, library, db }: JobQueue): string =>
  `${shown(name)} (${library}${db ? `, db${db}` : ""})`;
