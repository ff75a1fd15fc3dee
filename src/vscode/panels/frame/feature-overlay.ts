import { connectionKey } from "../../../connections/session-pool";
import type { Address } from "../../../core/address";
import type { Fact } from "../../../core/contract/fact";
import type { FeatureRows, Node, Tone } from "../../../core/contract/system";
import { type Text, text } from "../../../core/text";
import type { Feature } from "../../../features/features";
import type { SubscribeOptions, Subscription } from "../../../features/subscription";
import type { Tone as PanelTone } from "../../../webview/shared/heading";
import type { Extra, Overlay } from "../../tree/rows";
import { isTrouble } from "./table-writer";

export interface TreeRows<R> {
  /** The row at an address. Without `row` if it was not read yet but can already be watched. */
  at(address: Address): { readonly id: string; readonly row?: R } | undefined;
  /** the state in a word or two, most important first */
  detail(row: R): readonly Text[];
  /** Whether that says all that the node itself would. */
  replacesDetail?(row: R): boolean;
  /** undefined: the node's own icon */
  icon(row: R): string | undefined;
  tone(row: R): PanelTone;
  facts(row: R): readonly Fact[];
  /** "Consumer groups in trouble: 3" */
  badge(inTrouble: number): Text;
}

export interface OverlayParts<S, R> {
  readonly feature: Feature;
  /** the system whose tree shows the feature */
  readonly system: string;
  /** absent: the tree has no rows of its items, so the overlay only counts them for the badge */
  readonly rows?: FeatureRows<unknown>;
  readonly service: {
    subscribe(connection: Address, options: SubscribeOptions<S>): Subscription<S>;
    currentSnapshots(system: string): readonly S[];
    mayEdit(connection: Address): boolean;
    onDidChange(listener: () => void): () => void;
  };
  readonly watches?: {
    isWatched(connection: Address, id: string): boolean;
    onDidChange(listener: () => void): () => void;
  };
  rowsOf(snapshot: S): ReadonlyMap<string, R>;
  intervalMs(): number;
  words(text: Text): string;
}

/** Shows the state of a feature in the tree of one system, as last read for panels, watches and expanded lists. */
export class FeatureOverlay<S, R> implements Overlay {
  /** one for each connection whose list is expanded in a visible view */
  private readonly subscriptions = new Map<string, Subscription<S>>();

  constructor(
    private readonly parts: OverlayParts<S, R>,
    private readonly tree: TreeRows<R>,
  ) {}

  of(node: Node): Extra | undefined {
    const found = this.find(node);
    if (!found) return undefined;
    const { feature, service, watches } = this.parts;
    const { id, row } = found;
    const isWatched = watches?.isWatched(node.address, id);
    const marks = [
      ...(row && feature.perProfile && isTrouble(this.tree.tone(row)) ? [`${feature.id}:trouble`] : []),
      ...(row && service.mayEdit(node.address) ? [`${feature.id}:edit`] : []),
      ...(watches ? [`${feature.id}:${isWatched ? "watched" : "unwatched"}`] : []),
    ].join(" ");
    if (!row) return { marks };
    const tone = this.tree.tone(row);
    const icon = this.tree.icon(row);
    return {
      detail: [...this.tree.detail(row), ...(isWatched ? [text("watched")] : [])],
      ...(this.tree.replacesDetail?.(row) && { replacesDetail: true }),
      ...(icon ? { icon } : {}),
      ...(TONES[tone] ? { tone: TONES[tone] } : {}),
      marks,
    };
  }

  facts(node: Node): readonly Fact[] {
    const { row } = this.find(node) ?? {};
    return row ? this.tree.facts(row) : [];
  }

  seen(expanded: readonly Node[]): void {
    const { rows, service, intervalMs } = this.parts;
    const lists = expanded.filter(({ kind }) => kind === rows?.list);
    const wanted = new Map(lists.map(({ address }) => [connectionKey(address), address]));
    for (const [key, subscription] of this.subscriptions) {
      if (wanted.has(key)) continue;
      this.subscriptions.delete(key);
      subscription.dispose();
    }
    for (const [key, address] of wanted) {
      if (this.subscriptions.has(key)) continue;
      this.subscriptions.set(key, service.subscribe(address, { intervalMs: intervalMs(), listener: () => {} }));
    }
  }

  badge(): { value: number; tooltip: string } | undefined {
    const { service, system, rowsOf, words } = this.parts;
    let value = 0;
    for (const snapshot of service.currentSnapshots(system)) {
      for (const row of rowsOf(snapshot).values()) if (isTrouble(this.tree.tone(row))) value++;
    }
    return value ? { value, tooltip: words(this.tree.badge(value)) } : undefined;
  }

  onDidChange(listener: () => void): () => void {
    const stop = [this.parts.service.onDidChange(listener), this.parts.watches?.onDidChange(listener)];
    return () => {
      for (const end of stop) end?.();
    };
  }

  /** The setting has changed. */
  setInterval(): void {
    const intervalMs = this.parts.intervalMs();
    for (const subscription of this.subscriptions.values()) subscription.set({ intervalMs });
  }

  private find({ kind, address }: Node) {
    return kind === this.parts.rows?.row ? this.tree.at(address) : undefined;
  }
}

const TONES: Readonly<Record<PanelTone, Tone | undefined>> = {
  ok: "success",
  info: undefined,
  warning: "warning",
  error: "error",
  muted: "muted",
};
