import type { Node } from "../../core/contract/system";
import type { NodeRow, Row } from "./rows";
import { isSameNode } from "./same-node";

/** Collects what happens to rows between two repaints, so that a round repaints each row once. */
export class RowChanges {
  private readonly before = new Map<NodeRow, Node>();
  readonly added = new Set<NodeRow>();
  /** notes with a new text, and parents with other children */
  readonly outdated = new Set<Row>();

  setNode(row: NodeRow, node: Node): void {
    if (!this.before.has(row)) this.before.set(row, row.node);
    row.node = node;
  }

  listChanged(): NodeRow[] {
    return [...this.before].flatMap(([row, node]) => (this.added.has(row) || isSameNode(node, row.node) ? [] : row));
  }
}
