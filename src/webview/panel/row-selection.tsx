import { useRef } from "preact/hooks";
import { usePanel } from "./hooks";
import type { Line } from "./lines";
import type { Row } from "./protocol/table";

/** The check boxes of a table. */
export interface RowSelection {
  readonly checked: ReadonlySet<string>;
  /** False for a row without a box, such as the heading of a group. */
  readonly canCheck: (row: Row) => boolean;
  readonly onCheck: (rows: readonly string[], isChecked: boolean) => void;
}

const listIds = (lines: readonly Line[], canCheck: RowSelection["canCheck"]): string[] =>
  lines.flatMap(({ row }) => (canCheck(row) ? row.id : []));

/** Returns a function that toggles the row at an index, or all rows from an anchor to it, by default the last toggled one. */
export function useToggle(selection: RowSelection | undefined, lines: readonly Line[]) {
  const last = useRef<string>(undefined);
  return (index: number, isRange: boolean, anchor = last.current): void => {
    const id = lines[index]?.row.id;
    if (!selection || id === undefined) return;
    const found = isRange && anchor !== undefined ? lines.findIndex(({ row }) => row.id === anchor) : -1;
    const from = found < 0 ? index : found;
    const range = lines.slice(Math.min(from, index), Math.max(from, index) + 1);
    selection.onCheck(listIds(range, selection.canCheck), !selection.checked.has(id));
    last.current = id;
  };
}

/** The box in the table's header. */
export function CheckAll({ checked, canCheck, onCheck, lines }: RowSelection & { readonly lines: readonly Line[] }) {
  const { words } = usePanel();
  const ids = listIds(lines, canCheck);
  const count = ids.filter((id) => checked.has(id)).length;
  const hasAll = count > 0 && count === ids.length;
  return (
    <input
      type="checkbox"
      aria-label={words.selectAll}
      title={words.selectAll}
      checked={hasAll}
      indeterminate={count > 0 && !hasAll}
      disabled={ids.length === 0}
      onChange={() => onCheck(ids, !hasAll)}
    />
  );
}
