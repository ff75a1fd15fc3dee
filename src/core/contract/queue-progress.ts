// Samples of systems without offsets. The difference between two of them is what the consumers did in a run.
import type { Address } from "../address";
import type { Gap } from "./coverage";

export interface StreamsSample {
  /** Milliseconds since 1970, before the first request. */
  readonly takenAt: number;
  readonly streams: readonly StreamProgress[];
  readonly gaps: readonly Gap[];
}

export interface StreamClient {
  /** Milliseconds since it connected, rounded down to seconds. */
  readonly age: number;
  /** true: its last command was a read for some group. */
  readonly isReader: boolean;
  readonly isBlocked: boolean;
}

/** Entry IDs are numbers in the order of the stream. */
export interface StreamProgress {
  readonly address: Address;
  readonly name: string;
  readonly length: bigint;
  /** All entries that were ever added; absent before Redis 7. */
  readonly added?: bigint;
  readonly first?: bigint;
  readonly groups: readonly StreamGroup[];
  /** The connections of other programs to its database; absent if they are unknown. */
  readonly clients?: readonly StreamClient[];
}

export interface StreamGroup {
  readonly name: string;
  /** All that ever read, also those that have disconnected. */
  readonly consumers: number;
  readonly lastDelivered: bigint;
  /** true: its position was set by a command, and it has read nothing since. */
  readonly isPlaced: boolean;
  /** Absent if unknown. */
  readonly undelivered?: bigint;
  /** false: `undelivered` may be too high. */
  readonly isExact: boolean;
  readonly pending: bigint;
  /** The first of the pending entries. */
  readonly entries: readonly PendingEntry[];
}

export interface PendingEntry {
  readonly id: bigint;
  /** The ID as the server writes it. */
  readonly label: string;
  /** Milliseconds since its last delivery. */
  readonly idle: number;
  readonly deliveries: number;
}

export interface TrafficSample {
  /** Empty if the server keeps no statistics. */
  readonly hosts: readonly HostTraffic[];
  readonly gaps: readonly Gap[];
}

/** A virtual host. All its counters only grow, until a restart. */
export interface HostTraffic {
  readonly address: Address;
  readonly name: string;
  /** Messages that were dropped or returned; absent if only a part of the virtual host was asked for. */
  readonly unroutable?: number;
  readonly queues: readonly QueueTraffic[];
  readonly exchanges: readonly ExchangeTraffic[];
}

export interface QueueTraffic {
  readonly address: Address;
  readonly name: string;
  readonly ready: number;
  readonly unacknowledged: number;
  /** Absent if unknown. */
  readonly consumers?: number;
  /** true: it passes on expired and rejected messages, as a delay queue does. */
  readonly hasDeadLetterExchange: boolean;
  readonly counters: QueueCounters;
}

export interface QueueCounters {
  /** Without dead letters from other queues. */
  readonly published: number;
  /** Deliveries that need an acknowledgement, including repeated ones. */
  readonly delivered: number;
  readonly redelivered: number;
  readonly acknowledged: number;
  /** Deliveries that need none. */
  readonly taken: number;
}

export interface ExchangeTraffic {
  /** Empty for the default exchange. */
  readonly name: string;
  readonly type: string;
  readonly received: number;
  /** Counts a message once for each queue. That of the default exchange may include queues that do not exist. */
  readonly routed: number;
  /** Absent if unknown. */
  readonly hasBindings?: boolean;
}
