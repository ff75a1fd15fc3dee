import { useRef, useState } from "preact/hooks";
import { useWidth } from "../shared/hooks";
import { Icon } from "../shared/icons";
import { visibleText } from "../shared/text";
import { Spark } from "./cell";
import { FLOW_NODE_HEIGHT, type Flow, type FlowEdge } from "./protocol/overview";

interface FlowProps {
  readonly flow: Flow;
  readonly onAction: (action: string, row: string) => void;
}

/** Pixels. Below these widths, the picture scrolls. */
const [MIN_BOX_WIDTH, MIN_GAP] = [150, 28];
const MAX_BOX_WIDTH = 420;
/** The share of a column that its boxes take. */
const BOX_SHARE = 0.86;
const ARROW = 5;

/** The width of a box, and the distance from one column to the next, in pixels. */
interface Columns {
  readonly box: number;
  readonly step: number;
}

function fitColumns(width: number, columns: number): Columns {
  const box = Math.floor(Math.min(MAX_BOX_WIDTH, Math.max(MIN_BOX_WIDTH, (width / columns) * BOX_SHARE)));
  return { box, step: Math.floor(Math.max(box + MIN_GAP, (width - box) / (columns - 1))) };
}

/** The boxes are a list of buttons whose descriptions name the arrows, so screen readers need not see the lines. */
export function FlowView({ flow: { title, columns, height, nodes, edges }, onAction }: FlowProps) {
  const container = useRef<HTMLDivElement>(null);
  const fitted = fitColumns(useWidth(container), columns);
  const [pointed, point] = useState<string>();
  const { box, step } = fitted;
  return (
    <div class="flow" ref={container}>
      <h3>{title}</h3>
      <div class="flow-canvas" style={{ width: `${step * (columns - 1) + box}px`, height: `${height}px` }}>
        <svg aria-hidden="true">
          {edges.map((edge) => {
            const isFaint = pointed !== undefined && pointed !== edge.from && pointed !== edge.to;
            const { line, head } = drawEdge(edge, fitted);
            return (
              <g key={`${edge.from} ${edge.to}`} class={`flow-${edge.tone ?? "none"}`} opacity={isFaint ? 0.2 : 1}>
                <path d={line} stroke-dasharray={edge.isDashed ? "4 4" : undefined} />
                <path d={head} />
              </g>
            );
          })}
        </svg>
        <ul aria-label={title}>
          {nodes.map(({ id, column, y, icon, name, kind, value, tone, trend, link }) => (
            <li
              key={id}
              style={{
                left: `${column * step}px`,
                top: `${y - FLOW_NODE_HEIGHT / 2}px`,
                width: `${box}px`,
                height: `${FLOW_NODE_HEIGHT}px`,
              }}
            >
              <button
                type="button"
                class={`flow-node flow-${tone ?? "none"}`}
                title={link.label}
                onClick={() => onAction(link.action, link.row)}
                onPointerEnter={() => point(id)}
                onPointerLeave={() => point(undefined)}
              >
                <Icon name={tone ?? icon} />
                <span class="text flow-name">
                  {visibleText(name)} <span class="muted">{kind}</span>
                </span>
                {trend ? <Spark values={trend} /> : null}
                <span class="text flow-value">{value}</span>
              </button>
            </li>
          ))}
        </ul>
      </div>
    </div>
  );
}

/** A line curves between columns, and runs straight through those that it crosses. In a cycle, it leads to the left. */
function drawEdge({ points }: FlowEdge, { box, step }: Columns): Record<"line" | "head", string> {
  const isForward = (points[0]?.column ?? 0) < (points[1]?.column ?? 0);
  const [entry, exit, back] = isForward ? [0, box, -ARROW] : [box, 0, ARROW];
  let [line, head] = ["", ""];
  for (const [at, { column, y }] of points.entries()) {
    const before = points[at - 1];
    if (!before) continue;
    const [from, to] = [before.column * step + exit, column * step + entry];
    const middle = (from + to) / 2;
    line += `${line ? "L" : "M"}${from} ${before.y}C${middle} ${before.y} ${middle} ${y} ${to} ${y}`;
    head = `M${to + back} ${y - 3}L${to} ${y}L${to + back} ${y + 3}`;
  }
  return { line, head };
}
