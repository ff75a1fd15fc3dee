import type { SessionContext } from "../../core/contract/system";
import { withDeadline } from "../../core/deadline";
import { type Failure, isFailure, orFailure } from "../../core/failure";
import { count, type Text, text, verbatim } from "../../core/text";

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

export const majoritySize = (voters: number): number => Math.floor(voters / 2) + 1;

/** A part of a reading, if it was read. */
export const known = <T>(part: T | Failure | undefined): T | undefined => (isFailure(part) ? undefined : part);

/** The first `max` items, and one that stands for all others. @param rest gets the first of the others, and their number */
export function withRest<T>(items: readonly T[], max: number, rest: (next: T, left: number) => T): readonly T[] {
  const next = items[max];
  return next === undefined ? items : [...items.slice(0, max), rest(next, items.length - max)];
}

const MAX_NAMES = 3;

/** "a, b, c (and 4 more)" */
export function namesText(names: readonly string[]): Text {
  const first = verbatim(names.slice(0, MAX_NAMES).join(", "));
  return names.length > MAX_NAMES ? text("{0} (and {1} more)", first, count(names.length - MAX_NAMES)) : first;
}
