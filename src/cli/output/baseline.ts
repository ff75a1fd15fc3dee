import type { ApiDifference } from "../../api";
import { shown } from "../../core/bytes";
import { groupBy } from "../../core/group-by";
import type { Channel } from "./terminal";

/** Max lines of a diff, unless all rows are asked for. */
const MAX_LINES = 100;

/** The differences as a diff of the baseline's file. A field or group stands on one line with its parent's name. */
export function formatDiff(
  differences: readonly ApiDifference[],
  file: string,
  isWhole: boolean,
  out: Channel,
): readonly string[] {
  if (!differences.length) return [];
  const lines = [...groupBy(differences, ({ pattern }) => pattern)].flatMap(([pattern, all]) => [
    `  ${shown(pattern)}:`,
    ...all.flatMap(({ fact, expected, actual }) => [
      ...(expected === undefined ? [] : [out.paint("red", `-   ${shown(fact)}: ${expected}`)]),
      ...(actual === undefined ? [] : [out.paint("green", `+   ${shown(fact)}: ${actual}`)]),
    ]),
  ]);
  const max = isWhole ? lines.length : MAX_LINES;
  return [
    out.paint("bold", `--- ${shown(file)}`),
    out.paint("bold", "+++ this run"),
    ...lines.slice(0, max),
    ...(lines.length > max ? [`… and ${lines.length - max} more lines. --limit all prints them.`] : []),
  ];
}
