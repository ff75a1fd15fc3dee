import type { ApiCount } from "../../api";
import type { Coverage } from "../../core/contract/coverage";
import type { ReadSource } from "../../core/contract/read-source";
import { addCoverage, coverageOf, gap } from "../../core/coverage";
import { formatReason, isFailure } from "../../core/failure";
import { type Text, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { Counter } from "../../features/count/counter";
import type { Group } from "../../features/count/groups";
import { type CountedPlace, countPlace } from "../count/count-place";
import { listPlaces } from "../search/profile-places";
import type { Query } from "../search/query";
import { checkRangeOfRecord } from "../search/ranges";
import { type Call, chooseExport, listenForLimit, listenToRead } from "./call";
import { apiCoverage, apiOrigin } from "./completeness";
import { decideTrace } from "./decide-trace";
import type { CountInput } from "./query-input";
import { runQuery } from "./run-query";

const CUT = gap(text("Only the largest groups are listed. For more, raise {0}.", nameOption("limit")));

/** Counts the items at an address, or at the default places of a profile, by the values of their fields. */
export async function count(call: Call, input: CountInput): Promise<ApiCount> {
  checkRangeOfRecord(call.observer, call.address, input);
  const { limit } = input;
  const { takeGroups } = call.frontEnd;
  let found = 0;
  const cut = (groups: ApiCount["groups"]) => {
    const room = Math.max(0, limit - found);
    found += groups.length;
    return groups.slice(0, room);
  };
  const pass = async (groups: ApiCount["groups"]) => {
    const listed = cut(groups);
    if (listed.length) await takeGroups?.(listed);
  };
  // One more group shows whether the limit has cut the list, which `distinct` does not with `minCount`.
  const frontEnd = { ...call.frontEnd, takeGroups: takeGroups && pass };
  const whole = await countAnywhere({ ...call, frontEnd }, { ...input, limit: limit && limit + 1 });
  if (takeGroups) await pass(whole.groups);
  const result = { ...whole, groups: takeGroups ? [] : cut(whole.groups) };
  if (found <= limit) return result;
  const { why, coverage } = apiCoverage(coverageOf(0, CUT), call.render);
  const gaps = [...result.coverage.gaps, ...coverage.gaps];
  return {
    ...result,
    complete: false,
    coverage: { ...result.coverage, gaps },
    why: [result.why ?? [], why].flat().join("\n"),
  };
}

async function countAnywhere(call: Call, input: CountInput): Promise<ApiCount> {
  const endsAt = performance.now() + (call.frontEnd.maxSearchMs ?? Number.POSITIVE_INFINITY);
  return input.engine
    ? await (await import("./on-spark")).countOnSpark(call, input)
    : await runQuery<ApiCount>(call, input, { hasRows: true, countMatches: ({ total }) => total }, (query) =>
        countQuery(call, query, input, endsAt),
      );
}

async function countQuery(
  { observer, address, signal, frontEnd, mask, screen, render }: Call,
  query: Query,
  { by, measure, minCount, limit, allowTrace }: CountInput,
  endsAt: number,
): Promise<ApiCount> {
  const counter = new Counter({ by, measure }, query.conditions);
  counter.groups.onLimit = listenForLimit({ frontEnd, render });
  // Without `by`, there is one group even if nothing matches.
  if (!by.length) counter.groups.add([], 0);
  let coverage: Coverage = { read: 0, of: 0, gaps: [] };
  let origin: ReadSource | undefined;
  let hint: Text | undefined;
  const places = listPlaces(observer, address);
  const listeners = listenToRead({ frontEnd, render });
  for (const place of places) {
    const mayTrace = await decideTrace({ observer, frontEnd, signal }, place, allowTrace);
    const counted = await countPlace(
      observer,
      place,
      counter,
      { query, endsAt, allowTrace: mayTrace, ...listeners, screen },
      signal,
      mask,
    ).catch((error: unknown): CountedPlace => {
      // A system that has nothing to count does not end the count of a whole profile.
      if (places.length === 1 || !isFailure(error) || error.code !== "unsupported") throw error;
      return { coverage: coverageOf(0, gap(formatReason(error))) };
    });
    coverage = addCoverage(coverage, screen?.screenCoverage(counted.coverage) ?? counted.coverage);
    origin ??= counted.origin;
    hint ??= counted.hint;
  }
  // A count of 0 may be followed by another attempt, so the only group is not passed on yet.
  const takeGroups = by.length ? frontEnd.takeGroups : undefined;
  const exportGroup = (group: Group) => ({ ...group, values: group.values.map(chooseExport(frontEnd)) });
  const { groups, total, distinct, gaps } = await (takeGroups
    ? counter.groups.stream(minCount, limit, (some) => takeGroups(some.map(exportGroup)), signal)
    : counter.groups.list(minCount, limit, signal));
  hint ??= counter.filter.explainAbsentFields?.(false);
  return {
    groups: groups.map(exportGroup),
    total,
    distinct,
    ...apiCoverage(addCoverage(coverage, { read: 0, of: 0, gaps }), render),
    ...(hint && { hint: render(hint) }),
    ...apiOrigin(origin),
  };
}
