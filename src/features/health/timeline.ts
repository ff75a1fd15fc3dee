import type { QuorumSample } from "../../core/contract/health";
import { type Text, text, verbatim } from "../../core/text";
import type { Health, HealthEvent, HealthState, NodeHealth } from "./snapshot";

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
  /** the last verdict that had nodes, so that an election during a lost connection is still noticed */
  private lastRead?: Health;
  /** the last verdict that listed all nodes */
  private lastListed?: Health;
  /** ids of the nodes that were down, and have not been seen up since */
  private down: ReadonlySet<string> = new Set();

  /** Returns all events, the newest first. */
  add(health: Health): readonly HealthEvent[] {
    const { last, lastRead, lastListed } = this;
    const isSame = !last || (last.state === health.state && last.tolerates === health.tolerates);
    const changes: Change[] = [
      ...(isSame ? [] : [{ text: health.summary, severity: SEVERITY[health.state] }]),
      ...(lastRead ? [...leaderChanges(lastRead, health), ...nodeChanges(this.down, health)] : []),
      ...(lastListed && listsAllNodes(health) ? memberChanges(lastListed, health) : []),
    ];
    this.last = health;
    if (listsAllNodes(health)) this.lastListed = health;
    if (health.nodes.length) {
      this.lastRead = health;
      const isDown = ({ id, status }: NodeHealth): boolean =>
        status === "down" || (status !== "up" && this.down.has(id));
      this.down = new Set(health.nodes.filter(isDown).map(({ id }) => id));
    }
    const added = changes.map((change) => ({ ...change, at: health.takenAt }));
    this.events = [...added, ...this.events].slice(0, MAX_EVENTS);
    return this.events;
  }
}

function nodeChanges(wereDown: ReadonlySet<string>, { nodes }: Health): Change[] {
  return nodes.flatMap(({ id, name, status }): Change[] => {
    if (wereDown.has(id)) return status === "up" ? [{ text: text("Up again: {0}", name), severity: "ok" }] : [];
    return status === "down" ? [{ text: text("Down: {0}", name), severity: "warning" }] : [];
  });
}

const listsAllNodes = ({ nodes, missing }: Health): boolean => nodes.length > 0 && !missing.some(({ hides }) => hides);

/** Some clusters forget a node that fails, as a Redis master does its replica. Nothing else shows that it is gone. */
function memberChanges(before: Health, now: Health): Change[] {
  const onlyIn = (one: Health, other: Health): readonly NodeHealth[] => {
    const ids = new Set(other.nodes.map(({ id }) => id));
    return one.nodes.filter(({ id }) => !ids.has(id));
  };
  return [
    ...onlyIn(now, before).map(({ name }): Change => ({ text: text("Now listed: {0}", name), severity: "info" })),
    ...onlyIn(before, now).map(
      ({ name }): Change => ({ text: text("No longer listed: {0}", name), severity: "warning" }),
    ),
  ];
}

function leaderChanges(before: Health, now: Health): Change[] {
  const quorums = new Map(before.quorums.map((quorum) => [quorum.name, quorum]));
  return now.quorums.flatMap((quorum): Change[] => {
    const previous = quorums.get(quorum.name);
    const said = previous && leaderChange(previous, quorum);
    if (!said) return [];
    if (quorum.leader === undefined) return [{ text: said, severity: "warning" }];
    return [{ text: quorum.term === undefined ? said : text("{0} (term {1})", said, quorum.term), severity: "info" }];
  });
}

function leaderChange(before: QuorumSample, { name, leader, term }: QuorumSample): Text | undefined {
  const subject = verbatim(name);
  if (leader === undefined) return before.leader === undefined ? undefined : text("{0}: no leader is known", subject);
  if (before.leader === undefined) return text("{0}: the leader is {1}", subject, leader);
  if (leader !== before.leader) return text("{0}: the leader changed from {1} to {2}", subject, before.leader, leader);
  const isNewTerm = term !== undefined && before.term !== undefined && term > before.term;
  return isNewTerm ? text("{0}: {1} leads in a new term", subject, leader) : undefined;
}
