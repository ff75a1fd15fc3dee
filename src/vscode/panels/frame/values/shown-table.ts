import { chosenBy } from "../../../../core/collections/group-by";
import { Failure } from "../../../../core/failure";
import { plural, type Text, text } from "../../../../core/text";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { Frame } from "../../../../webview/panel/protocol/messages";
import type { Row } from "../../../../webview/panel/protocol/table";
import { listShownColumns, type ShownColumns } from "../../../../webview/panel/shown-columns";
import type { CellValue, Matches, PanelKind, RowView, Table } from "../kind";
import type { ChosenCell } from "./cell-filter";
import { readShownCell } from "./cell-value";

/** What “Copy…” and “Export…” can write. */
export interface Delivery {
  /** Says which rows the user has listed or checked: “200 loaded rows”. */
  readonly extent: Text;
  /** Absent if the rows are groups, whose lines are no table. */
  readonly shown?: ShownColumns & { readonly listed: Matches; readonly all?: Matches };
  /** The rows with the fixed columns of their kind. They are offered where `shown` is absent. */
  readonly fixed: ExportedRows;
}

/** A page at the moment of a click. Later snapshots do not change what is copied or exported. */
export class ShownTable<S> {
  constructor(
    private readonly kind: PanelKind<S>,
    private readonly snapshot: S,
    private readonly table: Table,
    readonly frame: Frame,
    private readonly view: RowView,
  ) {}

  async findCell(id: string, column: string): Promise<ChosenCell> {
    const row = this.table.rows.find((one) => one.id === id);
    if (!row) throw new Failure({ code: "notFound", what: text("This row is no longer in the table.") });
    return { row, column, value: await this.readCell(row, column) };
  }

  /** @param isSelection true: the user means only these rows, and not all matches */
  async deliver(ids: readonly string[], isSelection: boolean): Promise<Delivery> {
    const { kind, snapshot, table, frame, view } = this;
    const fixed = await kind.exported(snapshot, ids, view.choices);
    if (frame.filtering === "group" || table.search?.groups || !table.rows.length)
      return { extent: describeRows(ids.length, isSelection, false), fixed };
    const rows = chosenBy(ids, table.rows, ({ id }) => id);
    const all = isSelection ? undefined : kind.listMatches?.(snapshot, view);
    const { columns, valueColumn } = listShownColumns(frame, view.choices, table.fields, table.rows);
    const listed: Matches = {
      read: (gaps) => {
        if (!isSelection) gaps.push(...(fixed.coverage?.gaps ?? []));
        return rows.map((row) => ({
          readCell: (column) => this.readCell(row, column),
          mark: kind.markRow?.(snapshot, row.id),
        }));
      },
    };
    return {
      extent: describeRows(rows.length, isSelection, table.isPartial === true || all !== undefined),
      shown: {
        columns: columns.filter(({ id }) => !table.rows.some((row) => isDrawing(row, id))),
        valueColumn,
        listed,
        all,
      },
      fixed,
    };
  }

  private async readCell({ id, cells }: Row, column: string): Promise<CellValue | undefined> {
    return (await this.kind.readCell?.(this.snapshot, id, column)) ?? readShownCell(cells[column], this.view.reader);
  }
}

function isDrawing({ cells }: Row, column: string): boolean {
  const cell = cells[column];
  return typeof cell === "object" && (cell.kind === "spark" || cell.kind === "bar");
}

function describeRows(rows: number, isSelection: boolean, isPartial: boolean): Text {
  if (isSelection) return plural(rows, "Only the selected row", "Only the {0} selected rows");
  return isPartial ? plural(rows, "1 loaded row", "{0} loaded rows") : plural(rows, "1 row", "{0} rows");
}
