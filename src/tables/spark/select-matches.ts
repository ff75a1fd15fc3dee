// The part that the plans of rows and of counts share: which rows are passed on, and what is known about each.

import type { SparkExpression, SparkRelation } from "../../core/contract/spark";
import { literal, or, TRUE, when } from "./expressions";
import { findUnread, type SparkLayout } from "./layout";
import { isCertain, type Verdict } from "./verdict";

/** What is known about a row. Matches come first in this order. */
export const STATUS = { match: 0, inDoubt: 1, unread: 2 } as const;

/** The number of rows with each status. */
export type StatusCounts = Readonly<Record<keyof typeof STATUS, number>>;

export interface Matches {
  readonly input: SparkRelation;
  readonly status: SparkExpression;
  /** True if all rows of `input` match. */
  readonly areCertain: boolean;
}

/** Rows in doubt and unread lines pass too, so that the same job can count them. */
export function selectMatches(layout: SparkLayout, verdict: Verdict): Matches {
  const unread = findUnread(layout);
  const condition = unread ? or(unread, verdict.maybe) : verdict.maybe;
  const cases = [
    ...(unread ? [unread, STATUS.unread] : []),
    ...(isCertain(verdict) ? [] : [verdict.yes, STATUS.match]),
  ];
  return {
    input: filterRows(layout.input, condition),
    status:
      cases.length > 0 ? when(...cases, isCertain(verdict) ? STATUS.match : STATUS.inDoubt) : literal(STATUS.match),
    areCertain: cases.length === 0,
  };
}

export const filterRows = (input: SparkRelation, condition: SparkExpression): SparkRelation =>
  condition === TRUE ? input : { kind: "filter", input, condition };

/** Adds up rows that have a `status`, and the number of `rows` that each stands for. */
export function countStatuses(rows: readonly { readonly status?: unknown; readonly rows?: unknown }[]): StatusCounts {
  const count = (wanted: number) =>
    rows.reduce((sum, { status, rows = 1 }) => sum + (status === wanted ? Number(rows) : 0), 0);
  return { match: count(STATUS.match), inDoubt: count(STATUS.inDoubt), unread: count(STATUS.unread) };
}
