import type { Address } from "../address";
import type { Differences, RestoreGroups } from "../edits/restore-groups";
import type { Text } from "../text";
import type { ImportInput } from "./transfer";

/** Two exports of the same places, both with `isCheckpoint`. */
export interface RestoreInput {
  readonly places: readonly Address[];
  /** The state to return to. Unless it is complete, nothing may be deleted. */
  readonly saved: ImportInput;
  /** The present state, which becomes the undo copy. Nothing may be replaced or deleted that it lacks. */
  readonly current: ImportInput;
  /** The identity of the server that `current` is from. No other server is written to. */
  readonly identity?: string;
  /** The differences of a group that is left out are listed, but not written. */
  readonly groups: RestoreGroups;
  /** For logs. true: a group that had nothing to read at the checkpoint goes past the newer records, instead of back. */
  readonly skipsNewRecords?: boolean;
  /** Set to check a restore that began at this time. What has only aged or expired since then is no difference. */
  readonly restoredAt?: number;
}

/** How a connection differs from a checkpoint. */
export interface RestoreComparison {
  readonly differences: Differences;
  readonly warnings: readonly RestoreWarning[];
  /** true: `skipsNewRecords` makes a difference */
  readonly hasNewRecords?: boolean;
  /** Why the data suggests another server than the saved one, even if its identity is the same. */
  readonly doubt?: Text;
}

export interface RestoreWarning {
  readonly text: Text;
  /**
   * loss: something is destroyed that an undo may not bring back · warning: the result differs from the checkpoint, or
   * affects the next run · note: only the whole plan shows it
   */
  readonly level: "loss" | "warning" | "note";
}
