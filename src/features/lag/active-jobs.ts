// Finds the jobs that a hung or dead worker holds. The counts of a queue do not show them while other workers go on.
import type { JobPage, JobQueueSample, JobQueueSource, JobQueuesSample } from "../../core/contract/job-queues";
import { isFailure, orFailure } from "../../core/failure";
import type { Limits } from "./facts";
import type { ActiveJobFigures } from "./job-rows";

/** Max queues whose active jobs are read in one refresh, and max jobs of each. */
const [MAX_QUEUES, MAX_JOBS] = [10, 100];

export type ReadJobs = JobQueueSource["readJobs"];

interface Reading {
  readonly takenAt: number;
  /** By the ID of each active job: when it was started, or else first seen. */
  readonly starts: ReadonlyMap<string, number>;
  readonly figures: ActiveJobFigures;
}

/** Follows the active jobs of a connection's queues. Those of a healthy queue are read only once in `evidence`. */
export class ActiveJobs {
  /** By the ID of each queue that had active jobs in the last sample. */
  private readonly readings = new Map<string, Reading>();

  constructor(private readonly limits: Pick<Limits, "evidence" | "stallTimeout">) {}

  /** Reads the active jobs of the queues that are due, beginning with those that were read longest ago. */
  async update({ queues, takenAt }: JobQueuesSample, read: ReadJobs, signal: AbortSignal): Promise<void> {
    const busy = new Set(queues.flatMap(({ id, active }) => (active ? id : [])));
    for (const id of this.readings.keys()) if (!busy.has(id)) this.readings.delete(id);
    const readAt = (id: string) => this.readings.get(id)?.takenAt ?? 0;
    const due = [...busy].filter((id) => this.isDue(id, takenAt)).sort((one, other) => readAt(one) - readAt(other));
    await Promise.all(
      due.slice(0, MAX_QUEUES).map(async (queue) => {
        const request = { queue, state: "active", limit: MAX_JOBS, skipArguments: true } as const;
        const page = await read(request, signal).catch(orFailure(signal));
        this.readings.set(queue, toReading(isFailure(page) ? undefined : page, takenAt, this.readings.get(queue)));
      }),
    );
  }

  getFigures({ id, active }: JobQueueSample): ActiveJobFigures {
    return this.readings.get(id)?.figures ?? (active === 0 ? {} : UNREAD);
  }

  /** A job that the verdict mentions is read each time, so that the verdict ends with it. */
  private isDue(queue: string, now: number): boolean {
    const reading = this.readings.get(queue);
    if (!reading || Math.abs(now - reading.takenAt) >= this.limits.evidence) return true;
    const { abandoned, activeFor = 0 } = reading.figures;
    return Boolean(abandoned) || activeFor + now - reading.takenAt >= this.limits.stallTimeout;
  }
}

const UNREAD: ActiveJobFigures = { isActiveUnread: true };

/** @param page undefined if it could not be read */
function toReading(page: JobPage | undefined, takenAt: number, earlier: Reading | undefined): Reading {
  if (!page) return { takenAt, starts: earlier?.starts ?? new Map(), figures: UNREAD };
  const starts = new Map(page.jobs.map(({ id, startedAt }) => [id, startedAt ?? earlier?.starts.get(id) ?? takenAt]));
  const figures = {
    activeFor: takenAt - Math.min(takenAt, ...starts.values()),
    abandoned: page.jobs.filter(({ isAbandoned }) => isAbandoned).length,
    isActiveUnread: page.cursor !== undefined,
  };
  return { takenAt, starts, figures };
}
