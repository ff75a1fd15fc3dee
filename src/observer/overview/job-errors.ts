import type { ReadJobs } from "../../features/lag/active-jobs";
import { countFailedJobs } from "../../features/lag/job-rows";
import type { LagSnapshot } from "../../features/lag/snapshot";

const MAX_QUEUES = 8;
/** A queue that keeps only its newest failures gets new ones without another count. */
const MAX_AGE_MS = 60_000;

/** The newest error of each job queue that has failed jobs. */
export class JobErrors {
  readonly byQueue = new Map<string, string>();
  private readonly reads = new Map<string, { readonly failed: number; readonly at: number }>();

  constructor(
    private readonly readJobs: ReadJobs,
    private readonly changed: () => void,
  ) {}

  /** An error that cannot be read is left out. The page of the jobs reports why. */
  update({ groups, takenAt }: LagSnapshot, signal: AbortSignal): void {
    for (const { sample } of groups.filter((group) => countFailedJobs(group.sample)).slice(0, MAX_QUEUES)) {
      const [queue, failed] = [sample.id, countFailedJobs(sample)];
      const last = this.reads.get(queue);
      if (last?.failed === failed && takenAt - last.at < MAX_AGE_MS) continue;
      this.reads.set(queue, { failed, at: takenAt });
      void this.readJobs({ queue, state: "failed", limit: 1, skipArguments: true }, signal)
        .then(({ jobs }) => this.byQueue.set(queue, jobs[0]?.error ?? ""))
        .catch(() => this.byQueue.delete(queue))
        .then(this.changed);
    }
  }
}
