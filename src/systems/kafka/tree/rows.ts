import type { Fact, Node, Page, PageRequest, Suggestion } from "../../../core/contract/system";
import { hasCode, isFailure, orFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { fixedPage, pageOf } from "../../kit/paging";
import { listGroups } from "../client/groups";
import { fetchMetadata, findTopic } from "../client/metadata";
import {
  brokerFacts,
  brokerPage,
  clusterFacts,
  findBroker,
  findGroup,
  findMember,
  groupFacts,
  groupPage,
  memberFacts,
  memberPage,
} from "./cluster-nodes";
import { entryNode, findEntry, meaningsOf, recordFacts, recordPage } from "./record-nodes";
import { findSchemaNode, schemaFacts, schemaPage, schemasNode } from "./schema-nodes";
import { isSchemaTarget, type KafkaTarget } from "./target";
import {
  configurationNode,
  findPartition,
  partitionFacts,
  partitionPage,
  shownTopics,
  topicFacts,
  topicNodes,
  topicPage,
} from "./topic-nodes";
import { addressIn, type View } from "./view";

export async function childrenOf(view: View, target: KafkaTarget, request: PageRequest): Promise<Page> {
  if (isSchemaTarget(target)) return schemaPage(view, target, request);
  switch (target.is) {
    case "root":
      return fixedPage(await rootNodes(view), request);
    case "topics":
      return topicPage(view, request);
    case "topic":
      return partitionPage(view, target.topic, request);
    case "partition":
      return recordPage(view, target, request);
    case "groups":
      return groupPage(view, request);
    case "group":
      return memberPage(view, target.group, request);
    case "brokers":
      return brokerPage(view, request);
    default:
      return pageOf([]);
  }
}

export async function findNode(view: View, target: KafkaTarget | undefined): Promise<Node | undefined> {
  if (target && isSchemaTarget(target)) return findSchemaNode(view, target);
  switch (target?.is) {
    case undefined:
    case "root":
      return undefined;
    case "topics":
    case "groups":
    case "brokers":
      return listNode(view, target.is);
    case "topic":
    case "configuration":
    case "partition":
      return findInTopic(view, target);
    case "record":
      return findRecord(view, target);
    case "group":
      return findGroup(view, target.group);
    case "member":
      return findMember(view, target.group, target.member);
    case "broker":
      return findBroker(view, target.id);
  }
}

async function findRecord(view: View, target: KafkaTarget & { is: "record" }): Promise<Node | undefined> {
  try {
    const entry = await findEntry(view, target, target.offset);
    if (!entry) return undefined;
    const { meanings } = await meaningsOf(view, target, [entry]);
    return entryNode(view, target, entry, meanings.get(entry));
  } catch (error) {
    // There is no such topic or partition.
    if (hasCode(error, "notFound")) return undefined;
    throw error;
  }
}

async function findInTopic(
  view: View,
  target: KafkaTarget & { is: "topic" | "configuration" | "partition" },
): Promise<Node | undefined> {
  const topic = await findTopic(view.cluster, target.topic);
  if (!topic) return undefined;
  if (target.is === "configuration") return configurationNode(view, topic.name);
  if (target.is === "topic") return (await topicNodes(view, [topic]))[0];
  return findPartition(view, topic, target.partition);
}

export async function factsOf(view: View, target: KafkaTarget): Promise<readonly Fact[]> {
  if (isSchemaTarget(target)) return schemaFacts(view, target);
  switch (target.is) {
    case "root":
      return clusterFacts(view.cluster);
    case "topic":
    case "configuration":
      return topicFacts(view, target.topic);
    case "partition":
      return partitionFacts(view, target.topic, target.partition);
    case "record":
      return recordFacts(view, target, target.offset);
    case "group":
      return groupFacts(view, target.group);
    case "member":
      return memberFacts(view, target.group, target.member);
    case "broker":
      return brokerFacts(view.cluster, target.id);
    default:
      return [{ label: text("Kafka"), value: LISTS[target.is].about }];
  }
}

const SUGGESTIONS = 20;

export async function suggestions(view: View, way: string, typed: string): Promise<readonly Suggestion[]> {
  const is = way === "goToGroup" ? "groups" : "topics";
  const request = { limit: SUGGESTIONS, filter: typed.replace(/[/@].*$/, "") };
  const { nodes } = await childrenOf(view, { is }, request);
  return nodes.map(({ name, label, address }) => ({ label: name ?? label, address }));
}

const LISTS = {
  topics: {
    label: "Topics",
    title: text("Topics"),
    icon: "output",
    role: text("list of topics"),
    about: text("the topics in the cluster; internal topics are shown if enabled in the settings"),
  },
  groups: {
    label: "Consumer Groups",
    title: text("Consumer Groups"),
    icon: "organization",
    role: text("list of consumer groups"),
    about: text("the consumer groups in the cluster; browsing never joins one"),
  },
  brokers: {
    label: "Brokers",
    title: text("Brokers"),
    icon: "server-environment",
    role: text("list of brokers"),
    about: text("the servers of the cluster"),
  },
} as const;

/** The lists of a cluster, with their sizes. */
async function rootNodes(view: View): Promise<readonly Node[]> {
  const { topics, brokers } = await fetchMetadata(view.cluster, "all");
  const groups = await listGroups(view.cluster).catch(orFailure(view.cluster.signal));
  const isUnknown = isFailure(groups) || groups.failures.size === view.cluster.brokers.length;
  const known = isUnknown ? text("unknown") : count(groups.groups.length);
  // Brokers that did not answer may have more groups.
  const isPartial = isUnknown || groups.failures.size > 0;
  return [
    listNode(view, "topics", count(shownTopics(view, topics).length)),
    {
      ...listNode(view, "groups", isPartial && !isUnknown ? text("≥ {0}", known) : known),
      ...(isPartial ? { tone: "warning" } : {}),
    },
    listNode(view, "brokers", count(brokers.length)),
    ...(view.subjects ? [schemasNode(view)] : []),
  ];
}

function listNode(view: View, is: keyof typeof LISTS, detail?: Text): Node {
  const { label, title, icon, role } = LISTS[is];
  return {
    address: addressIn(view, is),
    kind: `kafka.${is}`,
    label,
    title,
    ...(detail ? { detail: [detail] } : {}),
    icon,
    expandable: true,
    readable: false,
    role,
  };
}
