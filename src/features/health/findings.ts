import type { Finding, HealthSample, NodeSample, QuorumMember } from "../../core/contract/health";
import { count, duration, joinSentences, size, type Text, text, verbatim } from "../../core/text";
import type { JudgedBalance } from "./snapshot";

/** The findings that are the same in every system: nodes that are down, unreachable or behind, and outliers. */
export function commonFindings({ nodes, quorums }: HealthSample, balance: readonly JudgedBalance[]): Finding[] {
  const byId = new Map(nodes.map((node) => [node.id, node]));
  const behind = new Map<string, Finding>();
  for (const quorum of quorums) {
    for (const member of quorum.members) {
      const node = byId.get(member.id);
      if (member.isBehind && node?.status === "up" && !behind.has(node.id)) {
        behind.set(node.id, behindFinding(node, member, quorum.name));
      }
    }
  }
  return [
    ...nodes.flatMap((node) => statusFinding(node) ?? []),
    ...behind.values(),
    ...balance.flatMap((one) => outlierFinding(one, byId) ?? []),
  ];
}

function statusFinding({ name, status, why, address }: NodeSample): Finding | undefined {
  const withEvidence = (sentence: Text): Text => (why ? joinSentences(sentence, why) : sentence);
  if (status === "down") {
    return {
      rule: "node-down",
      severity: "warning",
      text: withEvidence(text("The cluster reports that {0} is down.", name)),
      fix: text("Start the node, or remove it from the cluster if it is gone for good."),
      address,
      impact: { state: "degraded", clause: text("{0} is down", name) },
    };
  }
  if (status !== "unreachable") return undefined;
  return {
    rule: "node-unreachable",
    severity: "info",
    text: withEvidence(text("From here, {0} is unreachable. It may still be running.", name)),
    fix: text(
      "Check that it is running. If it is, check the network, or map its address with “hostMap” in the connection.",
    ),
    address,
    impact: { state: "unconfirmed", clause: text("{0} is unreachable from here", name) },
  };
}

function behindFinding({ name, address }: NodeSample, { lag }: QuorumMember, quorum: string): Finding {
  return {
    rule: "member-behind",
    severity: "warning",
    text: lag?.value
      ? text("In “{0}”, {1} is behind by {2}.", quorum, name, lagText(lag))
      : text("In “{0}”, {1} is not in sync.", quorum, name),
    fix: text("Wait until it has caught up. If it does not, check its log, disk and network."),
    address,
    impact: { state: "degraded", clause: text("{0} is behind", name) },
  };
}

function outlierFinding(balance: JudgedBalance, nodes: ReadonlyMap<string, NodeSample>): Finding | undefined {
  const { outlier, title, fix } = balance;
  if (!outlier) return undefined;
  const { name = verbatim(outlier.node), address } = nodes.get(outlier.node) ?? {};
  const factor = Math.round(outlier.factor * 10) / 10;
  const found = factor
    ? text("{0}: {1} has {2} times the mean.", title, name, count(factor))
    : text("{0}: {1} has less than a tenth of the mean.", title, name);
  return { rule: `unbalanced-${balance.what}`, severity: "info", text: found, fix, address };
}

export function lagText({ value, unit }: NonNullable<QuorumMember["lag"]>): Text {
  if (unit === "bytes") return size(value);
  if (unit === "ms") return duration(Number(value));
  return value === 1n ? text("1 entry") : text("{0} entries", count(value));
}
