import type { Address } from "../../../core/address";
import type { Api } from "../client/api";
import type { Visibility } from "../client/visibility";
import type { DeadLetterFinder } from "../dead-letters/finder";
import type { PeekedMessages } from "../edits/conventions";

/** The parts of a session that its pages read from. */
export interface PageContext {
  readonly api: Api;
  readonly visibility: Visibility;
  readonly finder: DeadLetterFinder;
  readonly peeked: PeekedMessages;
  readonly top: Address;
}
