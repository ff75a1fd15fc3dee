const MIN_INTERVAL_MS = 100;
const MAX_INTERVAL_MS = 500;

/** The pause before the next poll. It grows with the wait, because polls take processor time from what they wait for. */
export const pollIntervalMs = (startedAt: number): number =>
  Math.min(MIN_INTERVAL_MS + (Date.now() - startedAt) / 10, MAX_INTERVAL_MS);
