/** One hold of a lock that expires. The same holder with the same expiry has neither released nor renewed it. */
export interface ExpiringHold {
  /** of the lock's row */
  readonly id: string;
  readonly token: string;
  /** when it expires, in milliseconds since 1970 */
  readonly end: number;
}

/**
 * Keeps the start of holds beyond the life of a monitor. Reading a lock resets its idle time, so a forgotten lock would
 * otherwise look new after a reload and in a second window.
 */
export interface HoldMemory {
  /** Since when the hold is known to be unchanged, in milliseconds since 1970. */
  recall(hold: ExpiringHold): number | undefined;
  remember(holds: readonly (ExpiringHold & { readonly since: number })[]): void;
}
