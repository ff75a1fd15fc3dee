import type { Address } from "../../../../core/address";
import type { Finding } from "../../../../core/contract/health";
import { count, joinSentences, text } from "../../../../core/text";
import { known, majoritySize } from "../../../kit/health";
import { infoAddress, outage } from "../subject";
import { isFailing, type Member } from "./members";
import { SLOTS } from "./nodes";
import { canTakeOver, type Shard } from "./shards";

/**
 * The findings about slots and about the cluster as a whole.
 * @param isManaged a service replaces failed masters, without a vote and with replicas that it may not list
 */
export function clusterFindings(
  members: readonly Member[],
  shards: readonly Shard[],
  top: Address,
  isManaged: boolean,
): Finding[] {
  const uncovered = [...unassigned(shards), ...shards.flatMap(unserved)];
  const findings = [
    ...uncovered,
    ...clusterDown(members, shards, uncovered.length > 0),
    ...(isManaged ? [] : [...withoutReplica(shards), ...tooFewMasters(shards)]),
    ...migrating(members),
  ];
  return findings.map((finding) => ({ ...finding, address: infoAddress(top) }));
}

function unassigned(shards: readonly Shard[]): Finding[] {
  const slots = shards.reduce((left, { master }) => left - master.slots, SLOTS);
  if (slots <= 0) return [];
  return [
    {
      rule: "slots-unassigned",
      ...outage(text("no master has {0} of the {1} slots", count(slots), count(SLOTS))),
      text: text("Slots that are not assigned to a master: {0} of {1}.", count(slots), count(SLOTS)),
      fix: text("Assign them with “redis-cli --cluster fix”, or with “--cluster create” if the cluster is new."),
    },
  ];
}

function unserved({ label, master, replicas }: Shard): Finding[] {
  if (!master.flags.has("fail")) return [];
  const hasReplica = replicas.some(({ status, mayFailOver }) => status !== "down" && mayFailOver);
  return [
    {
      rule: "slots-unserved",
      ...outage(text("master {0} is down, and no replica has taken over its slots", master.id)),
      text: text(
        "Slots {0} ({1} in all) are not served: their master {2} is down.",
        label,
        count(master.slots),
        master.id,
      ),
      fix: hasReplica
        ? text(
            "Wait for the failover. If it does not happen, start the master or run CLUSTER FAILOVER FORCE on a replica.",
          )
        : text("Start the master: it has no replica that can take over."),
    },
  ];
}

/** @param hasCause whether a finding about slots already explains the outage */
function clusterDown(members: readonly Member[], shards: readonly Shard[], hasCause: boolean): Finding[] {
  const masters = shards.map(({ master }) => master);
  const reporting = (some: readonly Member[]) => some.filter(({ reading }) => known(reading?.clusterState));
  const witnesses = reporting(masters).length ? reporting(masters) : reporting(members);
  const refusing = witnesses.find(({ reading }) => known(reading?.clusterState)?.isOk === false);
  if (!refusing) return [];
  const alive = masters.filter((master) => !isFailing(master)).length;
  const needed = majoritySize(masters.length);
  const found = text("Redis at {0} reports “cluster_state:fail” and refuses commands with CLUSTERDOWN.", refusing.id);
  const rule = "cluster-down";
  if (masters.length && alive < needed) {
    const numbers = text(
      "Masters in contact: {0} of {1}; {2} are needed.",
      count(alive),
      count(masters.length),
      count(needed),
    );
    const fix = text(
      "Start the failed masters. If they are gone for good, run CLUSTER FAILOVER TAKEOVER on their replicas. That loses the writes which the replicas have not received.",
    );
    const clause = text("the cluster has no majority of its masters");
    return [{ rule, ...outage(clause), text: joinSentences(found, numbers), fix }];
  }
  if (!hasCause) {
    const fix = text("Wait if it has just started. Otherwise check its connections to the other nodes.");
    return [{ rule, ...outage(text("{0} reports that the cluster is down", refusing.id)), text: found, fix }];
  }
  const fix = text(
    "Restore the missing slots. With “cluster-require-full-coverage no”, the others would keep working.",
  );
  return [{ rule, severity: "error", text: found, fix }];
}

function withoutReplica(shards: readonly Shard[]): Finding[] {
  // A cluster without any replicas was built that way.
  const severity = shards.some(({ replicas }) => replicas.length) ? "warning" : "info";
  return shards
    .filter(({ master, replicas }) => !isFailing(master) && replicas.every((one) => canTakeOver(one) === "no"))
    .map(({ label, master }) => ({
      rule: "slots-without-replica",
      severity,
      text: text(
        "Slots {0} ({1} in all) have no replica that can replace master {2}.",
        label,
        count(master.slots),
        master.id,
      ),
      fix: text("Start or add a replica of this master, without “cluster-replica-no-failover”."),
    }));
}

function tooFewMasters(shards: readonly Shard[]): Finding[] {
  if (shards.length > 2 || !shards.some(({ replicas }) => replicas.length)) return [];
  return [
    {
      rule: "too-few-masters",
      severity: "info",
      text: text("With fewer than 3 masters, no majority is left to elect a replica when one fails."),
      fix: text("Spread the slots over at least 3 masters. A managed service may fail over by itself."),
    },
  ];
}

function migrating(members: readonly Member[]): Finding[] {
  const own = members.flatMap(
    ({ reading }) => known(reading?.clusterNodes)?.find(({ flags }) => flags.has("myself")) ?? [],
  );
  const slots = new Set(own.flatMap(({ movingSlots }) => movingSlots));
  const [first] = slots;
  if (first === undefined) return [];
  return [
    {
      rule: "slots-migrating",
      severity: "info",
      text: text("Slots that are moving between masters: {0}, such as slot {1}.", count(slots.size), first),
      fix: text("Wait for the resharding to end. If it was interrupted, run “redis-cli --cluster fix”."),
    },
  ];
}
