import { endable, timedOut, withDeadline } from "../../../core/deadline";
import { hasCode } from "../../../core/failure";
import type { Text } from "../../../core/text";

/** One action of the user. All of its requests share one deadline. */
export interface Call {
  readonly signal: AbortSignal;
  /** the deadline, as `performance.now()`; Infinity for transfers, which only fail when they stand still */
  readonly until: number;
  /** the whole timeout in milliseconds, for error messages */
  readonly timeout: number;
  /** only for transfers: they fail after `timeout` milliseconds without a byte */
  readonly motion?: Motion;
}

/** Remembers when the last byte was transferred. */
class Motion {
  private at = performance.now();

  /** `grace`: milliseconds for which no further progress can be seen */
  moved(grace = 0): void {
    this.at = performance.now() + grace;
  }

  /** Stops the clock while the receiver of the bytes is busy, which says nothing about the server. */
  async waitFor(receiver: Promise<void>): Promise<void> {
    this.moved(Number.POSITIVE_INFINITY);
    try {
      await receiver;
    } finally {
      this.moved();
    }
  }

  /** milliseconds since the last progress */
  get still(): number {
    return performance.now() - this.at;
  }
}

export function startCall(timeout: number, signal: AbortSignal): Call {
  return { signal, timeout, until: performance.now() + timeout };
}

/** Starts a call without a deadline, which goes on as long as bytes are transferred. */
export function startTransfer(timeout: number, signal: AbortSignal): Call & { readonly motion: Motion } {
  return { signal, timeout, until: Number.POSITIVE_INFINITY, motion: new Motion() };
}

/** The same call with at most `ms` milliseconds. */
export function withMaxTime(call: Call, ms: number): Call {
  const until = Math.min(call.until, performance.now() + ms);
  return until < call.until ? { ...call, until, timeout: ms } : call;
}

/** Runs one request within the remaining time of the call. */
export async function withinCall<T>(what: Text, call: Call, run: (signal: AbortSignal) => Promise<T>): Promise<T> {
  if (call.motion) return whileMoving(what, call.timeout, call.motion, call.signal, run);
  const left = Math.max(1, call.until - performance.now());
  try {
    return await withDeadline(what, left, call.signal, run);
  } catch (error) {
    if (hasCode(error, "timeout")) throw timedOut(what, call.timeout);
    throw error;
  }
}

/** Like `withDeadline`, but each byte resets the timeout. */
function whileMoving<T>(
  what: Text,
  timeout: number,
  motion: Motion,
  signal: AbortSignal,
  run: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  motion.moved();
  return endable(what, signal, run, (stop) => {
    const timer = setInterval(() => motion.still >= timeout && stop(timedOut(what, timeout)), Math.min(timeout, 250));
    return () => clearInterval(timer);
  });
}
