import type { QuorumSample } from "../../core/contract/health";
import { type Text, text, verbatim } from "../../core/text";
import { type Health, type HealthEvent, type HealthState, type NodeHealth, nodeLabel } from "./snapshot";

const MAX_EVENTS = 200;

const SEVERITY: Readonly<Record<HealthState, HealthEvent["severity"]>> = {
  unavailable: "error",
  degraded: "warning",
  unknown: "info",
  available: "ok",
};

type Change = Omit<HealthEvent, "at">;

/** The changes of state, nodes and leaders between successive verdicts on one connection. */
export class Timeline {
  private events: readonly HealthEvent[] = [];
  private last?: Health;
  /** the last verdict that had quorums, so that an election is still noticed if they could not be read meanwhile */
  private lastWithQuorums?: Health;
  /** the nodes that were down, and have not been seen up since; absent until nodes were read */
  private down?: ReadonlySet<string>;

  /** Returns all events, the newest first. */
  add(health: Health): readonly HealthEvent[] {
    const { last, lastWithQuorums, down } = this;
    const isSame =
      !last || (last.state === health.state && last.level === health.level && last.tolerates === health.tolerates);
    const changes: Change[] = [
      ...(isSame ? [] : [{ text: health.headline, severity: SEVERITY[health.level] }]),
      ...(lastWithQuorums ? leaderChanges(lastWithQuorums, health) : []),
      ...(down ? nodeChanges(down, health) : []),
    ];
    this.last = health;
    if (health.quorums.length) this.lastWithQuorums = health;
    if (health.nodes.length) {
      const isDown = (node: NodeHealth) =>
        node.status === "down" || (node.status !== "up" && down?.has(nodeLabel(node)));
      this.down = new Set(health.nodes.filter(isDown).map(nodeLabel));
    }
    const added = changes.map((change) => ({ ...change, at: health.takenAt }));
    this.events = [...added, ...this.events].slice(0, MAX_EVENTS);
    return this.events;
  }
}

function nodeChanges(wereDown: ReadonlySet<string>, { nodes }: Health): Change[] {
  return nodes.flatMap((node): Change[] => {
    const { name, status } = node;
    if (wereDown.has(nodeLabel(node)))
      return status === "up" ? [{ text: text("Up again: {0}", name), severity: "ok" }] : [];
    return status === "down" ? [{ text: text("Down: {0}", name), severity: "warning" }] : [];
  });
}

function leaderChanges(before: Health, now: Health): Change[] {
  const quorums = new Map(labeledQuorums(before).map((quorum) => [quorum.name, quorum]));
  return labeledQuorums(now).flatMap((quorum): Change[] => {
    const previous = quorums.get(quorum.name);
    const change = previous && leaderChange(previous, quorum);
    if (!change) return [];
    if (quorum.leader === undefined) return [{ text: change, severity: "warning" }];
    return [
      { text: quorum.term === undefined ? change : text("{0} (term {1})", change, quorum.term), severity: "info" },
    ];
  });
}

/** The quorums with their leaders as the user knows them. */
function labeledQuorums({ quorums, nodes }: Health): readonly QuorumSample[] {
  const labels = new Map(nodes.map((node) => [node.id, nodeLabel(node)]));
  return quorums.map(({ leader, ...quorum }) => ({ ...quorum, leader: leader && (labels.get(leader) ?? leader) }));
}

function leaderChange(before: QuorumSample, { name, leader, term }: QuorumSample): Text | undefined {
  const subject = verbatim(name);
  if (leader === undefined) return before.leader === undefined ? undefined : text("{0}: no leader is known", subject);
  if (before.leader === undefined) return text("{0}: the leader is {1}", subject, leader);
  if (leader !== before.leader) return text("{0}: the leader changed from {1} to {2}", subject, before.leader, leader);
  const isNewTerm = term !== undefined && before.term !== undefined && term > before.term;
  return isNewTerm ? text("{0}: {1} leads in a new term", subject, leader) : undefined;
}
