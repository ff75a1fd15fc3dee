// The children of a directory. The host filters and sorts all of them, and the webview gets the first ones.
import { warningLines } from "../../../../core/coverage";
import { formatReason } from "../../../../core/failure";
import { count, type LocaleContext, type Text, text } from "../../../../core/text";
import { type DiskRow, formatPath, type Measurement, NOT_MEASURED } from "../../../../features/disk-usage/measurement";
import { selectRows } from "../../../../features/disk-usage/select-rows";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { Cell, Column, Sort } from "../../../../webview/panel/protocol/table";
import type { Matches, RowView, Table } from "../../frame/kind";
import { formatLowerBound, TableWriter, writeRows } from "../../frame/table-writer";
import type { PageTab, TabFrame } from "../../frame/tabs/select-tab";
import { readShownCell } from "../../frame/values/cell-value";
import { CALCULATED, exportFiles, listExportGaps, listLimits, writeFileDetails } from "./file-details";
import { LABELS, readStatusCell, writeFileRow, writeRowActions } from "./file-rows";
import { describeTotals } from "./heading";
import { type DirectorySnapshot, TABS } from "./reading";

/** @limit Views | HDFS directory: rows shown | {count} */
const MAX_SHOWN_ROWS = 2_000;
/** The orders that need no sizes. */
const LISTED_COLUMNS = ["name", "modified", "owner", "permission"];

export function createFilesTab(snapshot?: DirectorySnapshot): PageTab<DirectorySnapshot> {
  const { of, read = 0 } = snapshot?.measurement.coverage ?? {};
  return {
    id: TABS.files,
    label: text("Files"),
    count: snapshot && formatLowerBound(of ?? read, of !== undefined),
    frame: (reader, _directory, shown, choices) => writeFrame(reader, shown?.measurement, choices),
    table: writeTable,
    details: writeFileDetails,
    exported: exportFiles,
    readCell: async ({ measurement }, name, column) => readStatusCell(measurement.rows.get(name), column),
    listMatches,
  };
}

const lacksSizes = (measurement?: Measurement): boolean => measurement?.coverage.gaps.includes(NOT_MEASURED) ?? false;

const getDefaultSort = (measurement?: Measurement): Sort => ({
  column: lacksSizes(measurement) ? "modified" : "bytes",
  descending: true,
});

function writeFrame(reader: LocaleContext, measurement?: Measurement, choices?: Choices): TabFrame {
  const write = new TableWriter(reader);
  const { bytes, consumed, directories = 0n } = measurement?.totals ?? {};
  // A column that would repeat the size, or say "1" in most rows, is left to the details.
  const showIf = (isUseful: boolean, column: Column) =>
    isUseful || choices?.sort?.column === column.id ? [column] : [];
  const replicas = measurement?.hasCalculatedFiles
    ? CALCULATED
    : text("Disk space consumed with all replicas or parity blocks.");
  const title = write.say(text("The NameNode walks each subdirectory. This also reads the quotas."));
  return {
    filtering: "select",
    columns: [
      write.column("name", text("Name"), { grow: 4, minWidth: 150, isName: true }),
      {
        ...write.figures("bytes", LABELS.bytes, 80, text("Total length of the files, including those in snapshots.")),
        priority: 4,
      },
      write.column("share", text("Share"), {
        minWidth: 76,
        priority: 1,
        help: text("Share of the size that was measured in this directory."),
      }),
      ...showIf(bytes !== consumed, write.figures("consumed", LABELS.consumed, 110, replicas)),
      { ...write.optionalFigures("files", LABELS.files, 64), priority: 2 },
      ...showIf(
        directories > 2 * (measurement?.rows.size ?? 0),
        write.figures("directories", LABELS.directories, 95, text("The directories below it, at any depth.")),
      ),
      { ...write.optionalFigures("average", LABELS.average, 80, text("Average size of a file.")), priority: 1 },
      write.column("modified", LABELS.modified, {
        minWidth: 134,
        startsDescending: true,
        priority: 4,
        help: text("The time of a directory changes only with its direct children."),
      }),
      write.column("owner", LABELS.owner, { minWidth: 70, fitsUpTo: 160, priority: 1 }),
      write.column("permission", LABELS.permission, { minWidth: 96, priority: 1 }),
      write.column("note", text("Note"), {
        grow: 5,
        minWidth: 90,
        fitsUpTo: 290,
        sortable: false,
        optional: true,
        priority: 3,
      }),
    ],
    sort: getDefaultSort(measurement),
    actions: writeRowActions(write),
    toolbar: measurement?.onlyLists ? [{ id: "measure", label: write.say(text("Measure Sizes")), title }] : [],
    filterLabel: write.say(text("Filter by name")),
    noRows: write.say(text("No files or directories were found.")),
  };
}

async function writeTable(snapshot: DirectorySnapshot, { reader, choices }: RowView): Promise<Table> {
  const write = new TableWriter(reader);
  const { measurement, takenAt } = snapshot;
  // The measurement continues while the table is written in slices, so what describes it is taken first.
  const summary = write.say(text("{0}: {1}", formatPath(measurement.directory), describeTotals(measurement)));
  const progress = describeProgress(measurement, choices.sort ?? getDefaultSort(measurement));
  const missing = listWarnings(snapshot).map((line): Sentence => ({ text: write.say(line), tone: "warning" }));
  const selected = await selectShown(measurement, choices, MAX_SHOWN_ROWS);
  const writeShare = createShareWriter(selected.rows, measurement, reader);
  const rows = await writeRows(selected.rows, (row) => writeFileRow(row, snapshot, write, writeShare(row)));
  const extent =
    progress ?? (selected.count > rows.length && text("Showing {0} of {1}", count(rows.length), count(selected.count)));
  return {
    rows,
    facets: [],
    takenAt,
    summary,
    missing,
    isSorted: true,
    ...(extent && { extent: { text: write.say(extent) } }),
  };
}

function describeProgress(
  { coverage, isDone, isFullyListed, rows, dropped }: Measurement,
  { column }: Sort,
): Text | undefined {
  if (isDone) return undefined;
  const { read, of } = coverage;
  const listed = count(rows.size + dropped);
  const progress = isFullyListed
    ? text("Measured {0} of {1}", count(read), listed)
    : of === undefined
      ? text("Listed {0}", listed)
      : text("Listed {0} of {1}", listed, count(of));
  return isFullyListed && LISTED_COLUMNS.includes(column) ? progress : text("{0} · The order is not final", progress);
}

function listWarnings({ measurement, survey, root, log, quotas }: DirectorySnapshot): readonly Text[] {
  // The empty cells and the button already say that nothing was measured.
  const gaps = measurement.coverage.gaps.filter((one) => one !== NOT_MEASURED);
  return [
    ...warningLines({ read: 0, gaps }),
    ...listLimits(measurement),
    log?.value?.problem,
    ...[survey, root, log, quotas].map((side) => side?.failure && formatReason(side.failure)),
  ].filter((line) => line !== undefined);
}

/** The biggest row has a full bar, so that a hundred similar ones can still be compared. */
function createShareWriter(
  rows: readonly DiskRow[],
  measurement: Measurement,
  { locale }: LocaleContext,
): (row: DiskRow) => Cell {
  const percent = new Intl.NumberFormat(locale, { style: "percent", minimumFractionDigits: 1 });
  const biggest = Math.max(1, ...rows.map(({ totals }) => Number(totals.bytes)));
  return ({ totals }) => {
    const bytes = Number(totals.bytes);
    if (bytes === 0) return "";
    const title = percent.format(bytes / Number(measurement.totals.bytes));
    return { kind: "bar", marks: [], fill: [0, Math.ceil((100 * bytes) / biggest) / 100], title };
  };
}

function selectShown(
  measurement: Measurement,
  { filter, sort }: Choices,
  limit: number,
): ReturnType<typeof selectRows> {
  const { column, descending } = sort ?? getDefaultSort(measurement);
  return selectRows([...measurement.rows.values()], { filter, sort: column, descending, limit });
}

/** All entries that match; undefined if the table can list them all. */
function listMatches(snapshot: DirectorySnapshot, { reader, choices }: RowView): Matches | undefined {
  const { measurement } = snapshot;
  if (measurement.rows.size <= MAX_SHOWN_ROWS) return undefined;
  const write = new TableWriter(reader);
  return {
    async *read(gaps) {
      gaps.push(...listExportGaps(measurement));
      const { rows } = await selectShown(measurement, choices, measurement.rows.size);
      for (const row of rows) {
        const { cells } = writeFileRow(row, snapshot, write);
        yield { readCell: (column) => readStatusCell(row, column) ?? readShownCell(cells[column], reader) };
      }
    },
  };
}
