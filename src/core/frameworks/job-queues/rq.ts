// RQ: `<prefix>:<part>:<queue>` for a queue's list and registries, and a hash for each job.
import type { JobFigures, JobState, JobWorker } from "../../contract/job-queues";
import type { Decoded } from "../../values/decoded";
import { type Dependency, hasFailedDependency, MAX_DEPENDENCIES, readBlocked } from "./dependencies";
import type { JobLibrary, QueueName, StoredJob } from "./library";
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
import { findLastException, findPrefixes, gather, joinArguments, parseJson, parseTime, toList, toText } from "./values";

const KEY_AFTER_PREFIX = /(?<=:)(?:queues$|(?:queue|wip|scheduled|deferred|failed|finished|worker):)/;
/** Without the scheduled jobs, whose state depends on their time. */
const PARTS = { waiting: "queue", active: "wip", blocked: "deferred", failed: "failed", finished: "finished" } as const;
const WORKER_PARTS = ["wip", "failed", "finished", "workers", "clean_registries", "clean_started_registry"];
const OTHER_PARTS = ["scheduled", "deferred", "ready", "canceled", "scheduler-lock"];
const SHARED_WORKER_KEYS = ["results:*", "workers", "workers:*", "worker:*", "execution:*", "executions:*", "clean_*"];
/** The `type` of a result. */
const SUCCESSFUL = "1";
/** The scheduler polls each second, and times are whole seconds. The rest is for a worker that is starting. */
const POLL_MS = 5_000;
/** The jobs at each end of a key that tell whether it is part of a queue. */
const SAMPLE_SIZE = 3;

export const rq: JobLibrary = {
  name: "RQ",
  clue: /:queues$/,
  defaultKeys: /^\{?rq\}?[:.]/,
  signatures: [["origin", "created_at", "worker_name", "data"]],
  // It also removes the time to live of a job when it starts.
  expiringAfterJob: /(?:^|\W)rq\}?:(?:job|results):/,
  findQueues: (store, keys) => gather(findPrefixes(keys, KEY_AFTER_PREFIX), (prefix) => findQueues(store, prefix)),
  listKeys(queue) {
    const own = (parts: readonly string[]) => parts.map((part) => toKey(queue, part));
    const shared = (keys: readonly string[]) => keys.map((key) => queue.prefix + key);
    return {
      waiting: toKey(queue, "queue"),
      own: [...own(WORKER_PARTS), ...own(OTHER_PARTS), `${toKey(queue, "queue")}:intermediate*`],
      shared: shared([...SHARED_WORKER_KEYS, "queues", "job:*", "scheduler:*", "scheduler-lock:*", "suspended"]),
      fromWorker: [...own(WORKER_PARTS), ...shared(SHARED_WORKER_KEYS)],
    };
  },
  readFigures,
  async locateJobs(store, queue, state) {
    if (state === "delayed" || state === "retrying") return [locateLater(await locateSchedule(store, queue))];
    const own = locate(queue, PARTS[state]);
    return state === "waiting" ? [own, locateOverdue(await locateSchedule(store, queue))] : [own];
  },
  readJob,
};

export const toKey = ({ prefix, name }: QueueName, part: string): string => `${prefix}${part}:${name}`;

const locate = (queue: QueueName, part: string): Collection => ({
  key: toKey(queue, part),
  type: part === "queue" ? "list" : "zset",
  isReversed: part === "failed" || part === "finished",
});

/** Since version 2, the ID of an active job is followed by that of its execution. */
const toJobId = (queue: QueueName, { key, value }: StoredEntry): string =>
  key === toKey(queue, "wip") ? String(value).replace(/:[\da-f]{32}$/, "") : String(value);

async function findQueues(store: JobStore, prefix: string): Promise<QueueName[]> {
  const start = `${prefix}queue:`;
  const lists = (await store.type(`${prefix}queues`)) === "set" ? await store.members(`${prefix}queues`) : [];
  const queues = lists.filter((key) => key.startsWith(start)).map((key) => ({ prefix, name: key.slice(start.length) }));
  return prefix === "rq:" || (await hasJob(store, queues)) ? queues : [];
}

/** The ID of a job stays in its queue after the job has expired. */
async function hasJob(store: JobStore, queues: readonly QueueName[]): Promise<boolean> {
  const signs = await gather(queues, async (queue) => {
    if (await store.exists(toKey(queue, "clean_registries"))) return [true];
    const entries = await gather([...Object.values(PARTS), "scheduled"], (part) =>
      store.ends(locate(queue, part), SAMPLE_SIZE),
    );
    return gather(entries, async (entry) => {
      const { origin } = await store.fields(`${queue.prefix}job:${toJobId(queue, entry)}`, "origin");
      return [toText(origin) === queue.name];
    });
  });
  return signs.includes(true);
}

const isSuspended = (store: JobStore, prefix: string) => store.exists(`${prefix}suspended`);

async function readFigures(store: JobStore, queue: QueueName): Promise<JobFigures> {
  // The score of an ended job is its expiry. It stays in the registry until the next cleanup.
  const countKept = (part: string) => store.countScores(toKey(queue, part), `${store.now / 1_000}`, "+inf");
  // A failed job that never expires has a negative score, where other registries have infinity.
  const countFailed = async () => {
    const [expiring, lasting] = await Promise.all([
      countKept("failed"),
      store.countScores(toKey(queue, "failed"), "-inf", "(0"),
    ]);
    return expiring + lasting;
  };
  const [waiting, next, active, { overdue, ...later }, blocked, failed, finished, workers, isPaused] =
    await Promise.all([
      store.count(locate(queue, "queue")),
      readNext(store, queue),
      store.count(locate(queue, "wip")),
      locateSchedule(store, queue).then((schedule) =>
        readSchedule(store, schedule, ({ value }) => isRetry(store, queue, `${value}`)),
      ),
      readBlocked(store, locate(queue, "deferred"), (id) => waitsForFailed(store, queue, id)),
      countFailed(),
      countKept("finished"),
      listServing(store, queue),
      store.share(isSuspended, queue.prefix),
    ]);
  // The scheduler of a queue holds this lock for as long as it runs.
  const hasNoScheduler = overdue.count > 0 && !(await store.exists(toKey(queue, "scheduler-lock")));
  const figures = { waiting, active, ...later, ...blocked, failed, finished, workers, isPaused, ...next };
  return addOverdue(hasNoScheduler ? { ...figures, schedulerOption: "--with-scheduler" } : figures, overdue);
}

async function listServing(store: JobStore, { prefix, name }: QueueName): Promise<JobWorker[]> {
  const workers = await store.share(listWorkers, prefix);
  return workers.filter(({ queues }) => queues.includes(name)).map(({ queues: _, ...worker }) => worker);
}

const locateSchedule = async (store: JobStore, queue: QueueName): Promise<Schedule> => ({
  key: toKey(queue, "scheduled"),
  unit: 1_000,
  overdueAt: findOverdueTime(store, POLL_MS, !(await listServing(store, queue)).length),
});

const waitsForFailed = (store: JobStore, { prefix }: QueueName, id: string) =>
  hasFailedDependency(store, id, (job) => readDependencies(store, prefix, job));

/** A dependency that was canceled or stopped counts as failed, even with `allow_failure`. */
async function readDependencies(store: JobStore, prefix: string, id: string): Promise<Dependency[]> {
  const job = await store.fields(`${prefix}job:${id}`, "dependency_ids", "allow_dependency_failures");
  const failures = ["canceled", "stopped", ...(toText(job.allow_dependency_failures) === "1" ? [] : ["failed"])];
  const ids = toList(parseJson(job.dependency_ids)).flatMap((one) => toText(one) ?? []);
  return Promise.all(
    ids.slice(0, MAX_DEPENDENCIES).map(async (other) => {
      const status = toText((await store.fields(`${prefix}job:${other}`, "status")).status) ?? "";
      return { job: other, hasFailed: failures.includes(status), mayBeBlocked: status === "deferred" };
    }),
  );
}

async function readNext(store: JobStore, queue: QueueName): Promise<JobFigures> {
  const head = toText((await store.first(locate(queue, "queue"), 1))[0]?.value);
  if (head === undefined) return {};
  return { head, oldestAt: parseTime((await store.fields(`${queue.prefix}job:${head}`, "enqueued_at")).enqueued_at) };
}

/** A scheduled job that has run before is a retry, unless it succeeded and repeats. */
async function isRetry(store: JobStore, { prefix }: QueueName, id: string): Promise<boolean> {
  const startedAt = parseTime((await store.fields(`${prefix}job:${id}`, "started_at")).started_at);
  if (startedAt === undefined) return false;
  const [result] = await store.lastEvents(`${prefix}results:${id}`, 1);
  return result?.fields.get("type") !== SUCCESSFUL;
}

/** The hash of a killed worker remains for minutes, so the connections decide. */
async function listWorkers(store: JobStore, prefix: string): Promise<(JobWorker & { queues: string[] })[]> {
  const registered = await gather(await store.members(`${prefix}workers`), async (key) => {
    const { queues, death, last_heartbeat } = await store.fields(key, "queues", "death", "last_heartbeat");
    const name = key.slice(`${prefix}worker:`.length);
    return queues && !death ? [{ name, seenAt: parseTime(last_heartbeat), queues: String(queues).split(",") }] : [];
  });
  const clients = await store.listClients();
  if (!clients) return registered;
  const names = new Set(clients.map(({ name }) => name));
  const named = registered.filter(({ name }) => names.has(name));
  // A worker that has reconnected has lost its name, but subscribes to its commands again.
  const subscribers = clients.filter(({ command }) => command === "subscribe" || command === "ping");
  return subscribers.length > named.length ? registered : named;
}

const JOB_FIELDS = [
  "description",
  "status",
  "worker_name",
  "enqueued_at",
  "started_at",
  "ended_at",
  "exc_info",
] as const;

async function readJob(
  store: JobStore,
  queue: QueueName,
  entry: StoredEntry,
  wanted: JobState,
): Promise<StoredJob | undefined> {
  const id = toJobId(queue, entry);
  const key = `${queue.prefix}job:${id}`;
  const job = await store.fields(key, ...JOB_FIELDS);
  if (!job.status) return undefined;
  const schedule = entry.key === toKey(queue, "scheduled") ? await locateSchedule(store, queue) : undefined;
  const scheduled =
    schedule &&
    classifyScheduled((entry.score ?? 0) * schedule.unit, schedule.overdueAt, await isRetry(store, queue, id));
  const traceback =
    wanted === "failed" ? await readTraceback(store, `${queue.prefix}results:${id}`, job.exc_info) : undefined;
  const workers = toText(job.status) === "started" ? await store.share(listWorkers, queue.prefix) : undefined;
  return {
    id,
    key,
    ...(scheduled ?? { state: wanted }),
    // The description is the call, unless the application has set it.
    task: /^[\w.]+(?=\()/.exec(toText(job.description) ?? "")?.[0] ?? toText((await readCall(store, key))[0]),
    error: findLastException(traceback),
    traceback,
    enqueuedAt: parseTime(job.enqueued_at),
    startedAt: parseTime(job.started_at),
    endedAt: parseTime(job.ended_at),
    isAbandoned: toText(job.worker_name) ? workers?.every(({ name }) => name !== toText(job.worker_name)) : undefined,
    hasFailedDependency: wanted === "blocked" ? await waitsForFailed(store, queue, id) : undefined,
    async readArguments() {
      const [, , args, kwargs] = await readCall(store, key);
      return joinArguments(args, kwargs);
    },
  };
}

/** The function, its instance, and the positional and named arguments. */
async function readCall(store: JobStore, key: string): Promise<readonly Decoded[]> {
  const call = await store.decode((await store.fields(key, "data")).data, key);
  return Array.isArray(call) ? call : [];
}

/** @param inJob where versions without a stream of results have it */
async function readTraceback(store: JobStore, key: string, inJob: Buffer | undefined): Promise<string | undefined> {
  const stored = (await store.lastEvents(key, 1))[0]?.fields.get("exc_string");
  const traceback = await store.decode(stored ? Buffer.from(stored, "base64") : inJob, key, "zlib > text");
  return typeof traceback === "string" ? traceback : undefined;
}
