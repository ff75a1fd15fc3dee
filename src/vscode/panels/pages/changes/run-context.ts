import type { Mark } from "../../../../features/changes/mark";
import type { SeenBusyPlace } from "../../../../features/changes/runs/busy-watch";
import type { MarkState } from "../../../../features/changes/runs/current-mark";
import type { LastResult, NamedRun } from "../../../../features/changes/runs/last-result";

/** The state, with as much of its mark as the panel shows. */
export type ShownState = MarkState<Pick<Mark, "takenAt" | "places" | "coverage">>;

/** What the editor knows of a run beside its mark. */
export interface RunContext {
  /** The launch or task. It is absent if the user starts the program. */
  readonly run?: NamedRun;
  /** The titles of the marked systems. */
  readonly systems: readonly string[];
  /** True if the marked places can have a checkpoint. Otherwise the panel offers none. */
  readonly canRestore: boolean;
  /** What keeps changing by itself, and is not excluded yet. */
  readonly busy: readonly SeenBusyPlace[];
  /** The names of the excluded places that the mark covers. */
  readonly excluded: readonly string[];
  /** The result from before a reload, until there is a new mark. */
  readonly kept?: LastResult;
}

/** The IDs of the tabs, which the saved state of a panel has. */
export const [SUMMARY_TAB, ROWS_TAB] = ["summary", "rows"];
