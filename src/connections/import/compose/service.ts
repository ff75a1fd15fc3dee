import { posix, resolve } from "node:path";
import type { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type FixedPort, type ImportContext, type Properties, skipped } from "../context";
import { createExpander, shellVariables } from "../placeholders";
import { asList, asRecord, type Definition, parseEnvironment } from "./definitions";
import { isContainerName } from "./network";
import { listFixedPorts, listsPort, publishedAddress } from "./ports";
import { type Recognized, recognize } from "./recognize";
import { withRedisConfig } from "./redis-config";
import { splitWords } from "./split-words";
import { UnpublishedFailure } from "./unpublished";
import { loadEnvFile } from "./variables";

export interface Service extends Recognized {
  readonly name: string;
  readonly image: string;
  /** the image's tag, such as `4-management` */
  readonly tag: string;
  readonly hostname: string;
  readonly command: readonly string[];
  /** the first port of the container in `ports` or `expose` */
  readonly firstPort?: string;
  listsPort(port: string): boolean;
  /** whether all its ports are reached, without being published */
  readonly isOpen: boolean;
  /** a port of the host for this one, which no other service of the file has */
  proposePort(port: string): string;
  /** the first of these variables that is not empty */
  variable(...names: readonly string[]): string | undefined;
  /** the value of an option of the command */
  flag(name: string): string | undefined;
  /** the host:port at which a published port of the container is reached from here; by name if the engine picks the port */
  published(port: string): string | undefined;
  /** the name:port at which the container engine reaches any port, if there is an engine */
  named(port: string): string | undefined;
  /** see `Container.fixedPorts` */
  readonly fixedPorts?: readonly FixedPort[];
}

interface Surroundings {
  readonly folder: string;
  /** the ports of the host that the file publishes, or that have been proposed */
  readonly hostPorts: Set<string>;
  interpolate(value: unknown): string;
  /** the name at which all ports of the container are reached, if the editor runs beside it */
  readonly host?: string;
  /** The name by which the engine finds the container, if that is not the service's. */
  readonly containerName?: string;
}

export const listEnvFiles = (definition: Definition, { folder, interpolate }: Surroundings): readonly string[] =>
  asList(definition.env_file).map((entry) => resolve(folder, interpolate(asRecord(entry).path ?? entry)));

const OFFICIAL_REDIS = /^(docker\.io\/)?((library\/)?redis|valkey\/valkey)([:@]|$)/;

/** One entry for each of our systems that the container runs. */
export async function loadService(
  name: string,
  definition: Definition,
  { folder, interpolate, host, hostPorts, containerName = name }: Surroundings,
  context: ImportContext,
): Promise<readonly Service[]> {
  const image =
    interpolate(definition.image)
      .replace(/\$\{env:\w+\}/g, "")
      .split("/")
      .at(-1)
      ?.split(/[:@]/)[0] ?? "";
  const words = [definition.entrypoint, definition.command].flatMap((part) =>
    Array.isArray(part) ? part.map(interpolate) : splitWords(interpolate(part)),
  );
  const ports = [...asList(definition.ports), ...asList(definition.expose)];
  for (const entry of asList(definition.ports))
    hostPorts.add(interpolate(asRecord(entry).published) || (interpolate(entry).split(":").at(-2) ?? ""));
  const systems = recognize({
    name,
    image,
    buildFolder: posix.basename(interpolate(asRecord(definition.build).context ?? definition.build)).toLowerCase(),
    // Not those of `env_file`, which applications often share with their servers.
    variables: Object.keys(parseEnvironment(definition.environment)),
    programs: words.slice(0, 1).map((word) => posix.basename(word)),
    commandLine: words.join(" "),
    hasPorts: asList(definition.ports).length > 0,
    listsPort: (port) => ports.some((entry) => listsPort(entry, port, interpolate)),
  });
  if (!systems.length) return [];
  const environment = new Map<string, string>();
  for (const file of listEnvFiles(definition, { folder, interpolate, hostPorts })) {
    for (const [key, value] of await loadEnvFile(file, context)) environment.set(key, value);
  }
  for (const [key, value] of Object.entries(parseEnvironment(definition.environment)))
    environment.set(key, interpolate(value ?? `\${${key}}`));
  const extra = ["REDIS_ARGS", "REDIS_EXTRA_FLAGS", "VALKEY_EXTRA_FLAGS"].flatMap((key) =>
    splitWords(environment.get(key)),
  );
  const isOfficial = !definition.build && OFFICIAL_REDIS.test(interpolate(definition.image));
  // Only a script would pass these on. In a shared `env_file`, they may be for another server.
  const isUnused = isOfficial && /^(-|(redis|valkey)-server$|$)/.test(words[0] ?? "");
  const given = [...withScripts(words, environment), ...extra];
  if (isUnused) for (const key of ["REDIS_PASSWORD", "VALKEY_PASSWORD"]) environment.delete(key);
  const mounts = asList(definition.volumes).flatMap((entry) => {
    const [source = "", target] =
      typeof entry === "string"
        ? interpolate(entry.replace(/^\$\{?PWD\}?/, ".")).split(":")
        : [asRecord(entry).source, asRecord(entry).target].map(interpolate);
    return target && /[./]/.test(source) ? { source: resolve(folder, source), target } : [];
  });
  const command = systems.some(({ kind }) => kind === "redis")
    ? await withRedisConfig(given, mounts, !isOfficial, context)
    : given;
  const isOpen = !!host || definition.network_mode === "host";
  const entries = asList(definition.ports);
  const named = (port: string) =>
    context.hasEngine && isContainerName(containerName) && /^\d{1,5}$/.test(port)
      ? `${containerName.toLowerCase()}:${port}`
      : undefined;
  return systems.map((system) => ({
    ...system,
    name,
    image,
    tag: /:([^/@]*)(@|$)/.exec(interpolate(definition.image))?.[1] ?? "",
    named,
    fixedPorts: entries.length || isOpen ? entries.flatMap((entry) => listFixedPorts(entry, interpolate)) : undefined,
    command,
    isOpen,
    proposePort(port) {
      let free = port;
      while (hostPorts.has(free)) free = String(Number(free) + 1);
      hostPorts.add(free);
      return free;
    },
    firstPort: /(\d+)(-\d+)?(\/tcp)?$/.exec(interpolate(asRecord(ports[0]).target ?? ports[0]))?.[1],
    listsPort: (port) => ports.some((entry) => listsPort(entry, port, interpolate)),
    hostname: interpolate(definition.hostname) || name,
    variable: (...names) => names.map((key) => environment.get(key)).find(Boolean),
    flag(flag) {
      const index = command.findLastIndex((word) => word.split(/[= ]/)[0] === flag);
      return command[index] === flag ? command[index + 1] : command[index]?.slice(flag.length + 1);
    },
    published(port) {
      if (isOpen) return `${host ?? "localhost"}:${port}`;
      const fixed = entries.map((entry) => publishedAddress(entry, port, interpolate)).findLast(Boolean);
      return fixed ?? (entries.some((entry) => listsPort(entry, port, interpolate)) ? named(port) : undefined);
    },
  }));
}

/** The same service, with all ports that the container engine reaches counted as published. */
export const withNamedPorts = (service: Service): Service => ({
  ...service,
  published: (port) => service.published(port) ?? service.named(port),
});

export function requireAddress(service: Service, port: string): string {
  const address = withNamedPorts(service).published(port);
  if (!address) throw explainUnpublished(service, port);
  return address;
}

export const explainUnpublished = ({ kind, name, proposePort }: Service, port: string): Failure =>
  /^\d{1,5}$/.test(port)
    ? new UnpublishedFailure(kind, name, port, proposePort(port))
    : skipped(text("The {0} address is invalid or has an unresolved placeholder.", kind));

/** Replaces the script of `sh -c` with its words, in which the shell expands the container's variables. */
function withScripts(words: readonly string[], environment: Properties): readonly string[] {
  const expand = createExpander(
    shellVariables((name) => environment.get(name), {}),
    true,
  );
  return words.flatMap((word, index) => (/^-\w*c$/.test(words[index - 1] ?? "") ? splitWords(word).map(expand) : word));
}
