import type { Text } from "../text";

/**
 * How an edit loses data that the user did not ask it to destroy.
 * - "evictions": The server deletes other keys to make room.
 * - "expiry": The server deletes at once what is written, as Kafka's retention does with old records.
 * - "openFiles": A program still writes a file that leaves its path.
 */
export type SideLossKind = "evictions" | "expiry" | "openFiles";

export interface SideLoss {
  readonly kind: SideLossKind;
  /** Whole sentences, with the figures or names that the prediction rests on. */
  readonly what: Text;
  /** The words of the choice, if the usual ones of its kind do not fit the system. */
  readonly choice?: SideLossChoice;
}

export interface SideLossChoice {
  /** Adds the outcome to the label of a plan's button. */
  label(button: Text): Text;
  /** Says how to accept the loss, and how to avoid it. */
  readonly fix: Text;
}
