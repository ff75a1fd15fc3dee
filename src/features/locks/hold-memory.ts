/** One hold of a lock that expires. The same holder with the same expiry has neither released nor renewed it. */
export interface ExpiringHold {
  /** The lock's database and name, as `trackedKey` joins them. */
  readonly key: string;
  readonly token: string;
  /** When the hold expires, in milliseconds since 1970. */
  readonly end: number;
}

export interface RememberedHold extends ExpiringHold {
  /** Since when the hold is known to be unchanged, in milliseconds since 1970. */
  readonly since: number;
}

/**
 * Keeps the start of holds beyond the life of a monitor. Reading a lock resets its idle time, so a forgotten lock would
 * otherwise look new in the next check, after a reload, in a second window and through a second profile.
 */
export interface HoldMemory {
  /** Since when the hold is known to be unchanged, in milliseconds since 1970. */
  recall(hold: ExpiringHold): number | undefined;
  remember(holds: readonly RememberedHold[]): void;
}
