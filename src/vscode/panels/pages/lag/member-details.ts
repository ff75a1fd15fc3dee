// The consumers of a group or queue, and the topics that they have left.

import { shown } from "../../../../core/bytes";
import type { GroupSample, MemberSample } from "../../../../core/contract/lag";
import { quoteForShell } from "../../../../core/input/shell-words";
import { clockTime, count, duration, text } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import type { ActiveMember, GroupActivity } from "../../../../features/lag/activity/activity";
import { type MemberNames, nameConsumer, nameMember } from "../../../../features/lag/member-name";
import { isMemberless } from "../../../../features/lag/sample";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { Row } from "../../../../webview/panel/protocol/table";
import type { TableWriter } from "../../frame/table-writer";
import { collapse } from "../monitors/cause";

/** Kafka's tool for each type of group, and its option for a topic. */
const DELETE_COMMANDS: ReadonlyMap<string | undefined, readonly [tool: string, option: string]> = new Map([
  ["share", ["kafka-share-groups", "--topic"]],
  ["streams", ["kafka-streams-groups", "--input-topic"]],
]);

/** Quotes a name for a POSIX shell, if it needs that. */
const quote = (name: string): string => (/^[\w.:@/=-]+$/.test(name) ? name : quoteForShell(name));

/** The command that deletes the offsets in the topics that the group has left. */
export function leftTopics({ id, type, leftTopics: topics }: GroupSample, write: TableWriter): Section[] {
  if (!topics) return [];
  const [tool, option] = DELETE_COMMANDS.get(type) ?? ["kafka-consumer-groups", "--topic"];
  const options = topics.map((topic) => `${option} ${topic}`).join(" ");
  const command = `${tool} --bootstrap-server BROKER --delete-offsets --group ${quote(shown(id))} ${options}`;
  return [collapse(write.code("left", text("To Delete the Offsets of Left Topics"), command))];
}

const areKnown = ({ members, phase }: GroupSample): boolean => members !== undefined || isMemberless(phase);

export function queueConsumerTable(sample: GroupSample, write: TableWriter, names: MemberNames): Section {
  return write.table(
    "members",
    text("Consumers"),
    [
      write.column("client", text("Consumer"), { grow: 2, minWidth: 120, isName: true }),
      write.column("host", text("Host"), { grow: 1, minWidth: 90 }),
      write.column("member", text("Connection"), { grow: 3, minWidth: 120 }),
    ],
    (sample.members ?? []).map(({ id, clientId, host }) => ({
      id,
      cells: { client: nameConsumer({ id, clientId }, names), host: shown(host), member: shown(id) },
    })),
    areKnown(sample) ? undefined : text("The consumers are unknown."),
  );
}

export function memberTable(
  sample: GroupSample,
  write: TableWriter,
  names: MemberNames,
  activity?: GroupActivity,
): Section {
  const active = new Map(activity?.members.map((member) => [member.id, member]));
  return write.table(
    "members",
    text("Members"),
    [
      write.column("client", text("Client"), { grow: 2, minWidth: 120, isName: true }),
      write.column("host", text("Host"), { grow: 1, minWidth: 90 }),
      write.figures("count", inSense("count", text("Partitions")), 86),
      write.column("assigned", text("Assigned"), { grow: 3, minWidth: 120, sortable: false, priority: 1 }),
      { ...write.figures("joined", text("Joined"), 80), priority: 1 },
      write.figures("session", text("Session Timeout"), 120),
      write.column("member", text("Member"), { grow: 3, minWidth: 120 }),
    ],
    (sample.members ?? []).map((member) => memberRow(member, nameMember(member, names), active.get(member.id), write)),
    areKnown(sample) ? undefined : text("The members are unknown."),
  );
}

function memberRow(member: MemberSample, name: string, active: ActiveMember | undefined, write: TableWriter): Row {
  const { joinedAt, sessionMs } = active ?? {};
  const { id, instanceId, host, assigned } = member;
  const number = assigned?.reduce((sum, { partitions }) => sum + partitions.length, 0);
  const ranges = assigned?.map(({ topic, partitions }) => `${topic} ${spans(partitions)}`).join(", ");
  return {
    id,
    cells: {
      client: instanceId === undefined ? name : `${name} (${shown(instanceId)})`,
      host: shown(host),
      count:
        number === undefined
          ? write.muted()
          : write.cell(count(number), { sort: number, tone: number === 0 ? "muted" : undefined }),
      joined: joinedAt === undefined ? write.muted() : write.figure(clockTime(joinedAt), joinedAt),
      session: sessionMs === undefined ? write.muted() : write.figure(duration(sessionMs), sessionMs),
      assigned: ranges ?? write.muted(text("unknown")),
      member: shown(id),
    },
  };
}

/** 0, 1, 2, 5 → "0–2, 5" */
export function spans(numbers: readonly number[]): string {
  const sorted = [...numbers].sort((one, other) => one - other);
  const lines: string[] = [];
  for (let begin = 0; begin < sorted.length;) {
    let end = begin;
    while (sorted[end + 1] === (sorted[end] ?? 0) + 1) end++;
    lines.push(end > begin ? `${sorted[begin]}–${sorted[end]}` : `${sorted[begin]}`);
    begin = end + 1;
  }
  return lines.join(", ");
}
