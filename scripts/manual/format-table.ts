/** Returns a Markdown table. */
export function formatTable(headings: readonly string[], rows: readonly (readonly string[])[]): string {
  const formatRow = (cells: readonly string[]) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`;
  return [formatRow(headings), `|${"---|".repeat(headings.length)}`, ...rows.map(formatRow)].join("\n");
}
