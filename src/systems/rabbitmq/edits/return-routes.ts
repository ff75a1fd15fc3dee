import { shown } from "../../../core/bytes";
import { getOrCreate } from "../../../core/collections/group-by";
import { type Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import type { ContentHeader } from "../client/content-header";
import type { Route } from "../client/routing";
import type { QueueLimits } from "./limits";
import type { Move } from "./move-checks";
import { queueFull, type Router } from "./mover";
import type { TargetRoute } from "./republisher";
import { describeDiversion, type ReturnChecks, withAndWithoutCc } from "./return-checks";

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
    private readonly checks: ReturnChecks,
    private readonly origins: ReadonlyMap<string, Move | Failure>,
  ) {
    this.targets = [...origins.values()].flatMap((origin) => (isFailure(origin) ? [] : origin.target));
  }

  checkRoom(target: QueueLimits, ready: number): void {
    this.room.set(target, (target.maxLength ?? Number.POSITIVE_INFINITY) - ready);
  }

  async find(header: ContentHeader, isAtRisk: boolean): Promise<TargetRoute | Failure> {
    const name = header.deadLetteredBy;
    const death = name === undefined ? undefined : header.findDeath(name);
    if (name === undefined || !death)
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
    // A refused publish would requeue the message, and only the permission for the default exchange was tested.
    const wanted = isAtRisk ? { ...death.route, exchange: "" } : death.route;
    const route =
      (await this.checks.checkExpiry(target, death)) ??
      (await getOrCreate(this.routes, JSON.stringify([name, wanted]), () => this.choose(origin, wanted)));
    if (!isFailure(route)) this.room.set(target, room - 1);
    return route;
  }

  /** Keeps as much of the route as possible: consumers dispatch by the key, and the next rejection is routed by it. */
  private async choose({ source, target }: Move, original: Route): Promise<TargetRoute | Failure> {
    const { checks } = this;
    const { name } = target;
    // The default exchange delivers to the queues that the key and the headers CC and BCC name.
    const byName = { ...original, exchange: "", bcc: original.key === name ? undefined : name };
    for (const route of [original, byName, { exchange: "", key: name }].flatMap(withAndWithoutCc))
      if (
        (await checks.reachesOnly(target, route)) &&
        (await checks.keepsDeadLetterQueues(target, original, route, source.name))
      )
        return { ...route, target };
    return invalid(
      describeDiversion(target),
      text("Give that queue a dead-letter routing key, or use “Move Messages…”."),
    );
  }
}
