import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Fields } from "../client/api";
import type { ContentHeader } from "../client/content-header";
import { tagsIn } from "../client/tags";
import type { QueueLimits } from "./limits";

/** Prepares the properties of moved messages for the user who publishes them again. */
export class Republisher {
  /** @param user the response of /api/whoami */
  constructor(
    readonly source: QueueLimits,
    private readonly user: Fields,
    private readonly renameUserId: boolean,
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

  encode(header: ContentHeader, bcc?: string): Buffer {
    return header.forRepublish({
      renameUserId: this.hasForeignUserId(header),
      dropDeliveryCount: this.source.type === "quorum",
      bcc,
    });
  }

  private hasForeignUserId({ userId }: ContentHeader): boolean {
    return userId !== undefined && userId !== this.user.name && !tagsIn(this.user).includes("impersonator");
  }
}
