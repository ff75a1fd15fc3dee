import type { Field, Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { BALANCE_FIELDS, checkBalance, readStrategy } from "../../kit/connection/balance-fields";
import type { FieldProblem } from "../../kit/fields";

export const READ_FIELDS: readonly Field[] = [
  {
    name: "readFrom",
    type: "text",
    label: text("Read from"),
    help: text(
      "Where keys are listed and read. Defaults to the primary. Replicas may be stale; locks, edits and stream lag always use the primary.",
    ),
    options: ["primary", "replica"],
    advanced: true,
  },
  ...BALANCE_FIELDS,
];

export const readsFromReplicas = (values: Values): boolean => values.readFrom === "replica";

export function checkReads(values: Values): FieldProblem {
  if (!readStrategy(values) || readsFromReplicas(values)) return checkBalance(values);
  return { field: "balance", why: text("requires “readFrom” to be “replica”, since each key has only one primary") };
}
