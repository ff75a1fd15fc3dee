import type { SessionContext } from "../../core/contract/system";
import { withDeadline } from "../../core/deadline";
import { type Failure, orFailure } from "../../core/failure";
import { joinSentences, type Text } from "../../core/text";

/** A sample as a whole has one timeout, in which a source can run this many probes one after the other and still return. */
const PROBES_PER_TIMEOUT = 3;

/**
 * Asks one node or reads one optional part of a health sample. A failure is returned, since it is part of the result.
 * @param what names the node: `text("Redis at {0}", "10.0.0.2:6379")`
 */
export function probe<T>(
  what: Text,
  { timeout }: Pick<SessionContext, "timeout">,
  signal: AbortSignal,
  call: (signal: AbortSignal) => Promise<T>,
): Promise<T | Failure> {
  return withDeadline(what, timeout() / (PROBES_PER_TIMEOUT + 1), signal, call).catch(orFailure(signal));
}

/** A failure as the `why` of a node or of a missing part. */
export const reasonOf = ({ what, why }: Failure): Text => (why ? joinSentences(what, why) : what);

export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;
