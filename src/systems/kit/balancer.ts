import type { Values } from "../../core/contract/system";
import { readStrategy, readWeights, type Strategy } from "./connection/balance-fields";

/** Chooses among equal nodes, by the connection's `balance` and `weights`. */
export class Balancer {
  /**
   * Each node's credit in smooth weighted round-robin: every turn adds its weight, and the chosen node pays the sum of
   * all weights.
   */
  private readonly credits = new Map<string, number>();

  constructor(
    private readonly strategy: Strategy,
    private readonly weights: ReadonlyMap<string, number>,
    private readonly random: () => number = Math.random,
  ) {}

  /** The balancer of a connection; undefined if it sets no `balance`. */
  static of(values: Values): Balancer | undefined {
    const strategy = readStrategy(values);
    return strategy && new Balancer(strategy, readWeights(values));
  }

  /**
   * Chooses the node for the next read.
   * @param nodes the live nodes, as `host:port`
   * @returns undefined if there is no node, or if all have the weight 0
   */
  pick(nodes: readonly string[]): string | undefined {
    if (this.strategy === "random") return nodes[Math.floor(this.random() * nodes.length)];
    let total = 0;
    let best: { readonly node: string; readonly credit: number } | undefined;
    for (const node of nodes) {
      const weight = this.strategy === "weighted" ? (this.weights.get(node.toLowerCase()) ?? 1) : 1;
      if (weight === 0) continue;
      const credit = (this.credits.get(node) ?? 0) + weight;
      this.credits.set(node, credit);
      total += weight;
      if (!best || credit > best.credit) best = { node, credit };
    }
    if (best) this.credits.set(best.node, best.credit - total);
    return best?.node;
  }
}
