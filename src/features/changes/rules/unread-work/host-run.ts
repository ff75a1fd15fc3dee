// What happened in a virtual host of RabbitMQ between two samples of its counters.
import type {
  ExchangeTraffic,
  HostTraffic,
  QueueCounters,
  QueueTraffic,
} from "../../../../core/contract/queue-progress";
import { isCeleryControlExchange, isCeleryQueue } from "../../../../core/frameworks/celery";

/** Its counters are the growth since the mark. */
export interface QueueRun extends QueueCounters {
  readonly queue: QueueTraffic;
  readonly marked?: QueueTraffic;
  /** Messages that consumers have finished. */
  readonly consumed: number;
  /** Messages that consumers have rejected for good. */
  readonly rejected: number;
  /** Deliveries that went back into the queue. */
  readonly returned: number;
  /** false: more messages have left than were counted. Now and then, the server loses the counts of a closed channel. */
  readonly isBalanced: boolean;
  readonly isCelery: boolean;
}

export interface HostRun {
  readonly host: HostTraffic;
  readonly queues: readonly QueueRun[];
  /** Those that have received messages, with the growth of their counters. */
  readonly exchanges: readonly ExchangeTraffic[];
  readonly unroutable: number;
  readonly hasCeleryWorker: boolean;
  /** true: some queue passes its messages on, and has never delivered one. */
  readonly hasDelayQueue: boolean;
}

export const countMessages = (queue: QueueTraffic | undefined): number =>
  queue ? queue.ready + queue.unacknowledged : 0;

export const countDeliveries = ({ delivered, taken }: QueueCounters): number => delivered + taken;

/** A counter that has become lower was reset. */
const growth = (now: number, before = 0): number => (now < before ? now : now - before);

/** Yields often, for `inSlices`. */
export function* compareHosts(before: HostTraffic | undefined, host: HostTraffic): Generator<void, HostRun> {
  const oldQueues = new Map(before?.queues.map((queue) => [queue.name, queue]));
  const oldExchanges = new Map(before?.exchanges.map((exchange) => [exchange.name, exchange]));
  const types = new Map(host.exchanges.map(({ name, type }) => [name, type]));
  const usesCelery = [...types.keys()].some(isCeleryControlExchange);
  const queues: QueueRun[] = [];
  for (const queue of host.queues) {
    if (queues.length % 1_000 === 0) yield;
    queues.push(compareQueues(oldQueues.get(queue.name), queue, usesCelery && isCeleryQueue(queue.name, types)));
  }
  const exchanges = host.exchanges.flatMap((exchange) => {
    const old = oldExchanges.get(exchange.name);
    const received = growth(exchange.received, old?.received);
    return received ? { ...exchange, received, routed: growth(exchange.routed, old?.routed) } : [];
  });
  const hasCeleryWorker =
    exchanges.some(({ name }) => isCeleryControlExchange(name)) ||
    host.exchanges.some(({ name }) => isCeleryControlExchange(name) && !oldExchanges.has(name)) ||
    queues.some(({ isCelery, delivered }) => isCelery && delivered);
  const hasDelayQueue = host.queues.some((queue) => queue.hasDeadLetterExchange && !countDeliveries(queue.counters));
  return {
    host,
    queues,
    exchanges,
    unroutable: growth(host.unroutable ?? 0, before?.unroutable),
    hasCeleryWorker,
    hasDelayQueue,
  };
}

function compareQueues(before: QueueTraffic | undefined, queue: QueueTraffic, isCelery: boolean): QueueRun {
  const names = Object.keys(queue.counters) as (keyof QueueCounters)[];
  // A queue that was declared again starts from zero.
  const marked = names.some((name) => queue.counters[name] < (before?.counters[name] ?? 0)) ? undefined : before;
  const grown = { ...queue.counters };
  for (const name of names) grown[name] -= marked?.counters[name] ?? 0;
  const consumed = grown.acknowledged + grown.taken;
  // The server counts neither rejections nor returns. A rejected message has left the queue, and a returned one has not.
  const open = Math.max(0, grown.delivered - grown.acknowledged - queue.unacknowledged + (marked?.unacknowledged ?? 0));
  const vanished = Math.max(0, countMessages(marked) + grown.published - consumed - countMessages(queue));
  // If at least the old messages have vanished, the run may have begun with a purge.
  const purged = grown.published && marked && vanished >= marked.ready && queue.ready ? marked.ready : 0;
  const rejected = Math.min(open, vanished - purged);
  const isBalanced = vanished - (grown.published ? countMessages(marked) : 0) <= open;
  return { ...grown, isBalanced, queue, marked, consumed, rejected, returned: open - rejected, isCelery };
}
