import type { Text } from "../../../../../core/text";
import { explainKeyCondition, explainKeyFields } from "../../../../../features/search/key-field-hints";
import type { SearchPlan } from "../../../../../features/search/running-search";
import { explainWildcards } from "../../../../../features/search/wildcards";
import { buildRangeHint, explainEmptyRange } from "../../../../../observer/search/ranges";
import type { Sessions } from "../../../../../observer/sessions";
import type { Query } from "../../../../../webview/panel/protocol/search";
import { findSearchOffer, findUnit } from "../../../frame/place-offer";
import { pickConditions } from "./queries";
import type { PlacesSnapshot } from "./snapshot";

/** The most useful remark on a result, such as why it is empty. @param isSearching whether more may come by itself */
export function findHint(
  sessions: Sessions,
  { hits, places, count, unit }: PlacesSnapshot,
  query: Query,
  plan: SearchPlan,
  isSearching: boolean,
): Text | undefined {
  const isEmpty = !isSearching && !hits.length && !count?.listed?.total;
  // A live page never ends by itself, and an empty range is known from the start.
  const emptyRange = hits.length || count?.listed?.total ? undefined : explainEmptyRange(plan);
  if (emptyRange) return emptyRange;
  const hasKeys = places.some(({ address }) => findUnit(sessions, [address]) === "keys");
  const tested = isEmpty && hasKeys ? explainKeyCondition(query.conditions.join(" ")) : undefined;
  const counted = hasKeys && count?.listed ? explainKeyFields(listEmptyFields(count)) : undefined;
  // Whoever stops a count that has only the group null needs the hint, too.
  const absent =
    isSearching && count?.state !== "partial" ? undefined : plan.filter.explainAbsentFields?.(hits.length > 0);
  // The wildcards in a text for keys have a hint of their own: see `findPatternHint`.
  const conditions = { ...pickConditions(query), ...(unit === "keys" && { text: "" }) };
  const wildcards = isEmpty ? explainWildcards(conditions) : undefined;
  const withHits = places.filter((place) => place.hits.length).map(({ address }) => address);
  const entries = withHits.every((address) => findSearchOffer(sessions, address)?.hasEntries?.(address));
  return tested ?? counted ?? absent ?? wildcards ?? buildRangeHint(sessions, withHits, { ...plan, entries });
}

/** The counted fields that have no value in any listed group. */
function listEmptyFields({ by, measure, listed }: NonNullable<PlacesSnapshot["count"]>): readonly string[] {
  const groups = listed?.groups ?? [];
  const isMeasured = groups.some(({ min }) => min !== undefined);
  return [
    ...by.filter((_, at) => groups.every(({ values }) => values[at] === null)),
    ...(measure === undefined || isMeasured ? [] : [measure]),
  ];
}
