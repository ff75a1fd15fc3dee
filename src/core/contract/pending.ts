// The entries that a consumer of a stream has received, but not acknowledged.
import { type Address, segmentBytes } from "../address";
import type { Decoded } from "../values/decoded";

/**
 * The values that select pending entries: all, or those of the consumer whose ID follows. The edits `acknowledge` and
 * `claim` take one as their answer `entries`. Their first target is the group, and further targets narrow that to entries.
 */
export const [ALL_PENDING, OF_CONSUMER] = ["all", "consumer:"];

/** The name of the consumer that such a value selects; undefined for all. */
export const parseConsumer = (selection: string): Buffer | undefined =>
  selection.startsWith(OF_CONSUMER) ? Buffer.from(segmentBytes(selection.slice(OF_CONSUMER.length))) : undefined;

export interface PendingSource {
  /** The oldest entries. One command lists them, so a claim or an acknowledgment shifts nothing. */
  list(request: PendingRequest, signal: AbortSignal): Promise<PendingPage>;
}

export interface PendingRequest {
  /** The ID of a group. */
  readonly group: string;
  readonly consumer?: Buffer;
  readonly limit: number;
  /** No further fields are read once they have this size. */
  readonly maxBytes: number;
}

export interface PendingPage {
  readonly entries: readonly PendingRow[];
  readonly hasMore: boolean;
  /** The size of the fields. */
  readonly bytes: number;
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
  /** Absent if they were not read, or are gone. */
  readonly fields?: Decoded;
  /** True: the entry was trimmed or deleted from the stream. */
  readonly isDeleted?: boolean;
}

/** Whether a consumer has given the entry back with XNACK. It then stays pending, without a consumer. */
export const isReleased = ({ idle }: PendingRow): boolean => idle < 0;
