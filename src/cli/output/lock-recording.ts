import type { ApiLocks } from "../../api";
import { inEnglish } from "../../core/text";
import { describeLength } from "../../features/locks/labels";
import type { ApiRecordedRow, ApiRecording } from "../../observer/operations/lock-recording";
import { formatLockFindings } from "./lock-findings";
import { printNote } from "./messages";
import { formatLocks } from "./monitors";
import { type Column, formatLabeled, formatTable } from "./table";
import type { Terminal } from "./terminal";
import { formatAmount, formatCount } from "./values";

/** The result of `locks --record`: the locks at the end, and the recording. `complete` and `ignored` cover both. */
export interface RecordedLocks extends ApiLocks {
  readonly recording: ApiRecording;
}

const formatLength = (ms: number | undefined): string =>
  ms === undefined ? "" : ms < 1 ? "<1 ms" : inEnglish(describeLength(ms));

const toColumn = (title: string, cell: Column<ApiRecordedRow>["cell"]): Column<ApiRecordedRow> => ({
  title,
  cell,
  kind: "number",
  isOptional: true,
});

export function printRecording({ recording, locks, complete, ignored, hint }: RecordedLocks, terminal: Terminal): void {
  const { out, err } = terminal;
  const { rows, findings, holds, from, until } = recording;
  const hasDatabases = rows.some(({ database }) => database);
  const hasExpired = rows.some(({ expired }) => expired);
  const formatHolds = (amount: number): string => (out.isTerminal ? formatCount(amount) : `${amount}`);
  const columns: Column<ApiRecordedRow>[] = [
    { title: "LOCK", cell: ({ name }) => name },
    toColumn("DB", ({ database }) => (hasDatabases ? `${database}` : "")),
    toColumn("HOLDS", (row) => formatHolds(row.holds)),
    toColumn("EXPIRED", ({ expired }) => (hasExpired ? formatHolds(expired) : "")),
    toColumn("MEDIAN", ({ medianMs }) => formatLength(medianMs)),
    toColumn("LONGEST", ({ longestMs }) => formatLength(longestMs)),
    toColumn("TTL", ({ ttlMs }) => (ttlMs === null ? "no TTL" : formatLength(ttlMs))),
    toColumn("LONGEST WAIT", ({ longestWaitMs }) => formatLength(longestWaitMs)),
  ];
  const left = locks.filter(({ state }) => state !== "free");
  out.writeLines([
    ...formatTable(columns, rows, out),
    ...(left.length ? [...(rows.length ? [""] : []), "At the end:", ...formatLocks(left, out)] : []),
    ...formatLockFindings(findings, out),
  ]);
  const total = `${formatAmount(holds, "hold")} in ${formatLength(until - from)}`;
  const found = findings.length + left.filter(({ severity }) => severity).length;
  if (found) printNote(`${total}, ${formatAmount(found, "finding")}.`, terminal);
  else if (ignored || !holds) printNote(`${total}.`, terminal);
  else if (!complete || hint) printNote(`${total}, no known problem.`, terminal);
  else err.writeLines(formatLabeled("✓", "green", `${total}, no problems.`, err));
}
