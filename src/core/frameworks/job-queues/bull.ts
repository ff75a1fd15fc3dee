// BullMQ and its predecessor Bull, which share most of their keys: `<prefix>:<queue>:<part>`.
import type { JobFigures, JobState, JobWorker } from "../../contract/job-queues";
import { groupBy, largestGroup } from "../../group-by";
import type { JobLibrary, NamedKey, QueueName, StoredJob } from "./library";
import type { Collection, JobStore, StoredEntry } from "./store";
import { findEarliest, findPrefixes, gather, parseJson, parseRecord, toList, toNumber, toText, toTime } from "./values";

const QUEUE_PART = /:(?:meta|id|wait|paused|active|delayed|failed|completed|events|stalled-check)$/;
/** The score of a delayed job is its time, followed by twelve bits that keep the order. */
const SCORES_PER_MS = 4_096;
const MAX_ACTIVE = 100;
const MAX_EVENTS = 2_000;

const PARTS = {
  wait: { type: "list", isReversed: true },
  // Bull, and BullMQ before 6, rename the list while the queue is paused.
  paused: { type: "list", isReversed: true },
  prioritized: { type: "zset" },
  active: { type: "list", isReversed: true },
  delayed: { type: "zset" },
  "waiting-children": { type: "zset" },
  failed: { type: "zset", isReversed: true },
  completed: { type: "zset", isReversed: true },
} as const;
type Part = keyof typeof PARTS;

const PARTS_BY_STATE: Readonly<Record<JobState, readonly Part[]>> = {
  waiting: ["wait", "paused", "prioritized"],
  active: ["active"],
  delayed: ["delayed", "waiting-children"],
  retrying: ["delayed"],
  failed: ["failed"],
  finished: ["completed"],
};

const toKey = ({ prefix, name }: QueueName, part: string): string => `${prefix}${name}:${part}`;
const locate = (queue: QueueName, part: Part): Collection => ({ key: toKey(queue, part), ...PARTS[part] });
const locateState = (queue: QueueName, state: JobState) => PARTS_BY_STATE[state].map((part) => locate(queue, part));

/** BullMQ before 5 wakes its workers with such an element. */
const isMarker = (id: string): boolean => id.startsWith("0:");

const common = {
  clue: /:(?:meta|id|stalled-check)$/,
  defaultKeys: /^\{?bull\}?[:.]/,
  signatures: [
    ["opts", "data", "timestamp"],
    ["event", "jobId", "prev"],
  ],
  listKeys: (queue) => ({
    waiting: toKey(queue, "wait"),
    own: [toKey(queue, "*")],
    fromWorker: ["active", "completed", "failed", "stalled-check"].map((part) => toKey(queue, part)),
  }),
  locateJobs: async (_, queue, state) => locateState(queue, state),
  readJob,
} satisfies Partial<JobLibrary>;

export const bullmq: JobLibrary = {
  ...common,
  name: "BullMQ",
  findQueues: (store, keys) => findQueues(store, keys, "BullMQ"),
  readFigures: (store, queue) => readFigures(store, queue, isPausedInMeta(store, queue)),
  readRemovedJobs,
};

export const bull: JobLibrary = {
  ...common,
  name: "Bull",
  findQueues: (store, keys) => findQueues(store, keys, "Bull"),
  readFigures: (store, queue) => readFigures(store, queue, store.exists(toKey(queue, "meta-paused"))),
};

const isPausedInMeta = async (store: JobStore, queue: QueueName): Promise<boolean> =>
  (await store.fields(toKey(queue, "meta"), "paused")).paused !== undefined;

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
  const isDefault = common.defaultKeys.test(base);
  if (meta === "hash" && (id === "string" || check === "string" || isDefault)) {
    const fields = await store.fields(`${base}:meta`, "version", "opts.maxLenEvents");
    if (fields["opts.maxLenEvents"] || toText(fields.version)?.startsWith("bullmq")) return "BullMQ";
  }
  if (check !== "string" && id !== "string") return undefined;
  if (check !== "string" && !(await isQueue(store, splitBase(base), isDefault))) return undefined;
  return (await store.type(`${base}:events`)) === "stream" ? "BullMQ" : "Bull";
}

/** A queue that removes its ended jobs keeps only its counter, which is enough under the default prefix. */
async function isQueue(store: JobStore, queue: QueueName, isDefault: boolean): Promise<boolean> {
  const parts = ["wait", "paused", "active", "delayed", "failed", "completed"] as const;
  const entries = await gather(parts, (part) => store.first(locate(queue, part), 1));
  if (!entries.length) return isDefault && Number.isInteger(toNumber(await store.string(toKey(queue, "id"))));
  const jobs = await Promise.all(
    entries.map(({ value }) => store.fields(toKey(queue, `${value}`), "opts", "timestamp")),
  );
  return jobs.some(({ opts, timestamp }) => opts && timestamp);
}

async function readFigures(store: JobStore, queue: QueueName, paused: Promise<boolean>): Promise<JobFigures> {
  const [isPaused, lines, [active, parents = 0, failed, finished], later, workers] = await Promise.all([
    paused,
    readLines(store, queue),
    store.countAll((["active", "waiting-children", "failed", "completed"] as const).map((part) => locate(queue, part))),
    store.countLater(locate(queue, "delayed"), ({ value }) => hasFailed(store, toKey(queue, String(value)))),
    listWorkers(store, queue),
  ]);
  return {
    waiting: lines.reduce((sum, { size }) => sum + size, 0),
    active,
    delayed: later.delayed + parents,
    retrying: later.retrying,
    failed,
    finished,
    workers,
    isPaused,
    oldestAt: findEarliest(lines.map(({ since }) => since)),
    head: lines.flatMap(({ id }) => id ?? []).join() || undefined,
  };
}

async function readLines(store: JobStore, queue: QueueName) {
  const lines = locateState(queue, "waiting");
  const sizes = await store.countAll(lines);
  const filled = lines.map((line, at) => ({ line, size: sizes[at] ?? 0 })).filter(({ size }) => size);
  return Promise.all(filled.map(({ line, size }) => readLine(store, queue, line, size)));
}

/** The size of one key of waiting jobs, and its next job. */
async function readLine(store: JobStore, queue: QueueName, line: Collection, size: number) {
  const ids = (await store.first(line, 2)).map(({ value }) => String(value));
  const markers = isMarker(ids[0] ?? "") ? 1 : 0;
  const id = ids[markers];
  if (id === undefined) return { size: size - markers };
  const job = await store.fields(toKey(queue, id), "timestamp", "processedOn", "opts");
  // The field `delay` is reset when the job becomes due. When a retry became due is not stored.
  const created = job.processedOn ? undefined : toTime(job.timestamp);
  const due = created && created + (toNumber(parseRecord(job.opts).delay) ?? 0);
  return { size: size - markers, id, since: due && Math.min(due, store.now) };
}

const hasFailed = async (store: JobStore, key: string): Promise<boolean> =>
  (await store.fields(key, "failedReason")).failedReason !== undefined;

async function groupClients(store: JobStore) {
  const clients = await store.listClients();
  return clients && groupBy(clients, ({ name }) => name.replace(/:w:.*/, ""));
}

/** A worker names its connection `<prefix>:<Base64 of the queue>`. Each colon may be the end of the prefix. */
async function listWorkers(store: JobStore, queue: QueueName): Promise<JobWorker[] | undefined> {
  const clients = await store.share(groupClients, "");
  if (!clients) return undefined;
  const base = queue.prefix + queue.name;
  const workers = [...base.matchAll(/:/g)].flatMap(
    ({ index }) =>
      clients.get(`${base.slice(0, index)}:${Buffer.from(base.slice(index + 1)).toString("base64")}`) ?? [],
  );
  // Ports to other languages may not name their connections.
  if (!workers.length && clients.get("")?.some(({ command }) => command === "bzpopmin")) return undefined;
  // In a cluster, a worker connects to several nodes.
  return largestGroup(workers, ({ node }) => node).map(({ name, address }) => ({
    name: /:w:(.+)/.exec(name)?.[1] ?? address,
  }));
}

const JOB_FIELDS = ["name", "timestamp", "processedOn", "finishedOn", "failedReason", "stacktrace"] as const;

async function readJob(
  store: JobStore,
  queue: QueueName,
  entry: StoredEntry,
  wanted: JobState,
): Promise<StoredJob | undefined> {
  const id = String(entry.value);
  if (isMarker(id)) return undefined;
  const key = toKey(queue, id);
  const job = await store.fields(key, ...JOB_FIELDS, "atm", "attemptsMade");
  const isDelayed = entry.key === toKey(queue, "delayed");
  const laterState = job.failedReason ? "retrying" : "delayed";
  const task = toText(job.name);
  return {
    id,
    key,
    state: isDelayed ? laterState : wanted,
    task: task === "__default__" ? undefined : task,
    attempts: toNumber(job.atm ?? job.attemptsMade) ?? 0,
    error: toText(job.failedReason),
    traceback: toText(toList(parseJson(job.stacktrace)).at(-1)),
    enqueuedAt: toTime(job.timestamp),
    dueAt: isDelayed ? toTime(Math.floor((entry.score ?? 0) / SCORES_PER_MS)) : undefined,
    startedAt: toTime(job.processedOn),
    endedAt: toTime(job.finishedOn),
    isAbandoned: wanted === "active" ? await isAbandoned(store, queue, id) : undefined,
    readArguments: async () => store.decode((await store.fields(key, "data")).data, key),
  };
}

async function isAbandoned(store: JobStore, queue: QueueName, id: string): Promise<boolean> {
  const [workers, isLocked] = await Promise.all([listWorkers(store, queue), store.exists(toKey(queue, `${id}:lock`))]);
  // A worker that is closing finishes its job without its named connection.
  if (workers?.length === 0) return !isLocked || store.hasNoClient(({ command }) => command.startsWith("eval"));
  // Bull takes the lock after the job, and a job that has just ended has none either.
  if (isLocked || !(await store.fields(toKey(queue, id), "processedOn")).processedOn) return false;
  const active = await store.first(locate(queue, "active"), MAX_ACTIVE);
  return active.some(({ value }) => String(value) === id) && !(await store.exists(toKey(queue, `${id}:lock`)));
}

/** With `removeOnComplete` or `removeOnFail`, only the events tell how a job ended. */
async function readRemovedJobs(store: JobStore, queue: QueueName): Promise<StoredJob[]> {
  const key = toKey(queue, "events");
  const byJob = groupBy(await store.lastEvents(key, MAX_EVENTS), ({ fields }) => fields.get("jobId"));
  return gather([...byJob], async ([id, events]): Promise<StoredJob[]> => {
    const find = (...names: unknown[]) => events.find(({ fields }) => names.includes(fields.get("event")));
    const [added, ended] = [find("added"), find("completed", "failed")];
    if (id === undefined || !ended || (await store.exists(toKey(queue, id)))) return [];
    const state = ended.fields.get("event") === "failed" ? "failed" : "finished";
    const [task, error] = [added?.fields.get("name"), ended.fields.get("failedReason")];
    return [{ id, key, state, task, error, enqueuedAt: added?.at, endedAt: ended.at }];
  });
}
