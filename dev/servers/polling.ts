const MIN_INTERVAL_MS = 100;
const MAX_INTERVAL_MS = 500;

/** The pause before the next poll. It grows with the wait, because polls take processor time from what they wait for. */
export const pollIntervalMs = (startedAt: number): number =>
  Math.min(MIN_INTERVAL_MS + (Date.now() - startedAt) / 10, MAX_INTERVAL_MS);

/** Blocks the thread until `isDone` is true, for callers that cannot await. Returns false if the time is over first. */
export function pollSync(isDone: () => boolean, timeoutMs: number, intervalMs: number): boolean {
  const deadline = Date.now() + timeoutMs;
  const unchanging = new Int32Array(new SharedArrayBuffer(4));
  while (!isDone()) {
    if (Date.now() >= deadline) return false;
    Atomics.wait(unchanging, 0, 0, intervalMs);
  }
  return true;
}
