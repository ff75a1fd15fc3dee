import type { Address } from "../../../../core/address";
import { getOrCreate } from "../../../../core/collections/group-by";
import type { Gap } from "../../../../core/contract/coverage";
import {
  JOB_STATES,
  type Job,
  type JobFigures,
  type JobQueueSample,
  type JobQueueSource,
  type JobResultPage,
  type JobState,
  type KeyOwner,
  type SeenKey,
} from "../../../../core/contract/job-queues";
import { gap, missingGap } from "../../../../core/coverage";
import { inSlices, TimeSlice } from "../../../../core/deadline";
import { DEFAULT_KEYS, isQueueClue } from "../../../../core/frameworks/job-queues/libraries";
import { count, text } from "../../../../core/text";
import type { Change } from "../../change";
import type { ChangesHost } from "../../host";
import type { PlaceMark } from "../../marks/place-mark";
import {
  assignShared,
  hasEnded,
  isNewJob,
  NEW_QUEUE,
  type QueueRun,
  toKeyId,
  wasServed,
} from "../../rules/jobs/queue-run";

/** Limits of the keys that may reveal a queue, of the jobs in one state of a queue, and of all jobs of a place. */
const MAX_CLUES = 5_000;
const MAX_JOBS = 1_000;
const MAX_ALL_JOBS = 20_000;
const PAGE_SIZE = 200;
const MAX_EARLIER_VALUES = 50;

const TOO_MANY_CLUES = gap(text("Only {0} keys were examined for job queues.", count(MAX_CLUES)));
const TOO_MANY_JOBS = gap(text("Not all jobs were checked, since there are too many."));
const LOG_CUT = gap(
  text("Failed jobs may be missing: the queue removes them, and its events no longer reach back to the mark."),
);
const UNREADABLE_RESULTS = gap(text("Failed jobs may be missing: some results are in a format that cannot be read."));

interface JobSelection {
  isWanted(job: Job): boolean;
  /** See `JobRequest`. */
  readonly removedSince?: number;
  /** True: the list has the newest first, so it is read only up to a page without a wanted job. */
  readonly wantsLatest?: boolean;
}

/** The queues at the mark. */
export interface MarkedQueues {
  readonly clues: readonly SeenKey[];
  readonly figures: ReadonlyMap<string, JobFigures>;
  readonly isComplete: boolean;
}

/** Reads the job queues of one place, for one mark or comparison. */
export class RunReader {
  readonly gaps = new Set<Gap>();
  /** The libraries of which a result was read. */
  readonly withResults = new Set<string>();
  /** The changes of the libraries' keys. */
  private readonly byKey = new Map<string, Change>();
  /** By library: the marked values of its first changed lists and hashes. */
  private readonly earlier = new Map<string, Uint8Array[]>();
  /** The changed lists whose names tell no owner. One that has a job belongs to its queue. */
  private readonly otherLists = new Map<string, Change>();
  /** By their last level, which may be a job's ID: the keys that workers have written outside of a queue. */
  private readonly attempts = new Map<string, Change>();
  private readonly slice = new TimeSlice();
  private jobsLeft = MAX_ALL_JOBS;

  constructor(
    private readonly host: ChangesHost,
    private readonly mark: PlaceMark,
    private readonly signal: AbortSignal,
  ) {}

  async readMarked(): Promise<MarkedQueues> {
    const found = (await this.mark.findKeys?.(isQueueClue, MAX_CLUES, this.signal)) ?? [];
    const clues = found.map(({ address, state }) => ({ address, type: state?.type }));
    const queues = await this.recognize(clues);
    const isComplete = clues.length < MAX_CLUES && !this.gaps.size && !this.mark.coverage.gaps.length;
    return { clues, figures: new Map(queues.map((queue) => [queue.id, queue])), isComplete };
  }

  /** The runs of each library whose keys have changed. */
  async readRuns(marked: MarkedQueues, changes: readonly Change[]): Promise<readonly (readonly QueueRun[])[]> {
    const { signal } = this;
    const queues = await this.recognize([...marked.clues, ...(await inSlices(this.listClues(changes), signal))]);
    const runs = new Map<string, QueueRun>();
    for (const now of queues) {
      const before = marked.figures.get(now.id) ?? (marked.isComplete ? NEW_QUEUE : undefined);
      runs.set(now.id, { ...createRun(now.id, now.library, now.address), name: now.name, now, marked: before });
    }
    const findOwner = await this.call(async (source) => source.indexKeys(queues));
    const results = await inSlices(this.claim(changes, findOwner, runs), signal);
    const libraries = [...Map.groupBy(runs.values(), ({ library }) => library).values()];
    for (const library of libraries) {
      const shared = library.find(({ now }) => !now);
      const own = library.filter(({ now }) => now);
      for (const run of own)
        if (run.changes.length || shared || (this.otherLists.size && run.now?.waiting !== run.marked?.waiting))
          await this.readQueue(run);
      if (!shared) continue;
      await this.addResults(shared, results.get(shared) ?? []);
      await inSlices(assignShared(shared, own), signal);
    }
    return libraries.filter((library) => library.some((run) => run.changes.length));
  }

  async readJobs(queue: string, state: JobState, { isWanted, removedSince, wantsLatest }: JobSelection) {
    const jobs: Job[] = [];
    let cursor: string | undefined;
    let isLogCut = false;
    for (let read = 0; read < MAX_JOBS && this.jobsLeft > 0; read += PAGE_SIZE) {
      const request = { queue, state, cursor, limit: PAGE_SIZE, skipArguments: true, removedSince };
      const page = await this.call((source, inner) => source.readJobs(request, inner));
      const { length } = jobs;
      for (const listed of page.jobs) {
        if (this.slice.isOver) await this.slice.next(this.signal);
        // A retry that nothing has moved to the queue still stands for its failure.
        const job: Job = listed.overdueAs === "retrying" ? { ...listed, state: "retrying" } : listed;
        if (isWanted(job)) jobs.push(job);
      }
      // The jobs of a log have cost no reads of their own.
      this.jobsLeft -= Math.min(page.jobs.length, 2 * PAGE_SIZE);
      isLogCut ||= page.isLogCut === true;
      cursor = page.cursor;
      if (cursor === undefined || (wantsLatest && page.jobs.length && jobs.length === length))
        return { jobs, isPartial: false, isLogCut };
    }
    return { jobs, isPartial: true, isLogCut };
  }

  readResults(keys: readonly Address[]): Promise<JobResultPage> {
    return this.call((source, inner) => source.readResults(keys, inner));
  }

  private call<T>(read: (source: JobQueueSource, signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.host.withJobQueues(this.mark.address, this.signal, read);
  }

  private async recognize(keys: readonly SeenKey[]): Promise<readonly JobQueueSample[]> {
    if (!keys.length) return [];
    const { queues, missing } = await this.call((source, inner) => source.recognize(keys, inner));
    for (const one of missing) this.gaps.add(missingGap(one));
    for (const { problem } of queues)
      if (problem) this.gaps.add(gap(text("Not all rules were checked: {0}", problem.why)));
    return queues.filter(({ problem }) => !problem);
  }

  /** The clues, as many collections, since a queue may have any name, and some jobs and results, which may name theirs. */
  private *listClues(changes: readonly Change[]): Generator<void, readonly SeenKey[]> {
    const [clues, others]: [SeenKey[], SeenKey[]] = [[], []];
    const strings = new Map<string, SeenKey[]>();
    for (const [at, { address, name, after }] of changes.entries()) {
      if (at % 1_000 === 0) yield;
      if (!after) continue;
      const list = isQueueClue(name.path) ? clues : after.type === "list" || after.type === "zset" ? others : undefined;
      if (list && list.length < MAX_CLUES) list.push({ address, type: after.type });
      else if (list === clues) this.gaps.add(TOO_MANY_CLUES);
      else if (after.type === "string" && DEFAULT_KEYS.test(name.path)) {
        const alike = getOrCreate(strings, `${name.scope} ${/^\W*\w+\W+\w*/.exec(name.path)}`, (): SeenKey[] => []);
        if (alike.length < PAGE_SIZE) alike.push({ address, type: after.type });
      }
    }
    return [...clues, ...others, ...[...strings.values()].flat().slice(0, MAX_CLUES)];
  }

  /** Gives each run its changes, and returns the keys with new results. */
  private *claim(
    changes: readonly Change[],
    findOwner: (key: Address) => KeyOwner | undefined,
    runs: Map<string, QueueRun>,
  ) {
    const results = new Map<QueueRun, Address[]>();
    for (const [at, change] of changes.entries()) {
      if (at % 500 === 0) yield;
      const { address, before, after } = change;
      const owner = findOwner(address);
      if (!owner && after?.type === "list") this.otherLists.set(toKeyId(address), change);
      if (!owner) continue;
      const id = owner.queue ?? owner.library.toLowerCase();
      const run = getOrCreate(runs, id, () => createRun(id, owner.library, address));
      run.changes.push(change);
      this.byKey.set(toKeyId(address), change);
      const earlier = getOrCreate(this.earlier, owner.library, (): Uint8Array[] => []);
      if (before?.value && (before.type === "list" || before.type === "hash") && earlier.length < MAX_EARLIER_VALUES)
        earlier.push(before.value);
      if (after && owner.isFromWorker) run.hasWorkerWrite = true;
      if (after && owner.isFromWorker && !owner.queue)
        this.attempts.set(change.name.path.split(":").at(-1) ?? "", change);
      if (after && owner.isResult) getOrCreate(results, run, () => []).push(address);
    }
    return results;
  }

  private async readQueue(run: QueueRun): Promise<void> {
    // Ended jobs may be only in a log, which no figure counts.
    const states = JOB_STATES.filter((state) => run.now?.[state] !== 0 || (hasEnded(state) && run.changes.length));
    let mayLackFailed = false;
    const lists = states.map(async (state) => {
      const { jobs, isPartial, isLogCut } = await this.readJobs(run.id, state, {
        isWanted: (job) => this.isNew(job, run),
        ...(hasEnded(state) && { removedSince: this.mark.takenAt, wantsLatest: true }),
      });
      if (isPartial || (isLogCut && jobs.length)) run.partial.add(state);
      if (isPartial && !["finished", "delayed", "blocked"].includes(state)) this.gaps.add(TOO_MANY_JOBS);
      mayLackFailed ||= isLogCut && state === "failed";
      return jobs;
    });
    // A job that moves on during the reads counts in its later state.
    run.jobs = [...new Map((await Promise.all(lists)).flat().map((job) => [job.id, job])).values()];
    // A producer alone can fill the log too.
    if (!mayLackFailed || !wasServed(run)) return;
    run.partial.add("failed");
    this.gaps.add(LOG_CUT);
  }

  private async addResults(run: QueueRun, keys: readonly Address[]): Promise<void> {
    const gaps = new Set(keys.length > MAX_ALL_JOBS ? [TOO_MANY_JOBS] : []);
    for (let at = 0; at < Math.min(keys.length, MAX_ALL_JOBS); at += PAGE_SIZE) {
      const { jobs, unreadable } = await this.readResults(keys.slice(at, at + PAGE_SIZE));
      run.jobs.push(...jobs.filter((job) => this.isNew(job, run)));
      if (jobs.length) this.withResults.add(run.library);
      if (unreadable) gaps.add(UNREADABLE_RESULTS);
    }
    if (gaps.size) run.partial.add("finished").add("failed");
    for (const one of gaps) this.gaps.add(one);
  }

  private isNew(job: Job, run: QueueRun): boolean {
    // An attempt need not change the job's own key.
    const attempt = job.state === "active" || job.state === "retrying" ? this.attempts.get(job.id) : undefined;
    return isNewJob(job, this.claimKeyOf(job, run) ?? attempt, this.mark.takenAt, this.earlier.get(run.library));
  }

  private claimKeyOf({ address }: Job, run: QueueRun): Change | undefined {
    const id = toKeyId(address);
    const list = this.byKey.has(id) ? undefined : this.otherLists.get(id);
    if (list) {
      this.byKey.set(id, list);
      run.changes.push(list);
    }
    return this.byKey.get(id);
  }
}

const createRun = (id: string, library: string, address: Address): QueueRun => ({
  id,
  library,
  address,
  jobs: [],
  partial: new Set(),
  changes: [],
  hasWorkerWrite: false,
});
