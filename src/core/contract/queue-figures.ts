// The figures of a backlog without offsets: a broker's queue, or the group of a Redis stream.

/** The counters of a system without offsets (RabbitMQ). Each is absent if the system does not report it. */
export interface QueueFigures {
  /** the two parts of the lag: messages that wait for a consumer, and those that one holds */
  readonly ready?: number;
  readonly unacknowledged?: number;
  /** true: its consumers are known to keep messages unacknowledged until they are due */
  readonly holdsForLater?: boolean;
  /** messages per second that are written and read */
  readonly in?: number;
  readonly out?: number;
  /** A counter of all messages that were consumed. It shows a slow consumer, whose rate is 0 in most samples. */
  readonly consumed?: number;
  /** milliseconds since 1970 at which the oldest waiting message was written */
  readonly oldestAt?: number;
  /** only for a consumer group of a Redis stream, whose rates come from the history */
  readonly stream?: StreamFigures;
}

export interface StreamFigures {
  /** the two parts of the lag; `undelivered` is absent where it is unknown */
  readonly undelivered?: bigint;
  readonly pending: bigint;
  /** false: `undelivered` is the server's figure, which can be too high after entries were removed */
  readonly isExact: boolean;
  /** entries removed before they were delivered. "some": at least one · "unknown": possibly some · absent: none */
  readonly lost?: bigint | "some" | "unknown";
  readonly lastDelivered: string;
  readonly consumers: number;
  /** entries in the stream, and all that were ever added (Redis 7 and later) */
  readonly length: bigint;
  readonly added?: bigint;
  /** Absent if no entry is pending, or if `isPendingUnread`. */
  readonly oldestPending?: OldestPending;
  /** True: the server did not list the pending entries. */
  readonly isPendingUnread?: boolean;
}

/** The pending entry with the lowest ID. Like a committed offset, it stays the same until its consumer has finished it. */
export interface OldestPending {
  readonly id: string;
  /** The ID of the member that holds it. */
  readonly member: string;
  /** Milliseconds since it was last delivered or claimed. */
  readonly idle: number;
}
