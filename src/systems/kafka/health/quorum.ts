import type { Finding, QuorumMember, QuorumSample, Requirement } from "../../../core/contract/health";
import { text } from "../../../core/text";
import { majoritySize } from "../../kit/health";
import type { Controllers, Quorum, QuorumReplica, Readings } from "./readings";

/** A replica fetches at least twice a second, and by default a voter starts an election after 2 s without a response. */
const MAX_DELAY_MS = 5_000n;

export type Progress =
  /** "unknown": before Kafka 3.3 the leader reports no times, and a dead replica of an idle log has no lag */
  | { readonly is: "current" | "behind" | "unknown" }
  /** `ms` is absent if it has never fetched from this leader. */
  | { readonly is: "silent"; readonly ms?: number };

/** By id: how the voters and observers follow the leader. Empty if the quorum was not read. */
export function computeProgress(controllers: Controllers): ReadonlyMap<number, Progress> {
  if (controllers.is !== "quorum") return new Map();
  const replicas = [...controllers.voters, ...controllers.observers];
  // The leader reports its current time as its own last fetch, so the clock of this machine does not matter.
  const now = replicas.find(({ id }) => id === controllers.leader)?.fetchedAt;
  const progress = ({ id, endOffset, fetchedAt, caughtUpAt }: QuorumReplica): Progress => {
    if (id === controllers.leader) return { is: "current" };
    if (endOffset < 0n && (fetchedAt ?? -1n) < 0n) return { is: "silent" };
    if (now === undefined || fetchedAt === undefined || caughtUpAt === undefined) return { is: "unknown" };
    if (now - fetchedAt > MAX_DELAY_MS) return { is: "silent", ms: Number(now - fetchedAt) };
    return { is: now - caughtUpAt > MAX_DELAY_MS ? "behind" : "current" };
  };
  return new Map(replicas.map((replica) => [replica.id, progress(replica)]));
}

export function listVoters(controllers: Controllers): readonly number[] {
  if (controllers.is === "silent") return controllers.voters;
  return controllers.is === "quorum" ? controllers.voters.map(({ id }) => id) : [];
}

const NAME = "controllers";

export function quorumSamples(
  { controllers, listed }: Readings,
  progress: ReadonlyMap<number, Progress>,
): readonly QuorumSample[] {
  switch (controllers.is) {
    case "quorum": {
      const { leader, epoch } = controllers;
      const members = buildMembers(controllers, progress, new Set(listed));
      return [{ name: NAME, protocol: "KRaft", leader: String(leader), term: BigInt(epoch), members }];
    }
    case "silent":
      return [
        { name: NAME, protocol: "KRaft", members: controllers.voters.map((id) => ({ id: String(id), role: "voter" })) },
      ];
    case "zookeeper": {
      const { controller } = controllers;
      const members = listed.map((id) => ({ id: String(id), role: id === controller ? "controller" : "broker" }));
      return [
        {
          name: NAME,
          protocol: "ZooKeeper",
          ...(listed.includes(controller) && { leader: String(controller) }),
          members,
        },
      ];
    }
    default:
      return [];
  }
}

function buildMembers(
  { leader, voters, observers }: Quorum,
  progress: ReadonlyMap<number, Progress>,
  listed: ReadonlySet<number>,
): readonly QuorumMember[] {
  const end = voters.find(({ id }) => id === leader)?.endOffset ?? -1n;
  const member = ({ id, endOffset }: QuorumReplica, role: string): QuorumMember => {
    const { is } = progress.get(id) ?? {};
    // An observer that is no broker, such as a controller that is about to join, serves nobody.
    const matters = role !== "observer" || listed.has(id);
    return {
      id: String(id),
      role,
      ...(end >= 0n && endOffset >= 0n && { lag: { value: end > endOffset ? end - endOffset : 0n, unit: "entries" } }),
      ...(matters && (is === "behind" || is === "silent") && { isBehind: true }),
    };
  };
  return [
    ...voters.map((voter) => member(voter, voter.id === leader ? "leader" : "follower")),
    ...observers.map((observer) => member(observer, "observer")),
  ];
}

const CONTROL = text("leader elections and topic changes");

export function quorumRequirements(
  { controllers, listed }: Readings,
  progress: ReadonlyMap<number, Progress>,
): readonly Requirement[] {
  if (controllers.is !== "quorum") return [];
  const voters = listVoters(controllers);
  const brokers = new Set(listed);
  const isUnknown = (id: number): boolean => progress.get(id)?.is === "unknown";
  // A voter that is also a live broker is running, whatever the leader reports about it.
  const nodes = voters.filter((id) => progress.get(id)?.is === "current" || (isUnknown(id) && brokers.has(id)));
  const uncertain = voters.filter((id) => isUnknown(id) && !brokers.has(id)).length;
  return [{ what: CONTROL, nodes: nodes.map(String), uncertain, needed: majoritySize(voters.length) }];
}

export function controllerFindings({ controllers }: Readings): readonly Finding[] {
  const common = { rule: "no-controller", severity: "error" } as const;
  if (controllers.is === "silent") {
    return [
      {
        ...common,
        text: text(
          "Brokers respond, but no controller does. No leader can be elected, no topic can be changed, and the state of the partitions may be out of date.",
        ),
        fix: text("Check that a majority of the controllers is running, and that the brokers can reach them."),
        impact: { state: "unavailable", clause: text("the controller quorum does not respond") },
      },
    ];
  }
  if (controllers.is !== "zookeeper" || controllers.controller >= 0) return [];
  return [
    {
      ...common,
      text: text("No broker is the controller. No leader can be elected, and no topic can be changed."),
      fix: text("Check that ZooKeeper is running, and that the brokers can reach it."),
      impact: { state: "unavailable", clause: text("there is no active controller") },
    },
  ];
}
