// A server compares stored values. The number of items that it returns would tell an agent whether it has guessed a
// masked one, so a condition that could meet such a value is not sent.

import { requireAll, requireAny } from "../../core/constraint";
import type { Constraint } from "../../core/contract/constraint";
import { PARAMETERS_MEMBER } from "./bound-parameters";
import { MASKED, type Mask, WITHHELD } from "./mask";
import { maskText } from "./mask-value";
import { MESSAGE_MEMBER, PAIRS, ROWS_MEMBER } from "./pairs";

/** The fields that `maskValue` hides because of their neighbors, such as `value` beside `"name": "password"`. */
const MASKED_BY_NEIGHBORS = [
  ...PAIRS.map(({ values }) => values),
  ROWS_MEMBER,
  PARAMETERS_MEMBER,
  MESSAGE_MEMBER,
  /^(?:base64|data|clipped)$/,
];

export const isMaskedByNeighbors = (name: string): boolean => MASKED_BY_NEIGHBORS.some((names) => names.test(name));

/** The part of a constraint that may be sent. The source still has to return every list, whose items mask each other. */
export async function maskConstraint(constraint: Constraint, mask: Mask): Promise<Constraint | undefined> {
  const maskEach = (parts: readonly Constraint[]) => Promise.all(parts.map((part) => maskConstraint(part, mask)));
  if ("all" in constraint) return requireAll(await maskEach(constraint.all));
  if ("any" in constraint) return requireAny(await maskEach(constraint.any));
  if (!("values" in constraint)) return undefined;
  const { path, values } = constraint;
  const inner = path.reduce((outer, name) => outer.enter(name), mask);
  if (inner.hidesAll || path.some(isMaskedByNeighbors)) return undefined;
  for (const wanted of values.texts === "any" ? [] : values.texts)
    if (wanted.includes(MASKED) || wanted.includes(WITHHELD) || (await maskText(wanted, inner)) !== wanted)
      return undefined;
  return constraint;
}
