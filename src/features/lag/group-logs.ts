import { getOrCreate } from "../../core/collections/group-by";
import type { GroupSample, LogIds } from "../../core/contract/lag";
import type { GroupMemory } from "./past/memory";

/** The IDs of the topics in which each group's history was measured. They tell when that history no longer applies. */
export class GroupLogs {
  private readonly byGroup = new Map<string, Map<string, string>>();

  /** Notes the IDs of a sample, and returns whether one of the group's topics was created again. */
  update({ id: group, partitions }: GroupSample, { byTopic, groupsTopic }: LogIds): boolean {
    const known = getOrCreate(this.byGroup, group, () => new Map<string, string>());
    const isReplaced = [...known].some(([topic, id]) => (byTopic.get(topic) ?? id) !== id);
    if (isReplaced) known.clear();
    const note = (topic: string) => {
      const id = known.has(topic) ? undefined : byTopic.get(topic);
      if (id !== undefined) known.set(topic, id);
    };
    note(groupsTopic);
    for (const { topic } of partitions) note(topic);
    return isReplaced;
  }

  remember(group: string): Pick<GroupMemory, "logIds"> {
    const known = this.byGroup.get(group);
    return known?.size ? { logIds: [...known] } : {};
  }

  recall({ id, logIds }: GroupMemory): void {
    if (logIds) this.byGroup.set(id, new Map(logIds));
  }

  forget(group: string): void {
    this.byGroup.delete(group);
  }
}
