import { child } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import type { Gap } from "../../../../core/contract/coverage";
import { gap } from "../../../../core/coverage";
import { count, inEnglish, plural, size, type Text, text, timestamp, verbatim } from "../../../../core/text";
import type { DiskSnapshot } from "../../../../features/disk-usage/disk-task";
import { formatPath, isMeasured, type Measurement, TOTALS } from "../../../../features/disk-usage/measurement";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { Details, RowView } from "../../frame/kind";
import { TableWriter } from "../../frame/table-writer";
import { toIsoTime } from "../../frame/values/cell-value";
import { countSubdirectories, explainPartial, LABELS, listNotes, listRowActions, rowFigure } from "./file-rows";
import type { DirectorySnapshot } from "./reading";

export const CALCULATED = text(
  "The space of a file is calculated as size × replication. A file that is being written consumes more.",
);
const UNFINISHED = gap(text("The analysis has not finished."));

const exactSize = (bytes: bigint): Text =>
  bytes < 1024n ? size(bytes) : text("{0} ({1} bytes)", size(bytes), count(bytes));

export function writeFileDetails(snapshot: DirectorySnapshot, name: string, { reader }: RowView): Details | undefined {
  const { rows, directory } = snapshot.measurement;
  const row = rows.get(name);
  if (!row) return undefined;
  const write = new TableWriter(reader);
  const { totals, isDirectory, modified } = row;
  const show = (value: string | undefined) => (value === undefined ? undefined : verbatim(shown(value)));
  const facts = write.facts("facts", [
    [LABELS.bytes, rowFigure(row, exactSize(totals.bytes))],
    [LABELS.consumed, rowFigure(row, exactSize(totals.consumed))],
    [LABELS.files, isDirectory ? rowFigure(row, count(totals.files)) : undefined],
    [LABELS.directories, isDirectory ? rowFigure(row, count(countSubdirectories(row))) : undefined],
    [LABELS.modified, modified === undefined ? undefined : timestamp(modified)],
    [LABELS.owner, show(row.owner)],
    [text("Group"), show(row.group)],
    [LABELS.permission, show(row.permission)],
  ]);
  const notes = listNotes(row, snapshot).map(({ explanation, severity }) => ({
    text: write.say(explanation),
    tone: severity,
  }));
  const sections = [facts, write.sentences("notes", text("Note"), notes)];
  return { title: formatPath(child(directory, name)), sections, actions: listRowActions(row) };
}

export const listLimits = ({ dropped }: Measurement): readonly Text[] =>
  dropped
    ? [
        plural(
          dropped,
          "1 small entry is not listed; totals include it.",
          "{0} small entries are not listed; totals include them.",
        ),
      ]
    : [];

export const listExportGaps = (measurement: Measurement): readonly Gap[] => [
  ...measurement.coverage.gaps.map((one) => (one.state === "scanning" ? UNFINISHED : one)),
  ...(measurement.hasCalculatedFiles ? [gap(CALCULATED)] : []),
  ...listLimits(measurement).map((limit) => gap(limit)),
];

/** In JSON, 64-bit numbers are decimal strings, since they may exceed 2^53. */
export function toExportedRows(
  header: readonly string[],
  lines: readonly (readonly (string | bigint | number | boolean | undefined)[])[],
  gaps: readonly Gap[],
): ExportedRows {
  const json = lines.map((line) =>
    Object.fromEntries(line.map((field, at) => [header[at], typeof field === "bigint" ? `${field}` : (field ?? null)])),
  );
  return { coverage: { read: lines.length, gaps }, header, lines, json };
}

export const exportTime = (at: number | undefined): string | undefined =>
  at === undefined ? undefined : String(toIsoTime(at));

const HEADER = [
  "name",
  "type",
  "bytes",
  "consumedBytes",
  "files",
  "directories",
  "lowerBound",
  "note",
  "modified",
  "owner",
  "group",
  "permission",
];

export function exportFiles({ measurement }: DiskSnapshot, names: readonly string[]): ExportedRows {
  const lines = names
    .flatMap((name) => measurement.rows.get(name) ?? [])
    .map((row) => {
      const note = explainPartial(row);
      const totals = TOTALS.map((total) => (isMeasured(row) ? row.totals[total] : undefined));
      const status = [exportTime(row.modified), row.owner, row.group, row.permission];
      return [
        row.name,
        row.isDirectory ? "directory" : "file",
        ...totals,
        row.isPartial,
        note && inEnglish(note),
        ...status,
      ];
    });
  return toExportedRows(HEADER, lines, listExportGaps(measurement));
}
