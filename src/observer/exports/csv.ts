import { count, type Text, text } from "../../core/text";
import { Decimal } from "../../core/values/decoded";

/** The value of a CSV field. Both undefined and null become an empty field. */
export type Field = string | number | bigint | Decimal | boolean | null | undefined;

export interface CsvTable {
  /** The names of the columns. Programs read them, so they are never translated. */
  readonly header: readonly string[];
  readonly lines: readonly (readonly Field[])[];
  /** True if an empty text and null are different values. */
  readonly isTyped?: boolean;
}

interface Csv {
  readonly text: string;
  /** The number of fields that were marked with a `'`. See `csv`. */
  readonly guarded: number;
}

/**
 * Writes CSV as in RFC 4180, in UTF-8.
 *
 * A spreadsheet runs a field that begins with `=`, `+`, `-`, `@`, a tab or a line break as a formula, and anybody who
 * may create a consumer group or a key can choose such a name. These texts get a `'` in front, as spreadsheets
 * themselves mark text; numbers stay as they are.
 *
 * In some countries, a spreadsheet splits lines at `;`, even within quotes, and pasted text at tabs. Therefore, a
 * formula after one of these is marked as well, also if quotes or spaces come before it. The whole line may then be
 * one cell, so a text in its first field is marked even if it is a signed number, and a number is marked if the line
 * continues it as a formula with a call. JSON has the exact names.
 *
 * @param quotesEmpty True to write an empty text as `""`, which tells it from a missing value.
 */
export const csv = ({ header, lines, isTyped = false }: CsvTable, quotesEmpty = isTyped): Csv =>
  csvLines([header, ...lines], quotesEmpty);

/** Works like `csv`, for lines that continue a table. */
export function csvLines(lines: CsvTable["lines"], quotesEmpty: boolean): Csv {
  let guarded = 0;
  const fieldText = (field: Field, index: number, { length }: readonly Field[]): string => {
    if (field === undefined || field === null) return "";
    if (typeof field !== "string") return field instanceof Decimal ? field.digits : String(field);
    if (field === "") return quotesEmpty ? '""' : "";
    const isNumber = NUMBER.test(field) && (index > 0 || length === 1 || !field.startsWith("-"));
    const marked = isNumber ? field : field.replace(FORMULA, "'");
    if (marked !== field) guarded++;
    return quoted(marked);
  };
  const lineText = (fields: readonly Field[]): string => {
    const line = fields.map(fieldText).join(",");
    // Readers skip blank lines.
    if (line === "" && fields.length === 1) return '""';
    if (!NUMBER_THEN_CALL.test(line)) return line;
    guarded++;
    return `'${line}`;
  };
  const all = lines.map((line) => `${lineText(line)}\r\n`).join("");
  return { text: all, guarded };
}

/** Starts every saved CSV file: without it, Excel reads the file in the system's code page. */
export const BYTE_ORDER_MARK = "\ufeff";

/** Reports the number of fields that were marked. */
export const markedFields = (guarded: number): Text =>
  text(
    "Fields that a spreadsheet would run as a formula now begin with ': {0}. JSON keeps them unchanged.",
    count(guarded),
  );

/** Matches the positions where a `'` is inserted. */
const FORMULA = /^(?=[\t\r\n])|(?<=^|[;\t\r\n])(?=[" ]*[=+\-@＝＋－＠])/g;
/** Matches a line such as `-1,5+cmd|…`, which is one formula where the comma is a decimal separator. */
const NUMBER_THEN_CALL = /^[-+][^,]*,[\deE %]*[-+*/^&=<>].*(\||\w\()/s;
const NUMBER = /^-?\d+(\.\d+)?$/;

const quoted = (field: string): string => (/[",\r\n]/.test(field) ? `"${field.replaceAll('"', '""')}"` : field);
