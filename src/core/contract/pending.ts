// The entries that a consumer of a stream has received, but not acknowledged.
import type { Address } from "../address";

export interface PendingSource {
  /** The oldest first. @param cursor that of the previous page */
  list(group: string, cursor: string | undefined, limit: number, signal: AbortSignal): Promise<PendingPage>;
}

export interface PendingPage {
  /** The first target of the edits `acknowledge`, `claim` and `setPosition`. A selected entry is their second. */
  readonly group: Address;
  readonly entries: readonly PendingRow[];
  /** absent on the last page */
  readonly cursor?: string;
}

export interface PendingRow {
  readonly id: string;
  /** of the entry's document */
  readonly address: Address;
  readonly consumer: Uint8Array;
  /** milliseconds since 1970; absent if the ID is no time */
  readonly addedAt?: number;
  /** milliseconds since the last delivery; -1 for a released entry */
  readonly idle: number;
  readonly deliveries: number;
}

/** Whether a consumer has given the entry back with XNACK. It then stays pending, without a consumer. */
export const isReleased = ({ idle }: PendingRow): boolean => idle < 0;
