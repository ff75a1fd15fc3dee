import type { Loss } from "../../core/contract/edit";
import { knownLoss, NO_LOSS, oldValueLoss, unknownLoss } from "../../core/edits/edit-plan";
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

/** Adds possible eviction to a loss: a full cache makes room for a write by deleting other keys. */
export function withEviction(loss: Loss, mayEvict: boolean): Loss {
  if (!mayEvict) return loss;
  const eviction = text("The server is near its memory limit and may evict other keys to make room.");
  if (loss.kind === "known") return knownLoss(...loss.what, eviction);
  if (loss.kind === "unknown") return unknownLoss(text("{0} {1}", loss.what, eviction), loss.why);
  return unknownLoss(eviction, text("The server chooses which keys to evict."));
}

/**
 * Whether memory use is above 90% of the limit. The margin is needed because other clients write between the plan and
 * the edit.
 */
export const isNearLimit = (bytes: number, limit: number): boolean => limit > 0 && bytes > 0.9 * limit;
