// Sidekiq. Its keys have common names, and a prefix only with redis-namespace.
import type { JobFigures, JobState } from "../../contract/job-queues";
import { countBy } from "../../group-by";
import type { JobLibrary, QueueName, StoredJob } from "./library";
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
const SETS = { delayed: "schedule", retrying: "retry", failed: "dead" } as const;
/** Version 8 writes times in milliseconds, which are above this, and earlier versions in seconds. */
const MIN_MILLISECONDS = 1e11;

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
    if (state === "finished") return [];
    if (state === "waiting") return [locateList(queue)];
    if (state === "active") return (await store.share(readProcesses, queue.prefix)).flatMap(({ work }) => work);
    return [{ key: queue.prefix + SETS[state], type: "zset", isReversed: state === "failed" }];
  },
  readJob,
};

const locateList = ({ prefix, name }: QueueName): Collection => ({
  key: `${prefix}queue:${name}`,
  type: "list",
  isReversed: true,
});

const isJob = ({ jid, class: task, args }: Readonly<Record<string, unknown>>): boolean =>
  typeof jid === "string" && typeof task === "string" && Array.isArray(args);

const toJobTime = (value: unknown) => toTime(value, (toNumber(value) ?? 0) > MIN_MILLISECONDS ? 1 : 1_000);

async function findQueues(store: JobStore, prefix: string): Promise<QueueName[]> {
  const listMembers = async (key: string) => ((await store.type(key)) === "set" ? store.members(key) : []);
  const [registered, processes, inSets, counters] = await Promise.all([
    listMembers(`${prefix}queues`),
    store.share(readProcesses, prefix),
    gather(Object.values(SETS), async (set) => [...(await store.share(countSet, prefix + set)).byQueue.keys()]),
    Promise.all([store.exists(`${prefix}stat:processed`), store.exists(`${prefix}stat:failed`)]),
  ]);
  const heads = await gather(registered, async (name) =>
    (await store.first(locateList({ prefix, name }), 1)).map(({ value }) => ({
      name,
      isJob: isJob(parseRecord(value)),
    })),
  );
  const foreign = new Set(heads.filter((head) => !head.isJob).map(({ name }) => name));
  const named = [...inSets, ...processes.flatMap(({ queues }) => queues)];
  // Resque has the same registry and counters.
  const hasRun = counters.every(Boolean) && !foreign.size && !prefix.includes("resque");
  if (!named.length && heads.length === foreign.size && !hasRun) return [];
  return [...registered.filter((name) => !foreign.has(name)), ...named].map((name) => ({ prefix, name }));
}

/** A set that is too large to count is only sampled, for the names of queues. */
async function countSet(store: JobStore, key: string) {
  const set = { key, type: "zset" } as const;
  const all = (await store.type(key)) === "zset" ? await store.all(set, MAX_SHARED_JOBS) : [];
  const jobs = (all ?? (await store.first(set, 10))).map(({ value }) => parseRecord(value)).filter(isJob);
  return { byQueue: countBy(jobs, ({ queue }) => [toText(queue) ?? "default"]), isComplete: all !== undefined };
}

/** A killed process stays in the set, and its hashes expire after a minute. */
async function readProcesses(store: JobStore, prefix: string) {
  if ((await store.type(`${prefix}processes`)) !== "set") return [];
  return gather(await store.members(`${prefix}processes`), async (name) => {
    const { info, beat } = await store.fields(prefix + name, "info", "beat");
    if (!info || !beat) return [];
    const { queues, capsules } = parseRecord(info);
    const weighted = Object.values(toRecord(capsules)).flatMap((capsule) =>
      Object.keys(toRecord(toRecord(capsule).weights)),
    );
    // Later versions have the shorter name.
    const work = ["workers", "work"].map((part): Collection => ({ key: `${prefix}${name}:${part}`, type: "hash" }));
    const names = [...toList(queues), ...weighted].flatMap((queue) => toText(queue) ?? []);
    return [{ name, seenAt: toJobTime(beat), queues: names, work }];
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
    Promise.all([SETS.delayed, SETS.retrying, SETS.failed].map((set) => store.share(countSet, prefix + set))),
    countActive(store, prefix),
    store.share(readProcesses, prefix),
    listPaused(store, prefix),
    store.hasNoClient(),
  ]);

async function readFigures(store: JobStore, queue: QueueName): Promise<JobFigures> {
  const { prefix, name } = queue;
  const list = locateList(queue);
  const [waiting, [next], [sets, active, processes, paused, isUnserved]] = await Promise.all([
    store.count(list),
    store.first(list, 1),
    store.share(readShared, prefix),
  ]);
  const [delayed, retrying, failed] = sets.map(({ byQueue, isComplete }) =>
    isComplete ? (byQueue.get(name) ?? 0) : undefined,
  );
  const job = parseRecord(next?.value);
  const serving = isUnserved ? [] : processes.filter(({ queues }) => queues.includes(name));
  return {
    waiting,
    active: active.get(name) ?? 0,
    delayed,
    retrying,
    failed,
    workers: serving.map((process) => ({ name: process.name, seenAt: process.seenAt })),
    isPaused: paused.includes(name),
    oldestAt: toJobTime(job.enqueued_at),
    head: toText(job.jid),
  };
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
  if (!isJob(job)) return undefined;
  return {
    id: String(job.jid),
    key,
    state,
    queue: state === "waiting" ? queue.name : (toText((work ?? job).queue) ?? "default"),
    // Active Job wraps the application's class and arguments.
    task: toText(job.wrapped ?? job.class),
    attempts: (toNumber(job.retry_count) ?? -1) + 1,
    error: joinError(job.error_class, job.error_message),
    traceback: await readBacktrace(store, key, job.error_backtrace),
    enqueuedAt: toJobTime(job.enqueued_at ?? job.created_at),
    dueAt: state === "failed" ? undefined : toJobTime(score),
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
