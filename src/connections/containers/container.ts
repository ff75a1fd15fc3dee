// What we keep of the engine's responses. Both engines leave out members or set them to null, so none is required.
import { posix, win32 } from "node:path";
import { isRecord } from "../../core/collections/is-record";
import { isPort } from "../../systems/kit/fields";
import { isEngineId } from "./allowed";
import { EngineClock } from "./engine-clock";

/** A container as the engine lists it. It has neither the command nor the variables, which hold secrets. */
export interface Container {
  readonly id: string;
  readonly name: string;
  readonly image: string;
  /** While it is "restarting", it is down, and the engine waits before it starts it again. */
  readonly state: "running" | "paused" | "restarting" | "stopped";
  /** In milliseconds since 1970. */
  readonly createdAt: number;
  /** The TCP ports that it publishes or exposes. */
  readonly ports: readonly ContainerPort[];
  readonly networks: readonly ContainerNetwork[];
  readonly compose?: ComposeService;
  readonly test?: TestRun;
}

export interface ContainerPort {
  readonly port: number;
  /** The port of this machine, if it is published. */
  readonly hostPort?: number;
  /** The address of this machine at which it is published. Podman may leave it empty. */
  readonly hostAddress: string;
}

export interface ContainerNetwork {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly prefixLength: number;
  readonly gateway: string;
  /** The IPv6 address, which a server may announce. It is never dialed. */
  readonly otherAddress: string;
}

export interface ComposeService {
  readonly project: string;
  readonly service: string;
  /** The folder in which the project was started. Projects in two folders may have the same name. */
  readonly folder: string;
  readonly files: readonly string[];
  /** True for a container of `compose run`, which has the labels of a service but is not its server. */
  readonly isOneOff: boolean;
  /** True for the second and later replicas of a service, each of which has data of its own. */
  readonly isFurtherReplica: boolean;
}

/** The run of a tool that starts containers for a program, and removes them afterwards. Its labels name no project. */
export interface TestRun {
  readonly tool: "Testcontainers" | "Quarkus" | "Aspire";
  readonly id: string;
}

/** What only an inspection tells. Never show or log `command` or `variables`. */
export interface ContainerDetails {
  readonly hostname: string;
  /** Docker's list leaves these out. */
  readonly aliases: readonly string[];
  readonly command: readonly string[];
  readonly variables: readonly string[];
}

/** What an inspection tells about a container's latest run. Times are milliseconds since 1970, or 0 if there is none. */
export interface ContainerStatus {
  /** While it is "restarting", the engine waits before a restart. With "failed", its last start has failed. */
  readonly phase: "up" | "restarting" | "down" | "failed";
  readonly startedAt: number;
  /** The last exit, which precedes `startedAt` after a restart. */
  readonly finishedAt: number;
  /** Both engines reset it at a start. */
  readonly exitCode: number;
  /** True if the kernel has killed any process of this run for lack of memory. */
  readonly wasOutOfMemory: boolean;
  readonly hasMemoryLimit: boolean;
  /** How often the engine has restarted it by itself since the user started it. A restart counts from its wait on. */
  readonly restarts: number;
  /** After which exits the engine restarts it. */
  readonly restartsAfter: "any" | "failure" | "none";
  /** The most restarts after failures, or 0 for any number. */
  readonly maxRestarts: number;
  readonly hostname: string;
  /** False with the logging driver `none`. */
  readonly hasLog: boolean;
  /** The log of a container with a terminal has no frames. */
  readonly hasTerminal: boolean;
}

type Members = Readonly<Record<string, unknown>>;

export const asMembers = (value: unknown): Members => (isRecord(value) ? value : {});
export const asText = (value: unknown): string => (typeof value === "string" ? value : "");
const asItems = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
/** Podman gives an entry point as one string. */
const asTexts = (value: unknown): string[] => [value].flat().map(asText).filter(Boolean);
const asPort = (value: unknown): number | undefined =>
  typeof value === "number" && Number.isInteger(value) && isPort(value) ? value : undefined;

const listNetworks = (raw: Members): readonly (readonly [string, Members])[] =>
  Object.entries(asMembers(asMembers(raw.NetworkSettings).Networks)).map(([name, one]) => [name, asMembers(one)]);

export const parseContainers = (list: readonly unknown[], clock = new EngineClock()): Container[] =>
  list.map(asMembers).flatMap((raw) => (isEngineId(raw.Id) ? parseContainer(raw.Id, raw, clock) : []));

function parseContainer(id: string, raw: Members, clock: EngineClock): Container {
  const labels = asMembers(raw.Labels);
  // A legacy link adds a name such as `/web/db`.
  const name = asTexts(raw.Names).find((one) => one.lastIndexOf("/") <= 0);
  return {
    id,
    name: name?.replace(/^\//, "") || id.slice(0, 12),
    image: asText(raw.Image),
    state: parseState(raw.State),
    createdAt: typeof raw.Created === "number" ? clock.toLocal(raw.Created * 1_000) : 0,
    ports: asItems(raw.Ports).map(asMembers).flatMap(parsePort),
    networks: listNetworks(raw).flatMap(([network, settings]) => parseNetwork(network, settings)),
    compose: parseComposeService(labels),
    test: parseTestRun(labels),
  };
}

/** Podman says "stopping" during the grace period, in which the server still has its port. */
function parseState(state: unknown): Container["state"] {
  if (state === "running" || state === "stopping") return "running";
  return state === "paused" || state === "restarting" ? state : "stopped";
}

function parsePort(raw: Members): ContainerPort[] {
  const port = asPort(raw.PrivatePort);
  return port && raw.Type === "tcp" ? [{ port, hostPort: asPort(raw.PublicPort), hostAddress: asText(raw.IP) }] : [];
}

function parseNetwork(name: string, raw: Members): ContainerNetwork[] {
  const address = asText(raw.IPAddress);
  if (!/^\d{1,3}(\.\d{1,3}){3}$/.test(address)) return [];
  const bits = raw.IPPrefixLen;
  const prefixLength = typeof bits === "number" && Number.isInteger(bits) && bits > 0 && bits < 32 ? bits : 32;
  return [
    {
      id: asText(raw.NetworkID),
      name,
      address,
      prefixLength,
      gateway: asText(raw.Gateway),
      otherAddress: asText(raw.GlobalIPv6Address),
    },
  ];
}

export function parseComposeService(labels: Members): ComposeService | undefined {
  const read = (name: string) => asText(labels[`com.docker.compose.${name}`]);
  const project = read("project");
  const service = read("service");
  // Compose also labels the images that it builds, and a container from `docker run` inherits those two labels.
  const folder = read("project.working_dir");
  if (!project || !service || !folder) return undefined;
  const paths = /^([a-z]:|\\\\)/i.test(folder) ? win32 : posix;
  // podman-compose gives the files as they were typed.
  const files = asTexts(read("project.config_files").split(",")).map((file) => paths.resolve(folder, file));
  const isFurtherReplica = Number(read("container-number")) > 1;
  return { project, service, folder, files, isOneOff: /^true$/i.test(read("oneoff")), isFurtherReplica };
}

function parseTestRun(labels: Members): TestRun | undefined {
  const read = (...names: readonly string[]) => names.map((name) => asText(labels[name])).find(Boolean) ?? "";
  const session = read("org.testcontainers.session-id", "org.testcontainers.sessionId");
  if (Object.keys(labels).some((name) => /^(io\.quarkus\.devservice|quarkus-dev-service-)/.test(name)))
    return { tool: "Quarkus", id: session || read("io.quarkus.devservice.process-uuid") };
  if (read("org.testcontainers") === "true") return { tool: "Testcontainers", id: session };
  const creator = read("com.microsoft.developer.usvc-dev.creatorProcessId");
  return creator || read("com.microsoft.developer.usvc-dev.name") ? { tool: "Aspire", id: creator } : undefined;
}

export function parseDetails(response: unknown): ContainerDetails {
  const raw = asMembers(response);
  const config = asMembers(raw.Config);
  return {
    hostname: asText(config.Hostname),
    aliases: listNetworks(raw).flatMap(([, { Aliases, DNSNames }]) => [...asTexts(Aliases), ...asTexts(DNSNames)]),
    // An empty argument counts, as in `--save ""`.
    command: [...asTexts(config.Entrypoint), ...asItems(config.Cmd).map(asText)],
    variables: asTexts(config.Env),
  };
}

const RESTART_POLICIES: ReadonlyMap<unknown, ContainerStatus["restartsAfter"]> = new Map([
  ["always", "any"],
  ["unless-stopped", "any"],
  ["on-failure", "failure"],
]);

function parsePhase({ Status: status, Error: error }: Members): ContainerStatus["phase"] {
  if (status === "restarting") return status;
  if (parseState(status) !== "stopped") return "up";
  return asText(error) ? "failed" : "down";
}

export function parseStatus(response: unknown, clock: EngineClock): ContainerStatus {
  const raw = asMembers(response);
  const state = asMembers(raw.State);
  const host = asMembers(raw.HostConfig);
  const config = asMembers(raw.Config);
  return {
    phase: parsePhase(state),
    startedAt: clock.parse(asText(state.StartedAt)),
    finishedAt: clock.parse(asText(state.FinishedAt)),
    exitCode: Number(state.ExitCode) || 0,
    wasOutOfMemory: state.OOMKilled === true,
    hasMemoryLimit: Number(host.Memory) > 0,
    restarts: Number(raw.RestartCount) || 0,
    restartsAfter: RESTART_POLICIES.get(asMembers(host.RestartPolicy).Name) ?? "none",
    maxRestarts: Number(asMembers(host.RestartPolicy).MaximumRetryCount) || 0,
    hostname: asText(config.Hostname),
    hasLog: asMembers(host.LogConfig).Type !== "none",
    hasTerminal: config.Tty === true,
  };
}

/** Whether a container has its ports and addresses. Podman also lists those of a stopped one. */
export const isUp = ({ state }: Container): boolean => state === "running" || state === "paused";

/** A group of containers that were started together: a Compose project, the run of a test, or a single container. */
export interface ContainerGroup {
  readonly key: string;
  readonly name: string;
}

export function findGroup({ compose, test, name }: Container): ContainerGroup {
  if (compose) return { key: `${compose.folder}#${compose.project}`, name: compose.project };
  return test ? { key: `${test.tool} ${test.id}`, name: test.tool } : { key: name, name };
}

export const isSameGroup = (one: Container, other: Container): boolean => findGroup(one).key === findGroup(other).key;

/** Finds the address at which one container reaches another. */
export const findSharedAddress = (from: Container, to: Container): string | undefined =>
  to.networks.find(({ name }) => from.networks.some((network) => network.name === name))?.address;

/** A text that changes with a container's ports and addresses. Docker lists them in no fixed order. */
export const listBindings = ({ ports, networks }: Container): string =>
  [...ports.map(({ port, hostPort }) => `${hostPort}:${port}`), ...networks.map(({ address }) => address)]
    .sort()
    .join();
