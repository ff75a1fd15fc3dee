import { type Address, child } from "../../../core/address";
import type { Finding } from "../../../core/contract/health";
import { count, joinSentences, type Text, text, verbatim } from "../../../core/text";
import { compareNames } from "../../kit/paging";
import { CONDITIONS, type Condition, type Evidence, type Tally, type TopicProblems } from "./topic-problems";

interface Rule {
  readonly severity: Finding["severity"];
  /** @param where "2 partitions of orders" */
  found(where: Text): Text;
  readonly fix: Text;
  /** @param topics "orders", "5 more topics" */
  impact?(topics: Text): Finding["impact"];
}

const refusesWrites = (topics: Text): Finding["impact"] => ({
  state: "unavailable",
  clause: text("too few replicas are in sync for writes to {0}", topics),
});
const lacksReplicas = (topics: Text): Finding["impact"] => ({
  state: "degraded",
  clause: text("replicas of {0} are out of sync", topics),
});
const RESTORE_REPLICAS = text(
  "Start the brokers that are down. If all are running, check the logs, disks and network of the followers.",
);
const RAISE_REPLICATION = text("Set the replication factor higher than min.insync.replicas.");

const RULES: Readonly<Record<Condition, Rule>> = {
  "partition-offline": {
    severity: "error",
    found: (where) => text("No leader for {0}: reads and writes fail.", where),
    fix: text("Start the broker that was in sync last. An unclean leader election may lose records."),
    impact: (topics) => ({ state: "unavailable", clause: text("partitions of {0} are offline", topics) }),
  },
  "under-min-isr": {
    severity: "error",
    found: (where) => text("Under min ISR in {0}: writes with acks=all fail.", where),
    fix: RESTORE_REPLICAS,
    impact: refusesWrites,
  },
  "min-isr-unreachable": {
    severity: "error",
    found: (where) =>
      text("min.insync.replicas exceeds the replication factor in {0}: writes with acks=all fail.", where),
    fix: RAISE_REPLICATION,
    impact: refusesWrites,
  },
  "at-min-isr": {
    severity: "warning",
    found: (where) => text("At min ISR in {0}: the next failure stops writes with acks=all.", where),
    fix: RESTORE_REPLICAS,
    impact: lacksReplicas,
  },
  "under-replicated": {
    severity: "warning",
    found: (where) => text("Replicas are out of sync in {0}.", where),
    fix: RESTORE_REPLICAS,
    impact: lacksReplicas,
  },
  reassigning: {
    severity: "info",
    found: (where) => text("A reassignment is adding replicas to {0}.", where),
    fix: text("Wait until it is complete; kafka-reassign-partitions --list shows what is left."),
  },
  "min-isr-capped": {
    severity: "info",
    found: (where) =>
      text("min.insync.replicas exceeds the replication factor in {0}: Kafka accepts writes with fewer copies.", where),
    fix: RAISE_REPLICATION,
  },
  "no-redundancy": {
    severity: "info",
    found: (where) => text("No replica to spare in {0}: one failure stops writes with acks=all.", where),
    fix: RAISE_REPLICATION,
  },
};

/** One finding for each topic and condition. With a single broker, nobody expects redundancy. */
export function topicFindings(problems: TopicProblems, root: Address, brokers: number): readonly Finding[] {
  return CONDITIONS.flatMap((condition) => {
    const tally = problems.of(condition);
    return !tally || (condition === "no-redundancy" && brokers <= 1) ? [] : listFindings(condition, tally, root);
  });
}

function listFindings(
  rule: Condition,
  { first, topics, partitions }: Readonly<Tally>,
  root: Address,
): readonly Finding[] {
  const { severity, found, fix, impact } = RULES[rule];
  const finding = (subject: Text, affected: number, address: Address, evidence?: Evidence): Finding => {
    const sentence = found(
      affected === 1 ? text("1 partition of {0}", subject) : text("{0} partitions of {1}", count(affected), subject),
    );
    const full = evidence ? joinSentences(sentence, evidenceText(rule, evidence)) : sentence;
    return { rule, severity, text: full, fix, address, ...(impact && { impact: impact(subject) }) };
  };
  const named = [...first]
    .sort((one, other) => compareNames(one.evidence.topic.name, other.evidence.topic.name))
    .map(({ evidence, partitions: affected }) => {
      const { name } = evidence.topic;
      return finding(verbatim(name), affected, child(root, "topics", name), evidence);
    });
  const others = topics - first.length;
  if (others === 0) return named;
  const rest = first.reduce((left, topic) => left - topic.partitions, partitions);
  const subject = others === 1 ? text("1 more topic") : text("{0} more topics", count(others));
  return [...named, finding(subject, rest, child(root, "topics"))];
}

function evidenceText(rule: Condition, { topic, partition, inSync, replicas, minIsr }: Evidence): Text {
  if (rule === "partition-offline") {
    const brokers = topic.partitions.find(({ index }) => index === partition)?.replicas ?? [];
    return text("Partition {0} has its replicas on the brokers with these ids: {1}.", partition, brokers.join(", "));
  }
  // These rules also apply if the minimum is unknown.
  if (rule === "under-replicated" || rule === "reassigning" || rule === "no-redundancy") {
    return text("Partition {0} has {1} of {2} replicas in sync.", partition, inSync, replicas);
  }
  return text(
    "Partition {0} has {1} of {2} replicas in sync; the minimum is {3}.",
    partition,
    inSync,
    replicas,
    minIsr,
  );
}
