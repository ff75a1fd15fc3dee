import { type Address, child } from "../../../../core/address";
import { shown } from "../../../../core/bytes";
import type { EntryStatus } from "../../../../core/contract/disk-usage";
import { isJobStaging } from "../../../../core/frameworks/hadoop-output";
import { count, plural, size, type Text, text, timestamp } from "../../../../core/text";
import { type DiskRow, findAverage, isMeasured } from "../../../../features/disk-usage/measurement";
import { judgeQuota, type QuotaVerdict } from "../../../../features/disk-usage/quota";
import type { Cell, Row } from "../../../../webview/panel/protocol/table";
import type { Action } from "../../../../webview/shared/heading";
import type { CellValue, PageItem, PageRow } from "../../frame/kind";
import { NONE, type TableWriter } from "../../frame/table-writer";
import { toIsoTime } from "../../frame/values/cell-value";
import type { DirectorySnapshot } from "./reading";

export const LABELS = {
  bytes: text("Size"),
  consumed: text("With Replicas"),
  files: text("Files"),
  directories: text("Directories"),
  average: text("Average"),
  modified: text("Modified"),
  owner: text("Owner"),
  permission: text("Permission"),
} as const;

/** An older time is shown as a date. */
const MAX_AGE_MS = 24 * 60 * 60 * 1_000;

export const writeRowActions = (write: TableWriter): readonly Action[] => [
  { id: "enter", label: write.say(text("Open Directory")), icon: "chevron-right", isDefault: true },
  { id: "open", label: write.say(text("Open")), icon: "go-to-file", isDefault: true },
  { id: "reveal", label: write.say(text("Show in Tree")), icon: "list-tree" },
  { id: "copyPath", label: write.say(text("Copy Path")), icon: "copy" },
];

export const listRowActions = ({ isDirectory }: EntryStatus): readonly string[] => [
  isDirectory ? "enter" : "open",
  "reveal",
  "copyPath",
];

/** The name of an open file may be a path below the directory. */
export const toItem = (directory: Address, { name, isDirectory }: EntryStatus): PageItem => ({
  address: child(directory, ...name.split("/")),
  type: isDirectory ? "directory" : "file",
  omits: ["showDiskUsage"],
});

export const rowFigure = (row: DiskRow, figure: Text): Text =>
  !isMeasured(row) ? NONE : row.isPartial ? text("≥ {0}", figure) : figure;

/** Why the totals of a row are incomplete. */
export function explainPartial({ reason, skipped, isPartial }: DiskRow): Text | undefined {
  if (!reason) return isPartial ? text("Not measured yet") : undefined;
  return skipped > 1
    ? plural(skipped - 1, "{1} 1 other path was skipped.", "{1} {0} other paths were skipped.", reason)
    : reason;
}

/** What is remarkable about a row, the gravest first. */
export function listNotes(row: DiskRow, { survey }: Pick<DirectorySnapshot, "survey">): readonly QuotaVerdict[] {
  const job = survey?.value?.unfinished.get(isJobStaging(row.name) ? "" : row.name);
  const partial = row.reason && explainPartial(row);
  const notes = (row.quotas ?? []).map(judgeQuota);
  if (job) notes.push({ summary: text("A job has not finished here"), explanation: job, severity: "warning" });
  if (partial) notes.push({ summary: partial, explanation: partial, severity: "warning" });
  return ["error", "warning", undefined].flatMap((wanted) => notes.filter(({ severity }) => severity === wanted));
}

/** The cells that the listing gives. */
export function writeStatusCells(entry: EntryStatus, write: TableWriter): Row["cells"] {
  const { name, isDirectory, modified, owner = "", permission = "" } = entry;
  const label = write.say(isDirectory ? text("directory") : text("file"));
  return {
    name: { text: shown(name), icon: { name: isDirectory ? "folder" : "file", label } },
    modified: modified === undefined ? write.figure(NONE, undefined) : writeTime(modified, write),
    owner: shown(owner),
    permission,
  };
}

function writeTime(at: number, write: TableWriter): Cell {
  const title = write.say(timestamp(at));
  const passed = write.reader.now - at;
  if (passed < 0 || passed >= MAX_AGE_MS) return { text: title.slice(0, -":00.000".length), title, sort: at };
  return { kind: "countup", from: at, template: write.say(text("{0} ago")), isRough: true, title, sort: at };
}

/** The exact name or time. In an export, a slash takes the place of the folder icon. */
export function readStatusCell(entry: EntryStatus | undefined, column: string): CellValue | undefined {
  if (entry && column === "name") return { value: entry.name + (entry.isDirectory ? "/" : "") };
  return column === "modified" && entry?.modified !== undefined ? { value: toIsoTime(entry.modified) } : undefined;
}

/** HDFS counts a directory among its own directories. A row that is not measured yet may have no count at all. */
export const countSubdirectories = ({ totals: { directories } }: DiskRow): bigint =>
  directories ? directories - 1n : 0n;

export function writeFileRow(row: DiskRow, snapshot: DirectorySnapshot, write: TableWriter, share: Cell = ""): PageRow {
  const { name, isDirectory, totals } = row;
  const figure = (value: bigint, format: (value: bigint) => Text) =>
    write.figure(rowFigure(row, format(value)), isMeasured(row) ? `${value}` : undefined);
  const average = findAverage(row);
  const [note] = listNotes(row, snapshot);
  return {
    id: name,
    cells: {
      ...writeStatusCells(row, write),
      bytes: figure(totals.bytes, size),
      share,
      consumed: figure(totals.consumed, size),
      files: isDirectory ? figure(totals.files, count) : "",
      directories: isDirectory ? figure(countSubdirectories(row), count) : "",
      average: average === undefined ? "" : figure(average, size),
      note: note
        ? write.cell(note.summary, {
            tone: note.severity ?? "muted",
            badge: note.severity !== undefined,
            title: note.explanation,
          })
        : "",
    },
    search: isDirectory ? `${name}/` : name,
    actions: listRowActions(row),
    item: toItem(snapshot.measurement.directory, row),
  };
}
