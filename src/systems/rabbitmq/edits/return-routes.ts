import { shown } from "../../../core/bytes";
import { getOrCreate } from "../../../core/collections/group-by";
import { type Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import type { ContentHeader } from "../client/content-header";
import { findQueue } from "../client/queues";
import { findDestinations, type Route } from "../client/routing";
import type { RabbitEditContext } from "./context";
import { deadLetterQueues, type QueueLimits } from "./limits";
import type { Move } from "./move-checks";
import { queueFull, type Router, type TargetRoute } from "./mover";

const USE_MOVE = text("Use “Move Messages…” to choose a queue for it.");

/** Routes each dead letter to the queue that it came from, and to no other. */
export class ReturnRoutes implements Router {
  readonly targets: readonly QueueLimits[];
  readonly usesDefaultExchange = true;
  readonly skips = true;
  private readonly routes = new Map<string, Promise<TargetRoute | Failure>>();
  /** How many more messages each target with a length limit can take. */
  private readonly room = new Map<QueueLimits, number>();

  /** @param origins the queues that the user has confirmed by their names, or why one of them cannot take messages */
  constructor(
    private readonly context: RabbitEditContext,
    private readonly origins: ReadonlyMap<string, Move | Failure>,
  ) {
    this.targets = [...origins.values()].flatMap((origin) => (isFailure(origin) ? [] : origin.target));
  }

  checkRoom(target: QueueLimits, ready: number): void {
    this.room.set(target, (target.maxLength ?? Number.POSITIVE_INFINITY) - ready);
  }

  async find(header: ContentHeader, isAtRisk: boolean): Promise<TargetRoute | Failure> {
    const name = header.deadLetteredBy;
    const original = name === undefined ? undefined : header.originalRoute(name);
    if (name === undefined || !original)
      return invalid(text("A message has no x-death header, so it is unknown where it came from."), USE_MOVE);
    const origin = this.origins.get(name);
    if (!origin)
      return invalid(
        text("A message came from {0}, which is gone or does not send its dead letters here.", shown(name)),
        USE_MOVE,
      );
    if (isFailure(origin)) return origin;
    const { target } = origin;
    const room = this.room.get(target) ?? Number.POSITIVE_INFINITY;
    if (room <= 0) return queueFull(target);
    this.room.set(target, room - 1);
    // A refused publish would requeue the message, and only the permission for the default exchange was tested.
    const wanted = isAtRisk ? { ...original, exchange: "" } : original;
    return getOrCreate(this.routes, JSON.stringify([name, wanted]), () => this.choose(target, wanted));
  }

  /** Keeps as much of the route as possible: consumers dispatch by the key, and the next rejection is routed by it. */
  private async choose(target: QueueLimits, original: Route): Promise<TargetRoute | Failure> {
    const { api, signal } = this.context;
    const { vhost, name } = target;
    const { key } = original;
    if (await this.reachesOnly(target, original)) return { ...original, target };
    const direct = { exchange: "", key: name, target };
    if (key === name) return direct;
    // The default exchange delivers to the queues that the key and the BCC header name.
    if (key === "" || !(await findQueue(api, vhost, key, signal))) return { ...direct, key, bcc: name };
    const { queues, isExact } = await deadLetterQueues(this.context, target, name);
    if (queues.length && isExact) return direct;
    return invalid(
      text(
        "With its routing key, a message would also reach the queue {0}. With another key, {1} could lose it at the next rejection.",
        shown(key),
        target.shownName,
      ),
      USE_MOVE,
    );
  }

  private async reachesOnly({ vhost, name }: QueueLimits, route: Route): Promise<boolean> {
    const { api, signal } = this.context;
    if (route.exchange === "") return false;
    const { queues, isExact } = await findDestinations(api, vhost, route, signal);
    if (!isExact || queues.length !== 1 || queues[0] !== name) return false;
    // Clients cannot publish to an internal exchange.
    return (
      (await api.object("GET /api/exchanges/{vhost}/{exchange}", [vhost, route.exchange], signal)).internal !== true
    );
  }
}
