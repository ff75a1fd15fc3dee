// asynq: `asynq:{<queue>}:<part>`, with Protobuf messages. It has no setting for the prefix.
import type { JobFigures, JobState, JobWorker } from "../../contract/job-queues";
import type { JobLibrary, QueueName, StoredJob } from "./library";
import { splitProtobuf } from "./protobuf";
import type { Collection, JobStore, StoredEntry } from "./store";
import { gather, toNumber, toText, toTime } from "./values";

const PREFIX = "asynq:";
const MAX_SERVERS = 1_000;
const MS_PER_NS = 1e-6;
/** Field numbers of `TaskMessage` and `ServerInfo` in asynq.proto. */
const TASK = { type: 1, payload: 2, retried: 6, error: 7, failedAt: 11, completedAt: 13 } as const;
const SERVER = { host: 1, pid: 2, queues: 5 } as const;

const PARTS: Readonly<Record<JobState, Collection>> = {
  waiting: { key: "pending", type: "list", isReversed: true },
  active: { key: "active", type: "list", isReversed: true },
  delayed: { key: "scheduled", type: "zset" },
  retrying: { key: "retry", type: "zset" },
  failed: { key: "archived", type: "zset", isReversed: true },
  finished: { key: "completed", type: "zset", isReversed: true },
};

export const asynq: JobLibrary = {
  name: "asynq",
  clue: /^asynq:queues$/,
  defaultKeys: /^\{?asynq\}?[:.]/,
  async findQueues(store, keys) {
    if (!keys.some(({ name }) => name.startsWith(PREFIX))) return [];
    return (await store.members(`${PREFIX}queues`)).map((name) => ({ prefix: PREFIX, name }));
  },
  listKeys: (queue) => ({
    waiting: locate(queue, "waiting").key,
    own: [toKey(queue, "*")],
    shared: [`${PREFIX}*`],
    fromWorker: [
      `${PREFIX}servers*`,
      ...["active", "lease", "processed*", "failed*"].map((part) => toKey(queue, part)),
    ],
  }),
  readFigures,
  locateJobs: async (_, queue, state) => [locate(queue, state)],
  readJob,
};

const toKey = ({ prefix, name }: QueueName, part: string): string => `${prefix}{${name}}:${part}`;
const locate = (queue: QueueName, state: JobState): Collection => ({
  ...PARTS[state],
  key: toKey(queue, PARTS[state].key),
});

async function readFigures(store: JobStore, queue: QueueName): Promise<JobFigures> {
  const count = (state: JobState) => store.count(locate(queue, state));
  const [waiting, active, delayed, retrying, failed, finished, [attempts, failures, paused], workers, next] =
    await Promise.all([
      count("waiting"),
      count("active"),
      count("delayed"),
      count("retrying"),
      count("failed"),
      count("finished"),
      Promise.all(["processed", "failed", "paused"].map((part) => store.string(toKey(queue, part)))),
      listWorkers(store, queue),
      readNext(store, queue),
    ]);
  const totalFinished = Math.max((toNumber(attempts) ?? 0) - (toNumber(failures) ?? 0), 0);
  return { waiting, active, delayed, retrying, failed, finished, totalFinished, workers, isPaused: !!paused, ...next };
}

async function readNext(store: JobStore, queue: QueueName): Promise<JobFigures> {
  const head = toText((await store.first(locate(queue, "waiting"), 1))[0]?.value);
  if (head === undefined) return {};
  const { pending_since } = await store.fields(toKey(queue, `t:${head}`), "pending_since");
  return { head, oldestAt: toTime(pending_since, MS_PER_NS) };
}

/** The key of a killed server expires after ten seconds. A live one runs scripts, and subscribes to cancellations. */
async function readServers(store: JobStore, prefix: string) {
  const entries = await store.first({ key: `${prefix}servers`, type: "zset", isReversed: true }, MAX_SERVERS);
  if (await store.hasNoClient(({ command }) => /^(?:subscribe|ping|eval)/.test(command))) return [];
  return gather(entries, async ({ value }) => {
    const server = splitProtobuf(await store.string(String(value)));
    const queues = server.get(SERVER.queues)?.map((pair) => toText(splitProtobuf(pair).get(1)?.[0]));
    return queues ? [{ name: `${server.get(SERVER.host)}:${server.get(SERVER.pid)}`, queues }] : [];
  });
}

async function listWorkers(store: JobStore, queue: QueueName): Promise<JobWorker[]> {
  const servers = await store.share(readServers, queue.prefix);
  return servers.filter(({ queues }) => queues.includes(queue.name)).map(({ name }) => ({ name }));
}

async function readJob(
  store: JobStore,
  queue: QueueName,
  entry: StoredEntry,
  state: JobState,
): Promise<StoredJob | undefined> {
  const id = String(entry.value);
  const key = toKey(queue, `t:${id}`);
  const { msg, pending_since } = await store.fields(key, "msg", "pending_since");
  if (!msg) return undefined;
  const task = splitProtobuf(msg);
  const get = (field: keyof typeof TASK) => task.get(TASK[field])?.[0];
  const [payload, error] = [get("payload"), toText(get("error"))];
  const hasEnded = state === "finished" || (state === "failed" && error !== undefined);
  return {
    id,
    key,
    state,
    task: toText(get("type")),
    attempts: (toNumber(get("retried")) ?? 0) + (hasEnded ? 1 : 0),
    error,
    enqueuedAt: toTime(pending_since, MS_PER_NS),
    dueAt: state === "delayed" || state === "retrying" ? toTime(entry.score, 1_000) : undefined,
    endedAt: toTime(get("completedAt") ?? get("failedAt"), 1_000),
    isAbandoned: state === "active" ? await isAbandoned(store, queue, id) : undefined,
    readArguments: () => store.decode(Buffer.isBuffer(payload) ? payload : undefined, key),
  };
}

async function isAbandoned(store: JobStore, queue: QueueName, id: string): Promise<boolean> {
  const [leaseEnd, workers] = await Promise.all([store.score(toKey(queue, "lease"), id), listWorkers(store, queue)]);
  return leaseEnd !== undefined && (!workers.length || leaseEnd * 1_000 < store.now);
}
