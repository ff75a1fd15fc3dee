import type { Change } from "./change";

/** The content of a small text file. A member is absent if it was not read, or if the file did not exist. */
export interface FileText {
  readonly before?: string;
  readonly after?: string;
  /** The text that follows the earlier content, if that is still there. A large file has only this member. */
  readonly appended?: string;
}

/** The change of a file, with what its metadata does not say. Any `Change` can be read as one. */
export interface FileChange extends Change {
  /** The content, which is read only where a trace is allowed. It is stored data, so agents get it masked. */
  readonly text?: FileText;
  /** True if a writer has not closed the file. */
  readonly isOpen?: boolean;
  /** True if the name now belongs to another file, or if that is unknown. */
  readonly isReplaced?: boolean;
}

export const splitLines = (content: string): readonly string[] =>
  content ? content.replace(/\r?\n$/, "").split(/\r?\n/) : [];

/** Whether only attributes such as the owner have changed. */
export const hasSameContent = ({ kind, before, after, isOpen, isReplaced }: FileChange): boolean =>
  kind === "changed" && !isOpen && !isReplaced && before?.size === after?.size;

/** Copies a change into a plain object, and replaces some members. Spreading it would lose its getters. */
export function copyChange(change: FileChange, others: Partial<FileChange>): FileChange {
  const { address, name, kind, before, after, note, isExpired, record, text, isOpen, isReplaced } = change;
  return { address, name, kind, before, after, note, isExpired, record, text, isOpen, isReplaced, ...others };
}
