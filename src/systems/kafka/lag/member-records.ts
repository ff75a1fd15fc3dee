// The records of `__consumer_offsets` that tell who is in a group.

import type { Assignment, HandlerLimit, PastMember } from "../../../core/contract/lag-past";
import { DEFAULT_SESSION_MS, identifyLibrary, imitatesJava } from "../../../core/frameworks/kafka-clients";
import type { Decoded } from "../../../core/values/decoded";
import { readSubscription, readSubscriptionForm } from "../client/group-details";
import { GROUPS_TOPIC } from "../client/metadata";
import type { LogRecord } from "../client/records/record-cursor";
import { decodeInternal } from "../records/internal-topics";

export interface LoggedMember extends PastMember {
  /** The topics that it subscribed to by name. */
  readonly topics: readonly string[];
  /** True: it may read other topics too, through a pattern or a topology. */
  readonly hasOtherTopics: boolean;
}

/** A classic group writes a "roster" of all members after each rebalance. The newer protocols write about one at a time. */
export type MemberRecord = { readonly group: string } & (
  | { readonly is: "roster"; readonly members: readonly LoggedMember[]; readonly generation?: number }
  | { readonly is: "member"; readonly member: LoggedMember }
  | { readonly is: "assignment"; readonly id: string; readonly isFirst: boolean }
  | { readonly is: "left"; readonly id: string }
  | { readonly is: "deleted" }
);

/** The types of keys. Each list has those of consumer, share and streams groups. */
const ROSTER = 2;
const GROUP = [3, 11, 17];
const MEMBER = [5, 10, 19];
const ASSIGNMENT = [8, 14, 22];
export const MEMBER_TYPES: ReadonlySet<number> = new Set([ROSTER, ...GROUP, ...MEMBER, ...ASSIGNMENT]);

/** Returns undefined for a record about something else. Throws a `DecodeError` if its format is unknown. */
export function readMemberRecord(record: Pick<LogRecord, "key" | "value">): MemberRecord | undefined {
  const type = record.key?.[0] === 0 ? record.key[1] : undefined;
  if (type === undefined || !MEMBER_TYPES.has(type)) return undefined;
  const { key, value } = decodeInternal(GROUPS_TOPIC, record, true);
  const group = String(getField(key, "group") ?? getField(key, "groupId"));
  const id = String(getField(key, "memberId"));
  if (MEMBER.includes(type))
    return value === null ? { group, is: "left", id } : { group, is: "member", member: toMember(group, id, value) };
  if (ASSIGNMENT.includes(type)) {
    const isFirst = Number(getField(value, "previousMemberEpoch")) <= 0 && Number(getField(value, "memberEpoch")) >= 0;
    return value === null ? undefined : { group, is: "assignment", id, isFirst };
  }
  if (value === null) return { group, is: "deleted" };
  if (type !== ROSTER) return undefined;
  const members = getList(value, "members").map((member) =>
    toMember(group, String(getField(member, "memberId")), member, getField(value, "protocol")),
  );
  return { group, is: "roster", members, generation: Number(getField(value, "generation")) };
}

export const listMembers = (record: MemberRecord): readonly LoggedMember[] =>
  record.is === "roster" ? record.members : record.is === "member" ? [record.member] : [];

function toMember(group: string, id: string, fields: Decoded, assignor?: Decoded): LoggedMember {
  const subscription = getField(fields, "subscription");
  const bytes = subscription instanceof Uint8Array ? subscription : new Uint8Array();
  const topics = [...(readSubscription(bytes) ?? []), ...getList(fields, "subscribedTopicNames")].map(String);
  const hasOtherTopics = !topics.length || Boolean(getField(fields, "subscribedTopicRegex"));
  const host = String(getField(fields, "clientHost")).replace(/^\//, "");
  const instanceId = findInstanceId(fields);
  const client = String(getField(fields, "clientId"));
  return {
    id,
    ...(instanceId && { instanceId }),
    client,
    ...(imitatesJava(group, { clientId: client, instanceId }, readSubscriptionForm(bytes)) && { imitatesJava: true }),
    host,
    limit: findLimit(fields, assignor),
    topics,
    hasOtherTopics,
    ...(typeof assignor === "string" && {
      assignor,
      sessionMs: Number(getField(fields, "sessionTimeout")),
      assigned: toAssignment(fields),
    }),
  };
}

const toAssignment = (member: Decoded): Assignment =>
  getList(member, "assignment").map((one) => ({
    topic: String(getField(one, "topic")),
    partitions: getList(one, "partitions").map(Number),
  }));

/** Java and librdkafka send their `max.poll.interval.ms` as the rebalance timeout. */
function findLimit(fields: Decoded, assignor: Decoded | undefined): HandlerLimit | undefined {
  const session = Number(getField(fields, "sessionTimeout") ?? DEFAULT_SESSION_MS);
  const client = String(getField(fields, "clientId"));
  const { handlerLimit } = identifyLibrary(client, { assignor });
  if (handlerLimit === "session") return { kind: "session", ms: session };
  const ms = Number(getField(fields, "rebalanceTimeout") ?? getField(fields, "rebalanceTimeoutMs"));
  if (!(ms > 0) || handlerLimit === "none") return undefined;
  return { kind: ms === session ? "both" : "poll", ms, ...(findInstanceId(fields) && { graceMs: session }) };
}

function findInstanceId(fields: Decoded): string | undefined {
  const id = getField(fields, "groupInstanceId") ?? getField(fields, "instanceId");
  return typeof id === "string" ? id : undefined;
}

const getField = (fields: Decoded, name: string): Decoded | undefined =>
  fields instanceof Map ? fields.get(name) : undefined;

function getList(fields: Decoded, name: string): readonly Decoded[] {
  const list = getField(fields, name);
  return Array.isArray(list) ? list : [];
}
