export interface Job {
  /** What the job uses. */
  readonly locks: readonly string[];
  /** Whether it needs its locks for itself. Otherwise it shares them with other jobs that are not exclusive. */
  readonly exclusive: boolean;
  /** The part of the capacity that the job takes. */
  readonly weight: number;
}

/** Further capacity for when the running jobs only wait, as they do for an election or a timeout. */
export interface Reserve {
  readonly capacity: number;
  /** Watches the machine for a moment, and resolves with whether it had time to spare. */
  isIdle(): Promise<boolean>;
}

const conflict = (a: Job, b: Job): boolean =>
  (a.exclusive || b.exclusive) && a.locks.some((lock) => b.locks.includes(lock));

/**
 * Starts jobs in the given order while the running ones weigh less than `capacity`. A job that waits for a lock is
 * overtaken only by jobs that do not conflict with it. Each time that the machine is idle, one job may use the reserve.
 */
export async function schedule<T extends Job>(
  jobs: readonly T[],
  capacity: number,
  run: (job: T) => Promise<void>,
  reserve?: Reserve,
): Promise<void> {
  const waiting = new Set(jobs);
  const running = new Map<T, Promise<unknown>>();
  let limit = capacity;
  while (waiting.size > 0 || running.size > 0) {
    const ahead = [...running.keys()];
    for (const job of waiting) {
      if ([...running.keys()].reduce((load, { weight }) => load + weight, 0) >= limit) break;
      const isBlocked = ahead.some((other) => conflict(job, other));
      ahead.push(job);
      if (isBlocked) continue;
      waiting.delete(job);
      limit = capacity;
      running.set(
        job,
        run(job).finally(() => running.delete(job)),
      );
    }
    const ended = Promise.race(running.values()).then(() => false);
    const isIdle = await Promise.race([ended, reserve?.isIdle() ?? ended]);
    limit = reserve && isIdle ? capacity + reserve.capacity : capacity;
  }
}
