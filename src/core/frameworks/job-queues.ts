// The keys of job queues in Redis.

/** Prefixes of keys that get a time to live only when their job ends, and only if its result is not to be kept. */
const EXPIRING_AFTER_JOB: readonly string[] = [
  // RQ, which also removes the time to live of a job when it starts.
  "rq:job:",
  "rq:results:",
  // SAQ
  "saq:job:",
];

/** Whether a library sets and removes the time to live of a key by the state of its job. */
export const expiresAfterJob = (key: string): boolean => EXPIRING_AFTER_JOB.some((prefix) => key.startsWith(prefix));
