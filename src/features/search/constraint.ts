// Derives from conditions what a server can check.
import { requireAll, requireAny } from "../../core/constraint";
import type { Constraint } from "../../core/contract/constraint";
import { ANY_VALUE } from "./candidates";
import type { Condition, ValueTest } from "./condition";
import { isWholeKey } from "./fields";

/** Undefined if any item may meet the condition. */
export function toConstraint({ form }: Condition, isNegated = false): Constraint | undefined {
  if ("not" in form) return toConstraint(form.not, !isNegated);
  if ("field" in form) return constrainField(form, isNegated);
  const parts = form.operands.map((operand) => toConstraint(operand, isNegated));
  return form.deciding === isNegated ? requireAll(parts) : requireAny(parts);
}

function constrainField({ field, outline }: ValueTest, isNegated: boolean): Constraint | undefined {
  const { candidates, text } = outline ?? {};
  if (isWholeKey(field)) return candidates && !isNegated ? { key: candidates } : undefined;
  const path = field.inValue?.path ?? field.storedPath;
  if (!path) return undefined;
  if (!isNegated) return { path, values: candidates ?? ANY_VALUE };
  return candidates && text !== undefined ? { path, except: text } : undefined;
}
