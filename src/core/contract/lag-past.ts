// What a server remembers of its groups and queues. All times are milliseconds since 1970 by this machine's clock.
import type { Text } from "../text";
import type { QueueFigures } from "./queue-figures";

export interface LagPast {
  /** The past of each group, by its ID. A group of which nothing could be read is absent. */
  readonly groups: ReadonlyMap<string, GroupPast>;
  /** One sentence on why less is known than was requested, such as a denied log or a spent budget. */
  readonly why?: Text;
  /** The groups of which the server has more than was read. A past that is denied or deleted does not count. */
  readonly unfinished?: ReadonlyMap<string, PastLimit>;
}

/** What has ended a reading early. After "time", the same request may get further, and after "budget", a smaller one. */
export type PastLimit = "time" | "budget";

export interface GroupPast {
  /**
   * The moments at which the backlog was looked up, ascending and before `until`. The rules need one about every 5 to
   * 10 seconds in the last minute, and at least one a minute in the last ten.
   */
  readonly times: readonly number[];
  /** The past of each partition, in the order of the request. */
  readonly partitions: readonly PartitionPast[];
  /** The past of the group's members. It is absent if the server does not record them. */
  readonly members?: MembersPast;
}

/** A partition with offsets has `commits` and `ends`, and a queue has `backlogs`. Whatever is unknown is absent. */
export interface PartitionPast {
  readonly commits?: CommitLog;
  /**
   * The end offset at each of the `times`. An offset is undefined where records were deleted, or where their timestamps
   * are unreliable.
   */
  readonly ends?: readonly (bigint | undefined)[];
  /** The earliest time by which the record at the committed offset provably existed. It may be before `since`. */
  readonly nextWrittenAt?: number;
  /** The age at which the topic deletes records. */
  readonly retentionMs?: number;
  /** The state of a queue at each of the `times`. */
  readonly backlogs?: readonly (PastBacklog | undefined)[];
}

/**
 * The committed offsets of a partition up to `until`, oldest first. Each offset held from its time to that of the next,
 * which differs from it. Nothing is known before the first entry, which may be older than `since`.
 */
export interface CommitLog {
  readonly times: Float64Array;
  readonly offsets: BigInt64Array;
  /** True if the first entry is the partition's first commit. Otherwise, its offset may have held before its time. */
  readonly isWhole: boolean;
}

export interface PastBacklog {
  readonly lag: bigint;
  readonly queue: QueueFigures;
}

export interface MembersPast {
  /** The changes, oldest first. The first entry is the earliest known state, and no change after it is missing. */
  readonly changes: readonly MemberChange[];
  /** The latest states of the group, oldest first. Unlike `changes`, they include those that only moved partitions. */
  readonly rosters?: readonly Roster[];
  /** The topics that the latest members subscribed to; absent if that is not known for all of them. */
  readonly topics?: readonly string[];
}

/** The members of a group from one moment on. */
export interface Roster {
  readonly at: number;
  /** Of a member that joined before the known past, only the ID may be known. */
  readonly members: ReadonlyMap<string, PastMember | undefined>;
  /** True if the group has had no member before. */
  readonly isFirst?: boolean;
  /** The number of rebalances so far. Only the records of a classic group have it. */
  readonly generation?: number;
}

export type Assignment = readonly { readonly topic: string; readonly partitions: readonly number[] }[];

/** A moment at which members joined or left. A member replaced at once counts as joined, with the same `count`. */
export interface MemberChange {
  readonly at: number;
  /** The number of members from then on. */
  readonly count: number;
  /** The number of members that are new. */
  readonly joined: number;
  /** True for a rebalance whose earlier members are unknown, so all members may be new although `joined` is 0. */
  readonly mayBeStart?: boolean;
  /** The client ID of one of the new members. */
  readonly client?: string;
  /** The new members. In the first entry, these are the members that were already there. */
  readonly added?: readonly PastMember[];
  /** The IDs of the members that have left. */
  readonly removed?: readonly string[];
}

export interface PastMember {
  readonly id: string;
  readonly client: string;
  /** True if its client ID looks like the default of Java's client, but is not. */
  readonly imitatesJava?: boolean;
  readonly host: string;
  /** The `group.instance.id` of a static member. */
  readonly instanceId?: string;
  /** The time limit of the member's handler. It is absent if the client has none, or the server has not recorded it. */
  readonly limit?: HandlerLimit;
  /** It is absent in the newer protocols, where the broker sets it. */
  readonly sessionMs?: number;
  readonly assigned?: Assignment;
  readonly assignor?: string;
}

/** How long a member's handler may take before the member is dropped from its group. */
export interface HandlerLimit {
  readonly ms: number;
  /**
   * What the limit applies to. Except with "poll", a crashed member is dropped at the same moment as a slow one.
   * - "poll": It limits the time between two polls.
   * - "session": It limits the time between two heartbeats, which the handler holds up in KafkaJS and aiokafka.
   * - "both": The two limits are equal.
   */
  readonly kind: "poll" | "session" | "both";
  /** How much longer a static member stays. It does not leave at its limit, but lets its session run out. */
  readonly graceMs?: number;
}
