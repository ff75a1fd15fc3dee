import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Fields } from "../client/api";
import type { ContentHeader } from "../client/content-header";
import type { Route } from "../client/routing";
import { tagsIn } from "../client/tags";
import { mayOvertake, type QueueLimits, type SourceQueue } from "./limits";

export interface TargetRoute extends Route {
  readonly target: QueueLimits;
}

/** Prepares the properties of moved messages for the user who publishes them again. */
export class Republisher {
  /**
   * @param user the response of /api/whoami
   * @param moveId stays the same when a stopped move is continued
   */
  constructor(
    readonly source: SourceQueue,
    private readonly user: Fields,
    private readonly renameUserId: boolean,
    private readonly moveId: string,
  ) {}

  /** Why this user cannot publish a message, if that is so. */
  check(header: ContentHeader): Failure | undefined {
    if (this.renameUserId || !this.hasForeignUserId(header)) return undefined;
    return new Failure({
      code: "denied",
      what: text("A message has another user's user_id, which RabbitMQ does not let you publish."),
      fix: text(
        "Try again and choose “Move to a Header” under “Options…”, or log in as a user with the tag “impersonator”.",
      ),
    });
  }

  hasPublished(header: ContentHeader): boolean {
    return header.moveId === this.moveId;
  }

  /**
   * A message gets the move's ID only if it can fail again and overtake those that still wait. Nothing else tells it
   * from a twin: RabbitMQ 4 starts x-death anew, and its times are whole seconds.
   */
  encode(header: ContentHeader, route?: TargetRoute): Buffer {
    return header.forRepublish({
      renameUserId: this.hasForeignUserId(header),
      dropDeliveryCount: this.source.type === "quorum",
      route,
      moveId: route?.target.deadLetterRoute && mayOvertake(this.source, header.priority) ? this.moveId : undefined,
    });
  }

  private hasForeignUserId({ userId }: ContentHeader): boolean {
    return userId !== undefined && userId !== this.user.name && !tagsIn(this.user).includes("impersonator");
  }
}
