import type { SearchQuery } from "../../core/contract/search";
import { type Text, text } from "../../core/text";
import type { Table } from "../../decoders/table";
import type { CountQuery } from "../../features/count/counter";
import { parseField } from "../../features/search/fields";
import { compileQuery } from "../../features/search/filter";
import { isRespelled, joinHints, selectRemarks, type UsedColumn } from "../../features/search/remarks";
import { listColumnNames, locateCounted } from "./column-names";

/**
 * What was assumed about a table and what is odd in it, as far as that matters to a query. Call it after reading the rows.
 * @param others further columns that are read, as by the editor's filter or sort order
 */
export function explainAssumptions(
  table: Pick<Table, "columns" | "decimal" | "listRemarks">,
  { by = [], measure, ...conditions }: SearchQuery & Partial<CountQuery>,
  others: readonly UsedColumn[] = [],
): Text | undefined {
  const names = listColumnNames(table);
  const { fields } = compileQuery(conditions, [], (name) => ({ ...parseField(name), name }));
  const counted: UsedColumn[] = [
    ...by.map((name) => ({ name })),
    ...(measure === undefined ? [] : [{ name: measure, asNumber: "" }]),
  ];
  const used = [...fields, ...counted, ...others].flatMap(({ name = "", asNumber }) => {
    const column = locateCounted(name, names)?.column;
    // Even the form of its numbers is part of a masked column.
    return column === undefined || table.columns[column]?.type === "masked"
      ? []
      : { name: names[column] ?? "", asNumber };
  });
  return joinHints([
    ...used.map(({ name }) => explainNamesake(name, names)),
    ...selectRemarks(table.listRemarks?.() ?? [], used, table.decimal),
  ]);
}

/** Files and JSON lines may spell one column in several ways, which Spark and Hive take for the same. */
function explainNamesake(name: string, names: readonly string[]): Text | undefined {
  const other = names.find((one) => isRespelled(one, name));
  return other === undefined ? undefined : text("“{0}” does not include the separate column “{1}”.", name, other);
}
