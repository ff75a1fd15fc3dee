import type { Random } from "../../support/random";
import type { World } from "../world";
import type { EditRequest } from "./editor";
import type { State } from "./state";

/** An edit, with what the documentation says about it. */
export interface ChosenEdit {
  readonly title: string;
  readonly request: EditRequest;
  /** The items that it may change. */
  readonly targets: readonly string[];
  /** The items of its plan that it must leave alone, since they no longer match. */
  readonly spared?: readonly string[];
  /**
   * How it is undone. items: each as a whole · parts: each part by itself · pair: both items or neither ·
   * move: like a pair, but the item moves back as it is now
   */
  readonly unit: "items" | "parts" | "pair" | "move";
  /** The names of the parts that it may change, or the elements of a list. Absent: all. */
  readonly parts?: readonly string[];
  /** Runs before the edit, and returns what waits until its effect is over. */
  prepare?(): Promise<() => Promise<void>>;
}

/** The edits of one system that have an undo, with its usual client. */
export interface Editable {
  readonly world: World;
  /** True: the system can compare and write in one step, so a second client may write at any moment of an edit. */
  readonly hasTransactions: boolean;
  /** Each returns undefined if the data has nothing for it. */
  readonly edits: readonly ((random: Random, present: State) => ChosenEdit | undefined)[];
  isWrite(request: Buffer): boolean;
  fill(random: Random): Promise<void>;
  read(): Promise<State>;
  /** The second client changes, creates or deletes an item. @param parts those that it prefers */
  write(random: Random, name: string, present: State, parts?: readonly string[]): Promise<void>;
}
