// Sidekiq. Its keys have common names, and a prefix only with redis-namespace.
import { hash } from "node:crypto";
import { countBy } from "../../collections/group-by";
import type { JobFigures, JobState } from "../../contract/job-queues";
import type { JobLibrary, QueueName, StoredJob } from "./library";
import {
  addOverdue,
  classifyScheduled,
  findOverdueTime,
  locateLater,
  locateOverdue,
  type Schedule,
  sumOverdue,
} from "./schedule";
import type { Collection, JobStore, StoredEntry } from "./store";
import {
  findPrefixes,
  gather,
  getField,
  joinError,
  MAX_SHARED_JOBS,
  parseRecord,
  toList,
  toNumber,
  toRecord,
  toText,
  toTime,
} from "./values";

const KEY_AFTER_PREFIX = /(?<=^|:)(?:queue:|(?:queues|processes|schedule|retry|dead|stat:processed)$)/;
/** The sorted sets of all queues. */
export const SETS = { delayed: "schedule", retrying: "retry", failed: "dead" } as const;
/** Version 8 writes times in milliseconds, which are above this, and earlier versions in seconds. */
export const MIN_MILLISECONDS = 1e11;
/** A process first polls after up to 15 s. Then all processes together poll about every 5 s. */
const POLL_MS = 15_000;
/** The jobs at each end of a list that tell whether it is a queue, and those of a large set that name queues. */
const SAMPLE_SIZE = 10;

export const sidekiq: JobLibrary = {
  name: "Sidekiq",
  clue: /^(?:queues|processes|schedule)$|:queues$|:processes$|^[^:]+:schedule$/,
  signatures: [["jid", "class", "args"]],
  workerKeys: /:\d+:[\da-f]{12}(?::work(?:ers)?)?$/,
  findQueues: (store, keys) => gather(findPrefixes(keys, KEY_AFTER_PREFIX), (prefix) => findQueues(store, prefix)),
  listKeys(queue) {
    const fromWorker = ["processes", "retry", "dead", "stat:processed*", "stat:failed*", "j|*", "h|*"];
    return {
      waiting: locateList(queue).key,
      own: [],
      shared: [...fromWorker, "queues", "schedule"].map((key) => queue.prefix + key),
      fromWorker: fromWorker.map((key) => queue.prefix + key),
    };
  },
  readFigures,
  async locateJobs(store, queue, state) {
    const { prefix } = queue;
    if (state === "finished" || state === "blocked") return [];
    if (state === "active") return (await store.share(readProcesses, prefix)).flatMap(({ work }) => work);
    if (state === "failed") return [{ key: prefix + SETS.failed, type: "zset", isReversed: true }];
    const [delayed, retrying] = await store.share(locateSchedules, prefix);
    if (state === "waiting") return [locateList(queue), locateOverdue(delayed), locateOverdue(retrying)];
    return [locateLater(state === "delayed" ? delayed : retrying)];
  },
  readJob,
};

export const locateList = ({ prefix, name }: QueueName): Collection => ({
  key: `${prefix}queue:${name}`,
  type: "list",
  isReversed: true,
});

/** A job of Resque has only a class and arguments. Producers in other languages may omit the `jid`. */
const isJob = ({ class: task, args, jid, queue, retry, enqueued_at }: Readonly<Record<string, unknown>>): boolean =>
  typeof task === "string" && Array.isArray(args) && (jid ?? queue ?? retry ?? enqueued_at) !== undefined;

const toJobId = (job: Readonly<Record<string, unknown>>, json: Buffer): string =>
  toText(job.jid) ?? toNumber(job.jid)?.toString() ?? hash("sha1", json).slice(0, 24);

const toJobTime = (value: unknown) => toTime(value, (toNumber(value) ?? 0) > MIN_MILLISECONDS ? 1 : 1_000);

async function findQueues(store: JobStore, prefix: string): Promise<QueueName[]> {
  const listMembers = async (key: string) => ((await store.type(key)) === "set" ? store.members(key) : []);
  const [registered, processes, inSets, counters] = await Promise.all([
    listMembers(`${prefix}queues`),
    store.share(readProcesses, prefix),
    gather(Object.values(SETS), async (set) => [...(await store.share(readSet, prefix + set)).byQueue.keys()]),
    Promise.all([store.exists(`${prefix}stat:processed`), store.exists(`${prefix}stat:failed`)]),
  ]);
  const lists = await gather(registered, (name) => examineList(store, locateList({ prefix, name })));
  const named = [...inSets, ...processes.flatMap(({ queues }) => queues)];
  // Resque has the same registry and counters.
  const hasRun = counters.every(Boolean) && !lists.includes("foreign") && !prefix.includes("resque");
  // Sidekiq serves a registered queue whatever it holds.
  const isSidekiq = named.length > 0 || lists.includes("jobs") || hasRun;
  return isSidekiq ? [...registered, ...named].map((name) => ({ prefix, name })) : [];
}

/** Empty for an empty list. It begins with one job at each end, since jobs may be large. */
async function examineList(store: JobStore, list: Collection): Promise<("jobs" | "foreign")[]> {
  for (const size of [1, SAMPLE_SIZE]) {
    const entries = await store.ends(list, size);
    if (!entries.length) return [];
    if (entries.some(({ value }) => isJob(parseRecord(value)))) return ["jobs"];
  }
  return ["foreign"];
}

/** The jobs of a shared set by queue. Of a set that is too large to count, only the first ones and those that are due. */
async function readSet(store: JobStore, key: string) {
  const set = { key, type: "zset" } as const;
  const all = (await store.type(key)) === "zset" ? await store.all(set, MAX_SHARED_JOBS) : [];
  // The scores of dead jobs are all in the past.
  const due = all || key.endsWith(SETS.failed) ? 0 : await store.countScores(key, "-inf", `${store.now / 1_000}`);
  const entries = all ?? (await store.first(set, Math.min(Math.max(due, SAMPLE_SIZE), MAX_SHARED_JOBS)));
  const jobs = entries.flatMap(({ value, score = 0 }) => {
    const job = parseRecord(value);
    return isJob(job) ? { id: toJobId(job, value), queue: toText(job.queue) ?? "default", time: score * 1_000 } : [];
  });
  return {
    byQueue: Map.groupBy(jobs, ({ queue }) => queue),
    isComplete: all !== undefined,
    lacksDue: due > MAX_SHARED_JOBS,
  };
}

/** Each process that is not quiet moves the due jobs of all queues. */
async function locateSchedules(store: JobStore, prefix: string): Promise<[delayed: Schedule, retrying: Schedule]> {
  const [processes, hasNoClient] = await Promise.all([store.share(readProcesses, prefix), store.hasNoClient()]);
  const overdueAt = findOverdueTime(store, POLL_MS, hasNoClient || processes.every(({ isQuiet }) => isQuiet));
  const toSchedule = (set: string) => ({ key: prefix + set, unit: 1_000, overdueAt });
  return [toSchedule(SETS.delayed), toSchedule(SETS.retrying)];
}

/** A killed process stays in the set, and its hashes expire after a minute. */
async function readProcesses(store: JobStore, prefix: string) {
  if ((await store.type(`${prefix}processes`)) !== "set") return [];
  return gather(await store.members(`${prefix}processes`), async (name) => {
    const { info, beat, quiet } = await store.fields(prefix + name, "info", "beat", "quiet");
    if (!info || !beat) return [];
    const { queues, capsules } = parseRecord(info);
    const weighted = Object.values(toRecord(capsules)).flatMap((capsule) =>
      Object.keys(toRecord(toRecord(capsule).weights)),
    );
    // Later versions have the shorter name.
    const work = ["workers", "work"].map((part): Collection => ({ key: `${prefix}${name}:${part}`, type: "hash" }));
    const names = [...toList(queues), ...weighted].flatMap((queue) => toText(queue) ?? []);
    return [{ name, seenAt: toJobTime(beat), queues: names, work, isQuiet: toText(quiet) === "true" }];
  });
}

/** The running jobs by queue, as of each process's last heartbeat. */
async function countActive(store: JobStore, prefix: string) {
  const hashes = (await store.share(readProcesses, prefix)).flatMap(({ work }) => work);
  const entries = await gather(hashes, (hash) => store.first(hash, MAX_SHARED_JOBS));
  return countBy(entries, ({ value }) => [toText(parseRecord(value).queue) ?? ""]);
}

/** Only Sidekiq Pro pauses queues. */
const listPaused = (store: JobStore, prefix: string) => store.members(`${prefix}paused`);

const readShared = (store: JobStore, prefix: string) =>
  Promise.all([
    Promise.all([SETS.delayed, SETS.retrying, SETS.failed].map((set) => store.share(readSet, prefix + set))),
    store.share(locateSchedules, prefix),
    countActive(store, prefix),
    store.share(readProcesses, prefix),
    listPaused(store, prefix),
    store.hasNoClient(),
  ]);

async function readFigures(store: JobStore, queue: QueueName): Promise<JobFigures> {
  const { prefix, name } = queue;
  const list = locateList(queue);
  const [waiting, [next], [sets, [{ overdueAt }], active, processes, paused, isUnserved]] = await Promise.all([
    store.count(list),
    store.first(list, 1),
    store.share(readShared, prefix),
  ]);
  const [delayed, retrying, failed] = sets.map(({ byQueue, isComplete, lacksDue }, at) => {
    const jobs = byQueue.get(name) ?? [];
    const scheduled = at < 2 ? jobs.map(({ id, time }) => ({ id, ...classifyScheduled(time, overdueAt, false) })) : [];
    const overdue = sumOverdue(scheduled, lacksDue);
    return { count: isComplete ? jobs.length - overdue.count : undefined, overdue };
  });
  const job = parseRecord(next?.value);
  // A quiet process takes no more jobs, but finishes those that it has.
  const serving = isUnserved
    ? []
    : processes.filter(({ queues, isQuiet }) => queues.includes(name) && (!isQuiet || active.has(name)));
  const figures = {
    waiting,
    active: active.get(name) ?? 0,
    delayed: delayed?.count,
    retrying: retrying?.count,
    failed: failed?.count,
    workers: serving.map((process) => ({ name: process.name, seenAt: process.seenAt })),
    isPaused: paused.includes(name),
    oldestAt: toJobTime(job.enqueued_at),
    head: next && toJobId(job, next.value),
  };
  return addOverdue(figures, ...[delayed, retrying].flatMap((set) => set?.overdue ?? []));
}

async function readJob(
  store: JobStore,
  queue: QueueName,
  entry: StoredEntry,
  state: JobState,
): Promise<StoredJob | undefined> {
  const { key, value, score } = entry;
  const work = state === "active" ? parseRecord(value) : undefined;
  const json = work ? Buffer.from(toText(work.payload) ?? JSON.stringify(work.payload ?? null)) : value;
  const job = parseRecord(json);
  const isListed = key === locateList(queue).key;
  // The list counts whatever it holds, so that is shown too.
  if (!isJob(job) && !isListed) return undefined;
  const [schedule, retry] =
    score === undefined || state === "failed" ? [] : await store.share(locateSchedules, queue.prefix);
  return {
    id: toJobId(job, json),
    key,
    ...(schedule ? classifyScheduled((score ?? 0) * schedule.unit, schedule.overdueAt, key === retry?.key) : { state }),
    queue: isListed ? queue.name : (toText((work ?? job).queue) ?? "default"),
    // Active Job wraps the application's class and arguments.
    task: toText(job.wrapped ?? job.class),
    attempts: (toNumber(job.retry_count) ?? -1) + 1,
    error: joinError(job.error_class, job.error_message),
    traceback: await readBacktrace(store, key, job.error_backtrace),
    enqueuedAt: toJobTime(job.enqueued_at ?? job.created_at),
    startedAt: toJobTime(work?.run_at),
    endedAt: toJobTime(job.retried_at ?? job.failed_at),
    isAbandoned: work && (await store.hasNoClient()),
    async readArguments() {
      const args = getField(await store.decode(json, key, "json"), "args");
      return job.wrapped && Array.isArray(args) ? (getField(args[0], "arguments") ?? args) : args;
    },
  };
}

/** Stored only with the option `backtrace`, and compressed since version 6. */
async function readBacktrace(store: JobStore, key: string, stored: unknown): Promise<string | undefined> {
  const lines =
    typeof stored === "string" ? await store.decode(Buffer.from(stored, "base64"), key, "zlib > json") : stored;
  return toList(lines).map(toText).join("\n") || undefined;
}
