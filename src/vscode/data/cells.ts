import { Decimal, type Decoded } from "../../core/decoded";
import { textOf } from "../../observer/tables/rows";
import type { DataCell } from "../../webview/data/protocol";

/** characters of a cell, and bytes that are shown of a binary value */
const CELL_MOST = 300;
const BYTES_MOST = 24;

/** A value in one line. Lists, maps and long values are folded. */
export function cellOf(value: Decoded | undefined): DataCell {
  if (value === undefined) return "";
  if (value === null) return null;
  if (value instanceof Uint8Array) {
    const hex = `0x${Buffer.from(value.subarray(0, BYTES_MOST)).toString("hex")}`;
    return value.length > BYTES_MOST ? { folded: `${hex}… (${value.length})` } : hex;
  }
  const content = textOf(value, CELL_MOST);
  const isFolded = content.length > CELL_MOST || (typeof value === "object" && !(value instanceof Decimal));
  return isFolded ? { folded: content.slice(0, CELL_MOST) } : content;
}
