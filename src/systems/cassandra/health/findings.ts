import { child } from "../../../core/address";
import type { Finding } from "../../../core/contract/health";
import { count, plural, type Text, text } from "../../../core/text";
import { majoritySize, namesText, withRest } from "../../kit/health";
import { NODES } from "../tree/target";
import { nodeAddress } from "./nodes";
import type { QuorumScope } from "./quorum-scopes";
import type { Reading } from "./reading";

const MAX_FINDINGS_PER_RULE = 20;

/** The smallest replication factor with which QUORUM survives a failure. */
const SAFE_FACTOR = 3;

/** The token ranges of a keyspace. */
export interface RangeCounts {
  all: number;
  /** with fewer live replicas than a quorum */
  lost: number;
  /** with exactly a quorum, because a replica is down */
  atRisk: number;
}

export const consistencyName = ({ datacenter }: QuorumScope): string =>
  datacenter === undefined ? "QUORUM" : "LOCAL_QUORUM";

export const scopeText = (keyspaces: Text | string, { datacenter }: QuorumScope): Text | string =>
  datacenter === undefined ? keyspaces : text("{0} (data center {1})", keyspaces, datacenter);

/** The worst problem of a keyspace in one scope, if it has one. */
export function keyspaceFinding(
  { top, members }: Reading,
  name: string,
  scope: QuorumScope,
  { all, lost, atRisk }: RangeCounts,
): readonly Finding[] {
  const { factor, sets, isRemote } = scope;
  const [address, keyspace, level] = [child(top, name), scopeText(name, scope), consistencyName(scope)];
  const outage = (clause: Text): Pick<Finding, "severity" | "impact"> =>
    isRemote ? { severity: "warning" } : { severity: "error", impact: { state: "unavailable", clause } };
  const [needed, replicas] = [majoritySize(factor), sets[0]?.nodes.length ?? 0];
  const lower = text("Add nodes, or correct the factors and data center names with ALTER KEYSPACE.");
  const start = text("Start the nodes that are down. “nodetool status” lists them.");
  if (replicas < needed) {
    const found = text(
      "Keyspace {0} has replication factor {1}, so {2} needs {3} replicas, but the ring has nodes for only {4}.",
      keyspace,
      count(factor),
      level,
      count(needed),
      count(replicas),
    );
    const clause = text("{0} has too few nodes for {1}", keyspace, level);
    return [{ rule: "quorum-impossible", ...outage(clause), text: found, fix: lower, address }];
  }
  if (lost) {
    const found = text(
      "In keyspace {0}, {1} of {2} token ranges have fewer live replicas than the {3} that {4} needs.",
      keyspace,
      count(lost),
      count(all),
      count(needed),
      level,
    );
    const clause = text("{0} reads and writes fail in {1}", level, keyspace);
    return [{ rule: "quorum-lost", ...outage(clause), text: found, fix: start, address }];
  }
  if (atRisk) {
    const found = text(
      "In keyspace {0}, {1} of {2} token ranges have only the {3} live replicas that {4} needs.",
      keyspace,
      count(atRisk),
      count(all),
      count(needed),
      level,
    );
    return [{ rule: "at-quorum", severity: "warning", text: found, fix: start, address }];
  }
  if (replicas < factor) {
    const found = text(
      "Keyspace {0} has replication factor {1}, but the ring has nodes for only {2} replicas.",
      keyspace,
      count(factor),
      count(replicas),
    );
    return [{ rule: "replication-exceeds-nodes", severity: "warning", text: found, fix: lower, address }];
  }
  const nodes = members.filter(({ datacenter }) => datacenter === (scope.datacenter ?? datacenter));
  if (factor >= SAFE_FACTOR || nodes.length < SAFE_FACTOR) return [];
  const found = text(
    "Keyspace {0} has replication factor {1}: {2} needs every replica.",
    keyspace,
    count(factor),
    level,
  );
  return [{ rule: "low-replication", severity: "info", text: found, fix: RAISE_FACTOR, address }];
}

const RAISE_FACTOR = text("Raise the replication factor to 3 with ALTER KEYSPACE, then run “nodetool repair --full”.");

/** Replaces all but the first findings of each rule with one. */
export function capped(findings: readonly Finding[]): readonly Finding[] {
  return [...Map.groupBy(findings, ({ rule, severity }) => `${rule} ${severity}`).values()].flatMap((same) => {
    if (same.length === MAX_FINDINGS_PER_RULE + 1) return same;
    return withRest(same, MAX_FINDINGS_PER_RULE, (next, left) => ({
      ...next,
      text: plural(left, "The same applies to 1 more keyspace.", "The same applies to {0} more keyspaces."),
      address: undefined,
    }));
  });
}

export const ringFindings = (reading: Reading): readonly Finding[] =>
  [unidentifiedNode, splitView, schemaDisagreement, loginReplication].flatMap((rule) => rule(reading) ?? []);

function unidentifiedNode({ top, liveness: { counts, states } }: Reading): Finding | undefined {
  for (const { nodes, alive } of counts) {
    if (alive === undefined) continue;
    const open = nodes.filter((id) => !states.has(id));
    const down = nodes.length - alive - nodes.filter((id) => states.get(id) === false).length;
    if (down <= 0 || !open.length) continue;
    return {
      rule: "unidentified-node-down",
      severity: "warning",
      text: text("The cluster reports {0} of these nodes as down, but not which: {1}.", count(down), namesText(open)),
      fix: text("“nodetool status” shows which nodes are down."),
      address: child(top, NODES),
      impact: { state: "degraded", clause: text("a node is down") },
    };
  }
  return undefined;
}

function splitView({ top, members, liveness: { states }, direct }: Reading): Finding | undefined {
  const cutOff = members.filter(({ id }) => states.get(id) === false && direct.get(id) === true);
  const [first] = cutOff;
  if (!first) return undefined;
  const names = namesText(cutOff.map(({ id }) => id));
  return {
    rule: "split-view",
    severity: "warning",
    text: text("Node {0} has marked nodes as down that respond from here: {1}.", members[0]?.id ?? "", names),
    fix: text("Unless they have just started, check the network between the nodes and “nodetool statusgossip”."),
    address: nodeAddress(top, first),
  };
}

/** A node that is down keeps its last version in the peers table. */
function schemaDisagreement({ top, members, liveness: { states } }: Reading): Finding | undefined {
  const live = members.filter(({ id, schema }) => states.get(id) && schema !== undefined);
  const versions = [...Map.groupBy(live, ({ schema }) => schema).values()].sort(
    (one, other) => other.length - one.length,
  );
  const others = versions.slice(1).flat();
  const [first] = others;
  if (!first) return undefined;
  const names = namesText(others.map(({ id }) => id));
  return {
    rule: "schema-disagreement",
    severity: "warning",
    text: text(
      "The live nodes have {0} schema versions. These differ from the most common: {1}.",
      versions.length,
      names,
    ),
    fix: text(
      "This is normal just after a schema change and during an upgrade. If it lasts, check “nodetool describecluster” and restart these nodes.",
    ),
    address: nodeAddress(top, first),
  };
}

function loginReplication({ top, members, layout: { login } }: Reading): Finding | undefined {
  if (!login || login.factor >= SAFE_FACTOR || members.length < SAFE_FACTOR) return undefined;
  return {
    rule: "low-auth-replication",
    severity: "warning",
    text: text("Keyspace system_auth has replication factor {0}: one failed node can lock users out.", login.factor),
    fix: RAISE_FACTOR,
    address: child(top, "system_auth"),
  };
}
