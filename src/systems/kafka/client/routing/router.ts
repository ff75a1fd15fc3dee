// An announced address may mean something else on this machine, so no request is sent before its socket is checked:
// 1. A socket to an address of the profile is the user's cluster.
// 2. Any other socket must show that it belongs to the same cluster.
// 3. If that fails, a socket to an address of the profile stands in, if it shows that it is the wanted broker.
// Proofs hold for one socket, since a load balancer may choose another broker for the next.
import { pause, withDeadline } from "../../../../core/deadline";
import { Failure, isFailure, orFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import type { HostPort } from "../../../kit/fields";
import { SharedTask } from "../../../kit/recent-cache";
import type { Channel, Link } from "../transport/link";
import type { BrokerDirectory, Route } from "./directory";
import { firstResponse } from "./first-response";
import type { Membership } from "./identity";
import { identifyBroker, readView } from "./probes";
import { otherClusterFailure, withProposal } from "./route-failures";

/** A link, and what each of its sockets has shown. */
export interface RoutedLink {
  readonly link: Link;
  readonly endpoint: HostPort;
  /** the `generation` of the identity for which a socket has proven its cluster */
  readonly proofs: Map<Channel, number>;
  readonly brokerIds: Map<Channel, number>;
  readonly checks: SharedTask<void>;
}

/** Milliseconds between comparisons. A broker may learn of a new topic later than the others. */
const PAUSES = [0, 100, 300, 900];
/** Shares of the timeout. They end before the call does, whose failure would not name the broker. */
const REACH_SHARE = 0.9;
const STAND_IN_SHARE = 0.3;

export class Router {
  isClosed = false;
  private readonly links = new Map<string, RoutedLink>();
  private readonly listedFor = new WeakSet<Link>();
  private readonly listing = new SharedTask<void>();

  constructor(
    readonly directory: BrokerDirectory,
    private readonly createLink: (route: Route) => Link,
    private readonly timeout: () => number,
    /** the router whose connected brokers are tried first, if these are separate connections to them */
    private readonly origin?: Router,
  ) {}

  /** Tries the brokers until one responds: connected ones first, and among equals those of the profile. */
  tryAny<T>(signal: AbortSignal, attempt: (route: Route, signal: AbortSignal) => Promise<T>): Promise<T> {
    const attempts = this.listRoutes().map((route) => (inner: AbortSignal) => attempt(route, inner));
    return firstResponse(attempts, this.staggerMs, signal);
  }

  /** The link of a route, after its socket has been checked. */
  async admit(route: Route, channel: Channel, signal: AbortSignal): Promise<RoutedLink> {
    const routed = this.open(route);
    if (!this.isTrusted(route, channel))
      await routed.checks.run(signal, () => this.checkCluster(routed, route, channel, signal), channel);
    return routed;
  }

  /** A link to any broker that has responded, and whose cluster is beyond doubt. */
  reachAny(signal: AbortSignal): Promise<RoutedLink> {
    return this.tryTrusted(signal, async (routed, inner) => {
      if (!routed.link.isReady) await readView(routed.link, 0, [], inner);
      return routed;
    });
  }

  /** A checked link to one broker. */
  async reach(id: number, channel: Channel, signal: AbortSignal): Promise<RoutedLink> {
    const route = this.directory.findRoute(id);
    if (!route) throw gone(id);
    if (this.isTrusted(route, channel)) return this.open(route);
    const standIn = this.findStandIn(route, channel);
    if (standIn && !this.isTrusted(route, 0)) return standIn;
    await this.learnTopics(signal);
    const { server } = this.directory.describe(route);
    try {
      return await withDeadline(server, this.timeout() * REACH_SHARE, signal, (inner) =>
        this.search(route, channel, inner),
      );
    } catch (error) {
      throw signal.aborted ? error : withProposal(error, id, this.directory);
    }
  }

  /** The link over which a broker is asked, if there is one. */
  findLink(id: number): RoutedLink | undefined {
    const route = this.directory.findRoute(id);
    if (!route) return undefined;
    const own = this.links.get(this.directory.formatDialled(route.endpoint));
    return this.isTrusted(route, 0) ? own : (this.findStandIn(route, 0) ?? own);
  }

  /** A connected link to any broker. */
  findReady(): Link | undefined {
    const { directory } = this;
    return [...this.links].find(([address, { link }]) => link.isReady && directory.responded.has(address))?.[1].link;
  }

  close(): void {
    this.isClosed = true;
    for (const { link } of this.links.values()) link.close();
    this.links.clear();
  }

  /** Tries a broker's own address and the alternatives. Rejects with the failure at its own address. */
  private async search(route: Route, channel: Channel, signal: AbortSignal): Promise<RoutedLink> {
    const { directory } = this;
    const { server } = directory.describe(route);
    const miss = new Failure({ code: "unreachable", what: server });
    let failure = miss;
    const direct = async (inner: AbortSignal) => {
      const result = await this.admit(route, channel, inner).catch(orFailure(inner));
      if (!isFailure(result)) return result;
      // Even a rejected login does not end the search, since another cluster may have rejected it.
      failure = result;
      throw miss;
    };
    const through = (endpoint: HostPort) => async (inner: AbortSignal) => {
      const routed = this.open({ endpoint });
      await withDeadline(server, this.timeout() * STAND_IN_SHARE, inner, (limited) =>
        routed.checks.run(limited, () => this.identify(routed, endpoint, channel, limited), channel),
      ).catch(orFailure(inner));
      if (routed.brokerIds.get(channel) === route.id) return routed;
      throw miss;
    };
    const alternatives = directory.listAlternatives(route);
    const isKnown = (one: HostPort) => directory.identified.get(one) === route.id && !this.isTrusted(route, 0);
    const others = alternatives.filter((one) => !isKnown(one));
    const attempts = [...alternatives.filter(isKnown).map(through), direct, ...others.map(through)];
    return firstResponse(attempts, this.staggerMs, signal).catch((error: unknown) => {
      throw error === miss ? failure : error;
    });
  }

  private async identify({ link, brokerIds }: RoutedLink, at: HostPort, channel: Channel, signal: AbortSignal) {
    if (brokerIds.has(channel)) return;
    const { identity, identified } = this.directory;
    let id = await identifyBroker(link, channel, identity.led, signal);
    // Listing all topics is costly, and a gateway would cause it at every request to a broker that is down.
    if (id === undefined && !this.listedFor.has(link)) {
      await this.listTopics(signal);
      this.listedFor.add(link);
      id = await identifyBroker(link, channel, identity.led, signal);
    }
    if (id === undefined) return;
    brokerIds.set(channel, id);
    identified.set(at, id);
  }

  private async checkCluster({ link, proofs }: RoutedLink, route: Route, channel: Channel, signal: AbortSignal) {
    const { directory } = this;
    const { identity, foreign } = directory;
    const address = directory.formatDialled(route.endpoint);
    const compare = async (): Promise<Membership> =>
      identity.judge(await readView(link, channel, identity.compared ?? "all", signal));
    await this.learnTopics(signal);
    let membership = await compare();
    for (const pauseMs of PAUSES) {
      if (isMember(membership) || (pauseMs && (membership === "otherId" || foreign.has(address)))) break;
      await pause(pauseMs, signal);
      // What is known of the user's cluster may be outdated, too.
      await this.listTopics(signal);
      membership = await compare();
    }
    if (!isMember(membership)) {
      foreign.add(address);
      directory.responded.delete(address);
      const failure = otherClusterFailure(directory.describe(route), membership);
      link.close(failure);
      throw failure;
    }
    foreign.delete(address);
    directory.noteResponse(route.endpoint);
    if (membership === "proven") proofs.set(channel, identity.generation);
  }

  private async learnTopics(signal: AbortSignal): Promise<void> {
    if (!this.directory.identity.compared) await this.listTopics(signal);
  }

  private listTopics(signal: AbortSignal): Promise<void> {
    return this.listing.run(signal, async () => {
      const view = await this.tryTrusted(signal, ({ link }, inner) => readView(link, 0, "all", inner));
      this.directory.learn(view, true);
    });
  }

  private tryTrusted<T>(signal: AbortSignal, attempt: (routed: RoutedLink, signal: AbortSignal) => Promise<T>) {
    const attempts = this.listRoutes().flatMap((route) => {
      // A proven link may end before its turn, and a new one would have no proof.
      const known = this.findOpen(route.endpoint);
      return this.isTrusted(route, 0) ? [(inner: AbortSignal) => attempt(known ?? this.open(route), inner)] : [];
    });
    return firstResponse(attempts, this.staggerMs, signal);
  }

  private listRoutes(): readonly Route[] {
    const { directory } = this;
    const announced = [...directory.nodes.keys()].flatMap((id) => directory.findRoute(id) ?? []);
    const routes = new Map<string, Route>();
    for (const route of [...announced, ...directory.bootstrap.map((endpoint) => ({ endpoint }))]) {
      const address = directory.formatDialled(route.endpoint);
      if (!routes.has(address)) routes.set(address, route);
    }
    const isConnected = (router: Router | undefined, route: Route) =>
      router?.findOpen(route.endpoint)?.link.isReady === true && router.isTrusted(route, 0);
    const rank = (route: Route) =>
      4 * Number(isConnected(this, route)) +
      2 * Number(isConnected(this.origin, route)) +
      Number(directory.isBootstrap(route.endpoint));
    const ranked = [...routes.values()].map((route) => ({ route, rank: rank(route) }));
    return ranked.sort((one, other) => other.rank - one.rank).map(({ route }) => route);
  }

  private get staggerMs(): number {
    return Math.min(1_500, this.timeout() / 6);
  }

  private isTrusted({ endpoint }: Route, channel: Channel): boolean {
    const { directory } = this;
    const proof = this.findOpen(endpoint)?.proofs.get(channel);
    return proof === directory.identity.generation || directory.isBootstrap(endpoint);
  }

  private findStandIn(route: Route, channel: Channel): RoutedLink | undefined {
    const links = this.directory.listAlternatives(route).flatMap((endpoint) => this.findOpen(endpoint) ?? []);
    return links.find(({ brokerIds }) => brokerIds.get(channel) === route.id);
  }

  private findOpen(endpoint: HostPort): RoutedLink | undefined {
    const known = this.links.get(this.directory.formatDialled(endpoint));
    return known?.link.ended ? undefined : known;
  }

  private open(route: Route): RoutedLink {
    const { endpoint } = route;
    const known = this.findOpen(endpoint);
    if (known) return known;
    const link = this.createLink(route);
    const routed: RoutedLink = { link, endpoint, proofs: new Map(), brokerIds: new Map(), checks: new SharedTask() };
    if (this.isClosed) link.close();
    else this.links.set(this.directory.formatDialled(endpoint), routed);
    return routed;
  }
}

const isMember = (membership: Membership): boolean => membership === "proven" || membership === "alike";

function gone(id: number): Failure {
  return new Failure({
    code: "unavailable",
    what: text("Kafka broker {0} is not part of the cluster at the moment.", id),
    fix: text("Check that it is running."),
  });
}
