import { getOrCreate } from "../../../core/collections/group-by";
import type { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import type { ContentHeader } from "../client/content-header";
import type { Route } from "../client/routing";
import { assertRoom, type QueueLimits } from "./limits";
import type { Move } from "./move-checks";
import { queueFull, type Router } from "./mover";
import type { TargetRoute } from "./republisher";
import { describeDiversion, type ReturnChecks, withAndWithoutCc } from "./return-checks";

const MOVE_DIRECTLY = text("Move again and choose “Directly to the Queue”.");

/** Decides how each message of a move is published. */
export class MoveRoutes implements Router {
  readonly targets: readonly QueueLimits[];
  readonly usesDefaultExchange: boolean;
  private readonly routes = new Map<string, Promise<TargetRoute | Failure>>();

  constructor(
    private readonly checks: ReturnChecks,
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
    const death = header.findDeath(to);
    if (!death) return invalid(text("A message has no x-death entry for {0}.", target.shownName), MOVE_DIRECTLY);
    return (
      (await this.checks.checkExpiry(target, death)) ??
      getOrCreate(this.routes, JSON.stringify(death.route), () => this.choose(death.route))
    );
  }

  private async choose(original: Route): Promise<TargetRoute | Failure> {
    const { target } = this.move;
    for (const route of withAndWithoutCc(original)) {
      if (!(await this.checks.reachesOnly(target, route))) continue;
      if (await this.checks.keepsDeadLetterQueues(target, original, route)) return { ...route, target };
      return invalid(describeDiversion(target), MOVE_DIRECTLY);
    }
    return invalid(
      text("The original route of a message could reach other queues, or miss {0}.", target.shownName),
      MOVE_DIRECTLY,
    );
  }
}
