import { pause } from "../../../../core/deadline";
import { Failure, type FailureCode, isFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { CallContext, RunCall } from "../../call-context";
import { DelayFailure } from "../../client/delays";

/** By default, a cluster replaces a dead leader after 9 seconds, or after 18 with ZooKeeper. */
const MIN_WAIT_MS = 30_000;
const WAIT_IN_TIMEOUTS = 3;
const PAUSE_MS = 500;
const LEADER_GONE: readonly FailureCode[] = [
  "closed",
  "refused",
  "unreachable",
  "unresolvable",
  "timeout",
  "unavailable",
];

/** Repeats a read from a partition whose leader has responded before, until that broker is back or has a successor. */
export async function awaitLeader<T>(
  run: RunCall,
  signal: AbortSignal,
  read: (call: CallContext) => Promise<T>,
): Promise<T> {
  let [timeout, failedAt] = [0, Number.POSITIVE_INFINITY];
  for (;;) {
    try {
      return await run(signal, (call) => {
        ({ timeout } = call.cluster);
        return read(call);
      });
    } catch (error) {
      if (signal.aborted || !isFailure(error) || error instanceof DelayFailure || !LEADER_GONE.includes(error.code))
        throw error;
      failedAt = Math.min(failedAt, performance.now());
      if (performance.now() - failedAt > Math.max(MIN_WAIT_MS, WAIT_IN_TIMEOUTS * timeout)) {
        // The address has worked, so the usual advice to correct or map it would mislead.
        const fix = text("The partition was readable when the export began. Check its brokers, and export again.");
        throw new Failure({ code: error.code, what: error.what, why: error.why, fix, cause: error });
      }
    }
    // The next call reports a cancellation.
    await pause(PAUSE_MS, signal).catch(() => {});
  }
}
