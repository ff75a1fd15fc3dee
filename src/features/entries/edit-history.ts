import type { AppliedEdit, PlanUndo } from "../../core/contract/edit";
import { asFailure, hasCode } from "../../core/failure";
import type { Text } from "../../core/text";

/** In a production profile, each holds an old and a new value in memory. */
const MAX_UNDOS = 20;

interface UndoableEdit {
  /** What the edit did. */
  readonly done: Text | undefined;
  readonly undo: PlanUndo;
}

/** The edits of one page that can be undone, newest first. */
export class EditHistory {
  /** What the last edit or undo did. */
  last: Text | undefined;
  /** True if `last` is about the edit that `undo` takes back, and not about a later one. */
  undoesLast = false;
  private undos: readonly UndoableEdit[] = [];
  private isUndoing = false;

  get next(): UndoableEdit | undefined {
    return this.undos[0];
  }

  /** After an edit that cannot be undone, Ctrl+Z must not take back an earlier one in its place. */
  add({ done, undo }: AppliedEdit): void {
    this.last = done[0];
    this.undoesLast = true;
    this.undos = undo ? [{ done: done[0], undo }, ...this.undos].slice(0, MAX_UNDOS) : [];
  }

  /** An undo stays for another attempt unless it was applied, or the data has changed. */
  async undo(apply: (undo: PlanUndo) => Promise<AppliedEdit | undefined>): Promise<void> {
    const edit = this.next;
    if (!edit || this.isUndoing) return;
    const drop = (last: Text | undefined) => {
      this.undos = this.undos.filter((one) => one !== edit);
      this.last = last;
      this.undoesLast = false;
    };
    this.isUndoing = true;
    try {
      const outcome = await apply(edit.undo);
      if (outcome) drop(outcome.done[0]);
    } catch (error) {
      if (hasCode(error, "changed")) drop(asFailure(error).what);
      throw error;
    } finally {
      this.isUndoing = false;
    }
  }
}
