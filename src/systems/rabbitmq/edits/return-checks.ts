// What Send Back and a move by the original route check before they return a dead letter to its queue.

import { getOrCreate } from "../../../core/collections/group-by";
import type { Failure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { Channel } from "../client/channel";
import type { DeathEntry } from "../client/content-header";
import { createTopology, followRoute, listKeys, type Route, type Topology } from "../client/routing";
import type { RabbitEditContext } from "./context";
import type { QueueLimits } from "./limits";

/** The checks of one run. Each fact is read from the server once. */
export class ReturnChecks {
  private readonly topology: Topology;
  private readonly consumers = new Map<string, Promise<number>>();

  constructor(
    private readonly context: RabbitEditContext,
    vhost: string,
  ) {
    this.topology = createTopology(context.api, vhost, context.signal);
  }

  /**
   * Refuses a message that would stop a delay queue: it has lost its TTL, and only the head of a queue can expire.
   * Restoring the TTL instead would deliver it a second time to every queue behind the dead-letter exchange.
   */
  async checkExpiry(target: QueueLimits, { reason, ttlMs }: DeathEntry): Promise<Failure | undefined> {
    const wasDelivered = reason === "rejected" || reason === "delivery_limit";
    if (ttlMs === undefined || wasDelivered || (target.ttlMs ?? Number.POSITIVE_INFINITY) <= ttlMs) return undefined;
    if (await getOrCreate(this.consumers, target.name, () => this.countConsumers(target))) return undefined;
    return invalid(
      text(
        "A message has lost its TTL, and {0} has no consumer. It would keep the messages behind it from expiring.",
        target.shownName,
      ),
      text("If that is a delay queue, the message has not failed. Otherwise, start a consumer and try again."),
    );
  }

  /** Whether a client can publish by this route, and the message then reaches the target and no other queue. */
  async reachesOnly({ name }: QueueLimits, route: Route): Promise<boolean> {
    const { queues, isExact } = await followRoute(route, this.topology);
    if (!isExact || queues.some((queue) => queue !== name)) return false;
    // If the target was just deleted, the server returns the message, and the move reports that.
    if (route.exchange === "") return listKeys(route).includes(name);
    return queues.length > 0 && (await this.topology.readExchange(route.exchange, route)).exchange.internal !== true;
  }

  /**
   * Whether the next rejection would lead to the same queues as the last. Without a dead-letter routing key, the server
   * routes a dead letter by all its keys, including CC and BCC (rabbit_dead_letter.erl).
   * @param reached a queue that the last rejection led to, perhaps by a BCC key, which x-death does not record
   */
  async keepsDeadLetterQueues(
    { deadLetterRoute }: QueueLimits,
    original: Route,
    route: Route,
    reached?: string,
  ): Promise<boolean> {
    if (!deadLetterRoute || deadLetterRoute.key !== undefined) return true;
    const { exchange } = deadLetterRoute;
    const last = await followRoute({ ...original, exchange }, this.topology);
    const next = await followRoute({ ...route, exchange }, this.topology);
    const expected = new Set(last.queues);
    if (reached !== undefined && last.isExact) expected.add(reached);
    if (next.queues.length !== expected.size || !next.queues.every((name) => expected.has(name))) return false;
    if (last.isExact && next.isExact) return expected.size > 0;
    // A binding that cannot be evaluated still matches if no key is missing.
    return listKeys(original).every((key) => listKeys(route).includes(key));
  }

  /** The statistics may be old or turned off, and the move's own channel is in the middle of a batch. */
  private async countConsumers({ vhost, name }: QueueLimits): Promise<number> {
    const connection = await this.context.openAmqp(vhost);
    return (await new Channel(connection).readCounts(name).finally(() => connection.close())).consumers;
  }
}

/** A route, and then the same without the keys of CC, which may lead to other queues. */
export const withAndWithoutCc = (route: Route): readonly Route[] =>
  route.cc?.length ? [route, { ...route, cc: [] }] : [route];

export const describeDiversion = ({ shownName }: QueueLimits): Text =>
  text(
    "A message cannot return to {0} alone with the routing keys that it had. Its next rejection could lose it, or send it to other queues.",
    shownName,
  );
