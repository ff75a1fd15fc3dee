// Builds Spark's expressions. Constants are folded, so that a plan has only what Spark must decide.

import type { SparkExpression, SparkFunction, SparkLiteral } from "../../core/contract/spark";

type Operand = SparkExpression | Exclude<SparkLiteral, object>;

export const literal = (value: SparkLiteral): SparkExpression => ({ kind: "literal", value });
export const column = (name: string): SparkExpression => ({ kind: "column", name });
export const member = (of: SparkExpression, name: string): SparkExpression => ({ kind: "member", of, name });

export const TRUE = literal(true);
export const FALSE = literal(false);

const toExpression = (operand: Operand): SparkExpression =>
  typeof operand === "object" && operand !== null ? operand : literal(operand);

/** Calls a function. A plain string is a literal, and never a name. */
export const call = (name: SparkFunction, ...operands: readonly Operand[]): SparkExpression => ({
  kind: "call",
  name,
  operands: operands.map(toExpression),
});

export const cast = (of: Operand, type: string): SparkExpression => ({ kind: "cast", of: toExpression(of), type });
export const tryCast = (of: SparkExpression, type: string): SparkExpression => ({
  kind: "cast",
  of,
  type,
  mayFail: true,
});

export const isNull = (value: SparkExpression): SparkExpression => call("isnull", value);
export const isNotNull = (value: SparkExpression): SparkExpression => call("isnotnull", value);

/** @param pattern A regular expression of Java, which may match anywhere. `\z` is the end, since `$` allows a line break. */
export const matches = (value: SparkExpression, pattern: string): SparkExpression => call("rlike", value, pattern);

/** The value of the first pair whose condition holds. A last single operand is the default, which is otherwise null. */
export const when = (...operands: readonly Operand[]): SparkExpression => call("when", ...operands);

export const and = (...operands: readonly SparkExpression[]): SparkExpression => join("and", operands, TRUE, FALSE);
export const or = (...operands: readonly SparkExpression[]): SparkExpression => join("or", operands, FALSE, TRUE);

function join(
  name: "and" | "or",
  all: readonly SparkExpression[],
  neutral: SparkExpression,
  deciding: SparkExpression,
): SparkExpression {
  const operands = [...new Set(all)].filter((operand) => operand !== neutral);
  if (operands.includes(deciding)) return deciding;
  if (operands.length < 2) return operands[0] ?? neutral;
  // Spark limits the depth of a plan, so a long list becomes a balanced tree.
  const half = Math.ceil(operands.length / 2);
  return call(
    name,
    ...[operands.slice(0, half), operands.slice(half)].map((side) => join(name, side, neutral, deciding)),
  );
}

/** True where a condition is false or null. Here, a null always counts as false, which SQL's `not` would keep. */
export function isNot(condition: SparkExpression): SparkExpression {
  if (condition === TRUE || condition === FALSE) return condition === TRUE ? FALSE : TRUE;
  if (condition.kind === "call" && (condition.name === "isnull" || condition.name === "isnotnull"))
    return call(condition.name === "isnull" ? "isnotnull" : "isnull", ...condition.operands);
  return call("not", call("<=>", condition, true));
}

export function isIn(value: SparkExpression, list: readonly Exclude<SparkLiteral, object>[]): SparkExpression {
  if (list.length === 0) return FALSE;
  return { kind: "call", name: list.length === 1 ? "==" : "in", operands: [value, ...list.map(literal)] };
}

/** The variable for the items of a list. It differs from those of the lists that this one is in. */
export function itemOf(list: SparkExpression): SparkExpression & { readonly kind: "variable" } {
  return { kind: "variable", name: `x${findDepth(list) + 1}` };
}

function findDepth(expression: SparkExpression): number {
  if (expression.kind === "variable") return Number(expression.name.slice(1));
  if (expression.kind === "call") return Math.max(0, ...expression.operands.map(findDepth));
  return "of" in expression ? findDepth(expression.of) : 0;
}

/** Whether a condition on `itemOf(list)` holds for any item. */
export const exists = (list: SparkExpression, body: SparkExpression): SparkExpression =>
  body === FALSE ? FALSE : call("exists", list, { kind: "lambda", variable: itemOf(list).name, body });
