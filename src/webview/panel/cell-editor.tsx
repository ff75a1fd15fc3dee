import { useLayoutEffect, useRef } from "preact/hooks";
import type { Editing } from "./model";
import type { Cell, Column, Row } from "./protocol/table";

/** How a table edits its cells. */
export interface Editor {
  readonly editing: Editing | undefined;
  readonly onChange: (editing: Editing | undefined) => void;
  readonly onSave: () => void;
}

/** The text that an edit of the cell starts with; undefined if it cannot be edited. */
export const findEditText = (cell: Cell | undefined): string | undefined =>
  typeof cell === "object" && "edit" in cell ? cell.edit : undefined;

/** An untouched edit for each cell of a row that allows one. */
export const listEdits = (row: Row, columns: readonly Column[]): readonly Editing[] =>
  columns.flatMap(({ id }) => {
    const text = findEditText(row.cells[id]);
    return text === undefined ? [] : { row: row.id, column: id, before: text, text };
  });

interface CellEditorProps extends Editor {
  readonly editing: Editing;
  readonly label: string;
  /** The edits of the whole row, between which Tab moves. */
  readonly siblings: readonly Editing[];
}

/** The input in a cell. Only Escape discards a typed text. */
export function CellEditor({ editing, label, siblings, onChange, onSave }: CellEditorProps) {
  const input = useRef<HTMLInputElement>(null);
  const { column, text, before, isSaving } = editing;
  const isLeaving = useRef(false);
  useLayoutEffect(() => {
    if (isSaving) return;
    input.current?.focus();
    if (text === before) input.current?.select();
  }, [isSaving]);

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.isComposing || !["Enter", "Escape", "Tab"].includes(event.key)) return;
    event.preventDefault();
    event.stopPropagation();
    if (isSaving) return;
    if (event.key === "Escape") onChange(undefined);
    else if (event.key === "Enter" || text !== before) onSave();
    else {
      isLeaving.current = true;
      onChange(siblings[siblings.findIndex((one) => one.column === column) + (event.shiftKey ? -1 : 1)]);
    }
  };
  return (
    <input
      type="text"
      class="cell-editor"
      ref={input}
      spellcheck={false}
      aria-label={label}
      readOnly={isSaving}
      value={text}
      onInput={(event) => onChange({ ...editing, text: event.currentTarget.value })}
      onKeyDown={onKeyDown}
      onBlur={() => text === before && !isLeaving.current && onChange(undefined)}
    />
  );
}
