import type { ApiDifference } from "../../api";
import { shown } from "../../core/bytes";
import type { Channel } from "./terminal";

/** Limits of a diff, unless all rows are asked for. */
const [MAX_PATTERNS, MAX_FACTS] = [30, 12];

/** The differences as a diff of the baseline's file. A field or group stands on one line with its parent's name. */
export function formatDiff(
  differences: readonly ApiDifference<string>[],
  file: string,
  isWhole: boolean,
  out: Channel,
): readonly string[] {
  if (!differences.length) return [];
  const abridge = <T>(all: readonly T[], max: number, indent: string, format: (item: T) => readonly string[]) =>
    isWhole || all.length <= max
      ? all.flatMap(format)
      : [...all.slice(0, max).flatMap(format), `${indent}… and ${all.length - max} more; --limit all prints them`];
  const formatExample = (uri?: string) => (uri === undefined ? "" : out.paint("dim", `  # ${shown(uri)}`));
  const formatFact = ({ fact, expected, actual, example }: ApiDifference<string>) => [
    ...(expected === undefined ? [] : [out.paint("red", `-   ${shown(fact)}: ${expected}`)]),
    ...(actual === undefined ? [] : [out.paint("green", `+   ${shown(fact)}: ${actual}`) + formatExample(example)]),
  ];
  return [
    out.paint("bold", `--- ${shown(file)}`),
    out.paint("bold", "+++ this run"),
    ...abridge([...Map.groupBy(differences, ({ pattern }) => pattern)], MAX_PATTERNS, "  ", ([pattern, own]) => [
      `  ${shown(pattern)}:`,
      ...abridge(own, MAX_FACTS, "    ", formatFact),
    ]),
  ];
}
