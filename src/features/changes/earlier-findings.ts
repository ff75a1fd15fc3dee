// The findings of earlier runs, as they are listed beside those of the last one.
import { plural, type Text } from "../../core/text";
import type { JudgedFinding, JudgedReport, PreviousFinding } from "./judge";

export type EarlierStatus = PreviousFinding["status"];

/** Lists the earlier findings with a status, except those that the last run has found again. */
export const listEarlier = ({ previous }: JudgedReport, status: EarlierStatus): JudgedReport["previous"] =>
  previous.filter((one) => one.status === status && !one.isRepeated);

/** Lists the findings of the last run, and the earlier ones that are still there. */
export const listOpenFindings = (report: JudgedReport): readonly JudgedFinding[] => [
  ...report.findings,
  ...listEarlier(report, "stillThere"),
];

/** Counts the earlier findings of each status, in phrases such as "2 findings still there". */
export function countEarlier({ previous }: JudgedReport): Text[] {
  const describe = (status: EarlierStatus, format: (number: number) => Text) => {
    const { length } = previous.filter((one) => one.status === status);
    return length ? [format(length)] : [];
  };
  return [
    ...describe("stillThere", (number) => plural(number, "1 finding still there", "{0} findings still there")),
    ...describe("unknown", (number) =>
      plural(number, "1 earlier finding not checked", "{0} earlier findings not checked")),
    ...describe("gone", (number) => plural(number, "1 finding gone", "{0} findings gone")),
  ];
}
