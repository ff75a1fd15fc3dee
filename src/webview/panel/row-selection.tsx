import { useRef } from "preact/hooks";
import { usePanel } from "./hooks";
import type { Line } from "./lines";

/** The check boxes of a table. */
export interface RowSelection {
  readonly checked: ReadonlySet<string>;
  readonly onCheck: (rows: readonly string[], isChecked: boolean) => void;
}

const listIds = (lines: readonly Line[]): string[] => lines.map(({ row }) => row.id);

/** Returns a function that toggles the row at an index, or all rows from the last toggled one to it. */
export function useToggle(selection: RowSelection | undefined, lines: readonly Line[]) {
  const last = useRef<string>(undefined);
  return (index: number, isRange: boolean): void => {
    const ids = listIds(lines);
    const id = ids[index];
    if (!selection || id === undefined) return;
    const found = isRange && last.current !== undefined ? ids.indexOf(last.current) : -1;
    const from = found < 0 ? index : found;
    selection.onCheck(ids.slice(Math.min(from, index), Math.max(from, index) + 1), !selection.checked.has(id));
    last.current = id;
  };
}

/** The box in the table's header. */
export function CheckAll({ checked, onCheck, lines }: RowSelection & { readonly lines: readonly Line[] }) {
  const { words } = usePanel();
  const count = lines.filter(({ row }) => checked.has(row.id)).length;
  const hasAll = count > 0 && count === lines.length;
  return (
    <input
      type="checkbox"
      aria-label={words.selectAll}
      title={words.selectAll}
      checked={hasAll}
      indeterminate={count > 0 && !hasAll}
      disabled={lines.length === 0}
      onChange={() => onCheck(listIds(lines), !hasAll)}
    />
  );
}
