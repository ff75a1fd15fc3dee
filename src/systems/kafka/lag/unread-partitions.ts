// Kafka lists only the partitions in which a group has a commit or a member. Records can also wait in the others, such as
// one that was added after the consumers had started.

import type { GroupSample } from "../../../core/contract/lag";
import { isSingleUseGroup } from "../../../core/frameworks/consumer-groups";
import { compareNames } from "../../kit/paging";
import { buildRow } from "./groups";
import type { Partitions } from "./partitions";

/** @param logs has all partitions of the group's topics */
export function addUnread(group: GroupSample, logs: Partitions): GroupSample {
  if (group.type === "share" || group.problem || isSingleUseGroup(group.id)) return group;
  const unread = [...Map.groupBy(group.partitions, ({ topic }) => topic)].flatMap(([topic, rows]) => {
    const ranges = logs.topic(topic);
    if (rows.length === ranges.size || group.leftTopics?.includes(topic)) return [];
    const listed = new Set(rows.map(({ partition }) => partition));
    return [...ranges]
      .filter(([partition, { start, end, problem }]) => !listed.has(partition) && !problem && start !== end)
      .map(([partition, range]) => ({ ...buildRow(topic, partition, -1n, undefined, range), isUnread: true }));
  });
  if (!unread.length) return group;
  if (group.isSimple) return { ...group, skippedPartitions: unread.length };
  const partitions = [...group.partitions, ...unread].sort(
    (one, other) => compareNames(one.topic, other.topic) || one.partition - other.partition,
  );
  return { ...group, partitions };
}
