// BullMQ and its predecessor Bull, which share most of their keys.

import { getOrCreate } from "../../collections/group-by";
import type { JobFigures, JobState, JobWorker } from "../../contract/job-queues";
import { findQueuedTime, readRemovedJobs } from "./bull-events";
import { type BullPart, locate, toKey } from "./bull-keys";
import { type BullVariant, isAbandoned, listWorkers } from "./bull-workers";
import { type Dependency, hasFailedDependency, MAX_DEPENDENCIES, readBlocked } from "./dependencies";
import type { JobLibrary, NamedKey, QueueName, StoredJob } from "./library";
import {
  addOverdue,
  classifyScheduled,
  findOverdueTime,
  locateLater,
  locateOverdue,
  readSchedule,
  type Schedule,
} from "./schedule";
import type { Collection, JobStore, StoredEntry } from "./store";
import { findEarliest, findPrefixes, gather, parseJson, parseRecord, toList, toNumber, toText, toTime } from "./values";

const QUEUE_PART = /:(?:meta|id|wait|paused|active|delayed|failed|completed|events|stalled-check)$/;
/** The score of a delayed job is its time, followed by twelve bits that keep the order. */
const SCORES_PER_MS = 4_096;
/** A worker sets a timer for the next delayed job. Bull also polls at this interval, its `guardInterval`. */
const POLL_MS = 5_000;
/** The jobs at each end of a key that tell whether it is part of a queue. */
const SAMPLE_SIZE = 3;

/** Without the delayed jobs, whose state depends on their time. */
const PARTS_BY_STATE = {
  waiting: ["wait", "paused", "prioritized"],
  active: ["active"],
  blocked: ["waiting-children"],
  failed: ["failed"],
  finished: ["completed"],
} as const satisfies Partial<Record<JobState, readonly BullPart[]>>;

const locateState = (queue: QueueName, state: keyof typeof PARTS_BY_STATE): Collection[] =>
  PARTS_BY_STATE[state].map((part) => locate(queue, part));

interface Variant extends BullVariant {
  readonly name: string;
  /** Matches the elements of a list that are no jobs. */
  readonly marker?: RegExp;
  isPaused(store: JobStore, queue: QueueName): Promise<boolean>;
  /** When a job last joined the waiting ones, if the library logs that. */
  findQueuedTime?(store: JobStore, queue: QueueName, id: string): Promise<number | undefined>;
}

const DEFAULT_KEYS = /^\{?bull\}?[:.]/;
const SIGNATURES = [
  ["opts", "data", "timestamp"],
  ["event", "jobId", "prev"],
];

const createLibrary = (variant: Variant): JobLibrary => ({
  name: variant.name,
  clue: /:(?:meta|id|stalled-check)$/,
  defaultKeys: DEFAULT_KEYS,
  signatures: SIGNATURES,
  findQueues: (store, keys) => findQueues(store, keys, variant.name),
  listKeys: (queue) => ({
    waiting: toKey(queue, "wait"),
    own: [toKey(queue, "*")],
    fromWorker: ["active", "completed", "failed", "stalled-check"].map((part) => toKey(queue, part)),
  }),
  readFigures: (store, queue) => readFigures(store, queue, variant),
  async locateJobs(store, queue, state) {
    if (state !== "waiting" && state !== "delayed" && state !== "retrying") return locateState(queue, state);
    const schedule = locateSchedule(store, queue, await shareWorkers(store, queue, variant));
    return state === "waiting" ? [...locateState(queue, state), locateOverdue(schedule)] : [locateLater(schedule)];
  },
  readJob: (store, queue, entry, wanted) => readJob(store, queue, entry, wanted, variant),
});

export const bullmq: JobLibrary = {
  ...createLibrary({
    name: "BullMQ",
    blockingCommand: "bzpopmin",
    // Before version 5, such an element wakes the workers.
    marker: /^0:/,
    isPaused: async (store, queue) => (await store.fields(toKey(queue, "meta"), "paused")).paused !== undefined,
    findQueuedTime,
  }),
  readRemovedJobs,
};

export const bull = createLibrary({
  name: "Bull",
  blockingCommand: "brpoplpush",
  namesProducers: true,
  isPaused: (store, queue) => store.exists(toKey(queue, "meta-paused")),
});

function findQueues(store: JobStore, keys: readonly NamedKey[], library: string): Promise<QueueName[]> {
  const bases = findPrefixes(keys, QUEUE_PART).filter((base) => base.includes(":"));
  return gather(bases, async (base) => ((await store.share(identify, base)) === library ? [splitBase(base)] : []));
}

/** A prefix may have colons, and in Bull also a name. */
function splitBase(base: string): QueueName {
  const end = /^\{?bull\}?:/.exec(base)?.[0].length ?? base.lastIndexOf(":") + 1;
  return { prefix: base.slice(0, end), name: base.slice(end) };
}

/** Asks for types first, so that an application's `user:1:meta` keeps its idle time. */
async function identify(store: JobStore, base: string): Promise<string | undefined> {
  const [meta, id, check] = await Promise.all(
    ["meta", "id", "stalled-check"].map((part) => store.type(`${base}:${part}`)),
  );
  const isDefault = DEFAULT_KEYS.test(base);
  if (meta === "hash" && (id === "string" || check === "string" || isDefault)) {
    const fields = await store.fields(`${base}:meta`, "version", "opts.maxLenEvents");
    if (fields["opts.maxLenEvents"] || toText(fields.version)?.startsWith("bullmq")) return "BullMQ";
  }
  if (check !== "string" && id !== "string") return undefined;
  if (check !== "string" && !(await isQueue(store, splitBase(base), isDefault))) return undefined;
  return (await store.type(`${base}:events`)) === "stream" ? "BullMQ" : "Bull";
}

/**
 * Under the default prefix, the counter is enough if the queue has no other IDs than those that it counted: a queue
 * may remove its ended jobs, and an ID stays in its list if the job's key is evicted.
 */
async function isQueue(store: JobStore, queue: QueueName, isDefault: boolean): Promise<boolean> {
  const parts = (["wait", "paused", "active", "delayed", "failed", "completed"] as const).map((part) =>
    locate(queue, part),
  );
  const sizes = await store.countAll(parts);
  const entries = await gather(
    parts.filter((_, at) => sizes[at]),
    (part) => store.ends(part, SAMPLE_SIZE),
  );
  const ids = entries.map(({ value }) => `${value}`);
  const jobs = await Promise.all([...new Set(ids)].map((id) => store.fields(toKey(queue, id), "opts", "timestamp")));
  if (jobs.some(({ opts, timestamp }) => opts && timestamp)) return true;
  if (!isDefault || !ids.every((id) => /^\d+$/.test(id))) return false;
  return Number.isInteger(toNumber(await store.string(toKey(queue, "id"))));
}

/** The workers of each queue that was asked for, so that all jobs of a page are judged alike. */
const createWorkerCache = () => new Map<string, Promise<JobWorker[] | undefined>>();

const shareWorkers = (store: JobStore, queue: QueueName, variant: Variant) =>
  getOrCreate(store.share(createWorkerCache, variant.name), toKey(queue, ""), () => listWorkers(store, queue, variant));

const locateSchedule = (store: JobStore, queue: QueueName, workers: readonly JobWorker[] | undefined): Schedule => ({
  key: toKey(queue, "delayed"),
  unit: 1 / SCORES_PER_MS,
  overdueAt: findOverdueTime(store, POLL_MS, workers?.length === 0),
});

async function readFigures(store: JobStore, queue: QueueName, variant: Variant): Promise<JobFigures> {
  const workers = await listWorkers(store, queue, variant);
  const [isPaused, lines, [active, failed, finished], { overdue, ...later }, blocked] = await Promise.all([
    variant.isPaused(store, queue),
    readLines(store, queue, variant),
    store.countAll((["active", "failed", "completed"] as const).map((part) => locate(queue, part))),
    readSchedule(store, locateSchedule(store, queue, workers), ({ value }) =>
      hasFailed(store, toKey(queue, `${value}`)),
    ),
    readBlocked(store, locate(queue, "waiting-children"), (id) => hasFailedChild(store, toKey(queue, id))),
  ]);
  const waiting = lines.reduce((sum, { size }) => sum + size, 0);
  const isIdle = waiting + overdue.count > 0 && !active && workers?.length !== 0;
  const figures = {
    waiting,
    active,
    ...later,
    ...blocked,
    failed,
    finished,
    workers,
    isPaused,
    limitedUntil: isIdle ? await readLimitEnd(store, queue) : undefined,
    oldestAt: findEarliest(lines.map(({ since }) => since)),
    head: lines.flatMap(({ id }) => id ?? []).join() || undefined,
  };
  return addOverdue(figures, overdue);
}

/** The limiter counts the jobs of its period. Its maximum is usually a worker's option, so only idle workers show it. */
async function readLimitEnd(store: JobStore, queue: QueueName): Promise<number | undefined> {
  const ttl = await store.timeToLive(toKey(queue, "limiter"));
  return ttl > 0 ? store.now + ttl : undefined;
}

async function readLines(store: JobStore, queue: QueueName, variant: Variant) {
  const lines = locateState(queue, "waiting");
  const sizes = await store.countAll(lines);
  const filled = lines.map((line, at) => ({ line, size: sizes[at] ?? 0 })).filter(({ size }) => size);
  return Promise.all(filled.map(({ line, size }) => readLine(store, queue, line, size, variant)));
}

/** The size of one key of waiting jobs, and its next job. */
async function readLine(store: JobStore, queue: QueueName, line: Collection, size: number, variant: Variant) {
  const ids = (await store.first(line, 2)).map(({ value }) => String(value));
  const markers = variant.marker?.test(ids[0] ?? "") ? 1 : 0;
  const id = ids[markers];
  if (id === undefined) return { size: size - markers };
  return { size: size - markers, id, since: await readWaitingSince(store, queue, id, variant) };
}

const AGE_FIELDS = ["timestamp", "opts", "processedOn", "retriedOn", "atm", "attemptsMade"] as const;

/** A job's creation and delay tell since when it waits, unless it was promoted before its time or has run before. */
async function readWaitingSince(
  store: JobStore,
  queue: QueueName,
  id: string,
  variant: Variant,
): Promise<number | undefined> {
  const job = await store.fields(toKey(queue, id), ...AGE_FIELDS);
  const findLogged = () => variant.findQueuedTime?.(store, queue, id);
  // A retry on request deletes `processedOn`, and only Bull stores its time.
  if (job.processedOn) return findLogged();
  if (toNumber(job.atm ?? job.attemptsMade)) return toTime(job.retriedOn) ?? findLogged();
  // The field `delay` is reset when the job becomes due, but the option stays.
  const [created, delay] = [toTime(job.timestamp), toNumber(parseRecord(job.opts).delay)];
  if (!created || !delay) return created && Math.min(created, store.now);
  return findEarliest([created + delay <= store.now ? created + delay : undefined, await findLogged()]);
}

const hasFailed = async (store: JobStore, key: string): Promise<boolean> =>
  (await store.fields(key, "failedReason")).failedReason !== undefined;

const hasFailedChild = (store: JobStore, key: string) =>
  hasFailedDependency(store, key, (parent) => readChildren(store, parent));

/** A child stays among the dependencies until it has succeeded, unless its options let the parent go on without it. */
async function readChildren(store: JobStore, parent: string): Promise<Dependency[]> {
  const children = await store.first({ key: `${parent}:dependencies`, type: "set" }, MAX_DEPENDENCIES);
  return Promise.all(
    children.map(async ({ value }) => {
      const { finishedOn, failedReason } = await store.fields(`${value}`, "finishedOn", "failedReason");
      return { job: `${value}`, hasFailed: !!finishedOn && !!failedReason, mayBeBlocked: !finishedOn };
    }),
  );
}

const JOB_FIELDS = ["name", "timestamp", "processedOn", "finishedOn", "failedReason", "stacktrace"] as const;

async function readJob(
  store: JobStore,
  queue: QueueName,
  entry: StoredEntry,
  wanted: JobState,
  variant: Variant,
): Promise<StoredJob | undefined> {
  const id = String(entry.value);
  if (variant.marker?.test(id)) return undefined;
  const key = toKey(queue, id);
  const job = await store.fields(key, ...JOB_FIELDS, "opts", "atm", "attemptsMade");
  const isDelayed = entry.key === toKey(queue, "delayed");
  const workers = isDelayed || wanted === "active" ? await shareWorkers(store, queue, variant) : undefined;
  const { unit, overdueAt } = locateSchedule(store, queue, workers);
  const task = toText(job.name);
  return {
    id,
    key,
    ...(isDelayed
      ? classifyScheduled(Math.floor((entry.score ?? 0) * unit), overdueAt, !!job.failedReason)
      : { state: wanted }),
    task: task === "__default__" ? undefined : task,
    attempts: toNumber(job.atm ?? job.attemptsMade) ?? 0,
    // BullMQ stores 0 by default, which also means one attempt.
    maxAttempts: job.opts && (toNumber(parseRecord(job.opts).attempts) || 1),
    error: toText(job.failedReason),
    traceback: toText(toList(parseJson(job.stacktrace)).at(-1)),
    enqueuedAt: toTime(job.timestamp),
    startedAt: toTime(job.processedOn),
    endedAt: toTime(job.finishedOn),
    isAbandoned: wanted === "active" ? await isAbandoned(store, queue, id, workers) : undefined,
    hasFailedDependency: wanted === "blocked" ? await hasFailedChild(store, key) : undefined,
    readArguments: async () => store.decode((await store.fields(key, "data")).data, key),
    async readOutput() {
      const stored = await store.fields(key, "progress", "returnvalue");
      const [progress, result] = await Promise.all(
        [stored.progress, stored.returnvalue].map((value) => store.decode(value, key, "json")),
      );
      // A function that returns nothing is stored as null.
      return { progress, result: result ?? undefined };
    },
  };
}
