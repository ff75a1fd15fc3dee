import type { Destination } from "../../core/contract/server";
import { endable } from "../../core/deadline";
import { Failure, type FailureCode } from "../../core/failure";
import { advise, type Text, text } from "../../core/text";
import { formatHostPort } from "../../systems/kit/fields";
import { serverWords } from "../../systems/kit/network-failure";
import type { Route } from "./route";

/** Classifies a network error in the words of ssh, the C library or a SOCKS reply. */
export function classifyNetworkError(reason: string): FailureCode {
  if (/connection ?refused/i.test(reason)) return "refused";
  if (/not known|resolve|name resolution|no address|no such host/i.test(reason)) return "unresolvable";
  return /timed out|TTLExpired/i.test(reason) ? "timeout" : "unreachable";
}

/** The route works, but its far end did not connect to the destination. */
export function farSideFailure(
  route: Route,
  destination: Destination,
  reason: string | undefined,
  fix?: Text,
): Failure {
  const isProhibited = /prohibited|NotAllowed|^403\b/.test(reason ?? "");
  return new Failure({
    code: classifyNetworkError(reason ?? ""),
    what: text("{0} cannot be reached through {1}.", formatHostPort(destination), route.name),
    why: reason ? serverWords(reason) : undefined,
    fix:
      fix ??
      (isProhibited
        ? text("Ask its administrator to allow forwarding to this address.")
        : text("Check that the server is running, and that its host and port are correct as seen from there.")),
  });
}

export const retryAdvice = (): Text =>
  advise(text("To try again, run “Test Connection” or refresh the view."), { outside: "Try again." });

/** A route times out before the call that waits for it, so that the error names the route. */
const SHARE_OF_TIMEOUT = 0.9;

export function withRouteDeadline<T>(
  route: Route,
  timeout: number,
  signal: AbortSignal,
  timedOut: () => Failure,
  call: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  return endable(route.name, signal, call, (stop) => {
    const timer = setTimeout(() => stop(timedOut()), timeout * SHARE_OF_TIMEOUT);
    return () => clearTimeout(timer);
  });
}
