// The workers of BullMQ and Bull, which register nowhere. Only their connections show them, under names that differ
// between versions and ports.

import { largestGroup } from "../../collections/group-by";
import type { JobWorker } from "../../contract/job-queues";
import { locate, toKey } from "./bull-keys";
import type { QueueName } from "./library";
import type { JobStore, RedisClient } from "./store";

export interface BullVariant {
  /** The command in which an idle worker blocks. */
  readonly blockingCommand: string;
  /** True: some versions give the queue's name to the connections of producers too. */
  readonly namesProducers?: boolean;
}

const MAX_ACTIVE = 100;

async function groupClients(store: JobStore) {
  const clients = await store.listClients();
  return clients && Map.groupBy(clients, ({ name }) => name.replace(/:w:.*/, ""));
}

const runsScripts = ({ command }: RedisClient): boolean => command.startsWith("eval");

/** Undefined if a worker may exist that cannot be recognized. */
export async function listWorkers(
  store: JobStore,
  queue: QueueName,
  { blockingCommand, namesProducers }: BullVariant,
): Promise<JobWorker[] | undefined> {
  const clients = await store.share(groupClients, "");
  if (!clients) return undefined;
  const isBlocking = ({ command }: RedisClient) => command === blockingCommand;
  const base = queue.prefix + queue.name;
  // In Node, the name is `<prefix>:<Base64 of the queue>`. Each colon may be the end of the prefix.
  const named = [...base.matchAll(/:/g)].flatMap(
    ({ index }) =>
      clients.get(`${base.slice(0, index)}:${Buffer.from(base.slice(index + 1)).toString("base64")}`) ?? [],
  );
  const workers = namesProducers ? named.filter(isBlocking) : [...named, ...selectPorts(clients.get(base), isBlocking)];
  // In a cluster, a worker connects to several nodes.
  if (workers.length)
    return largestGroup(workers, ({ node }) => node).map(({ name, address }) => ({
      name: /:w:(.+)/.exec(name)?.[1] ?? address,
    }));
  // Older versions lose the name when they reconnect, and some ports set none.
  if (clients.get("")?.some(isBlocking)) return undefined;
  // Only workers renew this key.
  if (named.length && (await store.exists(toKey(queue, "stalled-check")))) return undefined;
  return (await mayHoldJob(store, queue)) ? undefined : [];
}

/**
 * One connection for each worker of BullMQ's ports to other languages, which use the queue's plain name. Python names
 * its whole pool, and a worker with a backlog has never blocked.
 */
function selectPorts(clients: readonly RedisClient[] = [], isBlocking: (client: RedisClient) => boolean) {
  const byWorker = Map.groupBy(clients, ({ name, node, address }) => `${name} ${node} ${address.replace(/:\d+$/, "")}`);
  return [...byWorker.values()].flatMap((own) => (own.some(isBlocking) ? own.filter(isBlocking) : own.slice(0, 1)));
}

/** Whether the newest active job has a lock that a connected program may renew, whatever the names of its connections. */
async function mayHoldJob(store: JobStore, queue: QueueName): Promise<boolean> {
  if (await store.share(hasNoScripts, "")) return false;
  const [job] = await store.first({ ...locate(queue, "active"), isReversed: false }, 1);
  if (!job) return false;
  if (await store.exists(toKey(queue, `${job.value}:lock`))) return true;
  // A job that has ended since the last read proves a worker too.
  return !(await isActive(store, queue, String(job.value), false));
}

const hasNoScripts = (store: JobStore): Promise<boolean> => store.hasNoClient(runsScripts);

async function isActive(store: JobStore, queue: QueueName, id: string, isReversed: boolean): Promise<boolean> {
  const active = await store.first({ ...locate(queue, "active"), isReversed }, MAX_ACTIVE);
  return active.some(({ value }) => String(value) === id);
}

export async function isAbandoned(
  store: JobStore,
  queue: QueueName,
  id: string,
  workers: readonly JobWorker[] | undefined,
): Promise<boolean> {
  const isLocked = () => store.exists(toKey(queue, `${id}:lock`));
  if (workers?.length === 0) return !(await isLocked()) || store.share(hasNoScripts, "");
  // Bull takes the lock after the job, and a job that has just ended has none either.
  if ((await isLocked()) || !(await store.fields(toKey(queue, id), "processedOn")).processedOn) return false;
  return (await isActive(store, queue, id, true)) && !(await isLocked());
}
