import type { QuorumMember, QuorumSample } from "../../../../core/contract/health";
import { joinSentences, plural, type Text, text, verbatim } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { lagText } from "../../../../features/health/findings";
import { type Health, type NodeHealth, nodeLabel } from "../../../../features/health/snapshot";
import type { DiagramGroup, DiagramNode, Section } from "../../../../webview/panel/protocol/sections";
import type { Tone } from "../../../../webview/shared/heading";
import type { TableWriter } from "../../frame/table-writer";
import { isCritical, listText, STATES } from "./health-rows";

/** Beyond these, a diagram is no longer small. Those in trouble are kept. */
const MAX_QUORUMS = 12;
const MAX_NODES = 48;

const STATUS: Readonly<Record<NodeHealth["status"], { readonly word?: Text; readonly tone: Tone }>> = {
  up: { tone: "ok" },
  down: { word: text("down"), tone: "error" },
  unreachable: { word: text("unreachable from here"), tone: "muted" },
  unknown: { word: text("unknown"), tone: "muted" },
};

interface Box {
  readonly node: NodeHealth;
  readonly member?: QuorumMember;
  readonly isLeader?: boolean;
}

/** Each quorum with its leader and members, then the nodes that are in none. */
export function healthDiagram(health: Health, write: TableWriter): Section {
  const byId = new Map(health.nodes.map((node) => [node.id, node]));
  const buildBoxes = ({ members, leader }: QuorumSample): Box[] =>
    members.flatMap((member) => {
      const node = byId.get(member.id);
      return node ? [{ node, member, isLeader: member.id === leader }] : [];
    });
  const quorums = keepWorst(health.quorums, MAX_QUORUMS, (quorum) => buildBoxes(quorum).some(isInTrouble));
  const drawn = new Set(quorums.flatMap(({ members }) => members.map(({ id }) => id)));
  const others = health.nodes.filter(({ id }) => !drawn.has(id)).map((node) => ({ node }));
  const group = (id: string, title: Text | undefined, boxes: readonly Box[]): DiagramGroup => {
    const kept = keepWorst(boxes, MAX_NODES, (box) => box.isLeader || isInTrouble(box) || box.node.stops.total > 0);
    const left = boxes.length - kept.length;
    return {
      id,
      title: title ? write.say(title) : "",
      nodes: kept.map((box) => diagramNode(box, health, write)),
      ...(left > 0 && { note: write.say(plural(left, "1 more node is not drawn.", "{0} more nodes are not drawn.")) }),
    };
  };
  const left = health.quorums.length - quorums.length;
  const hint = text("Select a node to see what stops if it fails.");
  return {
    kind: "diagram",
    id: "consensus",
    title: write.say(quorums.length && health.nodes.length > 1 ? text("Consensus") : text("Nodes")),
    note: write.say(
      left
        ? joinSentences(hint, plural(left, "The export has 1 more quorum.", "The export has {0} more quorums."))
        : hint,
    ),
    groups: [
      ...quorums.map((quorum) =>
        group(`quorum ${quorum.name}`, health.nodes.length > 1 ? quorumTitle(quorum) : undefined, buildBoxes(quorum)),
      ),
      ...(others.length ? [group("others", quorums.length ? text("Other nodes") : undefined, others)] : []),
    ],
  };
}

const isInTrouble = ({ node, member }: Box): boolean =>
  node.status !== "up" || Boolean(member?.isBehind || member?.isInactive);

/** At most `max` items in their order, preferring those that matter. */
function keepWorst<T>(items: readonly T[], max: number, matters: (item: T) => boolean): readonly T[] {
  if (items.length <= max) return items;
  const kept = new Set(items.filter(matters).slice(0, max));
  for (const item of items) if (kept.size < max) kept.add(item);
  return items.filter((item) => kept.has(item));
}

function quorumTitle({ name, protocol, leader, term, isLeaderless }: QuorumSample): Text {
  const parts = [
    verbatim(protocol),
    ...(term === undefined ? [] : [text("term {0}", term)]),
    ...(leader === undefined && !isLeaderless ? [text("no leader is known")] : []),
  ];
  return parts.reduce<Text>((all, part) => text("{0} · {1}", all, part), verbatim(name));
}

function diagramNode(box: Box, health: Health, write: TableWriter): DiagramNode {
  const { node, member, isLeader } = box;
  const { word } = STATUS[node.status];
  const lag = member?.lag && !isLeader ? inSense("replica", text("lag {0}", lagText(member.lag))) : undefined;
  const lines = [
    member && verbatim(member.role),
    word ??
      (member?.isInactive ? text("inactive") : undefined) ??
      lag ??
      (member?.isBehind ? text("not in sync") : undefined),
    isCritical(node, health) ? text("critical") : undefined,
  ];
  return {
    id: node.id,
    // The name of a member would repeat its role, but a number alone says too little.
    label: write.say(member && !/^\d+$/.test(node.id) ? verbatim(nodeLabel(node)) : node.name),
    lines: lines.flatMap((line) => (line ? write.say(line) : [])),
    tone: chooseTone(box, health),
    ...(isLeader && { isLeader }),
    note: write.say(consequence(box, health)),
  };
}

/** A running node is not green while its system fails. A single node is the system, and has its color. */
function chooseTone(box: Box, { state, level, isSingleNode }: Health): Tone {
  if (box.node.status !== "up") return STATUS[box.node.status].tone;
  if (isSingleNode && level !== "available") return STATES[level].tone;
  if (isInTrouble(box)) return "warning";
  return state === "unavailable" ? "info" : "ok";
}

/** What stops if a node fails. */
function consequence(
  { node: { name, status, why, stops }, isLeader }: Box,
  { state, isCriticalComplete }: Health,
): Text {
  if (status !== "up") {
    const known =
      status === "down"
        ? text("The cluster reports that {0} is down.", name)
        : text("The state of {0} is unknown.", name);
    return why ? joinSentences(known, why) : known;
  }
  const stopped = listText(stops.first, stops.total);
  if (stopped && state !== "unavailable") return text("If {0} fails, this stops: {1}.", name, stopped);
  if (stopped) return text("Some reads or writes fail already. These also depend on {0}: {1}.", name, stopped);
  if (state === "unavailable")
    return text("Some reads or writes fail already. Nothing else is known to depend on {0} alone.", name);
  if (!isCriticalComplete)
    return text("What stops if {0} fails is unknown, because some information is missing.", name);
  return isLeader
    ? text("If {0} fails, all data can be read and written again once another node has taken over.", name)
    : text("If {0} fails, all data can still be read and written.", name);
}
