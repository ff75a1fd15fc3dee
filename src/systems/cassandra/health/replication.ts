import type { Keyspace } from "../client/schema";

/** The settings of SimpleStrategy or NetworkTopologyStrategy. */
export interface Replication {
  /** equal for equal settings */
  readonly key: string;
  /** the number of replicas in all data centers together */
  readonly factor: number;
  /** absent for SimpleStrategy, which ignores data centers and racks */
  readonly datacenters?: ReadonlyMap<string, number>;
}

export const parseStrategy = ({ replication }: Keyspace): string =>
  String(replication?.get("class") ?? "")
    .split(".")
    .at(-1) ?? "";

/** Returns undefined for another strategy, or for factors that are not numbers. */
export function parseReplication(keyspace: Keyspace): Replication | undefined {
  const options = new Map([...(keyspace.replication ?? [])].map(([name, value]) => [String(name), String(value)]));
  options.delete("class");
  const strategy = parseStrategy(keyspace);
  if (strategy === "SimpleStrategy") {
    const factor = parseFactor(options.get("replication_factor") ?? "");
    return Number.isNaN(factor) ? undefined : { key: `${factor}`, factor };
  }
  if (strategy !== "NetworkTopologyStrategy") return undefined;
  const factors = [...options]
    .map(([datacenter, value]) => [datacenter, parseFactor(value)] as const)
    .filter(([, factor]) => factor !== 0)
    .sort(([one], [other]) => (one < other ? -1 : 1));
  const factor = factors.reduce((sum, [, one]) => sum + one, 0);
  return Number.isNaN(factor) ? undefined : { key: JSON.stringify(factors), factor, datacenters: new Map(factors) };
}

/** `3/1` means three replicas, of which one is transient. All of them count for a quorum. */
const parseFactor = (value: string): number => Number(/^\s*(\d{1,6})(?:\/\d+)?\s*$/.exec(value)?.[1]);
