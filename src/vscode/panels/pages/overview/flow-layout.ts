// Places boxes and arrows with dagre. That happens here, so that no other page has to load the library.
import { type EdgeLabel, Graph, type GraphLabel, layout, type NodeLabel, type Point } from "@dagrejs/dagre";
import { BoundedMap } from "../../../../core/collections/bounded-map";
import { FLOW_NODE_HEIGHT, type Flow, type FlowPoint } from "../../../../webview/panel/protocol/overview";
import type { Arrow, FlowGraph } from "./flow-graph";

export interface FlowLayout extends Pick<Flow, "columns" | "height"> {
  place(box: string): FlowPoint;
  route(arrow: Arrow): FlowPoint[];
}

/** The distance between columns for dagre. The page chooses the real widths. */
const COLUMN = 100;
const GAP = 6;

const recent = new BoundedMap<string, FlowLayout>(20);

/** The result depends only on which boxes and arrows there are, so that a new rate or verdict moves nothing. */
export function layOut({ boxes, arrows }: FlowGraph): FlowLayout {
  // dagre uses IDs as keys of plain objects, and joins them with control characters.
  const ids = [...boxes.keys()].sort();
  const toKey = (id: string) => `${ids.indexOf(id)}`;
  const edges = arrows.map(({ from, to }) => [toKey(from), toKey(to)] as const).sort();
  const key = JSON.stringify([ids, edges]);
  const known = recent.get(key);
  if (known) return known;

  const graph = new Graph<GraphLabel, NodeLabel, EdgeLabel>();
  graph.setGraph({ rankdir: "LR", align: "UL", ranksep: COLUMN - 1, nodesep: GAP, edgesep: 2, acyclicer: "greedy" });
  for (const id of ids) graph.setNode(toKey(id), { width: 1, height: FLOW_NODE_HEIGHT });
  for (const [from, to] of edges) graph.setEdge(from, to, {});
  layout(graph);

  const toPoint = ({ x = 0, y = 0 }: Partial<Point>): FlowPoint => ({ column: Math.round(x / COLUMN), y });
  const place = (id: string) => toPoint(graph.node(toKey(id)));
  const route = ({ from, to }: Arrow) => {
    // An edge has a point between each two columns, and one in each column that it crosses.
    const { points = [] } = graph.edge(toKey(from), toKey(to));
    return [
      place(from),
      ...points
        .slice(1, -1)
        .filter((_, at) => at % 2 === 1)
        .map(toPoint),
      place(to),
    ];
  };
  const columns = Math.max(2, ...ids.map((id) => place(id).column + 1));
  const height = Math.max(graph.graph().height ?? 0, ...arrows.flatMap(route).map(({ y }) => y + GAP));
  const result = { columns, height, place, route };
  recent.set(key, result);
  return result;
}
