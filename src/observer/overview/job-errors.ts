import type { JobQueueSource } from "../../core/contract/job-queues";
import { countCauses, type JobCause } from "../../features/jobs/job-causes";
import { countFailedJobs } from "../../features/lag/job-rows";
import type { LagSnapshot } from "../../features/lag/snapshot";

const MAX_QUEUES = 8;
/**
 * The number of failed jobs that are read from each queue. The Jobs page starts with as many, and so shows the same
 * counts.
 */
const MAX_JOBS = 100;
/**
 * The time after which a queue is read again in any case. If it keeps only its newest failures, new ones do not change
 * its count.
 */
const MAX_AGE_MS = 60_000;

export interface CommonCause {
  /** The most common cause. It is absent if no job has recorded an error. */
  readonly cause?: JobCause;
  /** The number of jobs that were read. */
  readonly sampled: number;
}

/** The most common cause in each job queue that has failed jobs. */
export class JobErrors {
  readonly byQueue = new Map<string, CommonCause>();
  private readonly reads = new Map<string, { readonly failed: number; readonly at: number }>();

  constructor(
    private readonly readJobs: JobQueueSource["readJobs"],
    private readonly changed: () => void,
  ) {}

  /**
   * Reads the failed jobs of the queues that are due. A queue that cannot be read is left out, and its Jobs page says
   * why.
   */
  update({ groups, takenAt }: LagSnapshot, signal: AbortSignal): void {
    for (const { sample } of groups.filter((group) => countFailedJobs(group.sample)).slice(0, MAX_QUEUES)) {
      const [queue, failed] = [sample.id, countFailedJobs(sample)];
      const last = this.reads.get(queue);
      // A long list that keeps growing would otherwise be read with each snapshot.
      const isAlike = last && (failed === last.failed || (failed > last.failed && last.failed >= MAX_JOBS));
      if (isAlike && takenAt - last.at < MAX_AGE_MS) continue;
      this.reads.set(queue, { failed, at: takenAt });
      void this.readJobs({ queue, state: "failed", limit: MAX_JOBS, skipArguments: true }, signal)
        .then(({ jobs }) =>
          this.byQueue.set(queue, { cause: countCauses(jobs).find(({ label }) => label), sampled: jobs.length }),
        )
        .catch(() => this.byQueue.delete(queue))
        .then(this.changed);
    }
  }
}
