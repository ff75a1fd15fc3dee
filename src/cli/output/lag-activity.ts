import type { ApiGroupActivity, ApiLag } from "../../api";
import { shown } from "../../core/bytes";
import { duration, inEnglish } from "../../core/text";
import { SYMPTOMS } from "../../features/lag/activity/activity";
import { formatParagraph } from "./table";
import type { Channel } from "./terminal";
import { formatClock, formatFigure } from "./values";

const MAX_NAMED_PARTITIONS = 4;

/** The events, members and remarks of each named group, after an empty line. */
export const formatActivities = ({ groups, takenAt }: ApiLag, out: Channel): readonly string[] =>
  groups.flatMap(({ group, activity, containers }) => {
    if (!activity) return [];
    const events = [...activity.events, ...(containers?.events ?? [])].sort((one, other) => one.at - other.at);
    return formatActivity(group, { ...activity, events }, takenAt, out);
  });

type Event = Omit<ApiGroupActivity["events"][number], "kind">;

function formatActivity(
  group: string,
  { summary, events, caveat, members, remarks }: Omit<ApiGroupActivity, "events"> & { events: readonly Event[] },
  now: number,
  out: Channel,
): readonly string[] {
  const formatEvent = ({ at, until, sampled, text }: Event) =>
    `${formatClock(at, now)}${sampled ? "~" : " "} ${text}${until ? `, until ${formatClock(until, now)}` : ""}`;
  return [
    "",
    `${out.paint("bold", shown(group))} · ${summary}`,
    ...(caveat ? formatParagraph(caveat, 2, out, "dim") : []),
    ...events.map((event) => `  ${shown(formatEvent(event))}`),
    ...members.flatMap((member) => formatParagraph(formatMember(member, now), 2, out, "dim")),
    ...remarks.flatMap(({ symptom, text }) => [
      "",
      ...formatParagraph(`${inEnglish(SYMPTOMS[symptom])} ${text}`, 2, out),
    ]),
  ];
}

function formatMember(
  { name, host, joinedAt, sessionTimeoutMs, partitions }: ApiGroupActivity["members"][number],
  now: number,
): string {
  const facts = [
    `${name} at ${host}`,
    partitions && `has ${formatPartitions(partitions)}`,
    joinedAt && `joined ${formatFigure(duration(Math.max(0, now - joinedAt)))} ago`,
    sessionTimeoutMs && `session timeout ${formatFigure(duration(sessionTimeoutMs))}`,
  ];
  return facts.filter(Boolean).join(" · ");
}

const formatPartitions = (names: readonly string[]): string =>
  names.length > MAX_NAMED_PARTITIONS ? `${names.length} partitions` : names.join(", ") || "no partition";
