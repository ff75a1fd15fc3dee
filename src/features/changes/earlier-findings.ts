// The findings of earlier runs, as they are listed beside those of the last one.
import { count, type Text, text } from "../../core/text";
import type { JudgedFinding, JudgedReport, PreviousFinding } from "./judge";

export type EarlierStatus = PreviousFinding["status"];

/** Leaves out those that the last run has found again. */
export const listEarlier = ({ previous }: JudgedReport, status: EarlierStatus): JudgedReport["previous"] =>
  previous.filter((one) => one.status === status && !one.isRepeated);

/** All that is known to be wrong now. */
export const listOpenFindings = (report: JudgedReport): readonly JudgedFinding[] => [
  ...report.findings,
  ...listEarlier(report, "stillThere"),
];

/** `2 still there`, `1 not checked`, `3 gone` */
export function countEarlier({ previous }: JudgedReport): Text[] {
  const describe = (status: EarlierStatus, format: (number: Text) => Text) => {
    const { length } = previous.filter((one) => one.status === status);
    return length ? [format(count(length))] : [];
  };
  return [
    ...describe("stillThere", (number) => text("{0} still there", number)),
    ...describe("unknown", (number) => text("{0} not checked", number)),
    ...describe("gone", (number) => text("{0} gone", number)),
  ];
}
