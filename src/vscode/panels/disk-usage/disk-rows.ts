import { type Address, toParentAddress } from "../../../core/address";
import { shown } from "../../../core/bytes";
import { gap, isComplete, warningLines } from "../../../core/coverage";
import { count, type LocaleContext, plural, renderAll, size, type Text, text } from "../../../core/text";
import type { DiskSnapshot } from "../../../features/disk-usage/disk-task";
import { type DiskRow, formatPath, type Measurement, TOTALS } from "../../../features/disk-usage/measurement";
import { selectRows } from "../../../features/disk-usage/select-rows";
import type { Sentence } from "../../../webview/panel/protocol/sections";
import type { Row } from "../../../webview/panel/protocol/table";
import type { FrameParts, Matches, RowView, Table } from "../kind";
import { NONE, TableWriter, writeRows } from "../table-writer";
import { toMatchedRow } from "../values/cell-value";

const MAX_SHOWN_ROWS = 2_000;

export const LABELS = {
  bytes: text("Size"),
  consumed: text("With Replicas"),
  files: text("Files"),
  directories: text("Directories"),
} as const;

const CALCULATED = text(
  "In a directory this large, the space of a file is calculated as size × replication. A file that is being written consumes more.",
);

export const rowActions = ({ isDirectory }: DiskRow): readonly string[] =>
  isDirectory ? ["enter", "reveal", "copyPath"] : ["reveal", "copyPath"];

export function diskFrame(reader: LocaleContext, directory: Address, snapshot?: DiskSnapshot): FrameParts {
  const write = new TableWriter(reader);
  return {
    heading: {
      name: formatPath(directory),
      icon: "pie-chart",
      badge: write.say(text("Disk Usage")),
      facts: snapshot ? listFacts(snapshot.measurement).map((fact) => write.fact(fact)) : [],
    },
    filtering: "select",
    readsOnce: true,
    columns: [
      write.column("name", text("Name"), { grow: 4, minWidth: 150, isName: true }),
      {
        ...write.figures("bytes", LABELS.bytes, 90, text("Total length of the files, including those in snapshots.")),
        priority: 3,
      },
      write.figures("consumed", LABELS.consumed, 110, text("Disk space consumed with all replicas or parity blocks.")),
      { ...write.figures("files", LABELS.files, 70), priority: 1 },
      write.figures("directories", LABELS.directories, 95, text("Includes the directory itself.")),
      {
        ...write.figures("share", text("Share"), 70, text("Share of the size that was measured in this directory.")),
        priority: 1,
      },
      write.column("note", text("Note"), { grow: 6, minWidth: 90, sortable: false }),
    ],
    sort: { column: "bytes", descending: true },
    actions: [
      { id: "enter", label: write.say(text("Open Directory")), icon: "chevron-right", isDefault: true },
      { id: "reveal", label: write.say(text("Show in Tree")), icon: "list-tree" },
      { id: "copyPath", label: write.say(text("Copy Path")), icon: "copy" },
    ],
    toolbar: toParentAddress(directory) ? [{ id: "up", label: write.say(text("Go Up")), icon: "arrow-up" }] : [],
    noRows: write.say(text("No files or directories were found.")),
  };
}

export async function diskTable({ measurement, takenAt }: DiskSnapshot, { reader, choices }: RowView): Promise<Table> {
  const write = new TableWriter(reader);
  // The measurement continues while the table is written in slices, so totals and rows are taken first.
  const { coverage, isDone, directory } = measurement;
  const summary = text("{0}: {1}", formatPath(directory), renderAll(listFacts(measurement), reader) ?? "");
  const selected = await selectShown(measurement, choices, MAX_SHOWN_ROWS);
  const percent = createPercentFormat(reader);
  const rows = await writeRows(selected.rows, (row) => tableRow(row, measurement.totals.bytes, percent, write));
  const notes = [
    ...(isDone ? [] : [progressText(coverage.read, coverage.of)]),
    ...(selected.count > rows.length ? [text("Showing {0} of {1}", count(rows.length), count(selected.count))] : []),
  ];
  return {
    rows,
    facets: [],
    takenAt,
    summary: write.say(summary),
    missing: [
      ...warningLines(coverage).map((line): Sentence => ({ text: write.say(line), tone: "warning" })),
      ...limits(measurement).map((line): Sentence => ({ text: write.say(line), tone: "info" })),
    ],
    ...(notes.length ? { extent: { text: notes.map((note) => write.say(note)).join(" · ") } } : {}),
  };
}

const createPercentFormat = ({ locale }: LocaleContext): Intl.NumberFormat =>
  new Intl.NumberFormat(locale, { style: "percent", minimumFractionDigits: 1 });

function selectShown({ rows }: Measurement, choices: RowView["choices"], limit: number): ReturnType<typeof selectRows> {
  const { column = "bytes", descending = true } = choices.sort ?? {};
  const sort = column === "name" ? column : (TOTALS.find((one) => one === column) ?? "bytes");
  return selectRows([...rows.values()], { filter: choices.filter, sort, descending, limit });
}

/** All entries that match; undefined if the table can list them all. */
export function listDiskMatches({ measurement }: DiskSnapshot, { reader, choices }: RowView): Matches | undefined {
  if (measurement.rows.size <= MAX_SHOWN_ROWS) return undefined;
  const [write, percent] = [new TableWriter(reader), createPercentFormat(reader)];
  return {
    async *read(gaps) {
      gaps.push(...measurement.coverage.gaps, ...limits(measurement).map((why) => gap(why)));
      const { rows } = await selectShown(measurement, choices, measurement.rows.size);
      for (const row of rows) yield toMatchedRow(tableRow(row, measurement.totals.bytes, percent, write), reader);
    },
  };
}

function listFacts({ totals, coverage }: Measurement): readonly Text[] {
  const bound = (figure: Text): Text => (isComplete(coverage) ? figure : text("≥ {0}", figure));
  return [
    bound(size(totals.bytes)),
    text("{0} with replicas", bound(size(totals.consumed))),
    bound(plural(totals.files, "1 file", "{0} files")),
  ];
}

const progressText = (read: number, of: number | undefined): Text =>
  of === undefined ? text("Measured {0}", count(read)) : text("Measured {0} of {1}", count(read), count(of));

export const limits = ({ hasCalculatedFiles, dropped }: Measurement): readonly Text[] => [
  ...(hasCalculatedFiles ? [CALCULATED] : []),
  ...(dropped
    ? [
        plural(
          dropped,
          "1 small entry is not listed; totals include it.",
          "{0} small entries are not listed; totals include them.",
        ),
      ]
    : []),
];

/** False if nothing below a directory was counted, so that "≥ 0 B" would only look like a size. */
export const isMeasured = ({ isPartial, totals }: DiskRow): boolean =>
  !isPartial || totals.files > 0n || totals.directories > 1n;

export const rowFigure = (row: DiskRow, figure: Text): Text =>
  !isMeasured(row) ? NONE : row.isPartial ? text("≥ {0}", figure) : figure;

export function rowNote({ reason, skipped, pending, isPartial }: DiskRow): Text | undefined {
  if (!reason) return pending && isPartial ? text("Not measured yet") : undefined;
  return skipped > 1
    ? plural(skipped - 1, "{1} 1 other path was skipped.", "{1} {0} other paths were skipped.", reason)
    : reason;
}

function tableRow(row: DiskRow, allBytes: bigint, percent: Intl.NumberFormat, write: TableWriter): Row {
  const { name, isDirectory, totals, reason } = row;
  const figure = (value: bigint, format: (value: bigint) => Text) =>
    isMeasured(row) ? write.figure(rowFigure(row, format(value)), `${value}`) : write.figure(NONE, undefined);
  const share = isMeasured(row) && allBytes > 0n ? Number(totals.bytes) / Number(allBytes) : undefined;
  const note = rowNote(row);
  return {
    id: name,
    cells: {
      name: shown(name) + (isDirectory ? "/" : ""),
      bytes: figure(totals.bytes, size),
      consumed: figure(totals.consumed, size),
      files: isDirectory ? figure(totals.files, count) : "",
      directories: isDirectory ? figure(totals.directories, count) : "",
      share: share === undefined ? write.figure(NONE, undefined) : { text: percent.format(share), sort: share },
      note: note ? write.cell(note, { tone: reason ? "warning" : "muted" }) : "",
    },
    search: name,
    actions: rowActions(row),
  };
}
