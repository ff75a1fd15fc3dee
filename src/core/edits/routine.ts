// Decides whether the plan to send a draft, a records file or a script may go without its question. Every line counts as
// a warning unless it is marked, so a new warning is never skipped by accident.
import type { EditPlan, Loss } from "../contract/edit";
import type { Message, Text } from "../text";

/** Marks a line that is true of every such plan, or that only repeats what the user has written. */
export const asRoutine = (line: Message): Message => ({ ...line, isRoutine: true });

export const isRoutineLine = (line: Text): boolean => "message" in line && line.isRoutine === true;

/** Marks a sentence if the line that it quotes is marked. */
export const inheritRoutine = (sentence: Message, quoted: Text): Message =>
  isRoutineLine(quoted) ? asRoutine(sentence) : sentence;

const listLosses = (loss: Loss): readonly Text[] => (loss.kind === "nothing" ? [] : [loss.what].flat());

export const hasOwnWarning = ({ summary, destroys, sideLosses = [], sideEffects, warnings = [] }: EditPlan): boolean =>
  summary !== undefined ||
  sideLosses.length > 0 ||
  ![...listLosses(destroys), ...sideEffects, ...warnings].every(isRoutineLine);
