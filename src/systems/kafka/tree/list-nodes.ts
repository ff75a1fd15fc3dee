import type { Node } from "../../../core/contract/system";
import { count, type Text, text } from "../../../core/text";
import { addressIn, type CallContext } from "../call-context";
import type { Brokers } from "../client/brokers";
import type { Groups } from "../client/groups";
import { isInternal, type Topic } from "../client/metadata";
import { connectorsNode } from "../connect/nodes";
import { CONNECT } from "../connection/connect-service";
import { schemasNode } from "./schema-nodes";

/** The rows directly below a connection. */
export const LISTS = {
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

export function listNode(call: CallContext, is: keyof typeof LISTS, detail?: Text): Node {
  const { label, title, icon, role } = LISTS[is];
  return {
    address: addressIn(call, is),
    kind: `kafka.${is}`,
    label,
    title,
    ...(detail ? { detail: [detail] } : {}),
    icon,
    expandable: true,
    ...(is === "topics" && { opens: "listTable" }),
    ...(is === "groups" && { opens: "lag" }),
    readable: false,
    role,
  };
}

/** The lists of a cluster, with their sizes. */
export const rootNodes = (call: CallContext, known: Brokers, groups: Groups | undefined): readonly Node[] => [
  listNode(call, "topics", count(shownTopics(call, known.metadata.topics).length)),
  groupsNode(call, groups),
  brokersNode(call, known),
  ...(call.subjects ? [schemasNode(call)] : []),
  ...(CONNECT.address(call.connection.values) ? [connectorsNode(call)] : []),
];

/** The topics that are shown; internal ones only if the setting says so. */
export function shownTopics(call: CallContext, topics: readonly Topic[]): readonly Topic[] {
  return call.context.setting("showInternal", false) ? topics : topics.filter((topic) => !isInternal(topic));
}

export function brokersNode(call: CallContext, { metadata, brokers }: Brokers): Node {
  const up = metadata.brokers.length;
  return listNode(
    call,
    "brokers",
    up === brokers.length ? count(up) : text("{0} of {1}", count(up), count(brokers.length)),
  );
}

/** @param list absent: it could not be read */
export function groupsNode(call: CallContext, list: Groups | undefined): Node {
  if (!list || call.cluster.brokers.every((id) => list.failures.has(id)))
    return { ...listNode(call, "groups", text("unknown")), tone: "warning" };
  const known = count(list.groups.length);
  // Brokers that did not respond may have more groups.
  if (list.failures.size) return { ...listNode(call, "groups", text("≥ {0}", known)), tone: "warning" };
  return listNode(call, "groups", known);
}
