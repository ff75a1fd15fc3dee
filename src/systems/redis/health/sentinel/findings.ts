import type { Finding } from "../../../../core/contract/health";
import { count, type Text, text } from "../../../../core/text";
import { known, majoritySize } from "../../../kit/health";
import { detectSymptom, type Reading } from "../reading";
import { outage } from "../subject";
import type { Group } from "./group";

export function sentinelFindings(group: Group, reading: Reading): Finding[] {
  return [masterFinding(group, reading), noQuorum(group), noReplica(group)].flatMap((finding) => finding ?? []);
}

const usableSentinels = ({ sentinels }: Group): number => sentinels.filter(({ status }) => status !== "down").length;

function masterFinding(group: Group, reading: Reading): Finding | undefined {
  const { id, status } = group.master;
  if (status === "down") {
    return {
      rule: "master-down",
      ...outage(text("master {0} is down, and no replica has taken over", id)),
      text: text("Master {0} is down, and the Sentinels have not promoted a replica.", id),
      fix: masterDownFix(group),
    };
  }
  if (known(reading.info)?.role === "replica") {
    return {
      rule: "master-is-replica",
      ...outage(text("master {0} has become a replica and refuses writes", id)),
      text: text("The Sentinels name {0} as the master, but it is a replica.", id),
      fix: text("Wait for the failover to end. If none is running, check who has sent it REPLICAOF."),
    };
  }
  // A master that refuses PING is flagged too, and has a finding with the cause.
  if (!group.isSuspected || detectSymptom(reading.error)) return undefined;
  return {
    rule: "master-suspected",
    severity: "warning",
    text: text("Master {0} responds from here, but a Sentinel flags it as down.", id),
    fix: text("Check the network between the Sentinels and the master, and their “auth-pass”."),
  };
}

function masterDownFix(group: Group): Text {
  if (usableSentinels(group) < group.needed) return text("Start the master, or enough Sentinels for a failover.");
  return group.replicas.some(({ status, isPromotable }) => status !== "down" && isPromotable)
    ? text("Wait for the failover. If it does not happen, start the master and check the logs of the Sentinels.")
    : text("Start the master: it has no replica that can take over.");
}

function noQuorum(group: Group): Finding | undefined {
  const usable = usableSentinels(group);
  if (usable >= group.needed) return undefined;
  const { sentinels, quorum } = group;
  return {
    rule: "sentinel-no-quorum",
    severity: "warning",
    text: text(
      "No failover is possible. Usable Sentinels: {0} of {1}; the quorum of {2} must detect a failure, and a majority of {3} must authorize the failover.",
      count(usable),
      count(sentinels.length),
      count(quorum),
      count(majoritySize(sentinels.length)),
    ),
    fix: text("Start more Sentinels. If some are gone for good, run SENTINEL RESET on the others."),
  };
}

function noReplica({ master, replicas }: Group): Finding | undefined {
  if (master.status !== "up" || replicas.some(({ canTakeOver }) => canTakeOver !== "no")) return undefined;
  return {
    rule: "no-promotable-replica",
    severity: replicas.length ? "warning" : "info",
    text: text("No replica can replace master {0}. Known replicas: {1}.", master.id, count(replicas.length)),
    fix: text("Start or add a replica with a “replica-priority” above 0."),
  };
}
