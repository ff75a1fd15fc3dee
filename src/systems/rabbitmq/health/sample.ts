import type { Address } from "../../../core/address";
import type { Balance, HealthSample } from "../../../core/contract/health";
import { isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { known } from "../../kit/health";
import { buildCluster, type Cluster, listedNodes } from "./cluster";
import { listMissingParts } from "./missing";
import { nodeFindings } from "./node-findings";
import { queueFindings, unreplicatedFinding, vhostFindings } from "./queue-findings";
import type { QueueReading, Readings } from "./readings";
import { allReplicas, buildQuorum, countSpare, type Replicas, worstReplicas } from "./replicas";
import { buildRequirements } from "./requirements";

/**
 * Turns readings into a sample, in linear time. Run it with `inSlices`.
 * @param ports the last known AMQP port of each node
 */
export function* buildHealthSample(
  readings: Readings,
  ports: ReadonlyMap<string, number>,
  top: Address,
): Generator<void, HealthSample> {
  const cluster = yield* buildCluster(readings, ports);
  const all = yield* allReplicas(cluster, readings);
  const { leaders, vhosts } = yield* countQueues(known(readings.queues) ?? []);
  const { single, firstSingle, ...totals } = yield* countReplicas(all);
  return {
    takenAt: readings.takenAt,
    nodes: [...cluster.nodes.values()],
    quorums: (yield* worstReplicas(all)).map((replicas) => buildQuorum(replicas, cluster)),
    requirements: yield* buildRequirements(all, cluster, readings.usesKhepri === true),
    findings: [
      ...nodeFindings(listedNodes(readings) ?? [], readings.hasAlarm === true),
      ...(yield* vhostFindings(known(readings.vhosts) ?? [], top)),
      ...(yield* queueFindings(all, top)),
      ...(firstSingle !== undefined && cluster.nodes.size > 1 ? [unreplicatedFinding(single, firstSingle)] : []),
    ],
    balance: isFailure(readings.queues) || !cluster.running.size ? [] : [computeBalance(leaders, cluster)],
    missing: listMissingParts(readings, cluster, { ...totals, vhosts }),
  };
}

function* countQueues(queues: readonly QueueReading[]) {
  const leaders = new Map<string, number>();
  const vhosts = new Set<string>();
  for (const { leader, vhost } of queues) {
    if (leader) leaders.set(leader, (leaders.get(leader) ?? 0) + 1);
    vhosts.add(vhost);
    yield;
  }
  return { leaders, vhosts };
}

function* countReplicas(all: readonly Replicas[]) {
  let [replicated, incomplete, single, minSpare] = [0, 0, 0, Number.POSITIVE_INFINITY];
  let firstSingle: string | undefined;
  for (const replicas of all) {
    minSpare = Math.min(minSpare, countSpare(replicas));
    if (replicas.protocol) replicated++;
    if (replicas.isIncomplete) incomplete++;
    else if (replicas.members.length === 1) {
      single++;
      firstSingle ??= replicas.queue.id;
    }
    yield;
  }
  return { replicated, incomplete, minSpare, single, firstSingle };
}

function computeBalance(leaders: ReadonlyMap<string, number>, { running, drained, nodeId }: Cluster): Balance {
  const serving = [...running].filter((name) => !drained.has(name)).sort();
  return {
    what: "queues",
    title: text("Queues per node"),
    unit: "count",
    shares: serving.map((name) => ({ node: nodeId(name), value: leaders.get(name) ?? 0 })),
    fix: text("Run {0}, and spread clients over all nodes.", "rabbitmq-queues rebalance all"),
  };
}
