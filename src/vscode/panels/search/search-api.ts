import type { Uri } from "vscode";
import type { ApiHit, ApiPosition, ApiSearch, ApiSearched, SearchOptions } from "../../../api";
import { SCHEME } from "../../../core/address";
import type { SearchedRange, SearchHit, SearchPosition } from "../../../core/contract/search";
import { Failure } from "../../../core/failure";
import { english, render, text } from "../../../core/text";
import { filterOf } from "../../../features/search/filter";
import { apiCoverage } from "../../api-coverage";
import { apiOrigin } from "../../api-origin";
import { addressOfUri, uriOf } from "../../documents/uris";
import type { Services } from "../../services";
import { exportedMatch } from "./hit-export";
import { profilePlaces } from "./profile-places";
import { type PlaceStep, searchPlaces } from "./search-places";
import { searchStep } from "./search-step";

const LIMIT = 100;

/** Searches an address, or one after the other all usual places of a profile. */
export async function search(
  services: Pick<Services, "pool" | "profiles">,
  uri: Uri,
  { limit = LIMIT, cursor, signal = new AbortController().signal, from, to, order, ...query }: SearchOptions,
): Promise<ApiSearch> {
  if (!Number.isSafeInteger(limit) || limit < 1)
    throw new RangeError(`limit must be a whole number from 1, not ${limit}`);
  const isProfile = uri.scheme === SCHEME && uri.path.length < 2;
  const places = isProfile ? profilePlaces(services, uri.authority).usual : [addressOfUri(uri)];
  if (!places.length) throw nothingToSearch(uri);
  const request = { filter: filterOf(query), from: positionOf("from", from), to: positionOf("to", to), order };
  const steps = places.map(
    (address): PlaceStep =>
      (left, after) =>
        searchStep(services.pool, address, { ...request, limit: left, cursor: after }, signal),
  );
  const result = await searchPlaces(steps, limit, cursor);
  return {
    hits: result.hits.map(apiHit),
    searched: result.searched.map(apiSearched),
    ...apiCoverage(result.coverage),
    ...apiOrigin(result.origin),
    ...(result.cursor === undefined ? {} : { cursor: result.cursor }),
  };
}

const nothingToSearch = (uri: Uri): Failure =>
  new Failure({ code: "notFound", what: text("The profile {0} has nothing that can be searched.", uri.authority) });

const apiHit = (hit: SearchHit): ApiHit => ({
  uri: uriOf(hit.address),
  ...(hit.time === undefined ? {} : { time: hit.time }),
  found: exportedMatch(hit),
  ...(hit.outcome && { transaction: hit.outcome === "aborted" ? "aborted" : "open" }),
});

const apiSearched = ({ what, from, to, of, problem }: SearchedRange): ApiSearched => ({
  what,
  from: Number(from),
  to: Number(to),
  ...(of === undefined ? {} : { of: Number(of) }),
  ...(problem ? { problem: render(problem, english()) } : {}),
});

function positionOf(name: string, position: ApiPosition | undefined): SearchPosition | undefined {
  if (position === undefined || (typeof position === "object" && "group" in position)) return position;
  const value = typeof position === "object" ? position.offset : position;
  if (typeof value === "number" && !Number.isSafeInteger(value))
    throw new RangeError(`${name} must be a whole number, not ${value}`);
  return typeof position === "object" ? { offset: BigInt(value) } : { time: Number(value) };
}
