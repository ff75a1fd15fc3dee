import { type Address, child } from "../../../core/address";
import type { Finding } from "../../../core/contract/health";
import { count, plural, text } from "../../../core/text";
import type { VhostReading } from "./readings";
import { countSpare, isComplete, type Replicas } from "./replicas";

export function* queueFindings(all: readonly Replicas[], top: Address): Generator<void, Finding[]> {
  const findings = new BoundedFindings();
  for (const replicas of all) {
    const finding = judgeQueue(replicas);
    const { vhost, name } = replicas.queue;
    if (finding) findings.add({ ...finding, address: child(top, vhost, "queues", name) });
    yield;
  }
  return findings.list();
}

function judgeQueue(replicas: Replicas): Finding | undefined {
  const { queue, protocol, leader, members, online, needed, isIncomplete } = replicas;
  const { id } = queue;
  const figures = [count(online.length), count(members.length), count(needed)];
  if (countSpare(replicas) < 0 && (protocol === "Raft" || protocol === "Stream") && !isIncomplete) {
    return {
      rule: "queue-minority",
      severity: "error",
      text: text("Queue {0} has {1} of {2} members online and needs {3}.", id, ...figures),
      fix: text("Start the nodes of its other members. Until then, nothing can be published or consumed."),
      impact: { state: "unavailable", clause: text("queue {0} has lost its majority", id) },
    };
  }
  if (leader === undefined && !protocol) {
    return {
      rule: "queue-down",
      severity: "error",
      text: text("Queue {0} is not running. Its only copy is on {1}.", id, queue.leader ?? "?"),
      fix: text("Start that node. If it is running, check its log for a crash of the queue."),
      impact: { state: "unavailable", clause: text("queue {0} is down", id) },
    };
  }
  if (leader === undefined) {
    return {
      rule: "queue-no-leader",
      severity: "error",
      text: text("Queue {0} has no leader.", id),
      fix: text("An election takes a few seconds. If this lasts, start the nodes that are down and check the logs."),
      impact: { state: "unavailable", clause: text("queue {0} has no leader", id) },
    };
  }
  if (countSpare(replicas) > 0 || isComplete(replicas)) return undefined;
  return {
    rule: "queue-at-risk",
    severity: "warning",
    text: text("Queue {0} has {1} of {2} members online and needs {3}.", id, ...figures),
    fix: text("Do not stop another node until its other members are back and in sync."),
  };
}

export function* vhostFindings(vhosts: readonly VhostReading[], top: Address): Generator<void, Finding[]> {
  const findings = new BoundedFindings();
  for (const { name, states } of vhosts) {
    const nodes = [...states].flatMap(([node, state]) => (state === "stopped" ? node : []));
    if (nodes.length) {
      findings.add({
        rule: "vhost-down",
        severity: "error",
        text: text("Virtual host {0} is stopped on {1}, which refuses connections to it.", name, nodes.join(", ")),
        fix: text("Check the node's log, then run {0}.", "rabbitmqctl restart_vhost"),
        address: child(top, name),
        impact: { state: "unavailable", clause: text("virtual host {0} is stopped", name) },
      });
    }
    yield;
  }
  return findings.list();
}

/** Explains why a cluster tolerates no failure. */
export const unreplicatedFinding = (queues: number, first: string): Finding => ({
  rule: "queues-unreplicated",
  severity: "info",
  text:
    queues === 1
      ? text("Queue {0} has only one copy, and stops with its node.", first)
      : text("{0} queues have only one copy, such as {1}. Each stops with its node.", count(queues), first),
  fix: text("Use quorum queues or streams with at least three members for messages that must stay available."),
});

const MAX_PER_RULE = 20;

/** Keeps the first findings of each rule, and counts the rest. */
class BoundedFindings {
  private readonly rules = new Map<string, { readonly first: Finding[]; total: number }>();

  add(finding: Finding): void {
    const rule = this.rules.get(finding.rule) ?? { first: [], total: 0 };
    this.rules.set(finding.rule, rule);
    if (rule.total++ < MAX_PER_RULE) rule.first.push(finding);
  }

  list(): Finding[] {
    return [...this.rules.values()].flatMap(({ first, total }) => {
      const [model] = first;
      if (!model || total === first.length) return first;
      const { rule, severity, fix } = model;
      return [
        ...first,
        {
          rule,
          severity,
          fix,
          text: plural(total - first.length, "1 more is not listed.", "{0} more are not listed."),
        },
      ];
    });
  }
}
