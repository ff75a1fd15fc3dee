import type { Address } from "../../../../core/address";
import type { MissingHealth, NodeSample, QuorumSample, Requirement } from "../../../../core/contract/health";
import { isUnanswered } from "../../../../core/failure";
import { text, verbatim } from "../../../../core/text";
import { formatHostPort } from "../../../kit/fields";
import { known } from "../../../kit/health";
import { isResponse, type Reading } from "../reading";
import { minReplicasRequirement } from "../replicas";
import type { SampleParts } from "../sample-parts";
import { serverFindings, serverMissing } from "../server-findings";
import { nodeName, type Subject } from "../subject";
import { unreachableAddress } from "../unreachable-address";
import { sentinelFindings } from "./findings";
import { buildGroup, type Group } from "./group";
import { bestResponse, type SentinelReading, type SentinelResponse } from "./responses";

const PROTOCOL = "Redis Sentinel";

export function sentinelParts(read: SentinelReading, top: Address): SampleParts[] {
  const { name, responses, address, reading } = read;
  const id = formatHostPort(address);
  const subject: Subject = { id, name: verbatim("Redis"), duty: "writes", top };
  const own = { findings: serverFindings(subject, reading), missing: serverMissing(subject, reading) };
  const best = bestResponse(responses);
  if (!best?.view) return [own, withoutView(read)];
  const group = buildGroup(read, best.id, best.view);
  const { master, replicas, sentinels } = group;
  return [
    ...(master.status === "down" ? [] : [own]),
    {
      nodes: [master, ...replicas.map(({ id, name, status, why }) => ({ id, name, status, why })), ...sentinels],
      quorums: buildQuorums(name, group, best.view.master.epoch),
      requirements: buildRequirements(group, reading),
      findings: [...sentinelFindings(group, reading), ...unreachableAddress(master, reading)],
      // Whether a silent Sentinel is down is in the view of the others.
      missing: responses.filter(({ failure }) => !isUnanswered(failure)).flatMap((response) => missingView(response)),
    },
  ];
}

function buildQuorums(name: string, { master, replicas, sentinels }: Group, term: bigint): QuorumSample[] {
  return [
    {
      name,
      protocol: PROTOCOL,
      leader: master.status === "down" ? undefined : master.id,
      term,
      members: [
        { id: master.id, role: "master" },
        ...replicas.map(({ id, lag, isInSync }) => ({ id, role: "replica", lag, isBehind: !isInSync })),
      ],
    },
    {
      name: `${name} sentinels`,
      protocol: PROTOCOL,
      // They elect a leader for one failover only.
      isLeaderless: true,
      members: sentinels.map(({ id }) => ({ id, role: "sentinel" })),
    },
  ];
}

function counted(all: readonly NodeSample[]): { nodes: string[]; uncertain: number } {
  const nodes = all.filter(({ status }) => status === "up").map(({ id }) => id);
  return { nodes, uncertain: all.filter(({ status }) => status !== "down").length - nodes.length };
}

function buildRequirements({ master, replicas, sentinels, needed }: Group, reading: Reading): Requirement[] {
  const what = text("reads and writes");
  const data = counted([master, ...replicas.filter(({ canTakeOver }) => canTakeOver === "yes")]);
  const maybe = replicas.filter(({ canTakeOver }) => canTakeOver === "maybe").length;
  const inSync = replicas.filter(({ status, isInSync }) => status === "up" && isInSync).map(({ id }) => id);
  return [
    { what, nodes: data.nodes, uncertain: data.uncertain + maybe, needed: 1 },
    ...(master.status === "up" ? [{ what, ...counted(sentinels), needed, toReplace: master.id }] : []),
    { what: text("the lookup of the master by clients"), ...counted(sentinels), needed: 1 },
    ...minReplicasRequirement(master.id, reading, inSync),
  ];
}

const missingView = ({ id, why }: SentinelResponse, hides?: MissingHealth["hides"]): MissingHealth[] =>
  why ? [{ what: text("The view of Sentinel {0}", id), why, hides }] : [];

/** No Sentinel lists the nodes. If none even names the master, the one that was read may have been replaced. */
function withoutView({ responses, address, reading }: SentinelReading): SampleParts {
  const id = formatHostPort(address);
  const isMaster = responses.some((response) => response.address) && known(reading.info)?.role !== "replica";
  const sentinels = responses.map(({ id, failure, why }): NodeSample => {
    const name = text("Sentinel {0}", id);
    return isUnanswered(failure) ? { id, name, status: "unreachable", why } : { id, name, status: "up" };
  });
  return {
    nodes: [
      { id, name: nodeName("master", id), status: isResponse(reading.info) ? "up" : "unreachable" },
      ...sentinels,
    ],
    missing: responses.flatMap((response) => missingView(response, isMaster ? "tolerance" : "state")),
  };
}
