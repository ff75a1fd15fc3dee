import type { ApiComparedDifference, ApiComparison } from "../../api";
import { printNote } from "./messages";
import { type Column, formatTable } from "./table";
import type { Terminal } from "./terminal";
import { formatAmount } from "./values";

const COLUMNS: readonly Column<ApiComparedDifference<string>>[] = [
  { title: "KIND", cell: ({ kind }) => kind, style: () => "dim" },
  { title: "PATH", cell: ({ path }) => path, kind: "whole" },
  { title: "DIFFERENCE", cell: ({ text }) => text },
];

export function printComparison(result: ApiComparison<string>, terminal: Terminal): void {
  terminal.out.writeLines(formatTable(COLUMNS, result.differences, terminal.out));
  printCompared(result, terminal);
}

/** Says on stderr what was compared, so that an empty list claims no more than that. */
export function printCompared({ total, compared, complete }: ApiComparison<string>, terminal: Terminal): void {
  const none = complete ? "No difference." : "No difference in the part that was compared.";
  printNote([total ? `${formatAmount(total, "difference")}.` : none, ...compared].join(" "), terminal);
}
