// How often waiting and following look at a server.
import { pause } from "../../../core/deadline";
import { hasCode } from "../../../core/failure";
import { choosePause, mayEndByItself } from "../../../core/polling";

/** The pause after a repeated search is this many times as long as the search, which bounds the server's load. */
export const REST_FACTOR = 4;

/** How long a server may hold a request until it has new records. */
export const SERVER_WAIT_MS = 500;

const INTERVAL_MS = 250;
const MAX_RETRY_MS = 5_000;

/** Whether a later look may succeed: the server is restarting, or the place does not exist at the moment. */
export const mayPass = (error: unknown): boolean => mayEndByItself(error) || hasCode(error, "notFound");

export interface Look {
  /** When it began, by `performance.now`. */
  readonly begin: number;
  /** True if it has read everything again, and not only what was new. */
  readonly isRepeated?: boolean;
  /** The number of looks in a row that the server has failed. */
  readonly failures?: number;
}

/** Pauses between two looks, but not beyond `deadline`. The time that a server has held a look counts as a pause. */
export function pauseAfter(
  { begin, isRepeated, failures = 0 }: Look,
  signal: AbortSignal,
  deadline = Number.POSITIVE_INFINITY,
): Promise<void> {
  const now = performance.now();
  const pace = { intervalMs: INTERVAL_MS, restFactor: isRepeated ? REST_FACTOR : 0, maxRetryMs: MAX_RETRY_MS };
  const ms = choosePause(pace, now - begin, failures) - (isRepeated || failures ? 0 : now - begin);
  return pause(Math.max(0, Math.ceil(Math.min(ms, deadline - now))), signal);
}
