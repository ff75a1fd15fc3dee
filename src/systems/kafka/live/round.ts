import type { Brokers } from "../client/brokers";
import type { Described } from "../client/group-details";
import type { Groups } from "../client/groups";
import type { ClusterMetadata, Topic } from "../client/metadata";
import type { Extents } from "../client/offsets";

/** What one probe has read, which the polls after it reuse. A part is absent if no shown level needs it. */
export interface Round {
  /** of all topics */
  readonly metadata?: ClusterMetadata;
  /** the topics that are shown, with their observers; `extents` has all their partitions */
  readonly topics: ReadonlyMap<string, Topic>;
  readonly extents: Extents;
  readonly groups?: Groups;
  /** the expanded groups */
  readonly described: ReadonlyMap<string, Described>;
  /** the brokers without the controller, for the root */
  readonly registered?: Brokers;
  readonly brokers?: Brokers;
  /** by topic that may be compacted: `performance.now()` before which records that were read count as outdated */
  readonly compactedAt: ReadonlyMap<string, number>;
}
