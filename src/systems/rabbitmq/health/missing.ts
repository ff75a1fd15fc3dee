import type { MissingHealth } from "../../../core/contract/health";
import { type Failure, formatReason, isFailure } from "../../../core/failure";
import { count, joinSentences, type Text, text } from "../../../core/text";
import { known } from "../../kit/health";
import { type Cluster, listedNodes } from "./cluster";
import { RAFT_STATUS_VERSION, type Readings } from "./readings";
import { MAX_QUORUMS } from "./replicas";

/** What one pass over all queues found. */
export interface QueueTotals {
  readonly replicated: number;
  /** streams whose members are unknown */
  readonly incomplete: number;
  /** the fewest spare members of any queue */
  readonly minSpare: number;
  /** the virtual hosts of the listed queues */
  readonly vhosts: ReadonlySet<string>;
}

export function listMissingParts(readings: Readings, cluster: Cluster, totals: QueueTotals): MissingHealth[] {
  const { queues, vhosts, overview, raft } = readings;
  // While all nodes run, a queue that cannot be seen is hardly ever down.
  const hides = cluster.running.size < cluster.nodes.size ? "state" : "tolerance";
  return [
    missingNodes(readings, cluster, totals),
    failed(text("The queues"), queues, "state"),
    missingAlarms(readings),
    hasHiddenQueues(readings, totals) && {
      what: text("The queues of some virtual hosts"),
      why: text("The user needs permissions for them (even empty ones), or the tag “administrator”."),
      hides,
    },
    totals.incomplete > 0 &&
      cluster.nodes.size > 1 && {
        what: text("The members of streams"),
        why: text("Before 3.13, RabbitMQ reports them only in the statistics of a running stream."),
        hides,
      },
    missingMajorityRule(readings, cluster, totals),
    missingStatistics(readings, cluster),
    failed(text("The state of virtual hosts"), vhosts),
    failed(text("The ports of nodes"), overview),
    failed(text("Terms and lag"), [...(raft?.values() ?? [])].find(isFailure)),
    totals.replicated > MAX_QUORUMS && {
      what: text("The members of {0} more queues", count(totals.replicated - MAX_QUORUMS)),
      why: text("Only the {0} queues most at risk are listed. The verdict covers all.", count(MAX_QUORUMS)),
    },
  ].filter((one): one is MissingHealth => Boolean(one));
}

const failed = (what: Text, reading: unknown, hides?: MissingHealth["hides"]): MissingHealth | false =>
  isFailure(reading) && { what, why: formatReason(reading), hides };

function missingNodes(
  { user, overview, vhosts, hasAlarm }: Readings,
  { running, nodes }: Cluster,
  totals: QueueTotals,
): MissingHealth | false {
  const hides = running.size ? "tolerance" : "state";
  if (isFailure(user)) return { what: text("The nodes"), why: explainWaiting(user, hasAlarm), hides };
  if (!user.nodes) {
    // The virtual hosts would have shown the running nodes, so the tag is not the cause.
    if (isFailure(vhosts)) return { what: text("The nodes"), why: explainWaiting(vhosts, hasAlarm), hides };
    const what = text("The details of nodes, and other virtual hosts");
    // From 4.0, queues list a drained node as online, and their Raft status cannot be read while a member is down.
    const mayHideDrain =
      running.size < nodes.size && totals.replicated > 0 && (known(overview)?.version ?? 0) >= RAFT_STATUS_VERSION;
    return { what, why: text("The user needs the tag “monitoring”."), hides: mayHideDrain ? "state" : hides };
  }
  return !running.size && { what: text("The nodes"), why: text("The server reports no running node."), hides };
}

/** The alarm check involves no other node, unlike all lists. */
function explainWaiting(failure: Failure, hasAlarm: Readings["hasAlarm"]): Text {
  if (failure.code !== "timeout" || isFailure(hasAlarm)) return formatReason(failure);
  return joinSentences(failure.what, text("The API is running, but may be waiting for a node that does not respond."));
}

function missingAlarms(readings: Readings): MissingHealth | false {
  const isCovered = listedNodes(readings)?.every(({ isRunning, memory }) => !isRunning || memory);
  return !isCovered && failed(text("Resource alarms"), readings.hasAlarm, "state");
}

/** The tag "monitoring" shows all virtual hosts and counts all queues, but lists only those with permissions. */
function hasHiddenQueues({ user, overview, vhosts, queues }: Readings, totals: QueueTotals): boolean {
  if (isFailure(user) || user.isAdministrator || !user.nodes || isFailure(queues)) return false;
  // The counts alone also differ when a queue is deleted between the two requests.
  const mayHaveMore = (known(overview)?.queueCount ?? Number.POSITIVE_INFINITY) > queues.length;
  return mayHaveMore && (known(vhosts)?.some(({ name }) => !totals.vhosts.has(name)) ?? true);
}

/** Matters only if the queues alone would survive the loss of the majority of nodes. */
function missingMajorityRule({ usesKhepri }: Readings, cluster: Cluster, totals: QueueTotals): MissingHealth | false {
  const { running, majority } = cluster;
  const spare = running.size - majority;
  if (usesKhepri === true || !running.size || Math.min(totals.minSpare, running.size - 1) <= spare) return false;
  const what = text("Whether the cluster needs a majority of its nodes");
  if (isFailure(usesKhepri)) return failed(what, usesKhepri, spare < 0 ? "state" : "tolerance");
  // A minority that still runs does not pause.
  const why = text("The management API does not report {0}.", "cluster_partition_handling");
  return spare >= 0 && { what, why, hides: "tolerance" };
}

function missingStatistics(readings: Readings, { nodes }: Cluster): MissingHealth | false {
  if (!listedNodes(readings)?.some(({ isRunning, memory }) => isRunning && !memory)) return false;
  return {
    what: nodes.size > 1 ? text("Network partitions and resource usage") : text("Resource usage"),
    why:
      known(readings.overview)?.hasStatistics === false
        ? text("RabbitMQ does not report this: its statistics are turned off.")
        : text("A node has not reported statistics yet."),
  };
}
