import { useState } from "preact/hooks";
import { Folding } from "../shared/controls";
import { Icon } from "../shared/icons";
import { visibleText } from "../shared/text";
import type { DiagramGroup, DiagramNode, Section } from "./protocol/sections";

interface Selection {
  readonly group: string;
  readonly node: string;
}

export function DiagramSection({ section }: { readonly section: Extract<Section, { kind: "diagram" }> }) {
  const [selection, select] = useState<Selection>();
  return (
    <Folding title={section.title}>
      <p class="muted">{section.note}</p>
      {section.groups.map((group) => (
        <Group
          key={group.id}
          group={group}
          selected={selection?.group === group.id ? selection.node : undefined}
          select={(node) => select({ group: group.id, node })}
        />
      ))}
    </Folding>
  );
}

interface GroupProps {
  readonly group: DiagramGroup;
  readonly selected: string | undefined;
  readonly select: (node: string) => void;
}

function Group({ group: { title, nodes, note }, selected, select }: GroupProps) {
  const leader = nodes.find(({ isLeader }) => isLeader);
  const others = nodes.filter((node) => node !== leader);
  const box = (node: DiagramNode) => (
    <li key={node.id}>
      <button
        type="button"
        class={`diagram-node node-${node.tone}`}
        aria-pressed={node.id === selected}
        title={node.label}
        onClick={() => select(node.id)}
      >
        <span class="diagram-label">
          <Icon name={node.tone} />
          <span class="text">{visibleText(node.label)}</span>
        </span>
        <span class="muted">{node.lines.join(" · ")}</span>
      </button>
    </li>
  );
  return (
    <figure class={`diagram ${leader && others.length ? "diagram-led" : ""}`}>
      {title ? <figcaption>{title}</figcaption> : null}
      {leader ? <ul class="diagram-leader">{box(leader)}</ul> : null}
      {others.length ? <ul class="diagram-members">{others.map(box)}</ul> : null}
      {note ? <p class="muted">{note}</p> : null}
      <output>{nodes.find(({ id }) => id === selected)?.note}</output>
    </figure>
  );
}
