import { Failure, type FailureParts } from "../failure";
import type { Text } from "../text";

/**
 * Refuses the form or the plan of an edit while programs use its target, as consumers do a group. The editor offers to
 * wait until the same call succeeds.
 */
export class StillInUse extends Failure {
  /** @param wait the offer, and what is shown during the wait */
  constructor(
    readonly wait: { readonly question: Text; readonly step: Text },
    parts: FailureParts,
  ) {
    super(parts);
  }
}
