// What has happened to a Kafka group, as front ends get it. These are facts: they have no color, and fail no check.
import type { Position } from "../../../core/contract/lag";
import { type Text, text } from "../../../core/text";

/** The most groups whose activity is read at a time. */
export const MAX_FOLLOWED = 10;

export interface GroupActivity {
  /** Such as "nothing is waiting · 2 members, 1 without a partition". */
  readonly summary: Text;
  /** The latest events, oldest first. */
  readonly events: readonly ActivityEvent[];
  /** What the events leave out. */
  readonly caveat?: Text;
  /** True if writes or commits were too many to be listed one by one. */
  readonly isBusy: boolean;
  readonly members: readonly ActiveMember[];
  readonly remarks: readonly Remark[];
}

export interface ActivityEvent {
  /** "traffic" stands for many writes and commits. */
  readonly kind: "write" | "join" | "assignment" | "commit" | "leave" | "traffic";
  readonly at: number;
  readonly until?: number;
  /** True if `at` is the time of the first sample that showed it. */
  readonly isSampled?: boolean;
  readonly text: Text;
  /** The first record of a write. */
  readonly position?: Position;
}

export interface ActiveMember {
  readonly id: string;
  readonly name: string;
  readonly host: string;
  readonly joinedAt?: number;
  readonly sessionMs?: number;
  /** Such as `orders/0`. They are absent while they are unknown. */
  readonly partitions?: readonly string[];
}

export type Symptom = "nothing" | "twice" | "slow";

export const SYMPTOMS: Readonly<Record<Symptom, Text>> = {
  nothing: text("Gets nothing?"),
  twice: text("Gets it twice?"),
  slow: text("Starts slowly?"),
};

/** Ties facts to a symptom that the user may see. It is just as true of a group that works. */
export interface Remark {
  readonly id: string;
  readonly symptom: Symptom;
  readonly text: Text;
  /** True if a reset to the earliest offset would bring the records. */
  readonly offersReset?: boolean;
  /** True if it blames the last member to leave, which the user may have paused or stopped. */
  readonly restsOnLeave?: boolean;
}
