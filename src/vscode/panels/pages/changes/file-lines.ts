// The lines of a small text file, which the panel shows instead of its metadata.
import { text } from "../../../../core/text";
import type { ChangeValue, ChangeValues } from "../../../../features/changes/change-values";
import { type FileChange, splitLines } from "../../../../features/changes/file-change";

const toValue = (content: string): ChangeValue => ({
  value: splitLines(content),
  notes: [],
  format: () => ({ content, isJson: false }),
});

/** Undefined if the content is the same, or a side is unknown: text cannot be compared with metadata. */
export function toFileValues(change: FileChange): ChangeValues | undefined {
  const { before, after, appended } = change.text ?? {};
  if ((change.before && before === undefined) || (change.after && after === undefined)) {
    if (!appended) return undefined;
    const notes = [text("Only the appended lines are shown.")];
    return { before: { ...toValue(""), notes }, after: { ...toValue(appended), notes } };
  }
  if (before === after) return undefined;
  return {
    ...(before !== undefined && { before: toValue(before) }),
    ...(after !== undefined && { after: toValue(after) }),
  };
}
