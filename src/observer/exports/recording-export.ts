import { shown } from "../../core/bytes";
import { coverageOf, gap } from "../../core/coverage";
import { formatReason } from "../../core/failure";
import { text } from "../../core/text";
import type { LockFinding, RecordedRow } from "../../features/locks/recording/snapshot";
import type { RecordingState } from "../monitors/lock-recordings";
import { apiRecording } from "../operations/lock-recording";
import type { ExportedRows } from "./exported-rows";

const HEADER = [
  "lock",
  "database",
  "part_of",
  "holds",
  "median_ms",
  "longest_ms",
  "ttl_ms",
  "longest_wait_ms",
  "findings",
];

interface ChosenRow {
  readonly row: RecordedRow;
  /** The pattern whose figures include this lock's. */
  readonly parent?: RecordedRow;
  readonly findings: readonly LockFinding[];
}

/** Exports rows of a lock recording. CSV has a line for each row, and JSON is the command line's `recording`. */
export function exportRecording(state: RecordingState, chosen: readonly ChosenRow[]): ExportedRows {
  const { recording, failure } = state;
  const rows = new Set(chosen.map(({ row }) => row));
  const holds = chosen.reduce((sum, { row, parent }) => (parent && rows.has(parent) ? sum : sum + row.holds), 0);
  const findings = [...new Set(chosen.flatMap((one) => one.findings))];
  const json = apiRecording({ ...state, recording: { ...recording, holds, rows: [...rows], findings } });
  const lines = json.rows.map((row, index) => {
    const { parent, findings: own = [] } = chosen[index] ?? {};
    const rules = own
      .filter(({ level }) => level !== "off")
      .map(({ rule, doubt }) => (doubt ? `${rule} (probable)` : rule));
    return [
      row.name,
      row.database,
      parent && shown(parent.name),
      row.holds,
      row.medianMs,
      row.longestMs,
      row.ttlMs,
      row.longestWaitMs,
      [...new Set(rules)].join(", "),
    ];
  });
  const coverage = coverageOf(lines.length, ...recording.gaps, failure && gap(formatReason(failure)));
  return {
    prefix: "recording",
    header: HEADER,
    lines,
    json,
    jsonExtras: text("With findings and their commands"),
    coverage,
  };
}
