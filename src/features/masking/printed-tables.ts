// Finds the headers of tables that were printed for people, anywhere in a text.

const MAX_HEADER_LENGTH = 10_000;
const BAR = /[|│┃┆║]/;
const CELL_BORDER = /[|│┃┆║\t"]| {2}|: /;
/** The line below a header in Markdown, psql, MySQL, Spark and `console.table`. */
const RULE = /^(?=.*[-=\u2500\u2501\u2550])[-=+:|\s\u2500-\u257f]{3,}$/;
/** What a log or JSON has before a table that begins within a line. */
const PREFIX = /^.*[:="'>\]]/;

/** The possible names of columns. */
export function listPrintedColumns(text: string): readonly string[] {
  return text.split(/\r?\n/).flatMap((line, at, lines) => {
    const next = lines[at + 1];
    if (!next) return [];
    const header = line.slice(-MAX_HEADER_LENGTH);
    // DuckDB has a line of types in between.
    const isRuled = RULE.test(next) || (BAR.test(header) && BAR.test(next) && RULE.test(lines[at + 2] ?? ""));
    if (!isRuled) return listAlignedColumns(header, next);
    // SQL*Plus and sqlcmd separate columns by one space, in the rule too.
    return [...header.split(CELL_BORDER), ...(next.includes("- -") ? header.split(" ") : [])];
  });
}

/** Columns that only spaces separate. pandas and R align them to the right, and may leave one space between names. */
function listAlignedColumns(line: string, next: string): readonly string[] {
  if (!line.includes("  ") && !next.includes("  ")) return [];
  const header = line.replaceAll("Unnamed:", "Unnamed_").replace(PREFIX, "");
  if (/^ ?\d|[{},;]/.test(header)) return [];
  const isAsWide = next.length === header.length || next[header.length] === '"';
  if (!isAsWide && !/\S {2}/.test(next)) return [];
  const cells = header.split(/ {2,}/);
  if (header.startsWith(isAsWide ? " " : "  ")) return [...cells, ...header.split(" ")];
  return cells.length > 1 ? cells : [];
}
