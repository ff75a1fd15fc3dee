import type { FieldUse } from "../../core/contract/search";
import type { Condition } from "../search/condition";
import type { Field } from "../search/fields";

/** How a count uses each of its fields. Undefined if one of them is not inside the value, such as the key. */
export function listFieldUses(
  condition: Condition,
  by: readonly Field[],
  measure: Field | undefined,
): readonly FieldUse[] | undefined {
  const uses = [
    ...by.map((field) => toUse(field)),
    ...(measure ? [toUse(measure, { isMeasure: true })] : []),
    ...listTested(condition),
  ];
  return uses.every((use) => use !== undefined) ? uses : undefined;
}

function listTested({ form }: Condition): readonly (FieldUse | undefined)[] {
  if ("not" in form) return listTested(form.not);
  if ("operands" in form) return form.operands.flatMap(listTested);
  return [toUse(form.field, { numbers: form.outline?.number, times: form.outline?.time })];
}

function toUse({ inValue, storedPath }: Field, traits?: Omit<FieldUse, "path">): FieldUse | undefined {
  const path = inValue?.path ?? storedPath;
  return path && { path, ...traits };
}
