import type { Address } from "../address";
import type { Differences, RestoreGroups } from "../edits/restore-groups";
import type { Text } from "../text";
import type { SideLoss } from "./side-loss";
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
  /** Divides the items into groups that the user can leave out. Their differences are then listed, but not written. */
  readonly groups: RestoreGroups;
  /**
   * True to move a consumer group past the newer records of a log, instead of back, if it had nothing to read at the
   * checkpoint.
   */
  readonly skipsNewRecords?: boolean;
  /** When the restore began, if this plan checks its result. Aging and expiry since then are not differences. */
  readonly restoredAt?: number;
}

/** How a connection differs from a checkpoint. */
export interface RestoreComparison {
  readonly differences: Differences;
  readonly warnings: readonly RestoreWarning[];
  /** See `EditPlan.sideLosses`. */
  readonly sideLosses?: readonly SideLoss[];
  /** True if there are newer records, so that `skipsNewRecords` makes a difference. */
  readonly hasNewRecords?: boolean;
  /** Why the data suggests another server than the saved one, even if its identity is the same. */
  readonly doubt?: Text;
}

export interface RestoreWarning {
  readonly text: Text;
  /**
   * How serious the warning is.
   * - "loss": Something is destroyed that an undo may not bring back.
   * - "warning": The result differs from the checkpoint, or affects the next run.
   * - "note": Only the full plan shows the warning.
   */
  readonly level: "loss" | "warning" | "note";
}
