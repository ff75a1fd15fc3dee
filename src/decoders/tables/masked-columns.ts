// What a mask needs to know about the columns of a table, above all of text, whose layout is only detected.

import type { Table } from "../table";

export const lacksHeader = ({ format, textOptions }: Table): boolean =>
  format.includes("csv") && !(textOptions?.hasHeader ?? textOptions?.detected?.hasHeader);

/** Syntax that occurs in logs, YAML and XML, but not in the names of columns. */
const SYNTAX = /[=<{]|:(?:\s|$)/;

/** Whether a table is any text that was read as CSV. A value in it may have commas and several lines. */
export function isFreeText(table: Table): boolean {
  const { format, columns, textOptions } = table;
  if (!lacksHeader(table)) return format.includes("csv") && columns.some(({ name }) => SYNTAX.test(name));
  return columns.length < 2 || (textOptions?.detected?.lines ?? []).some((line) => SYNTAX.test(line));
}

/** Whether each column is masked: by its name, or by a first row that was not recognized as a header. */
export function listMaskedColumns(table: Table, mask: { hides(name: string): boolean }): readonly boolean[] {
  const first = lacksHeader(table) ? table.textOptions?.detected?.firstRecord?.cells : undefined;
  return table.columns.map(({ name }, at) => mask.hides(name) || mask.hides(first?.[at] ?? ""));
}
