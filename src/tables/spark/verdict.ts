import type { SparkExpression } from "../../core/contract/spark";
import type { Truth } from "../../features/search/condition";
import { and, exists, FALSE, isNot, or, TRUE, when } from "./expressions";

/**
 * What Spark can tell about a condition. A row is *in doubt* if `maybe` holds for it and `yes` does not. Both are the
 * same object if no row can be in doubt.
 */
export interface Verdict {
  /** Holds only for rows that match. */
  readonly yes: SparkExpression;
  /** Holds for all rows that match, or for which our own filter is undecided. */
  readonly maybe: SparkExpression;
}

export const certainly = (yes: SparkExpression): Verdict => ({ yes, maybe: yes });
export const possibly = (maybe: SparkExpression): Verdict => ({ yes: FALSE, maybe });

export const NEVER = certainly(FALSE);
export const IN_DOUBT = possibly(TRUE);

export const isCertain = ({ yes, maybe }: Verdict): boolean => yes === maybe;

export const toVerdict = (truth: Truth): Verdict => (truth === true ? certainly(TRUE) : truth ? IN_DOUBT : NEVER);

function combine(verdicts: readonly Verdict[], join: (...operands: SparkExpression[]) => SparkExpression): Verdict {
  const yes = join(...verdicts.map((verdict) => verdict.yes));
  return { yes, maybe: verdicts.every(isCertain) ? yes : join(...verdicts.map((verdict) => verdict.maybe)) };
}

export const all = (...verdicts: readonly Verdict[]): Verdict => combine(verdicts, and);
export const any = (...verdicts: readonly Verdict[]): Verdict => combine(verdicts, or);

export const negate = (verdict: Verdict): Verdict =>
  isCertain(verdict) ? certainly(isNot(verdict.yes)) : { yes: isNot(verdict.maybe), maybe: isNot(verdict.yes) };

/** The verdict for the rows that meet a condition, and false for the others. */
export const where = (condition: SparkExpression, verdict: Verdict): Verdict => all(certainly(condition), verdict);

/** Whether a verdict on `itemOf(list)` holds for any item. */
export const anyItem = (list: SparkExpression, verdict: Verdict): Verdict =>
  combine([verdict], (body = FALSE) => exists(list, body));

/** The verdict of the first case whose condition holds, or else `otherwise`. */
export const choose = (cases: readonly (readonly [SparkExpression, Verdict])[], otherwise: Verdict): Verdict =>
  cases.reduceRight(
    (rest, [condition, verdict]) =>
      combine([verdict, rest], (one = FALSE, other = FALSE) => pick(condition, one, other)),
    otherwise,
  );

function pick(condition: SparkExpression, one: SparkExpression, other: SparkExpression): SparkExpression {
  if (one === other) return one;
  if (one === TRUE) return or(condition, other);
  if (other === FALSE) return and(condition, one);
  return one === FALSE ? and(isNot(condition), other) : when(condition, one, other);
}
