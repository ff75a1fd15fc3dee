// Decides which container an address of a connection means. It opens no socket to a server.

import { formatHostPort, type HostPort, isLoopback } from "../../../systems/kit/fields";
import { isInNetwork, isIpAddress } from "../../../systems/kit/own-networks";
import { type Container, type ContainerPort, findSharedAddress, isSameGroup, isUp } from "../../containers/container";
import { ENGINE_FACTS, type EngineMaker } from "../../containers/engine-facts";
import {
  chooseLikelyProject,
  chooseNamedProject,
  findServiceContainer,
  listNamesakes,
  listStackProjects,
  type StackName,
  type StackProject,
} from "../../containers/own-stack";
import { explainAbsence } from "./explain-absence";
import { noSuchContainer, portTaken, projectNameTaken } from "./failures";

/** A port of a running container. */
export interface ContainerTarget {
  readonly container: Container;
  readonly port: number;
  /** Where the port is published, if it is. */
  readonly published?: HostPort;
  /** For a claimed port, the Compose file in whose usual project the container is. */
  readonly usualStack?: string;
}

/** A stack's claim to a port of this machine. */
export interface PortClaim {
  readonly stack: StackName;
  /** The service that publishes the port, and its port in the container, as far as they are known. */
  readonly service?: string;
  readonly port?: number;
  /** True if the field `compose` names the stack, which then means one project, as it does for a service's name. */
  readonly isNamed?: boolean;
  /** True if the stack is known to run under its usual name, so that a project from `-p` is another one. */
  readonly needsUsualProject?: boolean;
}

/** Lists the host name and the aliases of a container, which takes a request. */
export type FurtherNames = (container: Container) => Promise<readonly string[]>;

const ALL_ADDRESSES = ["", "0.0.0.0", "::"];
const ENGINE_DOMAINS = Object.values(ENGINE_FACTS).flatMap(({ domain }) => (domain ? `.${domain}` : []));

export const isLocalHost = (host: string): boolean => isLoopback(host) || host === "0.0.0.0";

/** Lists the running containers that publish a port at an address of this machine. */
export const listHolders = (containers: readonly Container[], address: HostPort): ContainerTarget[] =>
  containers.filter(isUp).flatMap((container) => {
    const own = container.ports.filter(
      (one) => one.hostPort === address.port && isBoundTo(one, address.host.toLowerCase()),
    );
    const port = own[0]?.port;
    return port === undefined ? [] : { container, port, published: chooseAddress(own, address.host) };
  });

function isBoundTo({ hostAddress }: ContainerPort, host: string): boolean {
  if (ALL_ADDRESSES.includes(hostAddress) || hostAddress === host) return true;
  return (host === "localhost" || host === "0.0.0.0") && (hostAddress === "127.0.0.1" || hostAddress === "::1");
}

/** Chooses an IP address, since another program may listen at the other address of `localhost`. */
function chooseAddress(bindings: readonly ContainerPort[], wanted = "localhost"): HostPort | undefined {
  const { hostAddress = "", hostPort: port } =
    bindings.find((one) => !one.hostAddress.includes(":")) ?? bindings[0] ?? {};
  if (port === undefined) return undefined;
  if (!ALL_ADDRESSES.includes(hostAddress)) return { host: hostAddress, port };
  if (hostAddress === "::") return { host: "::1", port };
  return { host: wanted.startsWith("127.") ? wanted : "127.0.0.1", port };
}

function toTarget(container: Container, port: number): ContainerTarget {
  const published = container.ports.filter(({ hostPort }) => hostPort !== undefined);
  const own = published.filter((one) => one.port === port);
  // A server may announce its own name with the host's port, for users who have that name in /etc/hosts.
  const bindings = own.length ? own : published.filter(({ hostPort }) => hostPort === port);
  return { container, port, published: chooseAddress(bindings) };
}

/**
 * Locates a port of this machine that some stacks claim. Resolves with undefined if no container has it, and rejects if
 * another project has it.
 * @param profile The name of the connection's profile, for the failure.
 * @param reached The project that the connection has reached before, for which no other may stand in.
 */
export async function locateClaimedPort(
  address: HostPort,
  claims: readonly PortClaim[],
  containers: readonly Container[],
  profile: string,
  maker: EngineMaker,
  reached?: string,
): Promise<ContainerTarget | undefined> {
  const holders = listHolders(containers, address);
  const stacks = await Promise.all(
    claims.map(async (claim) => {
      const projects = await listStackProjects(claim.stack, containers);
      return { ...claim, projects, own: chooseClaimant(claim, projects, holders, reached) };
    }),
  );
  const withStack = (target: ContainerTarget): ContainerTarget => ({
    ...target,
    usualStack: stacks.find(({ own }) => own?.isUsual && own.containers.includes(target.container))?.stack.file,
  });
  const ownHolder = holders.find(({ container }) => stacks.some(({ own }) => own?.containers.includes(container)));
  if (ownHolder && claims.some(({ service }) => !service || service === ownHolder.container.compose?.service))
    return withStack(ownHolder);
  const running = stacks.flatMap(({ own, service, port }) => {
    const container = findServiceContainer(own, service);
    return container ? { container, port } : [];
  });
  // The service was started with another port, as by a variable of the shell. In the host's network, it has no other.
  for (const { container, port } of running) {
    const target = port === undefined ? undefined : toTarget(container, port);
    if (target && (target.published || (container.networks.length && !ownHolder))) return withStack(target);
  }
  const holder = ownHolder ?? holders[0];
  // A container without a project may be the user's own, started by hand.
  if (holder === ownHolder || !holder?.container.compose) return holder;
  for (const { stack } of claims)
    if ((await listNamesakes(stack, containers)).includes(holder.container))
      throw projectNameTaken(holder.container, stack, maker);
  const shared = stacks.find(({ projects }) => projects.some((one) => one.containers.includes(holder.container)));
  const service = running.length ? undefined : claims[0]?.service;
  throw portTaken(address.port, holder.container, profile, service, shared?.stack.file);
}

/** A connection to a fixed port names no project, and has always worked with one that `-p` has named. */
function chooseClaimant(
  { stack, isNamed, needsUsualProject }: PortClaim,
  projects: readonly StackProject[],
  holders: readonly ContainerTarget[],
  reached: string | undefined,
): StackProject | undefined {
  if (isNamed) return chooseNamedProject(stack, projects);
  const eligible = projects.filter(
    ({ name, isUsual }) => name === (reached ?? name) && (isUsual || !needsUsualProject),
  );
  return (
    chooseLikelyProject(eligible) ??
    eligible.find(({ containers }) => holders.some(({ container }) => containers.includes(container)))
  );
}

/**
 * Locates an address of a connection that has the field `compose`. Resolves with undefined for a host outside the
 * containers. A name without a dot is never left to DNS, where it may be a stranger's.
 */
export async function locateInStack(
  address: HostPort,
  stack: StackName,
  containers: readonly Container[],
  furtherNames: FurtherNames,
  maker: EngineMaker,
): Promise<ContainerTarget | undefined> {
  const project = chooseNamedProject(stack, await listStackProjects(stack, containers));
  const own = project?.containers ?? [];
  if (isIpAddress(address.host)) return locateBeside(address, own.filter(isUp), containers, furtherNames);
  // All replicas have the service's name and aliases, but only the first is meant by them.
  const eligible = own.filter((one) => !one.compose?.isFurtherReplica || hasName(one, listOwnNames(one), address.host));
  const container = await findNamed(address.host, eligible, furtherNames);
  if (container && isUp(container)) return toTarget(container, address.port);
  if (!container && address.host.includes(".")) return undefined;
  throw await explainAbsence(address.host, stack, project, containers, maker);
}

/**
 * Locates an address that the server in one of the `anchors` has announced. Resolves with undefined if it is not that of
 * a container.
 */
export async function locateBeside(
  address: HostPort,
  anchors: readonly Container[],
  containers: readonly Container[],
  furtherNames: FurtherNames,
): Promise<ContainerTarget | undefined> {
  const own = containers.filter((one) => !one.compose?.isOneOff && anchors.some((anchor) => isSameGroup(anchor, one)));
  const others = containers.filter(
    (one) => isUp(one) && !own.includes(one) && anchors.some((anchor) => findSharedAddress(anchor, one)),
  );
  const { host, port } = address;
  if (!isIpAddress(host)) {
    // A replica that announces its service's name means itself.
    own.sort((one, other) => Number(anchors.includes(other)) - Number(anchors.includes(one)));
    const container = (await findNamed(host, own, furtherNames)) ?? (await findNamed(host, others, furtherNames));
    if (container && !isUp(container)) throw noSuchContainer(formatHostPort(address));
    return container && toTarget(container, port);
  }
  const container = [...own.filter(isUp), ...others].find(({ networks }) =>
    networks.some((network) => network.address === host || network.otherAddress === host),
  );
  if (container) return toTarget(container, port);
  // The gateway is this machine. Any other address of the network is that of a container that is gone.
  const networks = anchors.flatMap((anchor) => anchor.networks);
  if (
    networks.some(
      (network) => host !== network.gateway && isInNetwork(host, `${network.address}/${network.prefixLength}`),
    )
  )
    throw noSuchContainer(formatHostPort(address));
  return undefined;
}

const listOwnNames = ({ name, id }: Container): readonly string[] => [name, id.slice(0, 12)];

function hasName({ networks }: Container, names: readonly string[], host: string): boolean {
  // The engines' DNS also has each name with the domain of a network, which a reverse lookup gives.
  const domains = ["", ...ENGINE_DOMAINS, ...networks.map(({ name }) => `.${name}`)];
  return names.some((name) => domains.some((domain) => `${name}${domain}`.toLowerCase() === host.toLowerCase()));
}

/** Finds the container with a name. A running one comes first. */
async function findNamed(
  host: string,
  containers: readonly Container[],
  furtherNames: FurtherNames,
): Promise<Container | undefined> {
  const named = containers.filter((one) =>
    hasName(one, [...listOwnNames(one), one.compose?.service ?? one.name], host),
  );
  if (named.length) return named.find(isUp) ?? named[0];
  for (const container of containers.filter(isUp))
    if (hasName(container, await furtherNames(container), host)) return container;
  return undefined;
}
