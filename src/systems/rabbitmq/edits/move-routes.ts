import type { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import type { ContentHeader } from "../client/content-header";
import { findDestinations } from "../client/routing";
import type { RabbitEditContext } from "./context";
import { assertRoom, type QueueLimits } from "./limits";
import type { Move } from "./move-checks";
import { queueFull, type Router, type TargetRoute } from "./mover";

/** Decides how each message of a move is published. */
export class MoveRoutes implements Router {
  readonly targets: readonly QueueLimits[];
  readonly usesDefaultExchange: boolean;
  private readonly verified = new Set<string>();

  constructor(
    private readonly context: RabbitEditContext,
    private readonly move: Move,
  ) {
    this.targets = [move.target];
    this.usesDefaultExchange = !move.useOriginalRoute;
  }

  checkRoom(target: QueueLimits, ready: number, incoming: number): void {
    assertRoom(target, incoming, ready);
    if (ready >= (target.maxLength ?? Number.POSITIVE_INFINITY)) throw queueFull(target);
  }

  async find(header: ContentHeader): Promise<TargetRoute | Failure> {
    const { to, target, useOriginalRoute } = this.move;
    if (!useOriginalRoute) return { exchange: "", key: to, target };
    const route = header.originalRoute(to);
    const fix = text("Move again and choose “Directly to the Queue”.");
    if (!route) return invalid(text("A message has no x-death entry for {0}.", target.shownName), fix);
    const id = JSON.stringify(route);
    if (this.verified.has(id)) return { ...route, target };
    const { queues, isExact } = await findDestinations(this.context.api, target.vhost, route, this.context.signal);
    if (!isExact || queues.length !== 1 || queues[0] !== to)
      return invalid(
        text("The original route of a message could reach other queues, or miss {0}.", target.shownName),
        fix,
      );
    this.verified.add(id);
    return { ...route, target };
  }
}
