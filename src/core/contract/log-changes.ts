import type { Address } from "../address";
import type { Text } from "../text";
import type { Gap } from "./coverage";

/** The `ChangeSource` of append-only logs. The observer keeps their offsets, and later reads the records after them. */
export interface LogSource {
  readonly kind: "log";
  /**
   * Lists the topics at or below an address with their offsets, and reads no record. The list is empty if nothing
   * exists at the address.
   * @param withOthers True to also fill `otherTopics`.
   */
  listTopics(address: Address, withOthers: boolean, signal: AbortSignal): Promise<TopicList>;
  /**
   * Reads the start of a range, and advances by at least one offset. Rejects if the topic now has another ID.
   * @param planned All ranges that the caller reads, in their order. Calls with the same array may share requests.
   */
  read(range: LogRange, signal: AbortSignal, planned?: readonly LogRange[]): Promise<LogPage>;
}

export interface TopicList {
  readonly topics: readonly LogTopic[];
  /** The cluster's topics that are outside the address. */
  readonly otherTopics: readonly NamedTopic[];
}

export interface NamedTopic {
  readonly name: string;
  /** The topic's address. Appending a partition number and an offset gives the address of a record. */
  readonly address: Address;
}

export interface LogTopic extends NamedTopic {
  /** The topic's ID, if the server has IDs. It changes when the topic is deleted and created again. */
  readonly id?: string;
  /** The offsets of each partition by its number, or a gap that says why they are unknown. */
  readonly partitions: ReadonlyMap<number, LogOffsets | Gap>;
  /** Says why the partitions are unknown. */
  readonly problem?: Text;
}

export interface LogOffsets {
  readonly start: bigint;
  /** The first offset of the oldest open transaction, or `end` if there is none. */
  readonly stable: bigint;
  /** The offset that the next record will get. */
  readonly end: bigint;
}

export interface LogRange {
  readonly topic: string;
  readonly topicId?: string;
  readonly partition: number;
  readonly from: bigint;
  /** The offset at which the range ends, exclusive. */
  readonly to: bigint;
}

export interface LogPage {
  /** The records that were read. Aborted records before the last stable offset are left out. */
  readonly records: readonly LoggedRecord[];
  readonly transactionEnds: readonly TransactionEnd[];
  /** The offset at which the next page begins. */
  readonly next: bigint;
  /** The gaps for offsets that were removed or cannot be read. */
  readonly gaps: readonly Gap[];
}

export interface RecordContent {
  readonly key: Uint8Array | null;
  /** The record's value, or null for a tombstone. */
  readonly value: Uint8Array | null;
  readonly headers: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[];
}

export interface LoggedRecord extends RecordContent {
  readonly offset: bigint;
  /** The record's timestamp, in milliseconds since 1970. */
  readonly timestamp?: number;
  /** The producer's ID, if the record is in a transaction. That lasts until the producer's next `TransactionEnd`. */
  readonly producer?: bigint;
  /** True if the record is at or after the last stable offset, and so is in or behind an open transaction. */
  readonly isHeldBack: boolean;
}

export interface TransactionEnd {
  readonly offset: bigint;
  readonly producer: bigint;
  readonly isCommit: boolean;
}
