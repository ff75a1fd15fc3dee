import { text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { DecodeError } from "../../decoders/budget";
import type { Table } from "../../decoders/table";
import { isFreeText, lacksHeader, listMaskedColumns } from "../../decoders/tables/masked-columns";
import { MASKED, type Mask, WITHHELD } from "../../features/masking/mask";
import { maskValue } from "../../features/masking/mask-value";

/**
 * A table with masked cells. It has no scan and no statistics, so every reader goes through its rows. Throws a
 * `DecodeError` for text that can only be masked as a whole.
 */
export function maskTable(table: Table, mask: Mask): Table {
  if (isFreeText(table)) throw new DecodeError(text("Text without columns can only be masked as a whole."));
  const isSplitText = lacksHeader(table);
  return {
    format: table.format,
    schema: table.schema,
    facts: [],
    decimal: table.decimal,
    listRemarks: table.listRemarks?.bind(table),
    get columns() {
      const masked = listMaskedColumns(table, mask);
      // The types of a text format are inferred from its values.
      return table.columns.map(({ name, type, numeric }, at) =>
        masked[at] ? { name, type: "masked" } : { name, type, numeric },
      );
    },
    async rows(first, limit, signal, wanted) {
      // A pair such as the columns `name` and `value` is masked only in a whole row.
      const page = await table.rows(first, limit, signal);
      const names = table.columns.map(({ name }) => name);
      const masked = listMaskedColumns(table, mask);
      const rows: (Decoded | undefined)[][] = [];
      for (const row of page.rows) {
        signal.throwIfAborted();
        const named = await maskValue(new Map(names.map((name, at) => [name, row[at] ?? null])), mask);
        const cells: (Decoded | undefined)[] = [];
        let isInValue = false;
        for (const [at, name] of names.entries()) {
          const cell = row[at];
          if (masked[at] || isInValue) cells.push(MASKED);
          else if (cell === undefined) cells.push(undefined);
          else if (named === WITHHELD) cells.push(WITHHELD);
          else {
            const isOwn = named instanceof Map && names.lastIndexOf(name) === at && named.has(name);
            const copy = isOwn ? named.get(name) : await maskValue(cell, mask.enter(name));
            // In a log that is read as CSV, a masked value may go on after a comma.
            isInValue = isSplitText && typeof cell === "string" && copy !== cell;
            cells.push(copy);
          }
        }
        rows.push(wanted ? wanted.map((at) => cells[at]) : cells);
      }
      return { ...page, rows };
    },
  };
}
