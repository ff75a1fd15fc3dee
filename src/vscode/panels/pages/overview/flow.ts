// The block “Who reads what”: a picture for each connection that has topics, streams or queues.
import { joinSentences, joinWithComma, plural, type Text, text } from "../../../../core/text";
import type { LagSnapshot } from "../../../../features/lag/snapshot";
import type { ConnectionOverview } from "../../../../observer/overview/snapshot";
import { connectionLabel } from "../../../../systems/index";
import type { Block, Flow, FlowNode } from "../../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import { type Arrow, type Box, type BoxRole, buildGraph, type FlowGraph } from "./flow-graph";
import { layOut } from "./flow-layout";
import { selectBoxes } from "./flow-selection";
import { locate, writeLink } from "./links";

/** Workers are not counted, since they belong to their queue. */
const COUNTS: Readonly<Partial<Record<BoxRole, (amount: number) => Text>>> = {
  topic: (amount) => plural(amount, "1 topic", "{0} topics"),
  stream: (amount) => plural(amount, "1 stream", "{0} streams"),
  queue: (amount) => plural(amount, "1 queue", "{0} queues"),
  exchange: (amount) => plural(amount, "1 exchange", "{0} exchanges"),
  group: (amount) => plural(amount, "1 group", "{0} groups"),
};

const ARROWS: Readonly<Record<Arrow["meaning"], (targets: Text) => Text>> = {
  read: (targets) => text("Read by {0}.", targets),
  binding: (targets) => text("Routes to {0}.", targets),
  deadLetter: (targets) => text("Dead letters go to {0}.", targets),
};

interface Graphs {
  readonly overview: ConnectionOverview;
  readonly all: FlowGraph;
  readonly shown: FlowGraph;
}

/** The page is written whenever any monitor reports, and the graph of a large cluster is most of that work. */
const lastGraphs = new WeakMap<LagSnapshot, Graphs>();

function getGraphs(overview: ConnectionOverview, lag: LagSnapshot): Graphs {
  const last = lastGraphs.get(lag);
  if (last && last.overview.metrics?.snapshot === overview.metrics?.snapshot) return last;
  const all = buildGraph(overview);
  const graphs = { overview, all, shown: selectBoxes(all) };
  lastGraphs.set(lag, graphs);
  return graphs;
}

/** Undefined if no connection has anything to show. */
export function buildFlows(connections: readonly ConnectionOverview[], write: TableWriter): Block | undefined {
  // Without its groups, every topic would seem to be unread.
  const parts = connections.flatMap((one) => (one.lag?.snapshot ? getGraphs(one, one.lag.snapshot) : []));
  if (parts.every(({ all }) => all.boxes.size === 0)) return undefined;
  const hasDeadLetters = parts.some(({ shown }) => shown.arrows.some(({ meaning }) => meaning === "deadLetter"));
  return {
    id: "flow",
    title: write.say(text("Who reads what")),
    flows: parts.flatMap(({ overview, shown }) => (shown.boxes.size ? writeFlow(overview, shown, write) : [])),
    remarks: [
      ...(hasDeadLetters ? [{ text: write.say(text("Dead letters take the dashed arrows.")) }] : []),
      ...parts.flatMap(({ overview, all, shown }) => noteOmitted(overview, all, shown, write)),
    ],
  };
}

function writeFlow({ connection }: ConnectionOverview, { boxes, arrows: all }: FlowGraph, write: TableWriter): Flow {
  // An exchange may be bound to a queue with many keys, or to itself.
  const arrows = [...new Map(all.map((arrow) => [JSON.stringify([arrow.from, arrow.to]), arrow])).values()];
  const drawn = arrows.filter(({ from, to }) => from !== to);
  const { columns, height, place, route } = layOut({ boxes, arrows: drawn });
  const nodes = [...boxes.values()].map((box) => ({ ...writeBox(box, { boxes, arrows }, write), ...place(box.id) }));
  return {
    id: connection.name,
    title: connectionLabel(connection),
    columns,
    height,
    nodes: nodes.sort((one, other) => one.column - other.column || one.y - other.y),
    edges: drawn.map((arrow) => {
      const { from, to, tone, meaning } = arrow;
      return { from, to, tone, isDashed: meaning === "deadLetter", points: route(arrow) };
    }),
  };
}

function writeBox(
  { id, tone, describe }: Box,
  { boxes, arrows }: FlowGraph,
  write: TableWriter,
): Omit<FlowNode, "column" | "y"> {
  const { name, kind, icon, value, trend, ...destination } = describe();
  const nameAll = (ids: readonly string[]) =>
    ids.flatMap((one) => boxes.get(one)?.describe().name ?? []).reduce(joinWithComma);
  const outgoing = Map.groupBy(
    arrows.filter(({ from }) => from === id),
    ({ meaning }) => meaning,
  );
  const sources = arrows.filter(({ to, meaning }) => to === id && meaning === "read").map(({ from }) => from);
  const label = [
    text("{0}.", [name, kind, value].flatMap((part) => part ?? []).reduce(joinWithComma)),
    ...[...outgoing].map(([meaning, own]) => ARROWS[meaning](nameAll(own.map(({ to }) => to)))),
    ...(sources.length ? [text("Reads {0}.", nameAll(sources))] : []),
  ].reduce(joinSentences);
  const say = (part: Text | undefined) => (part ? write.say(part) : "");
  return {
    id,
    tone,
    icon,
    trend,
    name: say(name),
    kind: say(kind),
    value: say(value),
    link: writeLink(label, destination, write),
  };
}

function noteOmitted(
  { connection }: ConnectionOverview,
  all: FlowGraph,
  shown: FlowGraph,
  write: TableWriter,
): Sentence[] {
  const omitted = [...all.boxes.values()].filter(({ id }) => !shown.boxes.has(id));
  const roles = Map.groupBy(omitted, ({ role }) => role);
  const counts = [...roles].flatMap(([role, own]) => COUNTS[role]?.(own.length) ?? []);
  if (!counts.length) return [];
  const [name, amounts] = [connectionLabel(connection), counts.reduce(joinWithComma)];
  const areIdle = all.arrows.length === shown.arrows.length && omitted.every(({ rate, tone }) => rate === 0 && !tone);
  const sentence = areIdle
    ? text("{0} also has {1} without recent writes or a consumer group.", name, amounts)
    : text("Left out for {0}: {1}.", name, amounts);
  const link = writeLink(text("Show All"), locate(roles.has("topic") ? "topics" : "lag", connection), write);
  return [{ text: write.say(sentence), link }];
}
