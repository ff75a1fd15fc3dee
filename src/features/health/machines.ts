import type { Finding, NodeSample } from "../../core/contract/health";
import { count, type Text, text } from "../../core/text";
import type { FailureUnit } from "./snapshot";
import type { Tolerance } from "./tolerance";

const MAX_FINDINGS = 20;

/** Which nodes run on the same machine, as far as their addresses show it. */
export interface Machines {
  /** absent: no machine is known to have several nodes */
  readonly unit?: FailureUnit;
  /** by node id; lacks the nodes whose host is unknown */
  readonly byNode: ReadonlyMap<string, string>;
}

/** The usual names of the local machine. Other addresses of 127.0.0.0/8 are only used to simulate several machines. */
const LOCALHOST = /^(localhost(\.localdomain)?|(::ffff:)?127\.0\.0\.1|[0:]+:1)$/;

function normalizeHost(host: string): string {
  const name = host.toLowerCase().replace(/\.$/, "");
  return LOCALHOST.test(name) ? "localhost" : name;
}

export function findMachines(nodes: readonly NodeSample[]): Machines {
  const byNode = new Map(nodes.flatMap(({ id, host }) => (host ? [[id, normalizeHost(host)] as const] : [])));
  const machines = new Set(byNode.values()).size;
  if (machines === byNode.size) return { byNode };
  if (machines > 1) return { unit: "machine", byNode };
  return { unit: byNode.size === nodes.length ? "node" : undefined, byNode };
}

/** Reports the machines whose failure stops something that none of their nodes stops alone. */
export function sharedMachineFindings(
  nodes: readonly NodeSample[],
  { byNode }: Machines,
  nodeStops: Tolerance["stops"],
  machineStops: Tolerance["stops"],
): Finding[] {
  const findings: Finding[] = [];
  const running = nodes.filter(({ status }) => status === "up");
  // After a failure, even a correct layout depends on the machines that are left.
  const fix = nodes.some(({ status }) => status === "down")
    ? text("Start the nodes that are down. If this warning remains, spread the replicas and voters over more machines.")
    : text("Put the replicas of the same data, and the voters of a quorum, on different machines.");
  for (const [machine, own] of Map.groupBy(running, ({ id }) => byNode.get(id))) {
    if (machine === undefined || own.length < 2) continue;
    const isNew = (what: Text): boolean => !own.some(({ id }) => nodeStops.get(id)?.has(what));
    const stopped = [...(machineStops.get(machine) ?? [])].find(isNew);
    if (stopped === undefined) continue;
    findings.push({
      rule: "shared-machine",
      severity: "warning",
      text: text("Machine {0} runs {1} nodes. If it fails, this stops: {2}.", machine, count(own.length), stopped),
      fix,
    });
    if (findings.length === MAX_FINDINGS) break;
  }
  return findings;
}
