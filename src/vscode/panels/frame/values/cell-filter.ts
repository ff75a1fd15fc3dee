// “Filter by This Value”: the choices that narrow a table to the rows with the value of one cell.

import { ENTRY_FACTS } from "../../../../core/contract/search";
import { classifyInput } from "../../../../core/expression/classify-input";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { parseField } from "../../../../features/search/fields";
import { formatEquals } from "../../../../features/search/format-equals";
import { cellText } from "../../../../webview/panel/lines";
import type { Choices, Frame } from "../../../../webview/panel/protocol/messages";
import { CELL_FACET, type Row } from "../../../../webview/panel/protocol/table";
import { EVERYTHING } from "../../../../webview/panel/search/choices";
import type { CellValue, InitialChoices } from "../kind";

export interface ChosenCell {
  readonly row: Row;
  readonly column: string;
  readonly value: CellValue | undefined;
}

/** Adds to the present conditions, so that several cells narrow a table step by step. A `Failure` says why it cannot. */
export function filterByCell(
  { row, column, value }: ChosenCell,
  { filtering, columns }: Pick<Frame, "filtering" | "columns">,
  choices: Pick<Choices, "search" | "filter">,
): InitialChoices {
  const facet = row.facets?.[column];
  if (facet?.length === 1) return { facets: { [column]: facet } };
  const shown = cellText(row.cells[column]);
  if (!filtering && shown) return { facets: { [CELL_FACET + column]: [shown] } };
  if (filtering === "select" || filtering === "group") {
    const isName = columns.some(({ id, isName }) => isName && id === column);
    if (isName && shown) return { filter: row.search ?? shown.replace(/^…/, "") };
  }
  const condition = value?.field && !value.isPart ? formatEquals(shorten(value.field), value.value) : value?.condition;
  if (condition && (filtering === "search" || filtering === "find"))
    return filterByCondition(condition, filtering, choices);
  throw new Failure({
    code: "unsupported",
    what: value?.field
      ? text("A filter needs a single text or number, which this cell does not have.")
      : value
        ? text("The table cannot be filtered by this column.")
        : text("The cell has no value."),
    fix: text("Type a part of the value into the box above the table."),
  });
}

export function filterByCondition(
  condition: string,
  filtering: Frame["filtering"],
  { search = EVERYTHING, filter }: Pick<Choices, "search" | "filter">,
): InitialChoices {
  return filtering === "search"
    ? { search: { ...search, conditions: [...new Set([...search.conditions, condition])] } }
    : { filter: addCondition(filter, condition) };
}

/** `value.city` as `city`, unless that name means something else, as `offset` does. */
function shorten(field: string): string {
  const name = field.replace(/^value\./, "");
  return !ENTRY_FACTS.includes(name) && parseField(name).inValue?.id === name ? name : field;
}

/** The box holds either a text or a condition, so a text is replaced. */
function addCondition(filter: string, condition: string): string {
  const typed = filter.trim();
  if (typed === condition || !classifyInput(typed).isCondition) return condition;
  return `${/\bor\b|\|\|/i.test(typed) ? `(${typed})` : typed} and ${condition}`;
}
