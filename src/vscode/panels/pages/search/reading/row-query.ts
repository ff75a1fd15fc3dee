import { hasConditions, type SearchFilter } from "../../../../../core/contract/search";
import { narrowToGroup } from "../../../../../features/count/counter";
import { compileFilter, compileQuery } from "../../../../../features/search/filter";
import { hiding } from "../../../../../features/search/hidden";
import { narrowToNames } from "../../../../../features/search/name-pattern";
import type { SearchPlan } from "../../../../../features/search/running-search";
import type { Selection } from "../../../../../observer/edits/transfer/export-items";
import type { Query } from "../../../../../webview/panel/protocol/search";
import { pickConditions } from "./queries";

/** The conditions of a query for rows, compiled. `PanelCount` is its counterpart for groups. */
export interface RowQuery {
  readonly filter: SearchFilter;
  /** The number of items that the rules have hidden. */
  hidden(): number;
  /** See `MatchTest`. */
  readonly readsValues: boolean;
  /** The same search for an export or an edit. Undefined if everything matches. */
  repeat(): Selection["search"];
}

/** @param rules expressions: what fulfils one of them is hidden */
export function compileRowQuery(query: Query, plan: Omit<SearchPlan, "filter">, rules: readonly string[]): RowQuery {
  const { count } = query;
  const { from, to, partitions, statement, keys } = plan;
  const conditions = pickConditions(query);
  const isFiltered = hasConditions(conditions) || count !== undefined || rules.length > 0;
  const compile = () => {
    const own = compileFilter(conditions);
    const all = keys ? narrowToNames(own, keys, !isFiltered) : own;
    return hiding(count?.group ? narrowToGroup(all, count.by, count.group.id) : all, rules, query.timeZone);
  };
  return {
    ...compile(),
    readsValues:
      Boolean(query.text || count || rules.length) ||
      compileQuery(conditions).fields.some(({ part }) => part !== "key"),
    // A filter counts what it hides, so the panel's own is not shared.
    repeat: () =>
      isFiltered || from || to || partitions || statement || keys
        ? { filter: compile().filter, from, to, partitions, ...(statement && { statement }), ...(keys && { keys }) }
        : undefined,
  };
}
