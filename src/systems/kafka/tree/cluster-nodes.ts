import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest, Tone } from "../../../core/contract/system";
import { coverageOf, gap } from "../../../core/coverage";
import { isFailure, orFailure } from "../../../core/failure";
import { count, size, type Text, text, verbatim } from "../../../core/text";
import { inSense } from "../../../core/wording/in-sense";
import { formatHostPort } from "../../kit/fields";
import { buildPage, compareNumbers, filtered, sliceNames, slicePage } from "../../kit/paging";
import { addressIn, type CallContext } from "../call-context";
import {
  type Brokers,
  fetchBrokers,
  fetchLogDirectories,
  fetchRelease,
  type LogDirectory,
  releaseText,
} from "../client/brokers";
import { brokerName, type Cluster } from "../client/cluster";
import { describeGroup, type Member, needGroup } from "../client/group-details";
import { type GroupListing, listGroups, lookUpGroup, throwIfNobodyResponded } from "../client/groups";
import { partitionsLed } from "../client/metadata";
import { brokersNode, groupsNode } from "./list-nodes";
import { partitionsText } from "./topic-nodes";

export async function groupPage(call: CallContext, request: PageRequest): Promise<Page> {
  const again = request.cursor === undefined || request.refresh;
  const list = await call.caches.groups.load(
    "",
    call.cluster.signal,
    async () => call.round?.groups ?? listGroups(call.cluster),
    again,
  );
  if (!list.groups.length) throwIfNobodyResponded(list, call.cluster.brokers);
  const wanted = filtered(list.groups, request.filter, (group) => group.id);
  const piece = sliceNames(wanted, request, (group) => group.id);
  const page = buildPage(
    piece.items.map((group) => groupNode(call, group)),
    piece,
  );
  const gaps = [...list.failures].map(([id, { what }]) =>
    gap(text("The groups of {0} are missing: {1}", brokerName(call.cluster, id), what)),
  );
  return { ...page, parent: groupsNode(call, list), coverage: coverageOf(page.nodes.length, ...gaps) };
}

function groupNode(call: CallContext, group: GroupListing): Node {
  const { id, type, state, protocolType } = group;
  const tone = chooseTone(state);
  const protocols = [
    ...(type ? [verbatim(type)] : []),
    ...(protocolType && protocolType !== "consumer" && protocolType !== type ? [verbatim(protocolType)] : []),
  ];
  return {
    address: addressIn(call, "groups", id),
    kind: "kafka.group",
    label: id === "" ? '""' : shown(id),
    ...(shown(id) === id ? {} : { name: id }),
    // “Empty” would suggest that nothing is waiting.
    detail: state ? [state === "Empty" ? text("no members") : verbatim(state)] : protocols,
    moreDetail: state ? protocols : [],
    icon: "organization",
    ...(tone ? { tone } : {}),
    expandable: state !== "Empty" && state !== "Dead",
    opens: "lag",
    readable: true,
    role: text("consumer group"),
  };
}

function chooseTone(state: string | undefined): Tone | undefined {
  if (state === "Empty" || state === "Dead") return "muted";
  return state && /Rebalanc|Assigning|Reconciling|NotReady/.test(state) ? "warning" : undefined;
}

export async function findGroup(call: CallContext, id: string): Promise<Node | undefined> {
  const group = await lookUpGroup(call.cluster, id);
  return group && groupNode(call, group);
}

export async function memberPage(call: CallContext, id: string, request: PageRequest): Promise<Page> {
  const probed = call.round?.described.get(id);
  const { details } = probed && "details" in probed ? probed : await needGroup(call.cluster, id);
  const piece = sliceNames(details.members, request, (member) => member.id);
  return buildPage(
    piece.items.map((member) => memberNode(call, id, member)),
    piece,
  );
}

export async function findMember(call: CallContext, id: string, memberId: string): Promise<Node | undefined> {
  const group = await lookUpGroup(call.cluster, id);
  const details = group && (await describeGroup(call.cluster, group));
  const member = details?.members.find((candidate) => candidate.id === memberId);
  return member && memberNode(call, id, member);
}

function memberNode(call: CallContext, group: string, member: Member): Node {
  const assigned = member.assigned?.reduce((sum, { partitions }) => sum + partitions.length, 0);
  return {
    address: addressIn(call, "groups", group, member.id),
    kind: "kafka.member",
    label: shown(member.instanceId ?? member.clientId) || shown(member.id),
    name: member.id,
    detail: [...(assigned === undefined ? [] : [partitionsText(assigned)]), verbatim(shown(member.host))],
    moreDetail: [verbatim(shown(member.id))],
    icon: "person",
    ...(assigned === 0 ? { tone: "muted" } : {}),
    expandable: false,
    readable: true,
    role: text("member of a consumer group"),
  };
}

export async function groupFacts(call: CallContext, id: string): Promise<readonly Fact[]> {
  const { group, details } = await needGroup(call.cluster, id);
  return [
    { label: text("Consumer group"), value: verbatim(shown(id)) },
    { label: text("State"), value: verbatim(details.state) },
    ...(group.type ? [{ label: text("Type"), value: verbatim(group.type) }] : []),
    { label: text("Protocol"), value: verbatim(group.protocolType || "–") },
    { label: text("Assignor"), value: verbatim(details.assignor ?? "–") },
    { label: inSense("count", text("Members")), value: count(details.members.length) },
    { label: text("Coordinator"), value: brokerName(call.cluster, group.coordinator) },
  ];
}

export async function memberFacts(call: CallContext, id: string, memberId: string): Promise<readonly Fact[]> {
  const { details } = await needGroup(call.cluster, id);
  const member = details.members.find((candidate) => candidate.id === memberId);
  if (!member) return [{ label: text("State"), value: text("has left the group") }];
  const list = (names: readonly string[] | undefined): Text =>
    names ? verbatim(names.map(shown).join(", ") || "–") : text("unknown");
  return [
    { label: text("Member"), value: verbatim(shown(member.id)) },
    { label: text("Client"), value: verbatim(shown(member.clientId)) },
    { label: text("Host"), value: verbatim(shown(member.host)) },
    { label: text("Subscribed to"), value: list(member.subscribed) },
    {
      label: text("Assigned"),
      value: list(member.assigned?.map(({ name, partitions }) => `${name}/${partitions.join(",")}`)),
    },
  ];
}

export async function brokerPage(call: CallContext, request: PageRequest): Promise<Page> {
  const known = call.round?.brokers ?? (await fetchBrokers(call.cluster, "all"));
  const nodes = brokerNodes(call, known);
  const piece = slicePage(nodes, request, ({ label }) => label, compareNumbers);
  return { ...buildPage(piece.items, piece), parent: brokersNode(call, known) };
}

export async function findBroker(call: CallContext, id: number): Promise<Node | undefined> {
  const known = await fetchBrokers(call.cluster, "all");
  return brokerNodes(call, known).find(({ label }) => label === String(id));
}

export function brokerNodes(call: CallContext, { metadata, brokers, controller }: Brokers): readonly Node[] {
  const led = partitionsLed(metadata.topics);
  return brokers.map((broker) => ({
    address: addressIn(call, "brokers", String(broker.id)),
    kind: "kafka.broker",
    label: String(broker.id),
    detail: [
      ...(broker.fenced ? [text("down")] : []),
      ...(broker.id === controller ? [text("controller")] : []),
      verbatim(formatHostPort(broker)),
    ],
    moreDetail: [
      text("leads {0}", count(led.get(broker.id) ?? 0)),
      ...(broker.rack ? [text("rack {0}", broker.rack)] : []),
    ],
    icon: "server",
    ...(broker.fenced ? { tone: "error" } : {}),
    expandable: false,
    readable: true,
    role: text("broker"),
  }));
}

export async function brokerFacts(cluster: Cluster, id: number): Promise<readonly Fact[]> {
  const known = await fetchBrokers(cluster, "all");
  const broker = known.brokers.find((candidate) => candidate.id === id);
  const label = { label: text("Broker"), value: verbatim(String(id)) };
  if (!broker) return [label, { label: text("State"), value: text("not part of the cluster") }];
  const facts: Fact[] = [
    label,
    { label: text("Address"), value: verbatim(formatHostPort(broker)) },
    { label: text("State"), value: broker.fenced ? text("down") : text("running") },
    ...(known.controller === id ? [{ label: text("Role"), value: text("controller") }] : []),
    { label: text("Leads partitions"), value: count(partitionsLed(known.metadata.topics).get(id) ?? 0) },
    ...(broker.rack ? [{ label: text("Rack"), value: verbatim(broker.rack) }] : []),
  ];
  if (broker.fenced) return facts;
  const [release, disks] = await Promise.all([
    fetchRelease(cluster, id).catch(orFailure(cluster.signal)),
    fetchLogDirectories(cluster, id, []).catch(orFailure(cluster.signal)),
  ]);
  if (isFailure(release)) facts.push({ label: text("Version"), value: release.what, isMissing: true });
  else if (release) facts.push({ label: text("Version"), value: releaseText(release) });
  return [
    ...facts,
    ...(isFailure(disks) ? [{ label: text("Disks"), value: disks.what, isMissing: true }] : disks.flatMap(diskFact)),
  ];
}

const diskFact = ({ path, total, free }: LogDirectory): readonly Fact[] =>
  total === undefined || free === undefined
    ? []
    : [{ label: verbatim(path), value: text("{0} of {1} free", size(free), size(total)) }];

export async function clusterFacts(cluster: Cluster): Promise<readonly Fact[]> {
  const { metadata, brokers, controller } = await fetchBrokers(cluster, []);
  const [first] = metadata.brokers;
  const release = first && (await fetchRelease(cluster, first.id).catch(() => undefined));
  const down = brokers.filter(({ fenced }) => fenced).length;
  return [
    { label: text("Version"), isVersion: true, value: release ? releaseText(release) : text("unknown") },
    { label: text("Cluster"), value: verbatim(metadata.clusterId ?? "–") },
    { label: text("Brokers"), value: count(metadata.brokers.length) },
    ...(down ? [{ label: text("Brokers that are down"), value: count(down) }] : []),
    { label: text("Controller"), value: controller === undefined ? text("unknown") : verbatim(String(controller)) },
  ];
}
