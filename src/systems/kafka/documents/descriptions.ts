import { shown } from "../../../core/bytes";
import { Failure, orFailure } from "../../../core/failure";
import { advise, text } from "../../../core/text";
import { fetchBrokers, fetchLogDirectories, fetchRelease } from "../client/brokers";
import type { Cluster } from "../client/cluster";
import { type ConfigEntry, fetchBrokerConfig, fetchTopicConfig } from "../client/configs";
import type { Member } from "../client/group-details";
import { needGroup } from "../client/group-details";
import { needPartition, needTopic, partitionsLed, type Topic } from "../client/metadata";
import { fetchExtents, LATEST, listOffsets } from "../client/offsets";
import { errorName } from "../client/protocol/errors";
import { replicaSizes } from "../client/storage";
import type { Json, JsonObject } from "../records/json";
import { toJsonInteger } from "./records";

/** The description of a topic: partitions with their offsets and sizes, and its configuration. */
export async function topicDocument(cluster: Cluster, name: string): Promise<JsonObject> {
  const topic = await needTopic(cluster, name);
  const [partitions, config] = await Promise.all([
    describePartitions(cluster, topic),
    fetchTopicConfig(cluster, name).then(describeConfig).catch(orReason(cluster)),
  ]);
  return { topic: name, id: topic.id, internal: topic.internal, partitions, config };
}

/** The leader, replicas, offsets and sizes of one partition. */
export async function partitionDocument(cluster: Cluster, name: string, index: number): Promise<JsonObject> {
  const topic = await needTopic(cluster, name);
  const [partition] = await describePartitions(cluster, { ...topic, partitions: [needPartition(topic, index)] });
  return { topic: name, ...partition };
}

async function describePartitions(cluster: Cluster, topic: Topic): Promise<readonly JsonObject[]> {
  const [{ extent }, stable, sizes] = await Promise.all([
    fetchExtents(cluster, [topic]),
    listOffsets(cluster, [topic], LATEST, 1),
    replicaSizes(cluster, topic),
  ]);
  return topic.partitions.map(({ index, leader, leaderEpoch, replicas, inSync, offline }) => {
    const { start, end } = extent(topic.name, index);
    return {
      partition: index,
      leader: leader < 0 ? null : leader,
      leaderEpoch,
      replicas,
      inSync,
      offline,
      start: toJsonInteger(start),
      end: toJsonInteger(end),
      lastStable: toJsonInteger(stable.found.get(topic.name)?.get(index)?.offset),
      bytes: Object.fromEntries(replicas.map((id) => [String(id), toJsonInteger(sizes.get(`${id}/${index}`))])),
    };
  });
}

/** Explicitly set values first, then the defaults. */
export function describeConfig(entries: readonly ConfigEntry[]): JsonObject {
  const isSet = ({ source }: ConfigEntry) => source !== "default";
  const set = entries.filter(isSet).map(({ name, value = null, source }) => [name, { value, source }] as const);
  const others = entries.filter((entry) => !isSet(entry)).map(({ name, value = null }) => [name, value] as const);
  return { set: Object.fromEntries(set), default: Object.fromEntries(others) };
}

/** If the user may not see a part, the reason is shown in its place. */
export const orReason = (cluster: Cluster) => (error: unknown) => ({
  unknown: orFailure(cluster.signal)(error).message,
});

/** A broker with its disks and its configuration. */
export async function brokerDocument(cluster: Cluster, id: number): Promise<JsonObject> {
  const { metadata, brokers, controller } = await fetchBrokers(cluster, "all");
  const broker = brokers.find((candidate) => candidate.id === id);
  if (!broker) {
    throw new Failure({ code: "notFound", what: text("There is no broker {0} in the cluster.", id) });
  }
  const facts = {
    broker: id,
    host: broker.host,
    port: broker.port,
    rack: broker.rack,
    state: broker.fenced ? "down" : "running",
    controller: controller === undefined ? null : controller === id,
    leads: partitionsLed(metadata.topics).get(id) ?? 0,
  };
  if (broker.fenced) return facts;
  const [version, disks, config] = await Promise.all([
    fetchRelease(cluster, id)
      .then((release) => (release ? `${release.version}${release.orNewer ? " or newer" : ""}` : null))
      .catch(orReason(cluster)),
    describeDisks(cluster, id).catch(orReason(cluster)),
    fetchBrokerConfig(cluster, id).then(describeConfig).catch(orReason(cluster)),
  ]);
  return { ...facts, version, disks, config };
}

async function describeDisks(cluster: Cluster, id: number): Promise<Json> {
  const directories = await fetchLogDirectories(cluster, id, []);
  return directories.map(({ path, total, free, error }) => ({
    path,
    totalBytes: total === undefined ? undefined : toJsonInteger(total),
    freeBytes: free === undefined ? undefined : toJsonInteger(free),
    error: error ? errorName(error) : undefined,
  }));
}

/** A group with its members and their partitions. */
export async function groupDocument(cluster: Cluster, id: string): Promise<JsonObject> {
  const { group, details } = await needGroup(cluster, id);
  return {
    group: id,
    state: details.state,
    type: group.type,
    protocol: group.protocolType,
    assignor: details.assignor,
    epoch: details.epoch,
    coordinator: group.coordinator,
    members: details.members.map(describeMember),
  };
}

export async function memberDocument(cluster: Cluster, id: string, memberId: string): Promise<JsonObject> {
  const { details } = await needGroup(cluster, id);
  const member = details.members.find((candidate) => candidate.id === memberId);
  if (member) return { group: id, ...describeMember(member) };
  throw new Failure({
    code: "notFound",
    what: text("{0} is no longer a member of the consumer group {1}.", shown(memberId), shown(id)),
    fix: advise(text("Refresh the group."), { outside: "Try again." }),
  });
}

const describeMember = (member: Member): JsonObject => ({
  member: member.id,
  instance: member.instanceId,
  client: member.clientId,
  host: member.host,
  rack: member.rack,
  epoch: member.epoch,
  subscribed: member.subscribed,
  assigned: member.assigned && Object.fromEntries(member.assigned.map(({ name, partitions }) => [name, partitions])),
});
