// Invented containers, in the forms in which the engines describe them. Each form is a recorded response with other names
// and addresses. test/connections/containers/engine-facts.servers.ts records them.
import { hash } from "node:crypto";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { type Container, parseContainers } from "../../../src/connections/containers/container";

interface WithNetworks {
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, Readonly<Record<string, unknown>>>> };
}

interface RecordedContainer {
  readonly summary: WithNetworks & {
    readonly Image: string;
    readonly Ports: readonly { readonly PublicPort?: number }[];
  };
  readonly inspection: WithNetworks & { readonly State: object; readonly Config: object };
}

interface Recording {
  /** The headers `Api-Version` and `Libpod-Api-Version`. */
  readonly version: string;
  readonly libpod?: string;
  readonly event: { readonly id?: string };
  readonly running: RecordedContainer;
  readonly exited: RecordedContainer;
}

const read = (name: string): Recording => JSON.parse(readFileSync(join(__dirname, "recorded", `${name}.json`), "utf8"));

const DOCKER = read("docker");

/** Each with the oldest version of the API that it accepts. */
export const ENGINE_FORMS = {
  "Docker 28": { ...DOCKER, minVersion: "1.24" },
  // It has not run here. By the API's change log, its events lack `status`, `id` and `from`.
  "Docker 29": { ...DOCKER, version: "1.52", minVersion: "1.44", event: { ...DOCKER.event, id: undefined } },
  "Podman 4": { ...read("podman"), minVersion: "1.24" },
} as const;

export type EngineForm = keyof typeof ENGINE_FORMS;

export const ALL_FORMS = Object.keys(ENGINE_FORMS) as readonly EngineForm[];

export interface ContainerSpec {
  readonly name: string;
  readonly image?: string;
  readonly state?: "created" | "running" | "paused" | "restarting" | "exited";
  /** In seconds since 1970. */
  readonly created?: number;
  /** The port of the host for each port of the container, or null for one that is only exposed. */
  readonly ports?: Readonly<Record<number, number | null>>;
  /** The one address of the host at which the ports are published. */
  readonly hostAddress?: string;
  /** The address on each network, whose prefix has 24 bits. */
  readonly networks?: Readonly<Record<string, string>>;
  readonly labels?: Readonly<Record<string, string>>;
  readonly hostname?: string;
  readonly aliases?: readonly string[];
  readonly entrypoint?: readonly string[];
  readonly command?: readonly string[];
  readonly variables?: readonly string[];
}

export const idOf = ({ name, labels }: ContainerSpec): string => hash("sha256", JSON.stringify([name, labels]));

interface ServiceOptions extends Partial<ContainerSpec> {
  readonly project?: string;
  readonly files?: readonly string[];
  readonly isOneOff?: boolean;
  readonly replica?: number;
}

/** A container that Compose has started in a folder. */
export function composeService(folder: string, service: string, options: ServiceOptions = {}): ContainerSpec {
  const {
    project = basename(folder),
    files = [join(folder, "compose.yaml")],
    isOneOff,
    replica = 1,
    ...rest
  } = options;
  return {
    name: `${project}-${service}-${isOneOff ? "run-5d1c" : replica}`,
    networks: { [`${project}_default`]: "172.20.0.2" },
    labels: {
      "com.docker.compose.project": project,
      "com.docker.compose.service": service,
      "com.docker.compose.container-number": String(replica),
      "com.docker.compose.oneoff": isOneOff ? "True" : "False",
      "com.docker.compose.project.working_dir": folder,
      "com.docker.compose.project.config_files": files.join(","),
    },
    ...rest,
  };
}

/** The containers as the product holds them after a list. */
export const toContainers = (...specs: readonly ContainerSpec[]): Container[] =>
  parseContainers(specs.map((spec) => formatSummary(spec, "Docker 28")));

const findRecorded = ({ state = "running" }: ContainerSpec, form: EngineForm): RecordedContainer =>
  ENGINE_FORMS[form][state === "running" || state === "paused" ? "running" : "exited"];

const formatImage = ({ image = "redis:7" }: ContainerSpec, form: EngineForm): string =>
  ENGINE_FORMS[form].running.summary.Image.replace(image.includes("/") ? /(library\/)?redis:7/ : "redis:7", image);

function formatPorts(spec: ContainerSpec, form: EngineForm): readonly object[] {
  const { Ports: recorded } = findRecorded(spec, form).summary;
  return Object.entries(spec.ports ?? {}).flatMap(([port, hostPort]) => {
    const like = recorded.filter(({ PublicPort }) => (PublicPort === undefined) === (hostPort === null));
    const IP = hostPort === null ? undefined : spec.hostAddress;
    const own = { PrivatePort: Number(port), PublicPort: hostPort ?? undefined, ...(IP && { IP }) };
    return like.slice(0, IP ? 1 : undefined).map((one) => ({ ...one, ...own }));
  });
}

/** A member that is empty in the recording stays so. */
function formatNetworks(spec: ContainerSpec, { NetworkSettings: settings }: WithNetworks): object {
  const [recorded = {}] = Object.values(settings.Networks);
  const entries = Object.entries(spec.networks ?? {}).map(([name, address]) => {
    const own = {
      Aliases: spec.aliases ?? null,
      DNSNames: [spec.name, ...(spec.aliases ?? [])],
      NetworkID: hash("sha256", name),
      Gateway: address.replace(/\d+$/, "1"),
      IPAddress: address,
    };
    return [name, { ...recorded, ...Object.fromEntries(Object.entries(own).filter(([key]) => recorded[key])) }];
  });
  return { ...settings, Networks: Object.fromEntries(entries) };
}

/** An item of `GET /containers/json`. */
export function formatSummary(spec: ContainerSpec, form: EngineForm): object {
  const { summary } = findRecorded(spec, form);
  return {
    ...summary,
    Id: idOf(spec),
    Names: [`/${spec.name}`],
    Image: formatImage(spec, form),
    Command: [...(spec.entrypoint ?? []), ...(spec.command ?? [])].join(" "),
    Created: spec.created ?? 1_800_000_000,
    Ports: formatPorts(spec, form),
    Labels: spec.labels ?? null,
    State: spec.state ?? "running",
    NetworkSettings: formatNetworks(spec, summary),
  };
}

/** The response to `GET /containers/ID/json`. */
export function formatInspection(spec: ContainerSpec, form: EngineForm): object {
  const { inspection } = findRecorded(spec, form);
  return {
    ...inspection,
    Id: idOf(spec),
    Name: `/${spec.name}`,
    State: { ...inspection.State, Status: spec.state ?? "running" },
    Config: {
      ...inspection.Config,
      Hostname: spec.hostname ?? idOf(spec).slice(0, 12),
      Image: formatImage(spec, form),
      Entrypoint: spec.entrypoint ?? null,
      Cmd: spec.command ?? null,
      Env: spec.variables ?? null,
      Labels: spec.labels ?? {},
    },
    NetworkSettings: formatNetworks(spec, inspection),
  };
}

/** A line of `GET /events`. */
export function formatEvent(spec: ContainerSpec, action: string, form: EngineForm): object {
  const { event } = ENGINE_FORMS[form];
  const image = formatImage(spec, form);
  return {
    ...event,
    status: event.id && action,
    id: event.id && idOf(spec),
    from: event.id && image,
    Action: action,
    Actor: { ID: idOf(spec), Attributes: { ...spec.labels, name: spec.name, image } },
    time: 1_800_000_000,
    timeNano: 1_800_000_000e9,
  };
}
