// Turns a table into the lines of a CSV or JSON Lines file, with the columns and the order that the page shows.
import type { Gap } from "../../../../core/contract/coverage";
import { gap } from "../../../../core/coverage";
import { TimeSlice } from "../../../../core/deadline";
import { inEnglish, plural, type Text } from "../../../../core/text";
import { Decimal, type Decoded } from "../../../../core/values/decoded";
import { csvLines, type Field } from "../../../../observer/exports/csv";
import type { TableFormat } from "../../../../observer/exports/export-table";
import { LineSorter } from "../../../../observer/exports/line-sorter";
import { MarkCounts } from "../../../../observer/exports/row-marks";
import { compareInColumn, createCollator, type SortKey } from "../../../../webview/panel/lines";
import { type Column, FIELD } from "../../../../webview/panel/protocol/table";
import type { ShownColumns } from "../../../../webview/panel/shown-columns";
import type { MatchedRow, Matches } from "../kind";
import { formatValue } from "./cell-value";

/** Characters that are written at once. */
const BLOCK_LENGTH = 65_536;

type Keys = readonly SortKey[];

interface ExportOptions {
  readonly format: TableFormat;
  readonly locale: string;
  /** Translates the heading of a column that the page lacks. */
  readonly say?: (heading: Text) => string;
}

/** One export. Its counts and gaps are those of the last complete run of `format`. */
export class ShownExport {
  rows = 0;
  /** Fields that were marked, because a spreadsheet would run them as a formula. */
  guarded = 0;
  gaps: Gap[] = [];
  private cutValues = 0;
  /** True once a row had none of the fields, such as a malformed record. The page shows its whole value instead. */
  private needsValueColumn = false;
  /** Set once a row had a mark. */
  private markColumn: Column | undefined;
  private marks = new MarkCounts();
  private header: readonly string[] = [];

  constructor(
    private readonly matches: Matches,
    private readonly shown: ShownColumns,
    private readonly options: ExportOptions,
  ) {}

  /** Counts the rows that have a mark. */
  get notes(): readonly Text[] {
    return this.marks.describe(this.header.at(-1) ?? "");
  }

  /** True: a later row needed the column of the whole value or of the marks, so `format` must run again. */
  get lacksColumn(): boolean {
    return this.header.length < this.columns.length;
  }

  /** @param path the exported file, beside which many rows are sorted */
  async *format(path: string, signal: AbortSignal, progress?: (rows: number) => void): AsyncGenerator<string> {
    const { order } = this.matches;
    this.rows = this.guarded = this.cutValues = 0;
    this.gaps = [];
    this.marks = new MarkCounts();
    this.header = nameColumns(this.columns);
    let block = this.options.format === "csv" ? this.formatLine(this.header) : "";
    const sorter = order?.length ? new LineSorter(createOrder(order, this.options.locale), path, signal) : undefined;
    const slice = new TimeSlice();
    try {
      for await (const row of this.matches.read(this.gaps, signal)) {
        const line = this.formatLine(await this.readValues(row));
        if (this.lacksColumn) return;
        this.rows++;
        if (sorter) await sorter.add(row.sortKeys ?? [], line);
        else block += line;
        if (block.length >= BLOCK_LENGTH) {
          yield block;
          block = "";
        }
        if (!slice.isOver) continue;
        progress?.(this.rows);
        await slice.next(signal);
      }
      yield block;
      if (sorter) yield* sorter.read();
    } finally {
      await sorter?.dispose();
    }
    if (this.cutValues)
      this.gaps.push(
        gap(
          plural(
            this.cutValues,
            "1 row has a value that was not read in full.",
            "{0} rows have a value that was not read in full.",
          ),
        ),
      );
  }

  /** The whole export of rows that are already in memory. */
  async toText(): Promise<string> {
    let content = "";
    for await (const lines of this.format("", new AbortController().signal)) content += lines;
    return this.lacksColumn ? this.toText() : content;
  }

  private get columns(): readonly Column[] {
    const { columns, valueColumn } = this.shown;
    const added = [this.needsValueColumn ? valueColumn : undefined, this.markColumn];
    return [...columns, ...added.filter((column) => column !== undefined)];
  }

  private async readValues({ readCell, mark }: MatchedRow): Promise<(Decoded | undefined)[]> {
    const { columns, valueColumn } = this.shown;
    const cells = [];
    let hasField = false;
    for (const { id } of columns) {
      const cell = await readCell(id);
      hasField ||= cell !== undefined && id.startsWith(FIELD) && !/^(headers|key)\./.test(cell.field ?? "");
      cells.push(cell);
    }
    const whole = valueColumn && !hasField ? await readCell(valueColumn.id) : undefined;
    this.needsValueColumn ||= whole !== undefined && whole.value !== null;
    if (this.needsValueColumn) cells.push(whole);
    if (mark) {
      this.markColumn ??= { id: "mark", label: (this.options.say ?? inEnglish)(mark.column) };
      this.marks.add(mark);
      cells.push({ value: mark.value });
    } else if (this.markColumn) cells.push(undefined);
    if (whole?.isPart || cells.some((cell) => cell?.isPart)) this.cutValues++;
    // A value that was not read is no null.
    return cells.map((cell) => (cell?.isPart && cell.value === null ? undefined : cell?.value));
  }

  private formatLine(values: readonly (Decoded | undefined)[]): string {
    if (this.options.format === "jsonl") {
      const members = values.flatMap((value, at) =>
        value === undefined ? [] : [[this.header[at] ?? "", value] as const],
      );
      return `${formatValue(new Map(members))}\n`;
    }
    const { text: line, guarded } = csvLines([values.map(toField)], true);
    this.guarded += guarded;
    return line;
  }
}

/** The order of a page's table. */
function createOrder(order: NonNullable<Matches["order"]>, locale: string): (one: Keys, other: Keys) => number {
  const collator = createCollator(locale);
  return (one, other) => {
    for (let at = 0; at < order.length; at++) {
      const result = compareInColumn(one[at], other[at], order[at]?.descending === true, collator);
      if (result) return result;
    }
    return 0;
  };
}

const toField = (value: Decoded | undefined): Field =>
  typeof value !== "object" || value === null || value instanceof Decimal ? value : formatValue(value);

/** The labels of the columns. A field that has the label of another column is named by its ID, so that JSON keeps both. */
const nameColumns = (columns: readonly Column[]): readonly string[] =>
  columns.map(({ id, label }, at) =>
    label && columns.findIndex((other) => other.label === label) === at ? label : id,
  );
