// Celery with Redis as its broker (through kombu) or as its result backend.

import type { JobFigures, JobState } from "../../contract/job-queues";
import type { Decoded } from "../../values/decoded";
import { decodedJson } from "../../values/decoded-json";
import { isCeleryControlExchange } from "../celery";
import type { JobLibrary, NamedKey, QueueName, StoredJob } from "./library";
import type { Collection, JobStore, StoredEntry } from "./store";
import {
  countState,
  findLastException,
  gather,
  getField,
  joinArguments,
  joinError,
  MAX_SHARED_JOBS,
  parseJson,
  parseRecord,
  parseTime,
  toList,
  toNumber,
  toRecord,
  toText,
} from "./values";

const BINDING = "_kombu.binding.";
const RESULT = "celery-task-meta-";
/** The default of the option `sep`, which joins the parts of a binding, and a queue with a priority. */
const SEPARATOR = "\x06\x16";
/** The option `priority_steps` selects some of these, by default 3, 6 and 9. */
const PRIORITIES = [1, 2, 3, 4, 5, 6, 7, 8, 9];
/** Max lists without a known binding that are checked for messages. */
const MAX_LISTS = 200;
/** How far a long list that begins with jobs for later is searched for one that is due. */
const MAX_LOOKAHEAD = 100;

const RESULT_STATES = new Map<unknown, JobState>([
  ["SUCCESS", "finished"],
  ["FAILURE", "failed"],
  ["RETRY", "retrying"],
  ["STARTED", "active"],
]);
const FORMATS = new Map<unknown, string>([
  ["application/json", "json"],
  ["application/x-python-serialize", "pickle"],
  ["application/x-msgpack", "msgpack"],
]);

export const celery: JobLibrary = {
  name: "Celery",
  clue: /_kombu\.binding\./,
  defaultKeys: /^\{?_kombu\}?[:.]|celery-task(?:set)?-meta-|^unacked(?:_index)?$/,
  signatures: [
    ["properties.delivery_tag", "body"],
    ["date_done", "traceback"],
  ],
  results: { key: new RegExp(RESULT), read: readResult },
  findQueues,
  listKeys: ({ prefix, name }) => {
    const fromWorker = [
      "unacked",
      "unacked_index",
      "unacked_mutex",
      "_kombu.binding_deadlines",
      `${BINDING}celery.pidbox`,
      `${BINDING}celeryev`,
    ];
    return {
      waiting: prefix + name,
      // With ":" as the separator, a priority has a name that is more often the application's: `invoices:5`.
      own: [`${prefix}${name}${SEPARATOR}*`, prefix + BINDING + name],
      shared: [...fromWorker, "_kombu.*", "celery-taskset-meta-*"].map((key) => prefix + key),
      fromWorker: fromWorker.map((key) => prefix + key),
    };
  },
  readFigures,
  async locateJobs(store, queue, state) {
    if (state === "failed" || state === "finished" || state === "blocked") return [];
    const lists = state === "active" ? [] : await locateLists(store, queue);
    return state === "waiting" ? lists : [locateHeld(queue.prefix), ...lists];
  },
  async readJob(store, { prefix }, entry) {
    const job =
      entry.key === locateHeld(prefix).key ? await readHeldJob(store, prefix, entry) : parseListed(store, entry);
    if (job?.state === "active") return { ...job, isAbandoned: await hasNoWorker(store) };
    if (!job?.attempts) return job;
    const result = await readResult(store, prefix + RESULT + job.id);
    return typeof result === "object" ? { ...job, error: result.error, traceback: result.traceback } : job;
  },
};

const locateList = (key: string): Collection => ({ key, type: "list", isReversed: true });
/** The jobs that workers have fetched and not acknowledged, of all queues. */
const locateHeld = (prefix: string): Collection => ({ key: `${prefix}unacked`, type: "hash" });

async function findQueues(store: JobStore, keys: readonly NamedKey[]): Promise<QueueName[]> {
  const bindings = keys.filter(({ name }) => name.includes(BINDING));
  const bound = await gather(bindings, async ({ name: key }) => {
    const prefix = key.slice(0, key.indexOf(BINDING));
    if (isCeleryControlExchange(key.slice(prefix.length + BINDING.length))) return [];
    return (await store.share(readBindings, key)).map(({ queue }) => ({ prefix, name: queue }));
  });
  // A run on a used server changes the list, but not its binding.
  const lists = keys.filter(({ type }) => type === "list").slice(0, MAX_LISTS);
  const routed = await gather(lists, async ({ name: key }) => {
    const { headers, properties } = parseRecord((await store.first(locateList(key), 1))[0]?.value);
    const name = toText(toRecord(toRecord(properties).delivery_info).routing_key);
    const [base = key] = key.split(SEPARATOR);
    if (!toRecord(headers).task || !name || !base.endsWith(name)) return [];
    return bound.some((queue) => queue.prefix + queue.name === base)
      ? []
      : [{ prefix: base.slice(0, -name.length), name }];
  });
  return [...bound, ...routed];
}

/** A member is a routing key, a pattern that only topic exchanges have, and a queue. */
async function readBindings(store: JobStore, key: string) {
  return (await store.members(key)).flatMap((member) => {
    const separator = member.includes(SEPARATOR) ? SEPARATOR : (/([^\w\s])\1/.exec(member)?.[1] ?? ":");
    const [route, , ...rest] = member.split(separator);
    const queue = rest.join(separator);
    return queue ? { route, queue, separator } : [];
  });
}

/** One list for each priority, in the order of delivery. */
async function locateLists(store: JobStore, { prefix, name }: QueueName): Promise<Collection[]> {
  const bindings = await gather([name, "celery"], (exchange) => store.share(readBindings, prefix + BINDING + exchange));
  const known = bindings.find(({ queue }) => queue === name)?.separator;
  const suffixes = (known ? [known] : [SEPARATOR, ":"]).flatMap((separator) =>
    PRIORITIES.map((step) => separator + step),
  );
  return ["", ...suffixes].map((suffix) => locateList(prefix + name + suffix));
}

async function readFigures(store: JobStore, queue: QueueName): Promise<JobFigures> {
  const [lists, heldByQueue, isUnserved] = await Promise.all([
    readLists(store, queue),
    store.share(readHeldJobs, queue.prefix),
    store.share(hasNoWorker, ""),
  ]);
  const listed = lists.flatMap(({ jobs }) => jobs);
  const held = heldByQueue && (heldByQueue.get(queue.name) ?? []);
  const isComplete = lists.every((list) => list.isComplete);
  const all = isComplete ? held?.concat(listed) : undefined;
  const due = countState(listed, "waiting");
  const active = held && countState(held, "active");
  return {
    waiting:
      isComplete || due || !listed.length
        ? lists.reduce((sum, { size }) => sum + size, 0) - (listed.length - due)
        : undefined,
    mayIncludeDelayed: !isComplete,
    // By default, a job is acknowledged before it runs.
    active: active || isUnserved ? active : undefined,
    delayed: all && countState(all, "delayed"),
    retrying: all && countState(all, "retrying"),
    workers: isUnserved ? [] : undefined,
    head: lists.flatMap(({ jobs }) => jobs[0]?.id ?? []).join() || undefined,
  };
}

async function readLists(store: JobStore, queue: QueueName) {
  const lists = await locateLists(store, queue);
  const sizes = await store.countAll(lists);
  const filled = lists.map((list, at) => ({ list, size: sizes[at] ?? 0 })).filter(({ size }) => size);
  return gather(filled, ({ list, size }) => readList(store, list, size));
}

/** Jobs for later are in the list until a worker takes them, and return when it stops. */
async function readList(store: JobStore, list: Collection, size: number) {
  const isComplete = store.mayInspect(size);
  const parse = (entries: readonly StoredEntry[]) => entries.flatMap((entry) => parseListed(store, entry) ?? []);
  const entries = await store.first(list, isComplete ? size : 1);
  // The source withholds jobs that are too large.
  if (!entries.length) return [{ size, jobs: [], isComplete: false }];
  let jobs = parse(entries);
  if (isComplete) return [{ size: jobs.length, jobs, isComplete }];
  if (jobs[0]?.state !== "waiting") jobs = parse(await store.first(list, MAX_LOOKAHEAD));
  return jobs.length ? [{ size, jobs, isComplete: jobs.length >= size }] : [];
}

/**
 * A worker keeps one connection for BRPOP and one for broadcasts. Neither tells its queues. A server with an idle timeout
 * closes the first while the worker is busy, and the health check of the second sends PING.
 */
async function hasNoWorker(store: JobStore): Promise<boolean> {
  return store.hasNoClient(({ command }) => /^(?:brpop|psubscribe|ping)$/.test(command));
}

async function readHeldJobs(store: JobStore, prefix: string) {
  const entries = await store.all(locateHeld(prefix), MAX_SHARED_JOBS);
  const jobs = entries && (await Promise.all(entries.map((entry) => readHeldJob(store, prefix, entry))));
  return (
    jobs &&
    Map.groupBy(
      jobs.filter((job) => job !== undefined),
      ({ queue }) => queue,
    )
  );
}

async function readHeldJob(
  store: JobStore,
  prefix: string,
  { key, value }: StoredEntry,
): Promise<StoredJob | undefined> {
  const [message, exchange, route] = toList(parseJson(value));
  const job = parseMessage(store, key, message, "active");
  const bindings = toText(exchange) ? await store.share(readBindings, prefix + BINDING + exchange) : [];
  const binding = bindings.length === 1 ? bindings[0] : bindings.find((one) => one.route === route);
  return job && { ...job, queue: binding?.queue ?? toText(route) ?? "" };
}

const parseListed = (store: JobStore, { key, value }: StoredEntry) =>
  parseMessage(store, key, parseJson(value), "waiting");

function parseMessage(store: JobStore, key: string, message: unknown, dueState: JobState): StoredJob | undefined {
  const { body, headers, properties, "content-type": type } = toRecord(message);
  const { id: taskId, task, eta, retries, compression } = toRecord(headers);
  const id = toText(taskId ?? toRecord(properties).delivery_tag);
  if (id === undefined || typeof body !== "string") return undefined;
  const [dueAt, attempts] = [parseTime(eta), toNumber(retries)];
  const laterState = attempts ? "retrying" : "delayed";
  return {
    id,
    key,
    state: dueAt !== undefined && dueAt > store.now ? laterState : dueState,
    task: toText(task),
    attempts,
    dueAt,
    async readArguments() {
      const call = await store.decode(Buffer.from(body, "base64"), key, compression ? undefined : FORMATS.get(type));
      return Array.isArray(call) ? joinArguments(call[0], call[1]) : call;
    },
  };
}

/** The task, the queue and the arguments are stored only with `result_extended`. */
async function readResult(store: JobStore, key: string): Promise<StoredJob | "unreadable" | undefined> {
  const result = await store.decode(await store.string(key), key);
  const get = (name: string) => getField(result, name);
  if (result !== undefined && get("status") === undefined) return "unreadable";
  const state = RESULT_STATES.get(get("status"));
  if (!state) return undefined;
  const [traceback, retries] = [toText(get("traceback")), toNumber(get("retries"))];
  const hasFailed = state === "failed" || state === "retrying";
  return {
    id: key.slice(key.indexOf(RESULT) + RESULT.length),
    key,
    state,
    queue: toText(get("queue")),
    task: toText(get("name")) ?? findTaskFunction(traceback),
    attempts: retries === undefined || state === "active" ? retries : retries + 1,
    error: hasFailed ? (describeException(get("result")) ?? findLastException(traceback)) : undefined,
    traceback,
    endedAt: parseTime(get("date_done")),
    isAbandoned: state === "active" ? await store.hasNoClient() : undefined,
    readArguments: async () => joinArguments(get("args"), get("kwargs")),
  };
}

/** The first function outside installed packages that Celery called. Wrappers for retries and tracing come before it. */
function findTaskFunction(traceback = ""): string | undefined {
  const calls = traceback.split("\nTraceback ").filter((part) => /celery.app.(?:trace|autoretry)\.py"/.test(part));
  const frames = [...calls.join("\n").matchAll(/^ {2}File "([^"\n]+)", line \d+, in (\S+)$/gm)];
  const isInstalled = /(?:site|dist)-packages|celery.(?:app|utils).\w+\.py$/;
  return frames.find(([, file = "", name]) => !isInstalled.test(file) && name !== "__call__")?.[2];
}

function describeException(exception: Decoded | undefined): string | undefined {
  const message = getField(exception, "exc_message") ?? [];
  const parts: readonly Decoded[] = Array.isArray(message) ? message : [message];
  return joinError(getField(exception, "exc_type"), parts.map((part) => toText(part) ?? decodedJson(part)).join(", "));
}
