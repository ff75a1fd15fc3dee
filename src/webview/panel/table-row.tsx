import { hasIcon, Icon } from "../shared/icons";
import { CellContent, cellTitle, type Shapes } from "./cell";
import { CellEditor, type Editor, findEditText, listEdits } from "./cell-editor";
import { type FittedColumn, INDENT, isField } from "./column-widths";
import { usePanel } from "./hooks";
import type { Line } from "./lines";
import type { RowSelection } from "./row-selection";

interface RowProps {
  readonly id: string;
  readonly index: number;
  readonly line: Line;
  readonly columns: readonly FittedColumn[];
  readonly shapes: Shapes;
  /** The column of the active cell, if it is in this row. */
  readonly active?: string;
  readonly selected: boolean;
  readonly tree: boolean;
  readonly hasActions: boolean;
  /** Undefined: the table has no check boxes. */
  readonly selection?: RowSelection;
  readonly editor?: Editor;
}

/** Milliseconds for which a changed row is highlighted, as in the style sheet. */
const FRESH_MS = 4_000;

/** One row. The table handles its clicks, by the `data-…` attributes. */
export function TableRow(props: RowProps) {
  const { id, index, line, columns, shapes, active, selected, tree, hasActions, selection, editor } = props;
  const { row, level, position, size, open } = line;
  const { highlight, words, skew } = usePanel();
  const isFresh = row.changedAt !== undefined && Date.now() + skew - row.changedAt < FRESH_MS;
  const edits = listEdits(row, columns);
  const editing = editor?.editing?.row === row.id ? editor.editing : undefined;
  const treeAttributes = tree
    ? { "aria-level": level, "aria-posinset": position, "aria-setsize": size, "aria-expanded": open }
    : undefined;
  return (
    <tr
      id={id}
      class={`${active === undefined ? "" : "active"} ${isFresh ? "fresh" : ""} row-${row.link ? "link" : (row.tone ?? "none")}`}
      aria-rowindex={index + 2}
      aria-selected={selected}
      data-index={index}
      {...treeAttributes}
    >
      {selection === undefined ? null : (
        <td class="check-cell" data-check>
          {selection.canCheck(row) ? (
            <input type="checkbox" tabIndex={-1} checked={selection.checked.has(row.id)} aria-label={words.selectRow} />
          ) : null}
        </td>
      )}
      {columns.map((column, at) => {
        const cell = row.cells[column.id];
        const isEditable = findEditText(cell) !== undefined;
        return (
          <td
            key={column.id}
            id={`${id}-${at}`}
            class={`align-${column.align ?? "start"} ${isEditable ? "editable" : ""} ${column.id === active ? "active" : ""}`}
            style={column.span ? { gridColumn: `span ${column.span}` } : undefined}
            colSpan={column.span}
            title={isEditable ? `${cellTitle(cell)}\n${words.editHint}` : cellTitle(cell)}
            data-cell={column.id}
          >
            {at === 0 && tree ? <Twistie level={level} open={open} /> : null}
            {editor && editing?.column === column.id ? (
              <CellEditor {...editor} editing={editing} label={column.label} siblings={edits} />
            ) : (
              <CellContent
                cell={cell}
                shapes={shapes}
                isNarrow={column.isNarrow}
                highlight={column.showsMatches ? highlight : undefined}
              />
            )}
          </td>
        );
      })}
      {hasActions ? (
        <td class="row-actions">
          {/* The buttons must not cover a field, or a cell that a double click edits. */}
          {edits.length || columns.some(isField) ? null : <RowActions row={row} />}
        </td>
      ) : null}
    </tr>
  );
}

const Twistie = ({ level, open }: { readonly level: number; readonly open?: boolean }) => (
  <span class="twistie" data-twistie style={{ marginLeft: `${(level - 1) * INDENT}px` }}>
    {open === undefined ? null : <Icon name={open ? "chevron-down" : "chevron-right"} />}
  </span>
);

/** Buttons cover the last cell, so a row with more actions has two of them and a button for its menu. */
const MAX_BUTTONS = 3;

function RowActions({ row }: Pick<Line, "row">) {
  const { actions, words } = usePanel();
  const offered = (row.actions ?? []).flatMap((id) => actions.get(id) ?? []);
  const withIcons = offered.filter(({ icon }) => hasIcon(icon));
  const hasMenu = row.menu !== undefined || offered.length > Math.min(MAX_BUTTONS, withIcons.length);
  const button = { type: "button", class: "icon-button", tabIndex: -1 } as const;
  return (
    <>
      {withIcons.slice(0, hasMenu ? MAX_BUTTONS - 1 : MAX_BUTTONS).map(({ id, label, icon = "" }) => (
        <button key={id} {...button} aria-label={label} title={label} data-action={id}>
          <Icon name={icon} />
        </button>
      ))}
      {hasMenu ? (
        <button {...button} aria-label={words.rowMenu} title={words.rowMenu} aria-haspopup="menu" data-menu>
          <Icon name="ellipsis" />
        </button>
      ) : null}
    </>
  );
}
