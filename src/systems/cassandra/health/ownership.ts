import type { Balance } from "../../../core/contract/health";
import { type Text, text } from "../../../core/text";
import { namesText } from "../../kit/health";
import type { Reading } from "./reading";

/**
 * The tokens that each node has a replica of: “Owns (effective)” in `nodetool status`. Data centers that have their own
 * replication factors are compared separately.
 */
export function* computeOwnership({ members, layout: { main, space } }: Reading): Generator<void, readonly Balance[]> {
  if (!main) return [];
  const owned = new Map<string, bigint>();
  for (const { nodes, tokens } of main.sets) {
    for (const id of nodes) owned.set(id, (owned.get(id) ?? 0n) + tokens);
    yield;
  }
  const owners = members.filter(({ tokens }) => tokens.length).sort((one, other) => (one.id < other.id ? -1 : 1));
  const parts = [...Map.groupBy(owners, ({ datacenter }) => (main.replication.datacenters ? datacenter : ""))].filter(
    ([, nodes]) => nodes.some(({ id }) => owned.has(id)),
  );
  const formatTitle = (datacenter: string): Text => {
    if (!main.keyspaces.length) return text("Ring ownership");
    const keyspaces = namesText(main.keyspaces);
    if (parts.length === 1) return text("Ring ownership of {0}", keyspaces);
    return text("Ring ownership of {0} in {1}", keyspaces, datacenter);
  };
  return parts.map(([datacenter, nodes]) => ({
    what: "ownership",
    title: formatTitle(datacenter),
    unit: "percent",
    whole: space && Number(space.size),
    shares: nodes.map(({ id }) => ({ node: id, value: Number(owned.get(id) ?? 0n) })),
    fix: text(
      "Give all racks the same number of nodes, and add nodes with “allocate_tokens_for_local_replication_factor”.",
    ),
  }));
}
