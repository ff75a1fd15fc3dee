import { child } from "../../../core/address";
import { gap } from "../../../core/coverage";
import { count, english, render, size, type Text, text } from "../../../core/text";
import type { DiskSnapshot } from "../../../features/disk-usage/disk-task";
import { formatPath, TOTALS } from "../../../features/disk-usage/measurement";
import type { ExportedRows } from "../../../observer/exports/exported-rows";
import type { Details, RowView } from "../kind";
import { TableWriter } from "../table-writer";
import { isMeasured, LABELS, limits, rowActions, rowFigure, rowNote } from "./disk-rows";

const exactSize = (bytes: bigint): Text =>
  bytes < 1024n ? size(bytes) : text("{0} ({1} bytes)", size(bytes), count(bytes));

export function diskDetails({ measurement }: DiskSnapshot, name: string, { reader }: RowView): Details | undefined {
  const row = measurement.rows.get(name);
  if (!row) return undefined;
  const write = new TableWriter(reader);
  const { totals, isDirectory } = row;
  const note = rowNote(row);
  const facts = write.facts("facts", [
    [LABELS.bytes, rowFigure(row, exactSize(totals.bytes))],
    [LABELS.consumed, rowFigure(row, exactSize(totals.consumed))],
    [LABELS.files, isDirectory ? rowFigure(row, count(totals.files)) : undefined],
    [LABELS.directories, isDirectory ? rowFigure(row, count(totals.directories)) : undefined],
    [text("Note"), note],
  ]);
  return { title: formatPath(child(measurement.directory, name)), sections: [facts], actions: rowActions(row) };
}

const UNFINISHED = gap(text("The analysis has not finished."));
const HEADER = ["name", "type", "bytes", "consumedBytes", "files", "directories", "lowerBound", "note"] as const;

/** In JSON, the totals are decimal strings, since they may exceed 2^53. */
export function exportedDiskUsage({ measurement }: DiskSnapshot, names: readonly string[]): ExportedRows {
  const lines = names
    .flatMap((name) => measurement.rows.get(name) ?? [])
    .map((row) => {
      const note = rowNote(row);
      const totals = TOTALS.map((total) => (isMeasured(row) ? row.totals[total] : undefined));
      const type = row.isDirectory ? "directory" : "file";
      return [row.name, type, ...totals, row.isPartial, note && render(note, english())];
    });
  const { coverage } = measurement;
  const gaps = [
    ...coverage.gaps.map((one) => (one.state === "scanning" ? UNFINISHED : one)),
    ...limits(measurement).map((limit) => gap(limit)),
  ];
  const json = lines.map((line) =>
    Object.fromEntries(line.map((field, at) => [HEADER[at], typeof field === "bigint" ? `${field}` : (field ?? null)])),
  );
  return { coverage: { ...coverage, gaps }, header: HEADER, lines, json };
}
