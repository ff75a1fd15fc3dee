import { countBy } from "../../../core/collections/group-by";
import { formatHostPort } from "../../kit/fields";

export const parseNodeHost = (name: string): string => name.slice(name.indexOf("@") + 1);

/**
 * Maps `rabbit@host` to `host:port`. A node without a known port gets the one that all others use, if it has a host of its
 * own. Where that leaves no unique address, the node keeps its name.
 * @param ports the last known AMQP port of each node
 */
export function nodeIds(names: readonly string[], ports: ReadonlyMap<string, number>): ReadonlyMap<string, string> {
  const known = new Set(names.flatMap((name) => ports.get(name) ?? []));
  const [commonPort] = known.size === 1 ? known : [];
  const nodesPerHost = countBy(names, (name) => [parseNodeHost(name)]);
  const formatNodeAddress = (name: string): string => {
    const host = parseNodeHost(name);
    const port = ports.get(name) ?? (nodesPerHost.get(host) === 1 ? commonPort : undefined);
    return port === undefined ? name : formatHostPort({ host, port });
  };
  const nodesPerAddress = countBy(names, (name) => [formatNodeAddress(name)]);
  return new Map(
    names.map((name) => [name, nodesPerAddress.get(formatNodeAddress(name)) === 1 ? formatNodeAddress(name) : name]),
  );
}
