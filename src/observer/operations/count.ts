import type { ApiCount } from "../../api";
import type { Address } from "../../core/address";
import { addCoverage, coverageOf, gap } from "../../core/coverage";
import { formatReason, isFailure } from "../../core/failure";
import { text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { Counter } from "../../features/count/counter";
import type { Group } from "../../features/count/groups";
import { explainKeyFields } from "../../features/search/key-field-hints";
import { type CountedPlace, type CountRequest, countPlace } from "../count/count-place";
import { type PartialCount, takeCount } from "../count/paused-counts";
import { listPlaces } from "../search/profile-places";
import type { Query } from "../search/query";
import { checkRangeOfRecord } from "../search/ranges";
import { findLevels } from "../search/scope";
import { type Call, chooseExport, listenForLimit } from "./call";
import { apiCoverage, apiOrigin } from "./completeness";
import type { CountInput } from "./query-input";
import { type ReadSoFar, readPlaces } from "./read-places";
import { runQuery } from "./run-query";

const CUT = gap(text("Only the largest groups are listed. For more, raise {0}.", nameOption("limit")));
const SO_FAR = gap(
  text("The count stopped at its time limit. The cursor continues it, and its next answer replaces these figures."),
);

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
  if (call.mask && call.cursor !== undefined) return takeCount(call.mask, call.cursor)(endsAt, call.signal);
  return input.engine
    ? await (await import("./on-spark")).countOnSpark(call, input)
    : await runQuery<ApiCount>(call, input, { hasRows: true, countMatches: ({ total }) => total }, (query) =>
        countQuery(call, query, input, endsAt),
      );
}

async function countQuery(call: Call, query: Query, input: CountInput, endsAt: number): Promise<PartialCount> {
  const { observer, address, frontEnd, mask, screen, render } = call;
  const { by, measure, minCount, limit, allowTrace } = input;
  const counter = new Counter({ by, measure }, query.conditions);
  counter.groups.onLimit = listenForLimit({ frontEnd, render });
  // Without `by`, there is one group even if nothing matches.
  if (!by.length) counter.groups.add([], 0);
  const places = listPlaces(observer, address, screen);

  const read = (place: Address, request: CountRequest, signal: AbortSignal) =>
    countPlace(observer, place, counter, request, signal, mask).catch((error: unknown): CountedPlace => {
      // A system that has nothing to count does not end the count of a whole profile.
      if (places.length === 1 || !isFailure(error) || error.code !== "unsupported") throw error;
      return { coverage: coverageOf(0, gap(formatReason(error))) };
    });

  async function report({ coverage, origin, hints }: ReadSoFar, signal: AbortSignal): Promise<ApiCount> {
    // A count of 0 may be followed by another attempt, so the only group is not passed on yet.
    const takeGroups = by.length ? frontEnd.takeGroups : undefined;
    const exportGroup = (group: Group) => ({ ...group, values: group.values.map(chooseExport(frontEnd)) });
    const { groups, total, distinct, gaps } = await (takeGroups
      ? counter.groups.stream(minCount, limit, (some) => takeGroups(some.map(exportGroup)), signal)
      : counter.groups.list(minCount, limit, signal));
    const hasKeys = !input.entries && places.some((place) => findLevels(observer, place) === "keys");
    const ofKeys = hasKeys ? explainKeyFields(counter.listUnseen()) : undefined;
    const own = hints.find(Boolean) ?? ofKeys ?? counter.filter.explainAbsentFields?.(false);
    return {
      groups: groups.map(exportGroup),
      total,
      distinct,
      ...apiCoverage(addCoverage(coverage, { read: 0, of: 0, gaps }), render),
      ...(own && { hint: render(own) }),
      ...apiOrigin(origin),
    };
  }

  return readPlaces(call, endsAt, { query, places, allowTrace, paused: SO_FAR, read, report });
}
