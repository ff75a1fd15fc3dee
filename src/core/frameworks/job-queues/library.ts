import type { JobFacts, JobFigures, JobOutput, JobState } from "../../contract/job-queues";
import type { Decoded } from "../../values/decoded";
import type { Collection, JobStore, StoredEntry } from "./store";

/** What a job library keeps in Redis. It knows no server: all its reads go through a `JobStore`. */
export interface JobLibrary {
  /** As its authors write it. In lower case, it is part of a queue's ID. */
  readonly name: string;
  /** Matches the keys that a scan passes to `findQueues`: a few for each queue, and none for each job. No flags. */
  readonly clue: RegExp;
  /** Only where a queue may have any name: the start of the one key of each unfinished job, and the type of a queue's key. */
  readonly unnamed?: { readonly jobPrefix: string; readonly type: string };
  /** Matches its keys under the default prefix. Rules about the application's values skip them. */
  readonly defaultKeys?: RegExp;
  /** Matches keys that workers name after themselves, which `listKeys` cannot list. */
  readonly workerKeys?: RegExp;
  /** Sets of fields that identify its values under any name. */
  readonly signatures?: readonly (readonly string[])[];
  /** Matches keys that get a time to live only when their job ends. */
  readonly expiringAfterJob?: RegExp;
  /** Only for a library whose ended jobs are in no collection. */
  readonly results?: JobResults;

  /**
   * The queues that some keys reveal, each confirmed by what is stored. Duplicates are allowed.
   * @param keys the clues of all libraries from a scan, or the keys that Changes selects from those of a run
   */
  findQueues(store: JobStore, keys: readonly NamedKey[]): Promise<readonly QueueName[]>;
  listKeys(queue: QueueName): QueueKeys;
  /** Runs at each refresh, so the amount that it reads must have a limit. Without `blocked`, there are none. */
  readFigures(store: JobStore, queue: QueueName): Promise<JobFigures>;
  /** Where the jobs of a state are. The collections may also hold jobs of other states and queues. */
  locateJobs(store: JobStore, queue: QueueName, state: JobState): Promise<readonly Collection[]>;
  /** The job of an entry, with its true state and queue; undefined if the entry is no job. */
  readJob(store: JobStore, queue: QueueName, entry: StoredEntry, wanted: JobState): Promise<StoredJob | undefined>;
  /** The jobs that have ended since a time and are only in the library's log, with the newest first. */
  readRemovedJobs?(store: JobStore, queue: QueueName, state: EndedState, since: number): Promise<RemovedJobs>;
}

export type EndedState = "failed" | "finished";

export interface RemovedJobs {
  readonly jobs: readonly StoredJob[];
  /** True: jobs may be missing, because the log was not read back to that time. */
  readonly isCut: boolean;
}

export interface JobResults {
  readonly key: RegExp;
  /** Undefined if the key is gone, or its job is in none of our states. */
  read(store: JobStore, key: string): Promise<StoredJob | "unreadable" | undefined>;
}

export interface NamedKey {
  readonly name: string;
  /** Absent in a scan. */
  readonly type?: string;
}

export interface QueueName {
  /** The configurable start of its keys, with the delimiter. May be empty. */
  readonly prefix: string;
  readonly name: string;
}

/** Names of keys. A final `*` matches any rest, and the longest match counts. */
export interface QueueKeys {
  /** The key that the queue's row opens. */
  readonly waiting: string;
  readonly own: readonly string[];
  /** Keys that queues share, or whose names do not tell the queue. */
  readonly shared?: readonly string[];
  /** Those of the own and shared keys that only workers write. */
  readonly fromWorker?: readonly string[];
}

export interface StoredJob extends JobFacts {
  readonly key: string;
  /** Called only for jobs that are shown. */
  readArguments?(): Promise<Decoded | undefined>;
  readOutput?(): Promise<JobOutput>;
}
