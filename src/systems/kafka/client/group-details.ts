import { Failure, isFailure, orFailure } from "../../../core/failure";
import { imitatesJava, type SubscriptionForm } from "../../../core/frameworks/kafka-clients";
import { text } from "../../../core/text";
import type { Cluster } from "./cluster";
import type { GroupListing } from "./groups";
import { lookUpGroup, noGroup } from "./groups";
import { DESCRIBE } from "./metadata";
import { decode } from "./protocol/decode";
import { ErrorCode, responseFailure } from "./protocol/errors";
import { type ApiName, Fields, MalformedError, parseSchema } from "./protocol/schema";

export interface GroupDetails {
  readonly state: string;
  /** The name of the assignor. It is absent if nobody has joined. */
  readonly assignor?: string;
  /** A counter of the changes to members and subscriptions. Classic groups report none. */
  readonly epoch?: number;
  readonly members: readonly Member[];
  /** The topics that each part of the topology reads. Only a streams group has them. */
  readonly subtopologies?: ReadonlyMap<string, readonly string[]>;
}

export interface Member {
  readonly id: string;
  /** The `group.instance.id` of a static member. */
  readonly instanceId?: string;
  readonly clientId: string;
  /** See `imitatesJava`. */
  readonly imitatesJava?: boolean;
  readonly host: string;
  readonly rack?: string;
  readonly epoch?: number;
  /**
   * The subscribed topics, with a pattern written as `/pattern/`. They are absent if the group's protocol does not
   * report them.
   */
  readonly subscribed?: readonly string[];
  /** The member's partitions. They are absent if the group's protocol does not report them. */
  readonly assigned?: readonly Assigned[];
}

/** The partitions of one topic that a member reads. In a streams group, `name` is that of a subtopology. */
export interface Assigned {
  readonly name: string;
  readonly partitions: readonly number[];
}

/** The description of a group by its coordinator, Kafka's error code, or the failure of the request. */
export type Described =
  | { readonly details: GroupDetails }
  | { readonly error: number; readonly message?: string }
  | { readonly failure: Failure };

/** Asks a coordinator about its groups, with one request for each type of group. */
export async function describeGroups(
  cluster: Cluster,
  coordinator: number,
  groups: readonly Pick<GroupListing, "id" | "type">[],
): Promise<ReadonlyMap<string, Described>> {
  const found = new Map<string, Described>();
  const byType = Map.groupBy(groups, ({ type = "classic" }) => type);
  const asked = [...byType].map(async ([type, list]) => {
    const kind = KINDS.get(type);
    const ids = list.map(({ id }) => id);
    const fields = { groups: ids, groupIds: ids, includeAuthorizedOperations: false };
    const response = kind && (await cluster.askNode(coordinator, kind.api, fields).catch(orFailure(cluster.signal)));
    if (!kind || !response) for (const id of ids) found.set(id, { failure: unknownType(id, type) });
    else if (isFailure(response)) for (const id of ids) found.set(id, { failure: response });
    else for (const group of response.list("groups")) found.set(group.string("groupId"), readDescribed(group, kind));
  });
  await Promise.all(asked);
  return found;
}

/** Whether the user is known to lack a permission on a group. A broker logs a denied request, but not this question. */
export async function isDeniedOnGroup(
  cluster: Cluster,
  { id, coordinator, type = "classic" }: GroupListing,
  operation: number,
): Promise<boolean> {
  const kind = KINDS.get(type);
  const fields = { groups: [id], groupIds: [id], includeAuthorizedOperations: true };
  const [group] = kind ? (await cluster.askNode(coordinator, kind.api, fields)).list("groups") : [];
  const bits = group?.number("authorizedOperations", 0) ?? 0;
  // Without Describe, the broker has not reported the permissions.
  return (bits & DESCRIBE) !== 0 && (bits & operation) === 0;
}

function readDescribed(group: Fields, kind: Kind): Described {
  const error = group.number("errorCode");
  if (error) return { error, message: group.optionalString("errorMessage") };
  // Before version 6, a group that does not exist is reported as dead.
  const gone = group.string("groupState") === "Dead" && !group.list("members").length;
  return gone ? { error: ErrorCode.GROUP_ID_NOT_FOUND } : { details: markImitations(group, kind.read(group)) };
}

function markImitations(group: Fields, details: GroupDetails): GroupDetails {
  const listed = group.list("members");
  const members = details.members.map((member, index) => {
    const fields = listed[index];
    const form = fields?.has("memberMetadata") ? readSubscriptionForm(fields.bytes("memberMetadata")) : undefined;
    return imitatesJava(group.string("groupId"), member, form) ? { ...member, imitatesJava: true } : member;
  });
  return { ...details, members };
}

const unknownType = (id: string, type: string): Failure =>
  new Failure({
    code: "unsupported",
    what: text("The group {0} has type {1}, which is not supported.", id, type),
  });

/** The description of a group by its coordinator; undefined if the group no longer exists. */
export async function describeGroup(cluster: Cluster, group: GroupListing): Promise<GroupDetails | undefined> {
  const found = (await describeGroups(cluster, group.coordinator, [group])).get(group.id);
  if (!found) return undefined;
  if ("details" in found) return found.details;
  if ("failure" in found) throw found.failure;
  if (found.error === ErrorCode.GROUP_ID_NOT_FOUND) return undefined;
  throw responseFailure(found.error, text("The group {0}", group.id), found.message);
}

interface Kind {
  readonly api: ApiName;
  read(group: Fields): GroupDetails;
}

const KINDS: ReadonlyMap<string, Kind> = new Map<string, Kind>([
  ["classic", { api: "DescribeGroups", read: readClassic }],
  ["consumer", { api: "ConsumerGroupDescribe", read: (group) => readModern(group, readPartitions) }],
  ["share", { api: "ShareGroupDescribe", read: (group) => readModern(group, readPartitions) }],
  ["streams", { api: "StreamsGroupDescribe", read: (group) => readModern(group, readTasks) }],
]);

function readClassic(group: Fields): GroupDetails {
  const isConsumer = group.string("protocolType") === "consumer";
  return {
    state: group.string("groupState"),
    assignor: group.string("protocolData") || undefined,
    members: group.list("members").map((member) => ({
      id: member.string("memberId"),
      instanceId: member.optionalString("groupInstanceId"),
      clientId: member.string("clientId"),
      host: parseClientHost(member),
      // In other kinds of groups (Kafka Connect), only their own software can read these bytes.
      ...(isConsumer
        ? {
            subscribed: readSubscription(member.bytes("memberMetadata")),
            assigned: readAssignment(member.bytes("memberAssignment")),
          }
        : {}),
    })),
  };
}

function readModern(group: Fields, assigned: (assignment: Fields) => readonly Assigned[]): GroupDetails {
  const topology = group.has("topology") ? group.inner("topology") : undefined;
  return {
    ...(topology ? { subtopologies: readSubtopologies(topology) } : {}),
    state: group.string("groupState"),
    assignor: group.optionalString("assignorName") || undefined,
    epoch: group.number("groupEpoch"),
    members: group.list("members").map((member) => {
      const assignment = member.inner("assignment");
      const regex = member.optionalString("subscribedTopicRegex");
      const names = member.has("subscribedTopicNames") ? member.strings("subscribedTopicNames") : undefined;
      return {
        id: member.string("memberId"),
        instanceId: member.optionalString("instanceId"),
        clientId: member.string("clientId"),
        host: parseClientHost(member),
        rack: member.optionalString("rackId"),
        epoch: member.number("memberEpoch"),
        subscribed: regex ? [...(names ?? []), `/${regex}/`] : names,
        assigned: assignment ? assigned(assignment) : [],
      };
    }),
  };
}

/** Returns a member's address without the slash that Java puts before it, as in `/10.0.0.1`. */
const parseClientHost = (member: Fields): string => member.string("clientHost").replace(/^\//, "");

const readPartitions = (assignment: Fields): readonly Assigned[] =>
  assignment.list("topicPartitions").map((topic) => ({
    name: topic.string("topicName"),
    partitions: topic.numbers("partitions"),
  }));

const readTasks = (assignment: Fields): readonly Assigned[] =>
  assignment.list("activeTasks").map((task) => ({
    name: task.string("subtopologyId"),
    partitions: task.numbers("partitions"),
  }));

const readSubtopologies = (topology: Fields): ReadonlyMap<string, readonly string[]> =>
  new Map(
    topology.list("subtopologies").map((part) => {
      const repartitioned = part.list("repartitionSourceTopics").map((topic) => topic.string("name"));
      return [part.string("subtopologyId"), [...part.strings("sourceTopics"), ...repartitioned]];
    }),
  );

/** The messages that consumers of the classic protocol exchange through the coordinator, which does not read them. */
const SUBSCRIPTION = parseSchema("{version:int16,topics:[string]}");
const SUBSCRIPTION_FORM = parseSchema("{version:int16,topics:[string],userDataLength:int32}");
const ASSIGNMENT = parseSchema("{version:int16,topics:[{topic:string,partitions:[int32]}]}");

/** The topics that a member subscribes to; undefined if the bytes have another format. */
export function readSubscription(bytes: Uint8Array): readonly string[] | undefined {
  return bytes.length ? attempt(() => read(SUBSCRIPTION, bytes).strings("topics")) : undefined;
}

export function readSubscriptionForm(bytes: Uint8Array): SubscriptionForm | undefined {
  const fields = bytes.length ? attempt(() => read(SUBSCRIPTION_FORM, bytes)) : undefined;
  return fields && { version: fields.number("version"), hasEmptyUserData: fields.number("userDataLength") === 0 };
}

/**
 * Parses the partitions of a member, which has none during a rebalance. Returns undefined if the bytes have another
 * format.
 */
export function readAssignment(bytes: Uint8Array): readonly Assigned[] | undefined {
  if (!bytes.length) return [];
  return attempt(() =>
    read(ASSIGNMENT, bytes)
      .list("topics")
      .map((topic) => ({ name: topic.string("topic"), partitions: topic.numbers("partitions") })),
  );
}

const read = (schema: typeof ASSIGNMENT, bytes: Uint8Array): Fields =>
  new Fields(decode(schema, bytes, { version: 0, flexible: false }));

function attempt<T>(call: () => T): T | undefined {
  try {
    return call();
  } catch (error) {
    if (error instanceof MalformedError) return undefined;
    throw error;
  }
}

/** A group with its members. Rejects if the group does not exist. */
export async function needGroup(
  cluster: Cluster,
  id: string,
): Promise<{ readonly group: GroupListing; readonly details: GroupDetails }> {
  const group = await lookUpGroup(cluster, id);
  const details = group && (await describeGroup(cluster, group));
  if (group && details) return { group, details };
  throw noGroup(id);
}
