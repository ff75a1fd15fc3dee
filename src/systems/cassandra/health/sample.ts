import { groupBy } from "../../../core/collections/group-by";
import type { Finding, HealthSample, QuorumSample, Requirement } from "../../../core/contract/health";
import { type Text, text } from "../../../core/text";
import { majoritySize, namesText } from "../../kit/health";
import { capped, consistencyName, keyspaceFinding, type RangeCounts, ringFindings, scopeText } from "./findings";
import type { Liveness } from "./liveness";
import { listMissingParts } from "./missing";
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
  return [...groupBy(sorted, ({ datacenter }) => datacenter)]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([name, nodes]) => ({
      name,
      protocol: "Gossip",
      isLeaderless: true,
      members: nodes.map(({ id, tokens }) => ({ id, role: tokens.length ? "replica" : "coordinator" })),
    }));
}
