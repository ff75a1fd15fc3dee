export interface Job {
  /** What the job uses. */
  readonly locks: readonly string[];
  /** Whether it needs its locks for itself. Otherwise it shares them with other jobs that are not exclusive. */
  readonly exclusive: boolean;
  /** The part of the capacity that the job takes. */
  readonly weight: number;
}

const conflict = (a: Job, b: Job): boolean =>
  (a.exclusive || b.exclusive) && a.locks.some((lock) => b.locks.includes(lock));

/**
 * Starts jobs in the given order while the running ones weigh less than `capacity`. A job that waits for a lock is
 * overtaken only by jobs that do not conflict with it.
 */
export async function schedule<T extends Job>(
  jobs: readonly T[],
  capacity: number,
  run: (job: T) => Promise<void>,
): Promise<void> {
  const waiting = new Set(jobs);
  const running = new Map<T, Promise<unknown>>();
  while (waiting.size > 0 || running.size > 0) {
    const ahead = [...running.keys()];
    for (const job of waiting) {
      if ([...running.keys()].reduce((load, { weight }) => load + weight, 0) >= capacity) break;
      const isBlocked = ahead.some((other) => conflict(job, other));
      ahead.push(job);
      if (isBlocked) continue;
      waiting.delete(job);
      running.set(
        job,
        run(job).finally(() => running.delete(job)),
      );
    }
    await Promise.race(running.values());
  }
}
