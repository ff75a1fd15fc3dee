export const NUMBER = /^[-+]?(\d+(\.\d*)?|\.\d+)([eE][-+]?\d+)?$/;

const TYPES: readonly (readonly [name: string, pattern: RegExp])[] = [
  ["number", NUMBER],
  ["time", /^\d{4}-\d\d-\d\d([T ]\d\d:\d\d(:\d\d([.,]\d+)?)?( ?(Z|UTC|[-+]\d\d:?\d\d))?)?$/],
  ["boolean", /^(true|false)$/i],
];

/** The type of a column: "number", "time", "boolean" or "text". Spaces around a cell do not count. */
export function inferColumnType(cells: readonly string[]): string {
  const filled = cells.map((cell) => cell.trim()).filter((cell) => cell !== "");
  if (filled.length === 0) return "text";
  return TYPES.find(([, pattern]) => filled.every((cell) => pattern.test(cell)))?.[0] ?? "text";
}

/** Matches a number or time in a regional notation, such as `1.234,50 €`, `(12%)` or `31/12/2026 10:30`. */
const LOCAL_FIGURE = /^[-+−(]?\p{Sc}? ?\d[-\d.,:/'\p{Zs}]*[\p{Sc}%]?\)?$/u;

/** Whether a cell is a number, time or boolean, in any regional notation. */
export const isFigure = (cell: string): boolean =>
  LOCAL_FIGURE.test(cell) || TYPES.some(([, pattern]) => pattern.test(cell));

export const isMissing = (cell: string): boolean => /^(|-|na|#?n\/a|nan|null|none)$/i.test(cell);

/** What spreadsheets and reports write in a row of totals, in lower case. */
export const TOTAL_LABELS: ReadonlySet<string> = new Set([
  ...["total", "totals", "grand total", "subtotal", "sum", "summe", "gesamt", "gesamtergebnis", "insgesamt"],
  ...["totale", "totaal", "total general", "合计", "总计", "小计", "合計", "総計", "합계"],
]);

export const isTotalLabel = (cell: string): boolean => TOTAL_LABELS.has(cell.trim().replace(/:$/, "").toLowerCase());
