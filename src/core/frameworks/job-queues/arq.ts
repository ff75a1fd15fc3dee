// arq: a queue is a sorted set with any name. It has the IDs of all jobs that have not ended, scored by when they are
// due. The keys of a job are `arq:<part>:<ID>` in every queue.
import type { JobFigures, JobState } from "../../contract/job-queues";
import { type Decoded, Tagged } from "../../values/decoded";
import { decodedLine } from "../../values/decoded-json";
import type { JobLibrary, NamedKey, QueueName, StoredJob } from "./library";
import type { Collection, JobStore, StoredEntry } from "./store";
import { findPrefixes, gather, getField, joinArguments, joinError, toNumber, toText, toTime } from "./values";

const DEFAULT_QUEUE = "arq:queue";
const JOB = "arq:job:";
const IN_PROGRESS = "arq:in-progress:";
/** Counts the attempts that have begun, until the job ends. */
const RETRY = "arq:retry:";
const RESULT = "arq:result:";
/** A sorted set of job IDs that is no queue. */
const ABORT = "arq:abort";
const HEALTH_CHECK = /:health-check$/;
const QUEUE_NAME = /^arq:(?!job:|in-progress:|retry:|result:|abort$)/;

/** Max results, and max sorted sets with other names, that are read to find queues. */
const MAX_CANDIDATES = 200;
/** The members at each end of a sorted set that tell whether it is a queue. */
const SAMPLE_SIZE = 3;
/** Smaller scores are no times in milliseconds. Aborting a deferred job sets its score to 1. */
const MIN_TIME_MS = 1e12;
/** A score that misses the time of enqueueing by less is taken for an application's own timestamp. */
const MIN_DEFERRAL_MS = 50;
/** Twice the default of a worker's `max_jobs`. */
const PAGE_SIZE = 20;

export const arq: JobLibrary = {
  name: "arq",
  clue: new RegExp(`${QUEUE_NAME.source}|${HEALTH_CHECK.source}`),
  unnamed: { jobPrefix: JOB, type: "zset" },
  defaultKeys: /^\{?arq\}?[:.]/,
  results: { key: new RegExp(`^${RESULT}`), read: readResult },
  findQueues,
  listKeys: ({ name }) => ({
    waiting: name,
    own: [toHealthKey(name)],
    shared: [`${JOB}*`, `${IN_PROGRESS}*`, `${RETRY}*`, ABORT],
    fromWorker: [toHealthKey(name), `${IN_PROGRESS}*`, `${RETRY}*`],
  }),
  readFigures,
  locateJobs: async (_, { name }, state) =>
    state === "failed" || state === "finished" || state === "blocked" ? [] : [locate(name, isForLater(state))],
  readJob,
};

const toHealthKey = (queue: string): string => `${queue}:health-check`;
const locate = (key: string, isReversed = false): Collection => ({ key, type: "zset", isReversed });
const isForLater = (state: JobState): boolean => state === "delayed" || state === "retrying";
const getDueTime = ({ score = 0 }: StoredEntry): number | undefined =>
  Number.isInteger(score) && score >= MIN_TIME_MS ? toTime(score) : undefined;

async function findQueues(store: JobStore, keys: readonly NamedKey[]): Promise<QueueName[]> {
  const select = (matches: (key: NamedKey) => boolean) => keys.filter(matches).map(({ name }) => name);
  const sets = keys.some(({ name }) => name.startsWith("arq:"))
    ? select(({ name, type }) => type === "zset" && !name.startsWith("arq:")).slice(0, MAX_CANDIDATES)
    : [];
  const results = select(({ name }) => name.startsWith(RESULT)).slice(0, MAX_CANDIDATES);
  const names = await Promise.all([
    ...[...select(({ name }) => QUEUE_NAME.test(name)), ...sets].map(async (name) =>
      (await isQueue(store, name)) ? name : undefined,
    ),
    ...findPrefixes(keys, HEALTH_CHECK).map(async (name) => ((await hasHealthCheck(store, name)) ? name : undefined)),
    ...results.map(async (key) => toText(getField(await readValue(store, key), "q"))),
  ]);
  return names.flatMap((name) => (name ? { prefix: "", name } : []));
}

/** Reads both ends, because a job's key expires after a day of waiting while its ID stays. */
async function isQueue(store: JobStore, key: string): Promise<boolean> {
  if ((await store.type(key)) !== "zset") return false;
  const entries = await store.ends(locate(key), SAMPLE_SIZE);
  const stored = await gather(entries, async (entry) => ((await store.exists(JOB + entry.value)) ? [entry] : []));
  if (key === DEFAULT_QUEUE)
    return stored.length > 0 || entries.some((entry) => getDueTime(entry) || /^[\da-f]{32}$/.test(`${entry.value}`));
  const fits = await Promise.all(stored.map((entry) => isScoredByArq(store, entry)));
  return fits.filter(Boolean).length >= Math.max(fits.length / 2, 1);
}

/** Tells a queue from an application's own index of its jobs. */
async function isScoredByArq(store: JobStore, entry: StoredEntry): Promise<boolean> {
  const dueAt = getDueTime(entry);
  if (dueAt === undefined) return (await store.score(ABORT, `${entry.value}`)) !== undefined;
  const enqueuedAt = toTime(getField(await readValue(store, JOB + entry.value), "et")) ?? dueAt;
  return dueAt === enqueuedAt || Math.abs(dueAt - enqueuedAt) >= MIN_DEFERRAL_MS;
}

async function hasHealthCheck(store: JobStore, queue: string): Promise<boolean> {
  const key = toHealthKey(queue);
  return (await store.type(key)) === "string" && / j_complete=\d+ j_failed=/.test(`${await store.string(key)}`);
}

async function readFigures(store: JobStore, { name }: QueueName): Promise<JobFigures> {
  const [due, later, isUnserved] = await Promise.all([
    store.countScores(name, "-inf", `${store.now}`).then((size) => countDue(store, name, size)),
    store.countScores(name, `(${store.now}`, "+inf").then((size) => countLater(store, name, size)),
    // The health check proves nothing: it outlives a killed worker by an hour, and any worker that stops deletes it.
    store.hasNoClient(),
  ]);
  return { ...due, ...later, workers: isUnserved ? [] : undefined };
}

/** Workers take jobs from the start, so the search for active ones ends at a page that has none. */
async function countDue(store: JobStore, key: string, size: number): Promise<JobFigures> {
  let [active, isComplete] = [0, true];
  let next: StoredEntry | undefined;
  for (let from = 0; from < size && isComplete; from += PAGE_SIZE) {
    const count = Math.min(PAGE_SIZE, size - from);
    isComplete = store.mayInspect(count);
    const { entries } = await store.page(locate(key), isComplete ? count : 1, `${from}`);
    const states = await Promise.all(entries.map((entry) => readState(store, entry)));
    active += states.filter((state) => state === "active").length;
    next ??= entries[states.indexOf("waiting")];
    if (!states.includes("active")) break;
  }
  return {
    waiting: size - active,
    active: isComplete ? active : undefined,
    head: toText(next?.value),
    oldestAt: next && getDueTime(next),
  };
}

async function countLater(store: JobStore, key: string, size: number): Promise<JobFigures> {
  if (!store.mayInspect(size)) return { delayed: size };
  const entries = size ? await store.first(locate(key, true), size) : [];
  const states = await Promise.all(entries.map((entry) => readState(store, entry)));
  const retrying = states.filter((state) => state === "retrying").length;
  return { delayed: size - retrying, retrying };
}

async function readState(store: JobStore, { value: id, score = 0 }: StoredEntry): Promise<JobState> {
  if (score > store.now) return (await store.exists(RETRY + id)) ? "retrying" : "delayed";
  return (await store.exists(IN_PROGRESS + id)) ? "active" : "waiting";
}

async function readJob(
  store: JobStore,
  queue: QueueName,
  entry: StoredEntry,
  wanted: JobState,
): Promise<StoredJob | undefined> {
  const id = `${entry.value}`;
  const [key, state] = [JOB + id, await readState(store, entry)];
  if (state !== wanted) return { id, key, state };
  const [job, begun = 0] = await Promise.all([readValue(store, key), store.string(RETRY + id).then(toNumber)]);
  // A job without a key has either just ended, or expired and waits for a worker to fail it.
  if (job === undefined && (await store.score(queue.name, id)) === undefined) return undefined;
  return {
    ...describeCall(job),
    id,
    key: job === undefined ? queue.name : key,
    state,
    attempts: state === "active" ? Math.max(begun - 1, 0) : begun,
    dueAt: isForLater(state) ? getDueTime(entry) : undefined,
    // A cron job stays marked as in progress for a minute after its end, and the next one may have the same ID.
    isAbandoned: state === "active" ? begun > 0 && (await store.hasNoClient()) : undefined,
  };
}

async function readResult(store: JobStore, key: string): Promise<StoredJob | "unreadable" | undefined> {
  const result = await readValue(store, key);
  const get = (name: string) => getField(result, name);
  const hasSucceeded = get("s");
  if (typeof hasSucceeded !== "boolean") return result === undefined ? undefined : "unreadable";
  const error = hasSucceeded ? undefined : describeException(get("r"));
  // arq also counts the attempt that it refuses.
  const maxTries = /^JobExecutionFailed: max (\d+) retries exceeded$/.exec(error ?? "")?.[1];
  return {
    ...describeCall(result),
    id: key.slice(RESULT.length),
    key,
    state: hasSucceeded ? "finished" : "failed",
    queue: toText(get("q")),
    attempts: toNumber(maxTries ?? get("t")),
    error,
    startedAt: toTime(get("st")),
    endedAt: toTime(get("ft")),
  };
}

/** A job or result is a pickle by default. arq's manual suggests MessagePack, whose small maps begin with 0x81 to 0x8f. */
async function readValue(store: JobStore, key: string): Promise<Decoded | undefined> {
  const bytes = await store.string(key);
  const first = bytes?.[0] ?? 0;
  return store.decode(bytes, key, first > 0x80 && first <= 0x8f ? "msgpack" : undefined);
}

const describeCall = (job: Decoded | undefined): Partial<StoredJob> => ({
  task: toText(getField(job, "f")),
  enqueuedAt: toTime(getField(job, "et")),
  readArguments: async () => joinArguments(getField(job, "a"), getField(job, "k")),
});

/** A pickled exception has no traceback. Its attributes are left out, since no mask finds a field in a text. */
function describeException(exception: Decoded | undefined): string | undefined {
  if (!(exception instanceof Tagged)) return toText(exception);
  const args = getField(exception.value, "arguments") ?? exception.value;
  const parts: readonly Decoded[] = Array.isArray(args) ? args : [];
  return joinError(exception.tag.split(".").at(-1), parts.map((part) => toText(part) ?? decodedLine(part)).join(", "));
}
