// Compares the queries of the Search panel, and turns them into plans.

import { same } from "../../../../../core/collections/same";
import type { SearchPosition } from "../../../../../core/contract/search";
import { Failure } from "../../../../../core/failure";
import { parseMoment } from "../../../../../core/input/moment";
import { halfWidth } from "../../../../../core/input/punctuation";
import { checkQueryLength } from "../../../../../core/input/query-length";
import type { TimeZone } from "../../../../../core/input/time";
import { text } from "../../../../../core/text";
import { parseExpression } from "../../../../../features/search/expression";
import { compileNamePattern } from "../../../../../features/search/name-pattern";
import type { SearchPlan } from "../../../../../features/search/running-search";
import type { Position, Query } from "../../../../../webview/panel/protocol/search";
import { countKey } from "../../../../../webview/shared/count";

/** Without times: “10 minutes ago” is another one each time. */
const conditionsText = ({ from: _, to: __, ...query }: Query): string => JSON.stringify(query);

export const isRepeated = (query: Query, previous: Query): boolean =>
  conditionsText(query) === conditionsText(previous);

/**
 * Whether a query shows another part of the previous one's count: its duplicates, the rows of a group, or all groups
 * again. Repeating the query of the groups counts again.
 */
export function isSameCount(query: Query, previous: Query): boolean {
  const [count, before] = [query.count, previous.count];
  if (!count || !before || countKey(count) !== countKey(before)) return false;
  const counted = (one: Query) => conditionsText({ ...one, order: "oldest", count });
  if (counted(query) !== counted(previous)) return false;
  if (count.group?.id !== before.group?.id || count.onlyDuplicates !== before.onlyDuplicates) return true;
  return count.group !== undefined && same([query.from, query.to], [previous.from, previous.to]);
}

const rangeText = ({ from, to, partitions, order, timeZone }: Query): string =>
  JSON.stringify([from, to, partitions, order, timeZone]);

export const isSameRange = (query: Query, previous: Query): boolean => rangeText(query) === rangeText(previous);

/** Throws a `Failure` for an invalid query. Each condition is checked alone, so that an error names its position in it. */
export function checkQuery(query: Query): void {
  checkQueryLength(query.statement, query.pattern, query.text, query.key);
  for (const condition of query.conditions) parseExpression(condition, query.timeZone);
}

export const pickConditions = ({ text: wanted, matchCase, conditions, key, timeZone }: Query) => ({
  timeZone,
  text: wanted,
  matchCase,
  expression: conditions.map((condition) => `(${condition})`).join(" and "),
  ...(key ? { key } : {}),
});

/** Throws a `Failure` where the list of partitions cannot be read. */
export function buildPlan({
  statement,
  pattern,
  matchCase,
  places,
  from,
  to,
  partitions,
  order,
  live,
  timeZone,
}: Query): Omit<SearchPlan, "filter"> {
  const only = parsePartitions(partitions);
  return {
    order,
    sortsByTime: true,
    live,
    asksFirst: places.length > 0,
    ...(statement && { statement }),
    ...(pattern && { keys: compileNamePattern(pattern, matchCase) }),
    ...(from ? { from: parsePosition(from, timeZone) } : {}),
    ...(to ? { to: parsePosition(to, timeZone) } : {}),
    ...(only ? { partitions: only } : {}),
  };
}

/** Throws a `Failure` for an invalid time or offset: without that bound, the search would show other records. */
export function parsePosition(position: Position, zone: TimeZone): SearchPosition {
  if ("at" in position) {
    const time = parseMoment(position.at, zone, Date.now());
    if (typeof time === "number") return { time };
    throw new Failure({ code: "invalid", what: text("“{0}” {1}.", position.at, time) });
  }
  if (!("offset" in position)) return position;
  const typed = halfWidth(position.offset);
  // Rows show offsets with thousands separators.
  const offset = /^(\d{1,19}|\d{1,3}(,\d{3}){1,6})$/.test(typed) ? BigInt(typed.replaceAll(",", "")) : undefined;
  if (offset !== undefined && offset < 2n ** 63n) return { offset };
  const what = text("“{0}” is not an offset.", position.offset);
  throw new Failure({ code: "invalid", what, fix: text("Example: {0}.", "1042") });
}

const MAX_PARTITIONS = 100_000;

/** `0, 3-5` → 0, 3, 4, 5 */
export function parsePartitions(typed: string): readonly number[] | undefined {
  if (!typed.trim()) return undefined;
  const partitions = new Set<number>();
  for (const part of halfWidth(typed).split(",")) {
    const [, first, last = first] = /^\s*(\d{1,9})\s*(?:[-–]\s*(\d{1,9}))?\s*$/.exec(part) ?? [];
    const [from, to] = [Number(first), Number(last)];
    if (first === undefined || to < from || to - from + partitions.size >= MAX_PARTITIONS) {
      const what = text("“{0}” is not a list of partitions.", typed);
      throw new Failure({ code: "invalid", what, fix: text("Example: {0}.", "0, 3-5") });
    }
    for (let partition = from; partition <= to; partition++) partitions.add(partition);
  }
  return [...partitions];
}
