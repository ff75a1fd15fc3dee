import { coverageOf } from "../../../src/core/coverage";
import { type CheckedReport, type JudgedReport, judgeReport } from "../../../src/features/changes/judge";

export const createReport = (parts: Partial<CheckedReport> = {}, ...settings: unknown[]): JudgedReport =>
  judgeReport(
    {
      comparedAt: 1_000,
      changes: [],
      found: [],
      rechecked: [],
      consumed: [],
      queues: [],
      checked: [],
      coverage: coverageOf(0),
      ...parts,
    },
    settings,
  );
