import type {
  JobAction,
  JobEntry,
  JobFacts,
  JobFigures,
  JobOutput,
  JobPage,
  JobQueue,
  JobRequest,
} from "../../contract/job-queues";
import type { Decoded } from "../../values/decoded";
import { type JobChanger, REFUSALS, type Refusal } from "./changes/change";
import { type ScriptCall, toScriptCall } from "./changes/script";
import { JOB_LIBRARIES } from "./libraries";
import type { NamedKey, StoredJob } from "./library";
import { getLibrary, toJobQueue } from "./queue-ids";
import { type JobDatabase, JobStore, type StoredEntry } from "./store";
import { gather } from "./values";

/** A job with the name of its key, from which the source makes an address. */
export interface KeyedJob extends JobFacts, JobOutput {
  readonly key: string;
  readonly arguments?: Decoded;
  readonly entry?: JobEntry;
}

interface KeyedPage extends Omit<JobPage, "jobs"> {
  readonly jobs: readonly KeyedJob[];
}

export interface FoundQueues {
  readonly queues: readonly JobQueue[];
  /** The errors of reads that failed. Queues may be missing then. */
  readonly errors: readonly unknown[];
}

/** Max reads for one page, where most entries are of other queues or states. */
const MAX_PAGE_STEPS = 20;

/**
 * Reads the queues of all libraries in one database. It caches what queues share, so it serves one refresh. Calls that
 * start together share their round trips.
 */
export class QueueReader {
  private readonly store: JobStore;

  constructor(private readonly database: JobDatabase) {
    this.store = new JobStore(database);
  }

  async findQueues(keys: readonly NamedKey[]): Promise<FoundQueues> {
    const errors: unknown[] = [];
    const queues = await gather(JOB_LIBRARIES, async (library) => {
      const names = await library.findQueues(this.store, keys).catch((error) => void errors.push(error));
      return (names ?? []).map((name) => toJobQueue(this.database.db, library, name));
    });
    return { queues: [...new Map(queues.map((queue) => [queue.id, queue])).values()], errors };
  }

  /** Rejects with the error of a read that failed. */
  async readFigures(queue: JobQueue): Promise<JobFigures> {
    return { blocked: 0, ...(await getLibrary(queue).readFigures(this.store, queue)) };
  }

  /** A cursor is the index of a collection and the position in it. */
  async readJobs(queue: JobQueue, request: Omit<JobRequest, "queue">): Promise<KeyedPage> {
    const { store } = this;
    const { state, limit, removedSince } = request;
    const library = getLibrary(queue);
    const isWanted = (job?: StoredJob): job is StoredJob =>
      job?.state === state && (job.queue ?? queue.name) === queue.name;
    const readJob = async (entry: StoredEntry) => {
      const job = await library.readJob(store, queue, entry, state);
      const { key, value: member, score } = entry;
      return job && request.withEntries && score !== undefined ? { ...job, entry: { key, member, score } } : job;
    };
    const collections = await library.locateJobs(store, queue, state);
    const start = /^(\d+):(\d+)$/.exec(request.cursor ?? "");
    let [index, position] = [Number(start?.[1] ?? 0), start?.[2]];
    let jobs: StoredJob[] = [];
    for (let step = 0; step < MAX_PAGE_STEPS && jobs.length < limit; step++) {
      const collection = collections[index];
      if (!collection) break;
      const page = await store.page(collection, limit, position);
      const read = await Promise.all(page.entries.map(readJob));
      jobs = jobs.concat(read.filter(isWanted));
      position = page.cursor;
      if (position === undefined) index++;
    }
    // The times of a log are those of the server's clock.
    const removed =
      removedSince !== undefined && !start && (state === "failed" || state === "finished")
        ? await library.readRemovedJobs?.(store, queue, state, removedSince + this.database.clockOffset)
        : undefined;
    jobs = jobs.concat(removed?.jobs ?? []);
    return {
      jobs: await Promise.all(jobs.map((job) => completeJob({ ...job, queue: queue.name }, request))),
      cursor: index < collections.length ? `${index}:${position ?? 0}` : undefined,
      ...(removed?.isCut && { isLogCut: true }),
    };
  }

  /** The call that changes a job, or why there is none. */
  async prepareChange(
    queue: JobQueue,
    changer: JobChanger,
    entry: JobEntry,
    action: JobAction,
  ): Promise<ScriptCall | Refusal> {
    const [score, input] = await Promise.all([
      this.store.score(entry.key, String(entry.member)),
      changer.prepare(this.store, queue, entry, action),
    ]);
    if (score !== entry.score) return REFUSALS.left;
    return "refused" in input ? input : toScriptCall(changer.script, input, entry, action, this.database.clockOffset);
  }

  async readResults(keys: readonly string[]): Promise<{ jobs: readonly KeyedJob[]; unreadable: number }> {
    const results = await Promise.all(
      keys.map((key) => JOB_LIBRARIES.find(({ results }) => results?.key.test(key))?.results?.read(this.store, key)),
    );
    return {
      jobs: await Promise.all(results.filter((job) => typeof job === "object").map((job) => completeJob(job))),
      unreadable: results.filter((job) => job === "unreadable").length,
    };
  }
}

async function completeJob(
  { readArguments, readOutput, ...job }: StoredJob,
  { skipArguments, withOutput }: Partial<JobRequest> = {},
): Promise<KeyedJob> {
  if (skipArguments) return job;
  const [values, output] = await Promise.all([readArguments?.(), withOutput && readOutput?.()]);
  return { ...job, ...output, arguments: values };
}
