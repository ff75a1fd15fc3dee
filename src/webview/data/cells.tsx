import { useRef } from "preact/hooks";
import { Icon } from "../shared/icons";
import { ColumnMenuButton } from "../shared/menu";
import { visibleText } from "../shared/text";
import { cellText } from "./layout";
import type { DataCell, DataColumn, DataSort } from "./protocol";

interface HeadProps {
  readonly column: DataColumn;
  readonly index: number;
  readonly box: { readonly left: string; readonly width: string };
  /** the label of the draggable edge */
  readonly label: string;
  /** undefined unless the table is sorted by this column */
  readonly sort: DataSort | undefined;
  readonly sortHint: string;
  readonly menuLabel: string;
  readonly onMenu: (event: MouseEvent) => void;
  readonly onResize: (width: number) => void;
}

export function Head({ column, index, box, label, sort, sortHint, menuLabel, onMenu, onResize }: HeadProps) {
  const from = useRef<number | undefined>(undefined);
  const { name, type, numeric, facts } = column;
  const about = [`${name}: ${type}`, ...facts.map((fact) => `${fact.label}: ${fact.value}`)];
  const title = [...about.map(visibleText), sortHint].join("\n");
  return (
    <th
      class={`data-cell ${numeric ? "align-end" : ""}`}
      scope="col"
      aria-colindex={index + 2}
      aria-sort={sort && (sort.descending ? "descending" : "ascending")}
      data-column={index}
      style={box}
      title={title}
    >
      <span class="text">{visibleText(name)}</span>
      {sort ? <Icon name={sort.descending ? "arrow-down" : "arrow-up"} /> : null}
      <ColumnMenuButton label={menuLabel} onPress={onMenu} />
      <span
        class="data-edge"
        title={label}
        onPointerDown={(event) => {
          from.current = event.clientX - Number.parseFloat(box.width);
          event.currentTarget.setPointerCapture(event.pointerId);
        }}
        onPointerMove={(event) => {
          if (from.current !== undefined) onResize(event.clientX - from.current);
        }}
        onPointerUp={() => {
          from.current = undefined;
        }}
      />
    </th>
  );
}

export function Value({ cell }: { readonly cell: DataCell | undefined }) {
  if (cell === undefined) return null;
  if (cell === null) return <span class="none">null</span>;
  const text = visibleText(cellText(cell));
  return (
    <span class={`text ${typeof cell === "string" ? "" : "folded"}`} title={text.length > 12 ? text : undefined}>
      {text}
    </span>
  );
}
