import type { AddressMapping } from "../../../../core/text";
import { formatHostPort, type HostMap, type HostPort, isLoopback, mapHostPort } from "../../../kit/fields";
import { proposeAddress } from "../../../kit/network-failure";
import { brokerAt, type DialledBroker } from "../failures";
import { ClusterIdentity, type ClusterView } from "./identity";

/** An address before `hostMap`, and the broker that is expected there. */
export interface Route {
  readonly endpoint: HostPort;
  readonly id?: number;
}

/** Where the brokers of a cluster are. All connections of a session share it, also those of its edits. */
export class BrokerDirectory {
  readonly identity = new ClusterIdentity();
  /** the last announced brokers, by id */
  nodes: ReadonlyMap<number, HostPort> = new Map();
  /** the dialed addresses at which a broker of this cluster has responded */
  readonly responded = new Set<string>();
  /** the dialed addresses at which another cluster has responded */
  readonly foreign = new Set<string>();
  /** the broker that has last identified itself at an address of the profile */
  readonly identified = new Map<HostPort, number>();
  private lastBootstrap: HostPort | undefined;
  private hadSeveral = false;

  constructor(
    readonly bootstrap: readonly HostPort[],
    private readonly hostMap: HostMap,
  ) {}

  learn(view: ClusterView, hasAllTopics: boolean): void {
    this.hadSeveral ||= new Set([...this.nodes.keys(), ...view.brokers.map(({ id }) => id)]).size > 1;
    this.nodes = new Map(view.brokers.map((broker) => [broker.id, broker]));
    this.identity.learn(view, hasAllTopics);
  }

  noteResponse(endpoint: HostPort): void {
    this.responded.add(this.formatDialled(endpoint));
    this.lastBootstrap = this.findBootstrap(endpoint) ?? this.lastBootstrap;
  }

  dialled(endpoint: HostPort): HostPort {
    return mapHostPort(endpoint, this.hostMap);
  }

  formatDialled(endpoint: HostPort): string {
    return formatHostPort(this.dialled(endpoint));
  }

  /** Whether the profile names this address. What responds there is the user's cluster by definition. */
  isBootstrap(endpoint: HostPort): boolean {
    return this.findBootstrap(endpoint) !== undefined;
  }

  /** The usual way to a broker. The only broker of a cluster is the one that has responded, whatever it announces. */
  findRoute(id: number): Route | undefined {
    const announced = this.nodes.get(id);
    if (!announced) return undefined;
    const only = this.hadSeveral || this.isSettled(announced) ? undefined : this.lastBootstrap;
    return { id, endpoint: only ?? announced };
  }

  /** The addresses of the profile that may lead to the broker of a route as well: those that no broker announces. */
  listAlternatives({ endpoint }: Route): readonly HostPort[] {
    if (this.isSettled(endpoint)) return [];
    const taken = new Set([...this.nodes.values()].map((node) => this.formatDialled(node)));
    return this.bootstrap.filter((one) => !taken.has(this.formatDialled(one)));
  }

  /** A route as failures name it. */
  describe({ endpoint, id }: Route): DialledBroker {
    const address = this.formatDialled(endpoint);
    const broker = brokerAt(address, id === undefined ? undefined : { id, address: formatHostPort(endpoint) });
    return { ...broker, hasResponded: this.responded.has(address) };
  }

  /** One map for a broker that has failed, and for all others that have not been reached. */
  propose(failed: number): AddressMapping["entries"] {
    const found = new Set(this.identified.values());
    const isOpen = (id: number, node: HostPort) =>
      !found.has(id) && !this.isSettled(node) && !this.responded.has(this.formatDialled(node));
    const nodes = [...this.nodes].sort(([one], [other]) => one - other);
    const open = nodes.flatMap(([id, node]) => (id === failed || isOpen(id, node) ? [node] : []));
    const home = this.lastBootstrap && this.dialled(this.lastBootstrap);
    const guess = (node: HostPort) => {
      // Brokers that announce the same port cannot all be published at it.
      const isShared =
        node.port === home?.port || nodes.some(([, other]) => other !== node && other.port === node.port);
      const host = home && !isLoopback(home.host) ? home.host : undefined;
      return isShared || this.isSettled(node) ? "" : proposeAddress(formatHostPort(node), host);
    };
    return Object.fromEntries(open.map((node) => [formatHostPort(node), guess(node)]));
  }

  /** Whether the user has decided where an announced address leads, by mapping it or by naming it. */
  private isSettled(announced: HostPort): boolean {
    return this.dialled(announced) !== announced || this.isBootstrap(announced);
  }

  private findBootstrap(endpoint: HostPort): HostPort | undefined {
    const address = this.formatDialled(endpoint);
    return this.bootstrap.find((one) => this.formatDialled(one) === address);
  }
}
