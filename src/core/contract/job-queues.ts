import type { Address } from "../address";
import type { Decoded } from "../values/decoded";
import type { EditPlan } from "./edit";
import type { Missing, Problem } from "./lag";

/**
 * Reads the queues of job libraries such as Celery, as `session.jobQueues`. Only the plan of a change writes, or runs a
 * script.
 */
export interface JobQueueSource {
  /** Continues the scan for queues, and reads those that it knows. */
  sample(request: JobQueueRequest, signal: AbortSignal): Promise<JobQueuesSample>;
  /** Reads the queues that some keys reveal, without a scan. The other calls then know these queues. */
  recognize(keys: readonly SeenKey[], signal: AbortSignal): Promise<JobQueuesSample>;
  /** Reads one page of the jobs in a state. Waiting jobs come in the order of delivery, and ended jobs newest first. */
  readJobs(request: JobRequest, signal: AbortSignal): Promise<JobPage>;
  /** Reads the ended jobs in keys whose `KeyOwner` has `isResult`. No queue lists these jobs. */
  readResults(keys: readonly Address[], signal: AbortSignal): Promise<JobResultPage>;
  /** Returns a fast function that finds the library and queue which own a key. It sends no request. */
  indexKeys(queues: readonly JobQueue[]): (key: Address) => KeyOwner | undefined;
  /** Plans a change, in a profile that allows edits. Jobs that cannot be changed safely are named and left out. */
  planChange(change: JobChange, signal: AbortSignal): Promise<EditPlan>;
}

/** A change to a job. "retry" applies to failed jobs, and "runNow" to delayed and retrying ones. */
export type JobAction = "retry" | "runNow" | "remove";

export interface JobChange extends Pick<JobRequest, "queue" | "state"> {
  readonly action: JobAction;
  /** The jobs to change. By default, these are all jobs that are in the state when the change is planned. */
  readonly jobs?: readonly ChosenJob[];
}

export interface ChosenJob extends Pick<JobFacts, "id" | "task"> {
  readonly entry: JobEntry;
}

/** The member of a sorted set that stands for a job. A job is only changed while this is as it was listed. */
export interface JobEntry {
  readonly key: string;
  readonly member: Buffer;
  readonly score: number;
}

export interface JobQueueRequest {
  /** The IDs of the queues to read. By default, all queues are read. */
  readonly queues?: readonly string[];
  /** The names or IDs of the queues that are wanted, among those that the scan finds. Others may be left out. */
  readonly names?: readonly string[];
}

export interface SeenKey {
  readonly address: Address;
  /** The key's type as TYPE reports it. It is needed because Celery's queues are lists with arbitrary names. */
  readonly type?: string;
}

export interface JobQueuesSample {
  /** When the sample was taken. All times in this file are milliseconds since 1970. */
  readonly takenAt: number;
  /** The queues, sorted by ID. */
  readonly queues: readonly JobQueueSample[];
  readonly missing: readonly Missing[];
}

export interface JobQueue {
  /**
   * The queue's ID, such as `0/bullmq/bull:/invoices`. It consists of the database, library, prefix and name, whereas
   * the ID of a stream's group has three parts.
   */
  readonly id: string;
  readonly db: number;
  /** The library's name as its authors write it: `BullMQ`. */
  readonly library: string;
  /** The configurable start of the queue's keys, including the delimiter. It may be empty. */
  readonly prefix: string;
  readonly name: string;
}

export interface JobQueueSample extends JobQueue, JobFigures {
  /** The key of the waiting jobs, which does not exist while there are none. */
  readonly address: Address;
  /** Why the figures could not be read. */
  readonly problem?: Problem;
}

/**
 * The states of a job.
 * - "waiting": The job is due, whatever its priority.
 * - "active": A worker has taken the job.
 * - "delayed": The job is scheduled for later.
 * - "blocked": The job waits for other jobs.
 * - "retrying": The job has failed, and is scheduled for another attempt.
 * - "failed": The library has given up on the job.
 * - "finished": The job has succeeded, and is still stored.
 */
export const JOB_STATES = ["waiting", "active", "delayed", "blocked", "retrying", "failed", "finished"] as const;
export type JobState = (typeof JOB_STATES)[number];

/** The number of jobs in each state, and what else a library records. An absent figure is unknown. */
export interface JobFigures extends Readonly<Partial<Record<JobState, number>>> {
  /** The live workers. Empty only if it is certain that there are none. */
  readonly workers?: readonly JobWorker[];
  readonly isPaused?: boolean;
  /** Since when the oldest of the next jobs has been waiting. */
  readonly oldestAt?: number;
  /** The IDs of the next waiting jobs, joined by commas. It changes when a worker takes one. Not for display. */
  readonly head?: string;
  /** True if `waiting` may include delayed jobs, because there are too many jobs to read. */
  readonly mayIncludeDelayed?: boolean;
  /** How many of the `waiting` jobs are still in the library's schedule, although they should have left it, if any. */
  readonly overdue?: number;
  /** When the first overdue job was due. */
  readonly overdueSince?: number;
  /** True if `waiting` may lack overdue jobs, because the schedule is too large to read. */
  readonly mayLackOverdue?: boolean;
  /**
   * The worker option that would move overdue jobs out of the schedule, such as RQ's `--with-scheduler`. It is set only
   * if it is certain that no worker does so.
   */
  readonly schedulerOption?: string;
  /** When the rate limit that keeps workers from taking jobs ends. */
  readonly limitedUntil?: number;
  /** Whether a blocked job waits for one that has failed. */
  readonly hasFailedDependency?: boolean;
  /** A counter of all jobs that succeeded, stored or not. */
  readonly totalFinished?: number;
}

export interface JobWorker {
  readonly name: string;
  /** The time of the worker's last heartbeat. */
  readonly seenAt?: number;
}

export interface JobRequest {
  /** The ID of a queue. */
  readonly queue: string;
  readonly state: JobState;
  /** The approximate size of the page. */
  readonly limit: number;
  readonly cursor?: string;
  /** True to skip decoding the jobs' arguments. */
  readonly skipArguments?: boolean;
  /** True to give each job of a sorted set its `entry`. */
  readonly withEntries?: boolean;
  /** True to give each job its `JobOutput`. It has no effect with `skipArguments`. */
  readonly withOutput?: boolean;
  /**
   * The first page adds the removed jobs that have ended since this time, if the library logs them, and maybe older
   * ones.
   */
  readonly removedSince?: number;
}

export interface JobPage {
  /** The jobs of this page. Where queues or states share a key, a page before the last may be empty. */
  readonly jobs: readonly Job[];
  /** The cursor of the next page. It is absent on the last page. */
  readonly cursor?: string;
  /** True if removed jobs may be missing, because the log was not read back to `removedSince`. */
  readonly isLogCut?: boolean;
}

export interface JobResultPage {
  readonly jobs: readonly Job[];
  /** The number of results in a format that could not be read. Their jobs may have failed. */
  readonly unreadable: number;
}

/** What a job's own code has reported, where the library keeps that with the job. */
export interface JobOutput {
  readonly progress?: Decoded;
  /** The return value of a finished job. */
  readonly result?: Decoded;
}

export interface Job extends JobFacts, JobOutput {
  /** The key that holds the job. */
  readonly address: Address;
  readonly arguments?: Decoded;
  readonly entry?: JobEntry;
}

/** What a library stores about a job. IDs, errors and tracebacks can contain application data. */
export interface JobFacts {
  /** The job's ID, which stays the same in every state and attempt. */
  readonly id: string;
  readonly state: JobState;
  /** The name of its queue. Celery's results have none by default. */
  readonly queue?: string;
  readonly task?: string;
  /** The number of attempts that have ended. */
  readonly attempts?: number;
  /** The number of attempts after which the library gives up, if the job itself records it. */
  readonly maxAttempts?: number;
  /** The error of the last failed attempt. A job that is retried at once has it while it waits. */
  readonly error?: string;
  readonly traceback?: string;
  readonly enqueuedAt?: number;
  readonly dueAt?: number;
  readonly startedAt?: number;
  /** When the last attempt failed or succeeded. */
  readonly endedAt?: number;
  /** True if the job is active, and its worker is known to be gone. */
  readonly isAbandoned?: boolean;
  /** The state that an overdue job had before it was due. Such a job waits, but is still in the library's schedule. */
  readonly overdueAs?: "delayed" | "retrying";
  /** Whether this blocked job waits for one that has failed. */
  readonly hasFailedDependency?: boolean;
}

export interface KeyOwner {
  readonly library: string;
  /** The ID of the queue; absent if the key's name does not tell, or queues share the key. */
  readonly queue?: string;
  /** True if only workers write the key, so adding or changing it proves that a worker has run. */
  readonly isFromWorker?: boolean;
  /** True if `readResults` can read the key. */
  readonly isResult?: boolean;
}
