import { type Address, child } from "../../../core/address";
import { countBy } from "../../../core/collections/group-by";
import type { ExchangeTraffic, QueueTraffic, TrafficSample } from "../../../core/contract/queue-progress";
import { gap } from "../../../core/coverage";
import { orUnknown } from "../../../core/failure";
import { text } from "../../../core/text";
import { keepsCounters, VHOST_COUNTERS } from "../changes/counters";
import { LENGTHS, LIVE, listScope, toKey, toScope } from "../changes/scope";
import { type Api, countIn, type Fields, fieldsIn, textIn } from "../client/api";
import { deadLetterRouteIn, POLICY } from "../client/queues";
import type { Visibility } from "../client/visibility";

/** Exchanges whose bindings are read, with one request each. */
const MAX_EXCHANGES = 20;
const NO_COUNTERS = gap(text("Message statistics are turned off, so the consumers of queues were not checked."));

const toColumns = (...counters: readonly string[]) => counters.map((name) => `message_stats.${name}`);
const QUEUE_COLUMNS = [
  "consumers",
  POLICY,
  ...toColumns("publish", "deliver", "get", "redeliver", "ack", "deliver_no_ack", "get_no_ack"),
];
const UNROUTABLE = Object.values(VHOST_COUNTERS);

const sum = (row: Fields, ...counters: readonly string[]): number =>
  toColumns(...counters).reduce((total, column) => total + (countIn(row, column) ?? 0), 0);

export async function readTraffic(
  api: Api,
  visibility: Visibility,
  address: Address,
  signal: AbortSignal,
): Promise<TrafficSample> {
  const scope = toScope(address);
  if (scope.list === "exchanges") return { hosts: [], gaps: [] };
  if (!(await keepsCounters(api, signal))) return { hosts: [], gaps: [NO_COUNTERS] };
  const [queues = [], statistics = [], exchanges = [], vhosts, consumers] = await Promise.all([
    listScope(api, "queues", scope, [...LENGTHS, "type", "arguments"], LIVE, signal),
    listScope(api, "queues", scope, QUEUE_COLUMNS, {}, signal),
    listScope(
      api,
      "exchanges",
      { vhost: scope.vhost },
      ["type", ...toColumns("publish_in", "publish_out")],
      {},
      signal,
    ),
    api.list("GET /api/vhosts", [], signal, ["name", ...toColumns(...UNROUTABLE)].join(",")),
    countConsumers(api, visibility, signal),
  ]);
  const top = { ...address, path: [] };
  const counted = new Map(statistics.map((row) => [toKey(row), row]));
  const toQueue = (live: Fields): QueueTraffic | [] => {
    const row = { ...counted.get(toKey(live)), ...live };
    const [ready, unacknowledged] = LENGTHS.map((name) => countIn(row, name));
    // A stream keeps its messages after they are read.
    if (row.type === "stream" || ready === undefined || unacknowledged === undefined) return [];
    const name = textIn(row, "name");
    return {
      address: child(top, textIn(row, "vhost"), "queues", name),
      name,
      ready,
      unacknowledged,
      consumers: consumers ? (consumers.get(toKey(row)) ?? 0) : countIn(row, "consumers"),
      hasDeadLetterExchange: deadLetterRouteIn(row) !== undefined,
      counters: {
        published: sum(row, "publish"),
        delivered: sum(row, "deliver", "get"),
        redelivered: sum(row, "redeliver"),
        acknowledged: sum(row, "ack"),
        taken: sum(row, "deliver_no_ack", "get_no_ack"),
      },
    };
  };
  const losing = scope.list
    ? []
    : exchanges.filter((row) => row.name && sum(row, "publish_in") > sum(row, "publish_out"));
  const bound = new Map<Fields, boolean | undefined>();
  await Promise.all(
    losing.slice(0, MAX_EXCHANGES).map(async (row) => bound.set(row, await hasBindings(api, row, signal))),
  );
  const toExchange = (row: Fields): ExchangeTraffic => ({
    name: textIn(row, "name"),
    type: textIn(row, "type"),
    received: sum(row, "publish_in"),
    routed: sum(row, "publish_out"),
    hasBindings: bound.get(row),
  });
  const [ownQueues, ownExchanges] = [queues, exchanges].map((rows) => Map.groupBy(rows, ({ vhost }) => vhost));
  const hosts = vhosts
    // A virtual host in the scope that the user may read has built-in exchanges.
    .filter(({ name }) => ownExchanges?.has(name))
    .map((row) => ({
      address: child(top, textIn(row, "name")),
      name: textIn(row, "name"),
      unroutable: scope.list ? undefined : sum(row, ...UNROUTABLE),
      queues: ownQueues?.get(row.name)?.flatMap(toQueue) ?? [],
      exchanges: ownExchanges?.get(row.name)?.map(toExchange) ?? [],
    }));
  return { hosts, gaps: [] };
}

/** By queue; undefined if not all are listed. A queue's own count may still include a consumer that has left. */
async function countConsumers(api: Api, visibility: Visibility, signal: AbortSignal) {
  if (!(await visibility.seesOtherUsers(signal))) return undefined;
  const consumers = await api.list("GET /api/consumers", [], signal, "queue.vhost,queue.name").catch(orUnknown);
  return consumers && countBy(consumers, ({ queue }) => [toKey(fieldsIn(queue))]);
}

async function hasBindings(api: Api, exchange: Fields, signal: AbortSignal): Promise<boolean | undefined> {
  const path = [textIn(exchange, "vhost"), textIn(exchange, "name")];
  const bindings = await api
    .list("GET /api/exchanges/{vhost}/{exchange}/bindings/source", path, signal, "source")
    .catch(orUnknown);
  return bindings && bindings.length > 0;
}
