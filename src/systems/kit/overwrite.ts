import type { Loss } from "../../core/contract/edit";
import { knownLoss, NO_LOSS, oldValueLoss } from "../../core/edits/edit-plan";
import { size, type Text, text } from "../../core/text";

/** The size of a smaller value says nothing about what is lost. From this size on, the edit of a cell always asks. */
const MIN_NAMED_BYTES = 1024;

export function overwriteLoss(bytes: number): Loss {
  if (bytes === 0) return NO_LOSS;
  return bytes < MIN_NAMED_BYTES
    ? oldValueLoss(text("Overwrites the current value."))
    : knownLoss(text("Overwrites the current value ({0}).", size(bytes)));
}

const LINE_FEED = 0x0a;

/**
 * A note if the trailing line break is added or removed. “files.insertFinalNewline” and formatters change it on save
 * without asking.
 */
export function lineBreakChange(before: Uint8Array, after: Uint8Array): readonly Text[] {
  const [had, has] = [before, after].map((bytes) => bytes.at(-1) === LINE_FEED);
  if (had === has) return [];
  return [has ? text("A trailing line break is added.") : text("The trailing line break is removed.")];
}
