import { Decimal, exactInteger } from "../../../core/values/decoded";
import type { Column } from "../../table";
import { decimalDigits } from "../../times";
import type { Convert } from "./layout";

/** The digits of a second's fraction in each of Arrow's durations. */
const DIGITS: ReadonlyMap<string | undefined, number> = new Map([
  ["duration[s]", 0],
  ["duration[ms]", 3],
  ["duration[us]", 6],
  ["duration[ns]", 9],
]);

/**
 * Converts the durations of a file to the unit of their table, with a fraction where that unit is larger. Undefined
 * unless the types are durations in different units.
 */
export function convertDurations(from: Column, to: Column | undefined): Convert | undefined {
  const wanted = DIGITS.get(to?.type);
  // The file's own type is read last, since a CSV file detects its types when it is asked for one.
  if (wanted === undefined) return undefined;
  const stored = DIGITS.get(from.type);
  if (stored === undefined || stored === wanted) return undefined;
  const factor = 10n ** BigInt(Math.abs(wanted - stored));
  return (cell) => {
    if (typeof cell !== "number" && typeof cell !== "bigint") return cell;
    const units = BigInt(cell);
    if (wanted > stored) return exactInteger(units * factor);
    return units % factor ? new Decimal(decimalDigits(units, stored - wanted)) : exactInteger(units / factor);
  };
}
