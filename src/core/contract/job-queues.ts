import type { Address } from "../address";
import type { Decoded } from "../values/decoded";
import type { EditPlan } from "./edit";
import type { Missing, Problem } from "./lag";

/** Reads the queues of job libraries such as Celery, as `session.jobQueues`. Only the plan of a change writes, or runs a script. */
export interface JobQueueSource {
  /** Continues the scan for queues, and reads those that it knows. */
  sample(request: JobQueueRequest, signal: AbortSignal): Promise<JobQueuesSample>;
  /** Reads the queues that some keys reveal, without a scan. The other calls then know these queues. */
  recognize(keys: readonly SeenKey[], signal: AbortSignal): Promise<JobQueuesSample>;
  /** One page of the jobs in a state: waiting jobs in the order of delivery, ended jobs with the newest first. */
  readJobs(request: JobRequest, signal: AbortSignal): Promise<JobPage>;
  /** The ended jobs in keys whose owner has `isResult`. No queue lists these jobs. */
  readResults(keys: readonly Address[], signal: AbortSignal): Promise<JobResultPage>;
  /** Makes a quick lookup of the owners of keys. It sends no request. */
  indexKeys(queues: readonly JobQueue[]): (key: Address) => KeyOwner | undefined;
  /** Plans a change, in a profile that allows edits. Jobs that cannot be changed safely are named and left out. */
  planChange(change: JobChange, signal: AbortSignal): Promise<EditPlan>;
}

/** "retry" is for failed jobs, and "runNow" for delayed and retrying ones. */
export type JobAction = "retry" | "runNow" | "remove";

export interface JobChange extends Pick<JobRequest, "queue" | "state"> {
  readonly action: JobAction;
  /** Absent: all that are in the state during planning. */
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
  /** Only the queues with these IDs; absent: all. */
  readonly queues?: readonly string[];
}

export interface SeenKey {
  readonly address: Address;
  /** The response to TYPE. Celery's queues are lists with any name. */
  readonly type?: string;
}

export interface JobQueuesSample {
  /** Milliseconds since 1970, like all times in this file. */
  readonly takenAt: number;
  /** Sorted by ID. */
  readonly queues: readonly JobQueueSample[];
  readonly missing: readonly Missing[];
}

export interface JobQueue {
  /** `0/bullmq/bull:/invoices`: database, library, prefix and name. The ID of a stream's group has three parts. */
  readonly id: string;
  readonly db: number;
  /** The library's name as its authors write it: `BullMQ`. */
  readonly library: string;
  /** The configurable start of its keys, with the delimiter. May be empty. */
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
 * "waiting": due, of any priority · "active": taken by a worker · "delayed": for later ·
 * "blocked": waits for other jobs · "retrying": failed, and scheduled for another attempt · "failed": given up ·
 * "finished": succeeded, and still stored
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
  /** True: `waiting` may include jobs for later, because there are too many to read. */
  readonly mayIncludeDelayed?: boolean;
  /** Those of `waiting` that are still in the library's schedule, although they should have left it. Absent: none. */
  readonly overdue?: number;
  /** When the first of them was due. */
  readonly overdueSince?: number;
  /** True: `waiting` may lack overdue jobs, because the schedule is too large to read. */
  readonly mayLackOverdue?: boolean;
  /** Present if it is certain that nothing moves overdue jobs: the option of a worker that would. */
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
  /** Its last heartbeat. */
  readonly seenAt?: number;
}

export interface JobRequest {
  /** The ID of a queue. */
  readonly queue: string;
  readonly state: JobState;
  /** The approximate size of the page. */
  readonly limit: number;
  readonly cursor?: string;
  /** True: arguments are not decoded. */
  readonly skipArguments?: boolean;
  /** True: the jobs of sorted sets have their `entry`. */
  readonly withEntries?: boolean;
  /** True: jobs have their `JobOutput`, unless their arguments are skipped. */
  readonly withOutput?: boolean;
  /** The first page adds the removed jobs that have ended since this time, if the library logs them, and maybe older ones. */
  readonly removedSince?: number;
}

export interface JobPage {
  /** May be empty before the end, where queues or states share a key. */
  readonly jobs: readonly Job[];
  /** Absent on the last page. */
  readonly cursor?: string;
  /** True: removed jobs may be missing, because the log was not read back to `removedSince`. */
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
  /** The same in every state and attempt. */
  readonly id: string;
  readonly state: JobState;
  /** The name of its queue. Celery's results have none by default. */
  readonly queue?: string;
  readonly task?: string;
  /** The attempts that have ended. */
  readonly attempts?: number;
  /** The attempts after which the library gives up, if the job itself says so. */
  readonly maxAttempts?: number;
  /** The error of the last failed attempt. A job that is retried at once has it while it waits. */
  readonly error?: string;
  readonly traceback?: string;
  readonly enqueuedAt?: number;
  readonly dueAt?: number;
  readonly startedAt?: number;
  /** When the last attempt failed or succeeded. */
  readonly endedAt?: number;
  /** True: the job is active, and its worker is known to be gone. */
  readonly isAbandoned?: boolean;
  /** For a waiting job that is still in the library's schedule: its state before it was due. */
  readonly overdueAs?: "delayed" | "retrying";
  /** For a blocked job: whether it waits for one that has failed. */
  readonly hasFailedDependency?: boolean;
}

export interface KeyOwner {
  readonly library: string;
  /** The ID of the queue; absent if the key's name does not tell, or queues share the key. */
  readonly queue?: string;
  /** True: only workers write the key, so one has run if it was added or changed. */
  readonly isFromWorker?: boolean;
  /** True: `readResults` can read the key. */
  readonly isResult?: boolean;
}
