import * as v from "valibot";
import type { ApiSearch, ApiSearched } from "../../api";
import type { Address } from "../../core/address";
import type { SearchedRange, SearchHit, SearchPosition } from "../../core/contract/search";
import { Failure } from "../../core/failure";
import { english, render, text } from "../../core/text";
import { MaskedSearch } from "../../features/masking/mask-search";
import { compileFilter } from "../../features/search/filter";
import { isLocalAddress } from "../local-files/addresses";
import { maskAt } from "../masking/mask-at";
import { searchScreened } from "../masking/screen-search";
import type { Observer } from "../observer";
import { profileLocations } from "../search/profile-locations";
import { buildRangeHint } from "../search/ranges";
import { type LocationStep, searchLocations } from "../search/search-locations";
import type { Call } from "./call";
import { apiCoverage, apiOrigin } from "./completeness";
import { flag, string, wholeNumber } from "./input";

const POSITION = "a whole number of milliseconds, { offset } with a whole number, or { group }";
const integer = v.pipe(v.number(), v.safeInteger(POSITION));

/** An offset may be given as digits, since JSON numbers lose those beyond 2^53. */
const position: v.GenericSchema<unknown, SearchPosition> = v.union(
  [
    v.pipe(
      integer,
      v.transform((time) => ({ time })),
    ),
    v.object({ group: v.string() }),
    v.object({
      offset: v.pipe(
        v.union([integer, v.bigint(), v.pipe(v.string(), v.digits(POSITION))]),
        v.transform((offset) => BigInt(offset)),
      ),
    }),
  ],
  POSITION,
);

const FIELD_PATH = "a field path, such as value.status";
const fieldPath = v.pipe(v.string(FIELD_PATH), v.trim(), v.nonEmpty(FIELD_PATH));

const condition = v.union(
  [
    v.object({ field: v.string(), equals: v.union([v.string(), v.number(), v.bigint(), v.boolean(), v.null()]) }),
    v.object({ field: v.string(), contains: v.string() }),
  ],
  "{ field, equals } or { field, contains }",
);

/** The conditions and the range, which `search` and `count` share. */
const QUERY_INPUT = {
  text: v.optional(string),
  matchCase: v.optional(flag),
  where: v.optional(v.array(condition, "a list of conditions")),
  key: v.optional(v.union([v.string(), v.instance(Uint8Array)], "a string or bytes")),
  expression: v.optional(string),
  timeZone: v.optional(string),
  from: v.optional(position),
  to: v.optional(position),
  allowTrace: v.optional(flag),
};

export const COUNT_INPUT = {
  ...QUERY_INPUT,
  by: v.optional(v.array(fieldPath, "a list of field paths"), []),
  measure: v.optional(fieldPath),
  minCount: v.optional(wholeNumber(0), 0),
  limit: v.optional(wholeNumber(0), 1_000),
};

export const SEARCH_INPUT = {
  ...QUERY_INPUT,
  order: v.optional(v.picklist(["newest", "oldest"], '"newest" or "oldest"')),
  limit: v.optional(wholeNumber(1), 100),
  cursor: v.optional(string),
};

type SearchInput = v.InferOutput<v.ObjectSchema<typeof SEARCH_INPUT, undefined>>;

/** Searches an address, or the default locations of a profile one after the other. */
export async function search<Link>(
  { observer, address, signal, frontEnd, mask, screen }: Call<Link>,
  { limit, cursor, from, to, order, allowTrace: traceOption, ...query }: SearchInput,
): Promise<ApiSearch<Link>> {
  // Names and times belong to files, and not to their rows.
  if (!mask && isLocalAddress(address) && query.key === undefined && !from && !to) {
    const { searchRows } = await import("../local-files/search-rows");
    const rows = await searchRows({ observer, address, signal, frontEnd }, query, limit, cursor);
    if (rows) return rows;
  }
  const locations = listLocations(observer, address);
  const request = { filter: compileFilter(query), from, to, order, screen };
  const steps = locations.map((location): LocationStep => {
    const masked = mask && new MaskedSearch((at) => maskAt(observer, mask, at), location, query);
    const filter = masked?.wrap(request.filter) ?? request.filter;
    const allowTrace =
      observer.decideTrace(location, traceOption) || (frontEnd.cursorAllowsTrace ? traceOption : false);
    return async (left, after) => {
      const step = await observer.searchStep(
        location,
        { ...request, filter, allowTrace, limit: left, cursor: after },
        signal,
      );
      frontEnd.onProgress?.(render(step.progress, english()));
      return step;
    };
  });
  const { maxSearchMs } = frontEnd;
  const result = await (screen
    ? searchScreened(screen, address, steps, { limit, cursor, maxSearchMs }, signal)
    : searchLocations(steps, limit, cursor, maxSearchMs));
  // A continued search does not know which fields its earlier calls have seen.
  const absent = cursor === undefined && request.filter.explainAbsentFields?.(result.hits.length > 0);
  const hint = absent || buildRangeHint(observer, locations, request);
  return {
    hits: result.hits.map((hit) => ({
      uri: frontEnd.toLink(hit.address),
      ...(hit.time === undefined ? {} : { time: hit.time }),
      found: exportedMatch(hit),
      ...(hit.outcome && { transaction: hit.outcome === "aborted" ? "aborted" : "open" }),
    })),
    searched: result.searched.map(apiSearched),
    ...apiCoverage(result.coverage),
    ...(hint && { hint: render(hint, english()) }),
    ...apiOrigin(result.origin),
    ...(result.cursor === undefined ? {} : { cursor: result.cursor }),
  };
}

/** Marks a record that consumers may never get, for programs that only read the matching text. */
export const exportedMatch = ({ found, outcome }: SearchHit): string =>
  outcome ? `[${outcome === "aborted" ? "aborted" : "open"} transaction] ${found}` : found;

/** An address itself, or the default locations of a profile. */
export function listLocations(observer: Observer, address: Address): readonly Address[] {
  const locations = address.connection ? [address] : profileLocations(observer, address.profile).usual;
  if (locations.length) return locations;
  const what = text("The profile {0} has nothing that can be searched.", address.profile);
  throw new Failure({ code: "notFound", what });
}

const apiSearched = ({ what, from, to, of, problem }: SearchedRange): ApiSearched => ({
  what,
  from: Number(from),
  to: Number(to),
  ...(of === undefined ? {} : { of: Number(of) }),
  ...(problem ? { problem: render(problem, english()) } : {}),
});
