// The two decisions that all pollers share: whether to poll again, and when.
import { Failure, type FailureCode, isFailure, isUnanswered } from "./failure";
import { advise, joinSentences, text } from "./text";

/** The longest pause in milliseconds, unless a pace names a shorter one or has a longer interval. */
export const MAX_PAUSE_MS = 300_000;

/** Another attempt would fail in the same way, and would fill the server's log or ask for consent again. */
const LASTING: ReadonlySet<FailureCode> = new Set(["denied", "forbidden", "unsupported", "invalid"]);

/** Whether a server has rejected a login that the next attempt would repeat, which can lock the account. */
export const isRejectedLogin = (error: unknown): boolean =>
  isFailure(error) && error.code === "authentication" && error.login !== "renewable";

/** Whether a poll that has failed with this error must wait for the user. */
export const endsPolling = (error: unknown): boolean =>
  isRejectedLogin(error) || (isFailure(error) && LASTING.has(error.code));

/** Whether a server is away or not ready, so that a later attempt may succeed without any change. */
export const mayEndByItself = (error: unknown): boolean =>
  isFailure(error) && error.code !== "tls" && (isUnanswered(error) || error.code === "unavailable");

const explained = new WeakMap<Failure, Failure>();

/** Adds to a failure that it has ended a poll, and what resumes it. The same failure always gives the same object. */
export function explainStop(failure: Failure): Failure {
  const known = explained.get(failure);
  if (known) return known;
  const stop = isRejectedLogin(failure)
    ? advise(
        text("To avoid locking the account, the login is not tried again until you refresh, connect or change it."),
        { outside: "To avoid locking the account, the login is not tried again before the next call." },
      )
    : advise(text("Updates have stopped until you refresh."), { outside: "Updates have stopped until the next call." });
  const fix = failure.fix ? joinSentences(failure.fix, stop) : stop;
  const result = new Failure({ ...failure, fix, cause: failure.cause });
  explained.set(failure, result).set(result, result);
  return result;
}

/** How often one kind of poller reads. All times are in milliseconds. */
export interface PollPace {
  readonly intervalMs: number;
  /** A pause is at least this many times as long as the poll before it, so a slow server gets fewer requests. */
  readonly restFactor: number;
  /** The longest pause after a slow poll. */
  readonly maxRestMs?: number;
  /** The longest pause after failed polls. */
  readonly maxRetryMs?: number;
}

/**
 * The milliseconds until the next poll: the interval, doubled for each failure, or the rest after a slow poll.
 * @param failures the number of polls in a row that have failed
 */
export function choosePause(pace: PollPace, elapsedMs: number, failures: number): number {
  const { intervalMs, restFactor, maxRestMs = MAX_PAUSE_MS, maxRetryMs = MAX_PAUSE_MS } = pace;
  return Math.max(
    intervalMs,
    Math.min(intervalMs * 2 ** failures, maxRetryMs),
    Math.min(elapsedMs * restFactor, maxRestMs),
  );
}
