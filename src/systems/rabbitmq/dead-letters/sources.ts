// Finds where the dead letters of queues can go, with at most two requests for any number of queues.

import { getOrCreate } from "../../../core/collections/group-by";
import { TimeSlice } from "../../../core/deadline";
import type { RabbitRequest } from "../allowed";
import { type Api, type Fields, textIn } from "../client/api";
import type { Queue } from "../client/queues";
import { type Destinations, followRoute, type PossibleRoute, splitWords, type Topology } from "../client/routing";
import { nameIn } from "../tree/target";

/** By the ID of a queue, the names of the queues in its virtual host whose dead letters can reach it. */
export type DeadLetterSources = ReadonlyMap<string, readonly string[]>;

/** A route that may reach more queues says nothing about any of them, and would pair each source with each target. */
const MAX_TARGETS = 100;

export const toQueueId = ({ vhost, name }: Pick<Queue, "vhost" | "name">): string => nameIn(vhost, name);

/** The result may have the IDs of queues that do not exist. */
export async function findDeadLetterSources(
  api: Api,
  queues: readonly Queue[],
  signal: AbortSignal,
): Promise<DeadLetterSources> {
  const needsBindings = queues.some(
    ({ deadLetterRoute: route }) => route && (route.exchange || route.key === undefined),
  );
  const list = async (request: RabbitRequest, query: Readonly<Record<string, string>>) =>
    Map.groupBy(
      needsBindings ? await api.longList(request, signal, { query }, (row) => row) : [],
      ({ vhost }) => vhost,
    );
  const [exchanges, bindings] = await Promise.all([
    list("GET /api/exchanges", { columns: "vhost,name,type,arguments", disable_stats: "true" }),
    list("GET /api/bindings", { columns: "vhost,source,destination,destination_type,routing_key" }),
  ]);
  const sources = new Map<string, string[]>();
  const slice = new TimeSlice();
  for (const [vhost, own] of Map.groupBy(queues, (queue) => queue.vhost)) {
    const topology = new ListedTopology(exchanges.get(vhost) ?? [], bindings.get(vhost) ?? []);
    const followed = new Map<string, Promise<Destinations>>();
    for (const queue of own) {
      const targets = new Set<string>();
      for (const route of topology.listDeadLetterRoutes(queue)) {
        if (slice.isOver) await slice.next(signal);
        const found = await getOrCreate(followed, JSON.stringify(route), () => followRoute(route, topology));
        if (found.queues.length <= MAX_TARGETS) for (const name of found.queues) targets.add(name);
      }
      targets.delete(queue.name);
      for (const name of targets) getOrCreate(sources, nameIn(vhost, name), () => []).push(queue.name);
    }
  }
  return sources;
}

/** The index entries for the words before the first wildcard, from all of them down to none. */
function listStarts(exchange: string, { key, pattern = "#" }: Omit<PossibleRoute, "exchange">): readonly string[] {
  const words = splitWords(key ?? pattern);
  const wildcard = key === undefined ? words.findIndex((word) => word === "*" || word === "#") : -1;
  const fixed = [exchange, ...(wildcard < 0 ? words : words.slice(0, wildcard))];
  return fixed.map((_, dropped) => JSON.stringify(fixed.slice(0, fixed.length - dropped)));
}

/** A virtual host as it was listed. Bindings are indexed, since thousands of queues may share one exchange. */
class ListedTopology implements Topology {
  private readonly exchanges: ReadonlyMap<unknown, Fields>;
  /** The bindings by their exchange and fixed words, and by each shorter start of those words. */
  private readonly byWords = new Map<string, Fields[]>();
  private readonly byStart = new Map<string, Fields[]>();
  private readonly byQueue: ReadonlyMap<unknown, readonly Fields[]>;

  constructor(exchanges: readonly Fields[], all: readonly Fields[]) {
    const bindings = all.filter(({ source }) => source);
    this.exchanges = new Map(exchanges.map((exchange) => [exchange.name, exchange]));
    for (const binding of bindings)
      for (const [at, start] of listStarts(textIn(binding, "source"), this.getKeys(binding)).entries())
        getOrCreate(at === 0 ? this.byWords : this.byStart, start, () => []).push(binding);
    this.byQueue = Map.groupBy(bindings, (binding) => binding.destination_type === "queue" && binding.destination);
  }

  async hasQueue(): Promise<boolean> {
    return true;
  }

  async readExchange(name: string, route: PossibleRoute) {
    const starts = listStarts(name, route);
    const longer = route.key === undefined ? this.byStart.get(starts[0] ?? "") : undefined;
    const bindings = [...starts.flatMap((start) => this.byWords.get(start) ?? []), ...(longer ?? [])];
    return { exchange: this.exchanges.get(name) ?? {}, bindings };
  }

  /** A dead letter that keeps its key has the queue's name, or a key that one of the queue's bindings accepts. */
  listDeadLetterRoutes({ name, deadLetterRoute: route }: Queue): readonly PossibleRoute[] {
    if (!route) return [];
    if (route.key !== undefined) return [route];
    const keys = [{ key: name }, ...(this.byQueue.get(name) ?? []).map((binding) => this.getKeys(binding))];
    return keys.map((one) => ({ exchange: route.exchange, ...one }));
  }

  private getKeys(binding: Fields): Omit<PossibleRoute, "exchange"> {
    const type = this.exchanges.get(binding.source)?.type;
    const key = textIn(binding, "routing_key");
    if (type === "topic") return /[*#]/.test(key) ? { pattern: key } : { key };
    return type === "direct" ? { key } : {};
  }
}
