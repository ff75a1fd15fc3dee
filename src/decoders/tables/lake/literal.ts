import { Decimal, type Decoded, exactInteger } from "../../../core/values/decoded";

const TIME = /^(?:(\d{4}-\d\d-\d\d)[ T])?(\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|\+00:00)?$/;

/** A partition value or default from metadata, as it would be read from a data file. What does not parse stays text. */
export function parseLiteral(written: string, type: string): Decoded {
  if (/^(byte|short|int|integer|long)$/.test(type) && /^-?\d{1,19}$/.test(written))
    return exactInteger(BigInt(written));
  if (type === "boolean" && /^(true|false)$/.test(written)) return written === "true";
  if (type.startsWith("decimal") && /^-?\d+(\.\d+)?(e[+-]?\d+)?$/i.test(written)) return new Decimal(written);
  if (type === "float" || type === "double") {
    const value = Number(written.replace(/inf$/, "Infinity"));
    return Number.isNaN(value) && written !== "NaN" ? written : value;
  }
  const [, date, clock, digits = "", zone] = (type.startsWith("time") && TIME.exec(written)) || [];
  if (!clock) return written;
  const fraction = digits.padEnd(9, "0").replace(/(000)+$/, "");
  return `${date ? `${date}T` : ""}${clock}${fraction && `.${fraction}`}${zone ? "Z" : ""}`;
}
