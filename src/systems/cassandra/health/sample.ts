import type { Finding, HealthSample, MissingHealth, QuorumSample, Requirement } from "../../../core/contract/health";
import { formatReason } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { majoritySize, namesText } from "../../kit/health";
import { quoted } from "../client/select";
import { capped, consistencyName, keyspaceFinding, type RangeCounts, ringFindings, scopeText } from "./findings";
import { findSuspects, type Liveness } from "./liveness";
import { buildNodeSamples } from "./nodes";
import { computeOwnership } from "./ownership";
import { findLocalDatacenter, splitByDatacenter } from "./quorum-scopes";
import type { Reading } from "./reading";

/** Run it with `inSlices`. */
export function* buildHealthSample(reading: Reading): Generator<void, HealthSample> {
  const { takenAt, members, layout } = reading;
  const { states } = reading.liveness;
  const requirements: Requirement[] = [];
  const findings: Finding[] = [];
  const locations = new Map(members.map(({ id, datacenter }) => [id, datacenter]));
  for (const group of layout.groups) {
    const names = namesText(group.keyspaces);
    for (const scope of yield* splitByDatacenter(group, locations, findLocalDatacenter(reading))) {
      const what = text("{0} reads and writes in {1}", consistencyName(scope), scopeText(names, scope));
      // The quorum follows from the configured factor, even if there are fewer nodes.
      const needed = majoritySize(scope.factor);
      const ranges: RangeCounts = { all: 0, lost: 0, atRisk: 0 };
      for (const set of scope.sets) {
        const requirement = buildRequirement(what, set.nodes, needed, states);
        const possible = requirement.nodes.length + (requirement.uncertain ?? 0);
        if (!scope.isRemote) requirements.push(requirement);
        ranges.all += set.ranges;
        if (possible < needed) ranges.lost += set.ranges;
        else if (possible === needed && possible < set.nodes.length) ranges.atRisk += set.ranges;
        yield;
      }
      for (const keyspace of group.keyspaces) findings.push(...keyspaceFinding(reading, keyspace, scope, ranges));
    }
  }
  if (layout.login) {
    const { user, nodes, needed } = layout.login;
    requirements.push(buildRequirement(text("logins of {0}", user), nodes, needed, states));
  }
  if (!layout.groups.length) {
    const ids = members.map(({ id }) => id);
    requirements.push(buildRequirement(text("all requests"), ids, 1, states));
  }
  return {
    takenAt,
    nodes: buildNodeSamples(reading),
    quorums: buildQuorums(reading),
    requirements,
    findings: [...capped(findings), ...ringFindings(reading)],
    balance: yield* computeOwnership(reading),
    missing: listMissingParts(reading),
  };
}

function buildRequirement(what: Text, replicas: readonly string[], needed: number, states: Liveness): Requirement {
  const uncertain = replicas.filter((id) => !states.has(id)).length;
  return { what, nodes: replicas.filter((id) => states.get(id)), uncertain, needed };
}

function buildQuorums({ members }: Reading): readonly QuorumSample[] {
  const sorted = [...members].sort((one, other) => (one.id < other.id ? -1 : 1));
  return [...Map.groupBy(sorted, ({ datacenter }) => datacenter)]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, nodes]) => ({
      name,
      protocol: "Gossip",
      isLeaderless: true,
      members: nodes.map(({ id, tokens }) => ({ id, role: tokens.length ? "replica" : "coordinator" })),
    }));
}

function listMissingParts(reading: Reading): readonly MissingHealth[] {
  const { members, layout, liveness } = reading;
  const unknown = members.map(({ id }) => id).filter((id) => !liveness.states.has(id));
  // Whatever the replication is, it works while all nodes are up.
  const hides = members.every(({ id }) => liveness.states.get(id)) ? "tolerance" : "state";
  const unplaced = [...Map.groupBy(layout.unplaced, ({ reason }) => reason)].map(
    ([reason, keyspaces]): MissingHealth => ({
      what: text("Replicas of {0}", namesText(keyspaces.map(({ keyspace }) => keyspace))),
      why: text("The placement of replicas by {0} is not supported.", reason),
      hides,
    }),
  );
  if (!unknown.length) return unplaced;
  // It hides nothing by itself: the requirements count these nodes as uncertain.
  return [{ what: text("State of {0}", namesText(unknown)), why: whyUnknown(reading) }, ...unplaced];
}

function whyUnknown({ liveness: { states, counts, countFailure, linksFailure }, user = "" }: Reading): Text {
  const grant = (table: string): Text =>
    text("Ask for “{0}”, or list all nodes in “servers”.", `GRANT SELECT ON ${table} TO ${quoted(user)}`);
  if (findSuspects(counts, states).size)
    return text("A read timed out. Cassandra takes about 20 seconds to mark a failed node as down.");
  if (countFailure)
    return countFailure.code === "denied" ? grant("system_traces.sessions") : formatReason(countFailure);
  if (linksFailure)
    return linksFailure.code === "denied" ? grant("system_views.internode_outbound") : formatReason(linksFailure);
  return text("The coordinator's responses do not tell. Run “nodetool status”, or list all nodes in “servers”.");
}
