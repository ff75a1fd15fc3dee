import type { TextRanges } from "../../column-scan";
import { isMissing } from "./cell-types";

/** What a cell is by its bytes, as bits. `point` proves a decimal point, which a `fraction` may not. */
const KIND = { whole: 1, fraction: 2, point: 4, text: 8, unknown: 16 } as const;
const [MINUS, POINT, ZERO, NINE, COLON] = [0x2d, 0x2e, 0x30, 0x39, 0x3a];
const [LETTER_A, LETTER_E, LETTER_Z] = [0x61, 0x65, 0x7a];
const CASE = 0x20;
const MAX_NUMBER_BYTES = 40;

/**
 * Rows for which `detectNumberFormat` has the same result as for all of these cells, in a table with a decimal point.
 * A column of plain numbers, or of nothing but text, is reduced to one cell.
 * @param first the index of the first cell that is not a header
 */
export function listNumberWitnesses(columns: readonly TextRanges[], first: number): readonly (readonly string[])[] {
  const reduced = columns.map((column) => reduceColumn(column, first));
  const length = Math.max(...reduced.map((cells) => cells.length));
  return Array.from({ length }, (_, row) => reduced.map((cells) => cells[row] ?? ""));
}

function reduceColumn({ bytes, starts, ends }: TextRanges, first: number): readonly string[] {
  if (starts.length === first) return [];
  let kinds = 0;
  for (let at = first; at < starts.length; at++)
    kinds |= classifyBytes(bytes, starts[at] as number, ends[at] as number);
  if (kinds <= KIND.whole) return ["1"];
  if (kinds >= KIND.point && kinds < KIND.text) return ["1.5"];
  const read = (at: number) => bytes.toString("utf8", starts[at], ends[at]);
  if (kinds === KIND.text && !isMissing(read(first).trim())) return ["text"];
  return Array.from({ length: starts.length - first }, (_, at) => read(first + at).replaceAll('""', '"'));
}

/** 0 for an empty cell. */
function classifyBytes(bytes: Buffer, start: number, end: number): number {
  if (start === end) return 0;
  const from = bytes[start] === MINUS ? start + 1 : start;
  const whole = skipDigits(bytes, from, end);
  if (whole > from && end - start <= MAX_NUMBER_BYTES) {
    if (whole === end) return KIND.whole;
    // `1.200` may be a thousand, and `03.12` a day.
    if (bytes[whole] === POINT && skipDigits(bytes, whole + 1, end) === end)
      return end - whole === 4 || end - whole === 1 || end - start === 5 ? KIND.fraction : KIND.point;
  }
  if (whole > from && whole < end && bytes[whole] === MINUS) return KIND.text;
  for (let at = whole; at < end; at++) {
    const letter = (bytes[at] as number) | CASE;
    if (bytes[at] === COLON || (letter >= LETTER_A && letter <= LETTER_Z && letter !== LETTER_E)) return KIND.text;
  }
  return KIND.unknown;
}

function skipDigits(bytes: Buffer, from: number, end: number): number {
  let at = from;
  while (at < end && (bytes[at] as number) >= ZERO && (bytes[at] as number) <= NINE) at++;
  return at;
}
