import { count, joinWithComma, text } from "../../../../core/text";
import { bySeverity, type TroubleCount } from "../../../../features/trouble/counts";
import type { Fact } from "../../../../webview/shared/heading";
import type { TableWriter } from "../../frame/table-writer";

const MAX_FACTS = 5;

interface HeadingParts {
  readonly counts: readonly TroubleCount[];
  /** The number of rows, which is always shown. */
  readonly total: Fact;
  /** Facts that give way to trouble. */
  readonly others: readonly Fact[];
  readonly isPartial: boolean;
}

/** The facts of a monitor's heading: its trouble, worst first, and then its size. */
export function listTroubleFacts(
  { counts, total, others, isPartial }: HeadingParts,
  write: TableWriter,
): readonly Fact[] {
  const fixed = [total, ...(isPartial ? [write.fact(text("Not fully checked"), { tone: "info" })] : [])];
  const room = MAX_FACTS - fixed.length;
  const named = [...counts].sort(bySeverity);
  const rest = named.length > room ? named.splice(room - 1) : [];
  const trouble = named.map(({ words, severity }) => write.fact(words, { tone: severity }));
  if (rest[0]) {
    const title = rest.map(({ words }) => words).reduce(joinWithComma);
    trouble.push(
      write.fact(text("{0} more to check", count(rest.reduce((sum, { rows }) => sum + rows, 0))), {
        tone: rest[0].severity,
        title,
      }),
    );
  }
  return [...trouble, ...fixed, ...others].slice(0, MAX_FACTS);
}
