import { Listeners } from "../../core/collections/listeners";
import type { Fact } from "../../core/contract/fact";
import type { Node } from "../../core/contract/system";
import type { Extra, Overlay } from "./rows";

/** Combines the overlays of one tree, which are added when the features load. */
export class Overlays implements Overlay {
  private readonly all: Overlay[] = [];
  private readonly listeners = new Listeners();
  readonly onDidChange = this.listeners.add;
  private expanded: readonly Node[] = [];

  constructor(private readonly onSeen?: (expanded: readonly Node[]) => void) {}

  add(overlay: Overlay): void {
    this.all.push(overlay);
    overlay.onDidChange(() => this.listeners.fire());
    overlay.seen(this.expanded);
    this.listeners.fire();
  }

  of(node: Node): Extra | undefined {
    const extras = this.all.flatMap((overlay) => overlay.of(node) ?? []);
    const [first, ...others] = extras;
    if (!first || !others.length) return first;
    return {
      detail: extras.flatMap(({ detail = [] }) => detail),
      icon: extras.find(({ icon }) => icon)?.icon,
      tone: extras.find(({ tone }) => tone)?.tone,
      marks: extras.map(({ marks = "" }) => marks).join(" "),
    };
  }

  facts(node: Node): readonly Fact[] {
    return this.all.flatMap((overlay) => overlay.facts(node));
  }

  seen(expanded: readonly Node[]): void {
    this.expanded = expanded;
    for (const overlay of this.all) overlay.seen(expanded);
    this.onSeen?.(expanded);
  }

  badge(): ReturnType<Overlay["badge"]> {
    return combinedBadge(this.all);
  }
}

export function combinedBadge(overlays: readonly Overlay[]): ReturnType<Overlay["badge"]> {
  const badges = overlays.flatMap((overlay) => overlay.badge() ?? []);
  if (!badges.length) return undefined;
  return {
    value: badges.reduce((sum, { value }) => sum + value, 0),
    tooltip: badges.map(({ tooltip }) => tooltip).join("\n"),
  };
}
