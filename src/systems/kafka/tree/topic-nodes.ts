import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { isFailure, orFailure } from "../../../core/failure";
import { count, plural, type Text, text, verbatim } from "../../../core/text";
import { inSense } from "../../../core/wording/in-sense";
import { buildPage, compareNumbers, filtered, sliceNames, slicePage } from "../../kit/paging";
import { addressIn, type CallContext } from "../call-context";
import { fetchTopicConfig } from "../client/configs";
import {
  fetchMetadata,
  hidesReplicas,
  isInternal,
  isLed,
  isUnderReplicated,
  needPartition,
  needTopic,
  type Partition,
  type Topic,
} from "../client/metadata";
import { type Extent, type Extents, fetchExtents, LATEST, listOffsets, maxRecordCount } from "../client/offsets";
import { topicWithObservers, withObservers } from "../client/placement";
import { ErrorCode, responseFailure } from "../client/protocol/errors";
import { CONFIGURATION } from "../target";
import { listNode, shownTopics } from "./list-nodes";
import { schemasNode } from "./schema-nodes";

/** The topics of one page, and the number of all without the filter. */
export function sliceTopics(call: CallContext, topics: readonly Topic[], request: PageRequest) {
  const all = shownTopics(call, topics);
  const wanted = filtered(all, request.filter, (topic) => topic.name);
  return { ...sliceNames(wanted, request, (topic) => topic.name), total: all.length };
}

export async function topicPage(call: CallContext, request: PageRequest): Promise<Page> {
  const again = request.cursor === undefined || request.refresh;
  const { topics } = await call.caches.topics.load(
    "",
    call.cluster.signal,
    async () => call.round?.metadata ?? fetchMetadata(call.cluster, "all"),
    again,
  );
  const piece = sliceTopics(call, topics, request);
  return {
    ...buildPage(await topicNodes(call, piece.items), piece),
    parent: listNode(call, "topics", count(piece.total)),
  };
}

/** Rows of topics. Offsets are only requested for these topics. */
export async function topicNodes(call: CallContext, topics: readonly Topic[]): Promise<readonly Node[]> {
  const { round } = call;
  const probed = topics.flatMap(({ name }) => round?.topics.get(name) ?? []);
  if (round && probed.length === topics.length)
    return probed.map((topic) => topicNode(call, topic, round.extents.extent));
  const [{ extent }, placed] = await Promise.all([
    fetchExtents(call.cluster, topics),
    withObservers(call.cluster, topics),
  ]);
  return placed.map((topic) => topicNode(call, topic, extent));
}

function topicNode(call: CallContext, topic: Topic, extent: Extents["extent"]): Node {
  const { name, partitions } = topic;
  const trouble = topicTrouble(topic);
  const maxRecords = maxRecordCount(partitions.map(({ index }) => extent(name, index)));
  return {
    address: addressIn(call, "topics", name),
    kind: "kafka.topic",
    label: name,
    detail: [...trouble, recordsText(maxRecords)],
    moreDetail: [partitionsText(partitions.length), ...replicationText(topic)],
    icon: isInternal(topic) ? "gear" : "output",
    ...(trouble.length ? { tone: "warning" } : isInternal(topic) ? { tone: "muted" } : {}),
    expandable: partitions.length > 0,
    ...(partitions.length > 0 && { opens: "search" }),
    readable: true,
    role: isInternal(topic) ? text("internal topic") : text("topic"),
  };
}

/** The problems of a topic, the worst first. */
export function topicTrouble(topic: Topic): Text[] {
  const offline = topic.partitions.filter((partition) => !isLed(partition)).length;
  const thin = topic.partitions.filter(isUnderReplicated).length;
  const trouble: Text[] = [];
  if (topic.error && !topic.partitions.length) {
    const { why } = responseFailure(topic.error, verbatim(topic.name));
    if (why) trouble.push(why);
  }
  if (offline) trouble.push(text("offline: {0} of {1}", count(offline), count(topic.partitions.length)));
  if (thin) trouble.push(text("under-replicated: {0} of {1}", count(thin), count(topic.partitions.length)));
  return trouble;
}

export const partitionsText = (partitions: number): Text =>
  partitions === 1 ? text("1 partition") : text("{0} partitions", count(partitions));

/** Offsets give only an upper bound, since compaction and transaction markers leave gaps. */
function recordsText(maxRecords: bigint | undefined): Text {
  if (maxRecords === undefined) return text("messages unknown");
  if (maxRecords === 0n) return text("empty");
  return plural(maxRecords, "≤ 1 record", "≤ {0} records");
}

export const WHY_BOUND = text("Counted from offsets. Compaction and transactions can leave fewer records.");

/** Why the number of records has a “≤”. A tooltip shows the `brief` of a fact that is among its details. */
const explainBound = (maxRecords: bigint | undefined): Pick<Fact, "brief"> => (maxRecords ? { brief: WHY_BOUND } : {});

/** The same for a tooltip, which has a label. */
const formatMaxRecords = (maxRecords: bigint | undefined): Text =>
  maxRecords === undefined ? text("unknown") : text("at most {0}", count(maxRecords));

/** `replication 3`, or `replication 2–3` if partitions differ. */
function replicationText({ partitions }: Topic): Text[] {
  if (!partitions.length || partitions.some(hidesReplicas)) return [];
  const numbers = partitions.map(({ replicas }) => replicas.length);
  const [min, max] = [Math.min(...new Set(numbers)), Math.max(...new Set(numbers))];
  return [text("replication {0}", min === max ? min : `${min}–${max}`)];
}

export async function topicFacts(call: CallContext, name: string): Promise<readonly Fact[]> {
  const topic = await topicWithObservers(call.cluster, await needTopic(call.cluster, name));
  const [{ extent, failures }, config] = await Promise.all([
    fetchExtents(call.cluster, [topic]),
    fetchTopicConfig(call.cluster, name, KEYS).catch(orFailure(call.cluster.signal)),
  ]);
  const maxRecords = maxRecordCount(topic.partitions.map(({ index }) => extent(name, index)));
  return [
    ...topicTrouble(topic).map((value) => ({ label: text("Problem"), value })),
    { label: inSense("count", text("Messages")), value: formatMaxRecords(maxRecords) },
    { label: inSense("count", text("Partitions")), value: count(topic.partitions.length) },
    ...[...failures.values()].map(({ what }) => ({ label: text("Unknown because"), value: what, isMissing: true })),
    {
      label: text("Replicas"),
      value: topic.partitions.some(hidesReplicas)
        ? text("unknown")
        : verbatim(String(topic.partitions[0]?.replicas.length ?? 0)),
    },
    // Some users may not see configurations, but the other facts are shown.
    ...(isFailure(config)
      ? [{ label: text("Configuration"), value: config.what, isMissing: true }]
      : config.map((entry) => ({ label: verbatim(entry.name), value: verbatim(entry.value ?? "") }))),
    { label: text("Topic"), value: verbatim(name), ...explainBound(maxRecords) },
  ];
}

const KEYS = ["cleanup.policy", "retention.ms", "retention.bytes"];

export const configurationNode = (call: CallContext, topic: string): Node => ({
  address: addressIn(call, "topics", topic, CONFIGURATION),
  kind: "kafka.configuration",
  label: "Configuration",
  title: text("Configuration"),
  icon: "settings-gear",
  tone: "muted",
  expandable: false,
  readable: true,
  role: text("configuration"),
});

const AFTER_PARTITIONS = 2 ** 31;

export async function partitionPage(call: CallContext, name: string, request: PageRequest): Promise<Page> {
  const round = call.round?.topics.get(name)?.error === ErrorCode.NONE ? call.round : undefined;
  const topic =
    round?.topics.get(name) ?? (await topicWithObservers(call.cluster, await needTopic(call.cluster, name)));
  const others = [configurationNode(call, name), ...(call.subjects ? [schemasNode(call, name)] : [])];
  // The other rows come last, and count towards the limit.
  const pageKey = (row: Partition | Node) =>
    String("index" in row ? row.index : AFTER_PARTITIONS + others.indexOf(row));
  const piece = slicePage([...topic.partitions, ...others], request, pageKey, compareNumbers);
  const partitions = piece.items.filter((row) => "index" in row);
  const { extent } = round?.extents ?? (await fetchExtents(call.cluster, [{ ...topic, partitions }]));
  const nodes = piece.items.map((row) =>
    "index" in row ? partitionNode(call, name, row, extent(name, row.index)) : row,
  );
  // If all partitions are shown, the number of messages is that of the topic, from the same offsets.
  const whole = partitions.length === topic.partitions.length;
  return {
    ...buildPage(nodes, piece),
    ...(whole ? { parent: topicNode(call, topic, extent) } : {}),
  };
}

export async function findPartition(call: CallContext, topic: Topic, index: number): Promise<Node | undefined> {
  const { partitions } = await topicWithObservers(call.cluster, topic);
  const partition = partitions.find((candidate) => candidate.index === index);
  if (!partition) return undefined;
  const { extent } = await fetchExtents(call.cluster, [{ ...topic, partitions: [partition] }]);
  return partitionNode(call, topic.name, partition, extent(topic.name, index));
}

export function partitionNode(call: CallContext, topic: string, partition: Partition, extent: Extent): Node {
  const trouble = describeTrouble(partition);
  const maxRecords = maxRecordCount([extent]);
  const moreDetail = [
    ...offsetTexts(extent),
    ...(isLed(partition) ? [text("leader {0}", partition.leader)] : []),
    ...(hidesReplicas(partition)
      ? []
      : [text("replicas {0}", partition.replicas.join(", ")), text("in sync {0}", partition.inSync.join(", ") || "–")]),
  ];
  return {
    address: addressIn(call, "topics", topic, String(partition.index)),
    kind: "kafka.partition",
    label: String(partition.index),
    detail: [...(trouble ? [trouble] : []), recordsText(maxRecords)],
    moreDetail,
    icon: "layers",
    opens: "search",
    ...(trouble ? { tone: isLed(partition) ? "warning" : "error" } : {}),
    expandable: true,
    readable: true,
    role: text("partition"),
  };
}

export function describeTrouble(partition: Partition): Text | undefined {
  if (!isLed(partition)) return text("offline");
  return isUnderReplicated(partition) ? text("under-replicated") : undefined;
}

/** Offsets are identifiers, so they have no thousands separators. */
const offsetTexts = ({ start, end }: Extent): Text[] =>
  start === undefined || end === undefined ? [] : [text("start {0}", start), text("end {0}", end)];

export async function partitionFacts(call: CallContext, name: string, index: number): Promise<readonly Fact[]> {
  const topic = await topicWithObservers(call.cluster, await needTopic(call.cluster, name));
  const partition = needPartition(topic, index);
  const only = { name, partitions: [partition] };
  const [{ extent, failures }, stable] = await Promise.all([
    fetchExtents(call.cluster, [only]),
    listOffsets(call.cluster, [only], LATEST, 1),
  ]);
  const { start, end } = extent(name, index);
  const unknown = text("unknown");
  const offset = (value: bigint | undefined): Text => (value === undefined ? unknown : verbatim(value.toString()));
  const trouble = describeTrouble(partition);
  const brokers = (ids: readonly number[]): Text =>
    hidesReplicas(partition) ? unknown : verbatim(ids.join(", ") || "–");
  return [
    ...(trouble ? [{ label: text("Problem"), value: trouble }] : []),
    { label: inSense("count", text("Messages")), value: formatMaxRecords(maxRecordCount([{ start, end }])) },
    { label: text("Leader"), value: isLed(partition) ? verbatim(String(partition.leader)) : text("none") },
    { label: text("In sync"), value: brokers(partition.inSync) },
    { label: text("Partition"), value: verbatim(`${name}/${index}`) },
    { label: text("First offset"), value: offset(start), ...explainBound(maxRecordCount([{ start, end }])) },
    { label: text("End (high watermark)"), value: offset(end) },
    { label: text("Last stable offset"), value: offset(stable.found.get(name)?.get(index)?.offset) },
    { label: text("Replicas"), value: brokers(partition.replicas) },
    ...[...failures.values()].map(({ what }) => ({ label: text("Unknown because"), value: what, isMissing: true })),
  ];
}
