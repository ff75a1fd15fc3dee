import type { AppliedEdit, EditPlan } from "../../core/contract/edit";
import { asFailure, hasCode } from "../../core/failure";
import type { Text } from "../../core/text";

/** Each holds an old and a new value in memory. */
const MAX_UNDOS = 20;

/** The edits of one page that can be undone, newest first. */
export class EditHistory {
  /** What the last edit or undo did. */
  last: Text | undefined;
  /** True if `last` is about the edit that `undo` takes back, and not about a later one. */
  undoesLast = false;
  private undos: readonly EditPlan[] = [];
  private isUndoing = false;

  get next(): EditPlan | undefined {
    return this.undos[0];
  }

  /** After an edit that cannot be undone, Ctrl+Z must not take back an earlier one in its place. */
  add({ done, undo }: AppliedEdit): void {
    this.last = done[0];
    this.undoesLast = true;
    this.undos = undo ? [undo, ...this.undos].slice(0, MAX_UNDOS) : [];
  }

  /** An undo stays for another attempt unless it was applied, or the data has changed. */
  async undo(apply: (plan: EditPlan) => Promise<AppliedEdit | undefined>): Promise<void> {
    const plan = this.next;
    if (!plan || this.isUndoing) return;
    const drop = (last: Text | undefined) => {
      this.undos = this.undos.filter((one) => one !== plan);
      this.last = last;
      this.undoesLast = false;
    };
    this.isUndoing = true;
    try {
      const outcome = await apply(plan);
      if (outcome) drop(outcome.done[0]);
    } catch (error) {
      if (hasCode(error, "changed")) drop(asFailure(error).what);
      throw error;
    } finally {
      this.isUndoing = false;
    }
  }
}
