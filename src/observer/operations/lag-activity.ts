import type { ApiGroupLag } from "../../api";
import type { RenderText } from "../../core/text";
import type { GroupLag } from "../../features/lag/snapshot";

const MAX_MEMBERS = 20;

export function apiActivity(group: GroupLag, render: RenderText): Pick<ApiGroupLag, "activity"> {
  const activity = group.activity?.();
  if (!activity) return {};
  const { summary, events, caveat, members, remarks } = activity;
  return {
    activity: {
      summary: render(summary),
      events: events.map(({ kind, at, until, isSampled, text }) => ({
        kind,
        at: Math.round(at),
        ...(until && { until: Math.round(until) }),
        ...(isSampled && { sampled: true }),
        text: render(text),
      })),
      ...(caveat && { caveat: render(caveat) }),
      members: members
        .toSorted((one, other) => Math.sign(one.partitions?.length ?? 0) - Math.sign(other.partitions?.length ?? 0))
        .slice(0, MAX_MEMBERS)
        .map(({ id, name, host, joinedAt, sessionMs, partitions }) => ({
          id,
          name,
          displayName: name,
          host,
          ...(joinedAt && { joinedAt: Math.round(joinedAt) }),
          ...(sessionMs && { sessionTimeoutMs: sessionMs }),
          ...(partitions && { partitions }),
        })),
      remarks: remarks.map(({ id, symptom, text }) => ({ id, symptom, text: render(text) })),
    },
  };
}
