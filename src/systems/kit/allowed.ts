import type { AllowedRequests } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";

/** The condition for requests that change something; see `AllowedRequests.when`. */
export const MAY_EDIT = "(only where `access` is `edit`)";

/** The failure that a client throws instead of sending a request that is not on its list. */
export const notAllowed = (system: string, request: string): Failure =>
  new Failure({
    code: "forbidden",
    what: text("{0} was not sent to {1}: only read-only requests are allowed.", request, system),
  });

/** Returns a check that throws a "forbidden" failure if a request's name is on none of the lists. */
export function allowOnly(system: string, ...lists: readonly AllowedRequests[]): (request: string) => void {
  const known = new Set(lists.flatMap(({ names }) => [...names]));
  return (request) => {
    if (!known.has(request)) throw notAllowed(system, request);
  };
}
