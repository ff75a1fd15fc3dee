import { type Decoded, NumberLiteral } from "./decoded";
import { type DecimalMark, toPlainNumber } from "./number-format";

/** Digits after a leading zero are a code, such as `01234`. */
const NUMBER = /^[-+]?(?:(?:0|[1-9]\d*)(?:\.\d*)?|\.\d+)(?:e[-+]?\d{1,3})?$/i;

/** A cell of delimited text as the value that it looks like. Spaces around it are layout, as in a condition. */
export function readTextCell(cell: string, decimal: DecimalMark): Decoded {
  const written = cell.trim();
  if (written === "" || written === "null") return null;
  if (/^(?:true|false)$/i.test(written)) return written.length === "true".length;
  const plain = toPlainNumber(written, decimal);
  return NUMBER.test(plain) ? new NumberLiteral(plain) : written;
}
