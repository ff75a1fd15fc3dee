// Finds the servers among the running containers. A container is described as the service of a Compose file that would
// start it, so that the readers of those files find its ports and its login.
import { access } from "node:fs/promises";
import type { FoundConnection } from "../../core/contract/found-connection";
import { isFailure, orUnknown } from "../../core/failure";
import {
  type Container,
  type ContainerDetails,
  type ContainerGroup,
  findGroup,
  isUp,
  type TestRun,
} from "../containers/container";
import type { ContainerEngine } from "../containers/engine";
import { formatStackName } from "../containers/own-stack";
import { buildCandidate, type Candidate, mergeDuplicates } from "../import/candidate";
import type { Definition } from "../import/compose/definitions";
import { isContainerName } from "../import/compose/network";
import { identifyReplicaGroup, readConnections } from "../import/compose/servers";
import { loadService, type Service } from "../import/compose/service";
import type { ImportContext } from "../import/context";
import { isLocal, localUses } from "../import/describe";
import { locate } from "../import/origin";
import type { ScanHost } from "../import/scan";

export interface RunningServer {
  readonly container: Container;
  /** Its secrets come from the container's variables and command. */
  readonly candidate: Candidate;
}

/** The servers of one Compose project, one run of a test, or one container that belongs to neither. */
export interface ServerGroup extends ContainerGroup {
  readonly test?: TestRun;
  /** When its first container was created, in milliseconds since 1970. */
  readonly startedAt: number;
  readonly servers: readonly RunningServer[];
}

/** The engines choose a port from the system's ephemeral range, which begins here or above. */
const MIN_RANDOM_PORT = 32_768;

/** Finds the port in a server's address that the engine has probably chosen. Its list does not say who chose a port. */
export function findRandomPort({ candidate: { system, resolved }, container }: RunningServer): number | undefined {
  const isRandom = (port: number) =>
    port >= MIN_RANDOM_PORT && container.ports.some((one) => one.hostPort === port && one.port !== port);
  return system
    .servers?.(resolved)
    .map(({ port }) => port)
    .find(isRandom);
}

/** Lists the groups that have a server which can be reached. Only containers that look like a server are inspected. */
export async function listServerGroups(
  containers: readonly Container[],
  engine: Pick<ContainerEngine, "inspect">,
  host: ScanHost,
  signal: AbortSignal,
): Promise<readonly ServerGroup[]> {
  const running = containers.filter((one) => isUp(one) && !one.compose?.isOneOff);
  const groups: ServerGroup[] = [];
  for (const members of Map.groupBy(running, (one) => findGroup(one).key).values()) {
    members.sort((one, other) => one.name.localeCompare(other.name, "en", { numeric: true }));
    const [first] = members;
    const servers = await listServers(members, (one) => engine.inspect(one, signal).catch(orUnknown), host);
    if (!first || !servers.length) continue;
    const startedAt = Math.min(...members.map(({ createdAt }) => createdAt));
    groups.push({ ...findGroup(first), test: first.compose ? undefined : first.test, startedAt, servers });
  }
  return groups;
}

async function listServers(
  members: readonly Container[],
  inspect: (container: Container) => Promise<ContainerDetails | undefined>,
  host: ScanHost,
): Promise<readonly RunningServer[]> {
  const stack = await findStackName(members);
  const services = new Map<Service, Container>();
  for (const container of members) {
    const details = (await describe(container, undefined, stack, host)).length ? await inspect(container) : undefined;
    for (const service of details ? await describe(container, details, stack, host) : [])
      services.set(service, container);
  }
  const all = [...services.keys()];
  const servers = [...services].flatMap(([service, container]) => {
    // Testcontainers gives the replica set of each MongoDB the same name.
    const group = container.test && service.kind === "mongodb" ? undefined : identifyReplicaGroup(service);
    if (group && all.find((other) => identifyReplicaGroup(other) === group) !== service) return [];
    return toCandidates(() => readConnections(service, all, stack ?? ""), container, host).map((candidate) => ({
      container,
      candidate,
    }));
  });
  // All brokers of a cluster give the same connection.
  return servers.filter((server, index) =>
    servers.slice(0, index).every(({ candidate }) => mergeDuplicates([candidate, server.candidate]).length > 1),
  );
}

/** Returns the value of the field `compose` for a project, unless its file is gone. */
async function findStackName([first]: readonly Container[]): Promise<string | undefined> {
  const [file] = first?.compose?.files ?? [];
  if (!file || !/\.ya?ml$/i.test(file)) return undefined;
  return access(file).then(
    () => formatStackName({ file, project: first?.compose?.project }),
    () => undefined,
  );
}

/** @param details Without them, a server is recognized by its image and ports alone. */
async function describe(
  container: Container,
  details: ContainerDetails | undefined,
  stack: string | undefined,
  host: ScanHost,
): Promise<readonly Service[]> {
  const name = container.compose?.service ?? container.name;
  const containerName = container.compose?.isFurtherReplica ? container.name : name;
  const isNamed = stack !== undefined && isContainerName(containerName);
  const context: ImportContext = {
    ...host,
    hasEngine: isNamed,
    load: readNothing,
    peek: readNothing,
    listFolder: async () => [],
    section: readNothing,
  };
  const surroundings = { folder: "", hostPorts: new Set<string>(), interpolate: keepText, containerName };
  return loadService(name, toDefinition(container, details, isNamed), surroundings, context).catch(() => []);
}

const readNothing = async (): Promise<undefined> => undefined;

const keepText = (value: unknown): string => (typeof value === "string" ? value : "");

/** @param isNamed True to address it by its service's name, which stays valid when its ports change. */
function toDefinition(
  { image, ports }: Container,
  details: ContainerDetails | undefined,
  isNamed: boolean,
): Definition {
  // Docker lists IPv4 and IPv6 in any order, and their random ports may differ. The last entry for a port counts.
  const published = ports
    .filter(({ hostPort }) => hostPort !== undefined)
    .sort((one, other) => Number(other.hostAddress.includes(":")) - Number(one.hostAddress.includes(":")));
  return {
    image,
    // A Compose file does not name the entry point of an official image, which would count as the user's own script.
    command: details?.command.slice(details.command[0] === "docker-entrypoint.sh" ? 1 : 0),
    environment: details?.variables,
    hostname: details?.hostname,
    expose: ports.map(({ port }) => String(port)),
    ports: published.map(({ port, hostPort, hostAddress }) =>
      isNamed ? String(port) : { target: String(port), published: String(hostPort), host_ip: hostAddress },
    ),
  };
}

function toCandidates(read: () => readonly FoundConnection[], container: Container, host: ScanHost): Candidate[] {
  const { compose, name } = container;
  const service = compose?.isFurtherReplica
    ? `${compose.service}${/[-_]\d+$/.exec(name)?.[0] ?? ""}`
    : compose?.service;
  const origin = locate({ file: compose?.files[0] ?? name, section: compose?.service }, undefined, new Set());
  try {
    return read()
      .flatMap((found) =>
        host.systems.filter(({ id }) => id === found.system).map((one) => buildCandidate(found, one, origin, host.env)),
      )
      .filter((candidate) => isLocal(candidate) && !localUses(candidate).length)
      .map((candidate) => ({ ...candidate, service }));
  } catch (error) {
    // Its port is not published, or its settings are not understood.
    if (isFailure(error)) return [];
    throw error;
  }
}
