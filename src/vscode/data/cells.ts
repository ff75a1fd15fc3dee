import { Decimal, type Decoded } from "../../core/values/decoded";
import { formatValue } from "../../core/values/format-value";
import type { DataCell } from "../../webview/data/protocol";

/** characters of a cell, and bytes that are shown of a binary value */
const MAX_CELL_LENGTH = 300;
const MAX_BYTES = 24;

/** A value in one line. Lists, maps and long values are folded. */
export function formatCell(value: Decoded | undefined): DataCell {
  if (value === undefined) return "";
  if (value === null) return null;
  if (value instanceof Uint8Array) {
    const hex = `0x${Buffer.from(value.subarray(0, MAX_BYTES)).toString("hex")}`;
    return value.length > MAX_BYTES ? { folded: `${hex}… (${value.length})` } : hex;
  }
  const content = formatValue(value, MAX_CELL_LENGTH);
  const isFolded = content.length > MAX_CELL_LENGTH || (typeof value === "object" && !(value instanceof Decimal));
  return isFolded ? { folded: content.slice(0, MAX_CELL_LENGTH) } : content;
}
