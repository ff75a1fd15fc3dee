import type { HealthSample } from "../../../../core/contract/health";
import { count, type Text, text, verbatim } from "../../../../core/text";

/** What one kind of node adds to a sample. */
export type Part = Partial<Omit<HealthSample, "takenAt">>;

/** What stops without a NameNode, and without a majority of JournalNodes, since the active NameNode exits then. */
export const EVERYTHING = text("all reads and writes");

const MAX_NAMES = 3;

export function someOf(names: readonly string[]): Text {
  const first = verbatim(names.slice(0, MAX_NAMES).join(", "));
  return names.length > MAX_NAMES ? text("{0} (and {1} more)", first, count(names.length - MAX_NAMES)) : first;
}
