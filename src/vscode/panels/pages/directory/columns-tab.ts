import { clip } from "../../../../core/bytes";
import { gap, warningLines } from "../../../../core/coverage";
import { paragraph } from "../../../../core/failure";
import { count, plural, size, type Text, text, verbatim } from "../../../../core/text";
import type { ColumnBound } from "../../../../decoders/column-statistics";
import type { ColumnSummary, SummarizedColumn } from "../../../../decoders/tables/directory/column-summary";
import type { Row } from "../../../../webview/panel/protocol/table";
import { MAX_CELL_LENGTH } from "../../frame/field-columns";
import { NO_ROWS } from "../../frame/kind";
import { NONE, TableWriter, writeRows } from "../../frame/table-writer";
import type { PageTab } from "../../frame/tabs/select-tab";
import { toExportedRows } from "./file-details";
import { type DirectorySnapshot, hasData, TABS } from "./reading";

/** One row for each column of a directory's table. A row's ID is its position, since a header may repeat a name. */
export function createColumnsTab(snapshot?: DirectorySnapshot): PageTab<DirectorySnapshot> {
  const { value, failure, isRunning } = snapshot?.columns ?? { isRunning: true };
  const summary = value?.summary;
  const columns: readonly SummarizedColumn[] = summary?.columns ?? value?.columns ?? [];
  const gaps = summary?.gaps ?? [];
  return {
    id: TABS.columns,
    label: text("Columns"),
    count: value && columns.length,
    isHidden: !hasData(snapshot),
    frame(reader) {
      const write = new TableWriter(reader);
      const bound = {
        grow: 3,
        fitsUpTo: 280,
        sortable: false,
        priority: 1,
        help: text("Unknown if one of the files does not store it."),
      };
      const statistics = [
        { ...write.figures("nulls", text("Nulls"), 70), priority: 1 },
        write.column("min", text("Minimum"), bound),
        write.column("max", text("Maximum"), bound),
        write.figures("bytes", text("Size"), 80),
      ];
      return {
        columns: [
          write.column("name", text("Name"), { grow: 2, minWidth: 120, isName: true }),
          write.column("type", text("Type"), { grow: 2, fitsUpTo: 260, priority: 2 }),
          ...(summary ? statistics : []),
        ],
        actions: [],
        toolbar:
          summary && !summary.isAll && !isRunning ? [{ id: "readAll", label: write.say(text("Read All Files")) }] : [],
        noRows: failure ? paragraph(failure, (part) => write.say(part)) : write.say(text("The table has no columns.")),
      };
    },
    async table({ takenAt }, { reader }) {
      if (!value) return { ...NO_ROWS, isLoading: isRunning };
      const write = new TableWriter(reader);
      const extent = write.say(describeExtent(summary));
      return {
        rows: await writeRows([...columns.entries()], ([at, column]) => writeColumnRow(`${at}`, column, write)),
        facets: [],
        takenAt,
        summary: extent,
        extent: { text: extent },
        missing: warningLines({ read: 0, gaps }).map((line) => ({ text: write.say(line), tone: "warning" })),
      };
    },
    details(_snapshot, id, { reader }) {
      const column = columns[Number(id)];
      if (!column || !value) return undefined;
      const write = new TableWriter(reader);
      const { name, type, min, max } = column;
      const own = write.facts("column", [
        [text("Type"), verbatim(type)],
        [text("Minimum"), min && verbatim(min.text)],
        [text("Maximum"), max && verbatim(max.text)],
      ]);
      const table = write.facts(
        "table",
        value.facts.map((fact) => [fact.label, fact.value]),
      );
      return { title: name, sections: [own, { ...table, title: write.say(text("Table")) }], actions: [] };
    },
    async readCell(_snapshot, id, cell) {
      const bound = cell === "min" || cell === "max" ? columns[Number(id)]?.[cell] : undefined;
      return bound && { value: bound.text };
    },
    exported: (_snapshot, ids) =>
      toExportedRows(
        ["name", "type", "nulls", "minimum", "maximum", "bytes"],
        ids
          .flatMap((id) => columns[Number(id)] ?? [])
          .map(({ name, type, nulls, min, max, bytes }) => [name, type, nulls, min?.text, max?.text, bytes]),
        summary?.isAll ? gaps : [...gaps, gap(describeExtent(summary))],
      ),
  };
}

function describeExtent(summary: ColumnSummary | undefined): Text {
  if (!summary) return text("Later files may have more columns. Statistics are read only from Parquet.");
  const { files, isAll, gaps } = summary;
  if (!isAll) return plural(files, "Covers the first file", "Covers the first {0} files");
  return gaps.length || files < 2
    ? plural(files, "Covers 1 file", "Covers {0} files")
    : text("Covers all {0} files", count(files));
}

function writeColumnRow(id: string, { name, type, nulls, min, max, bytes }: SummarizedColumn, write: TableWriter): Row {
  const unknown = write.figure(NONE, undefined);
  const writeBound = (bound: ColumnBound | undefined) => (bound ? clip(bound.text || '""', MAX_CELL_LENGTH) : unknown);
  return {
    id,
    cells: {
      name,
      type,
      nulls: nulls === undefined ? unknown : write.figure(count(nulls), `${nulls}`),
      min: writeBound(min),
      max: writeBound(max),
      bytes: bytes ? write.figure(size(bytes), bytes) : unknown,
    },
  };
}
