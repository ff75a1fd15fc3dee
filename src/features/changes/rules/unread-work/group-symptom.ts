import type { GroupSample, Position } from "../../../../core/contract/lag";
import { toGroupPattern } from "../../../../core/frameworks/consumer-groups";
import type { Finding } from "../../finding";

/** @param unread the first record that the group has not committed in each partition */
export const toGroupSymptom = (
  group: string,
  topic: string,
  unread: readonly Omit<Position, "topic">[],
): Finding["symptom"] => ({ group, topic, unread: unread.map(({ partition, offset }) => `${partition}@${offset}`) });

/** Whether neither the group of a finding nor a successor with a generated name has got past its records. */
export function isStillUnread({ symptom }: Finding, groups: readonly GroupSample[]): boolean | undefined {
  const { group, topic, unread } = symptom ?? {};
  if (typeof group !== "string" || typeof unread !== "object") return undefined;
  const offsets = new Map(
    unread.flatMap((position) => {
      const [, partition, offset] = /^(\d+)@(\d+)$/.exec(position) ?? [];
      return offset ? [[Number(partition), BigInt(offset)] as const] : [];
    }),
  );
  const verdicts = groups
    .filter(({ id }) => toGroupPattern(id) === toGroupPattern(group))
    .map(({ partitions, problem }) => {
      const rows = partitions.filter((row) => row.topic === topic && offsets.has(row.partition));
      if (problem || rows.some((row) => row.problem)) return undefined;
      // A topic that was created again may end before the offset.
      const passed = rows.filter(
        ({ partition, committed = -1n, lag }) => lag === 0n || committed > (offsets.get(partition) ?? 0n),
      );
      return passed.length < offsets.size;
    });
  if (verdicts.includes(false)) return false;
  return verdicts.length && !verdicts.includes(undefined) ? true : undefined;
}
