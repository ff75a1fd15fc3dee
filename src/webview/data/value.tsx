import { visibleText } from "../shared/text";
import { cellText } from "./layout";
import type { DataCell } from "./protocol";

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
