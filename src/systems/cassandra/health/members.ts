import { countBy } from "../../../core/collections/group-by";
import { formatHostPort } from "../../kit/fields";
import type { RingNode } from "../client/ring";

export interface Member extends Omit<RingNode, "id"> {
  /** `host:port` of the native transport */
  readonly id: string;
  readonly hostId: string;
}

/**
 * The coordinator, which stays first, and the nodes that own tokens. Other peers are joining, hold no data, or are
 * leftovers of removed nodes.
 * @param port for Cassandra 3, which does not announce it
 */
export function selectMembers(nodes: readonly RingNode[], port: number): readonly Member[] {
  const owners = nodes.filter(({ tokens }, index) => index === 0 || tokens.length > 0);
  // Behind a load balancer, the peers may come from another node and include the first.
  const distinct = [...new Map(owners.map((node) => [node.internode, node])).values()];
  const formatNodeAddress = (node: RingNode): string => formatHostPort({ host: node.host, port: node.port ?? port });
  const uses = countBy(distinct, (node) => [formatNodeAddress(node)]);
  // Nodes in containers may all announce the same address, such as 127.0.0.1:9042.
  return distinct.map((node) => ({
    ...node,
    id: uses.get(formatNodeAddress(node)) === 1 ? formatNodeAddress(node) : node.internode,
    hostId: node.id,
  }));
}
