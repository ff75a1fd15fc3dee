// Which columns a table has. The host asks too, so that an export has the same ones.
import { cellText } from "./lines";
import type { Choices, Frame } from "./protocol/messages";
import type { Cell, Column, Fields, Row } from "./protocol/table";

export interface ShownColumns {
  /** They include those that a narrow page hides. */
  readonly columns: readonly Column[];
  /** The column of the whole value, while the columns of its fields replace it. */
  readonly valueColumn?: Column;
}

export function listShownColumns(
  frame: Frame,
  { view = frame.views?.[0]?.id ?? "" }: Pick<Choices, "view">,
  fields: Fields | undefined,
  rows: readonly Row[],
): ShownColumns {
  const columns = withoutEmptyColumns(selectColumns(frame, view, fields), rows);
  return { columns, valueColumn: frame.columns.find((column) => column.holdsFields && !columns.includes(column)) };
}

/** The columns of a view, with the fields in the place of the whole value. */
function selectColumns({ columns }: Frame, view: string, fields: Fields | undefined): readonly Column[] {
  return columns
    .filter((column) => column.views?.includes(view) ?? true)
    .flatMap((column) =>
      column.holdsFields && fields?.columns.length
        ? [...fields.columns, ...(fields.keepsValue ? [column] : [])]
        : column,
    );
}

const isEmpty = (cell: Cell | undefined): boolean => ["", "–"].includes(cellText(cell));

export const withoutEmptyColumns = (columns: readonly Column[], rows: readonly Row[]): readonly Column[] =>
  columns.filter(({ id, optional, onlyIfVaried }) => {
    if (onlyIfVaried) return rows.some(({ cells }) => cellText(cells[id]) !== cellText(rows[0]?.cells[id]));
    return !optional || !rows.every(({ cells }) => isEmpty(cells[id]));
  });
