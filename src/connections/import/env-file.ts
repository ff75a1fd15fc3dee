import { dirname } from "node:path";
import { same } from "../../core/collections/same";
import type { FoundConnection } from "../../core/contract/found-connection";
import { REDIS_OPTIONS } from "./build-connection";
import type { ImportContext, Properties } from "./context";
import { fromGroup, type Group } from "./env-group";
import { findLayers } from "./env-layers";
import { loadLayers, loadVariables } from "./env-variables";
import { toClientUrl } from "./framework-urls";
import { findKnown, hasWebInterface, KNOWN, type SystemId } from "./known-systems";
import { isTemplate } from "./origin";
import { SPRING_CLIENTS } from "./spring/clients";
import { SpringConfig } from "./spring/config";

const ADDRESS =
  /(?<=^|_)(UR[LI]|DSN|CONNECTION_?STRING|(?<=REDIS__?)CONFIGURATION|CONNECT|ADDR(S|ESS|ESSES)?|HOST(S|NAME)?|(BOOTSTRAP_?)?SERVERS?|BROKER(S|_LIST|_URL)?|NODES|CONTACT_POINTS|ENDPOINTS?|BOOTSTRAP|QUORUM)$/;
const OTHER_SERVICE =
  /(^|_)(UI|EXPORTER|COMMANDER|EXPRESS|INSIGHT|REGISTRY|REST|JMX|ADVERTISED|VIRTUAL|SPRING|KAFKA_CONNECT|KSQL)_/;

/** The variable for an entry of .NET's `ConnectionStrings`. */
const DOT_NET_CONNECTION = /^CONNECTIONSTRINGS__(.+)/;

/** A list of `host:port`, which a mapping of ports or an image with its tag is not. */
const HOSTS = /^(?:(?!\d+:|0\.0\.0\.0:)[\w.-]+:\d{4,5}(?!\d),? *)+$/;

/** Imports the servers that a file names or changes, with what they inherit from the layers below it. */
export async function importEnvFile(file: string, context: ImportContext): Promise<void> {
  const { files, isDefault } = await findLayers(file, context);
  const loadReaders = async (count: number) =>
    listReaders(await loadLayers(files.slice(0, count), context), dirname(file), context);
  const index = files.indexOf(file);
  const [below, final] = [await loadReaders(index), await loadReaders(files.length)];
  const own = normalize(await loadVariables(file, context));
  // A .env without layers says nothing against a file beside it, such as dev.env.
  const isActive = isDefault && (await loadLayers(files.slice(1), context)).size > 0;
  for (const [key, read] of await loadReaders(index + 1)) {
    const section = typeof key === "string" ? key : undefined;
    if (!(section && own.has(section)) && isSameResult(read, below.get(key))) continue;
    const use = !isSameResult(read, final.get(key)) ? "overridden" : isActive ? "active" : undefined;
    // A template is expected to have placeholders, and a later layer may fill in those of this one.
    await context.section({ file, section, use }, read, { isGuess: isTemplate(file) || use === "overridden" });
  }
}

type Reader = () => readonly FoundConnection[];

/** A reader for each server, by the variable with its address, or by the position of its Spring client. */
function listReaders(variables: Properties, folder: string, context: ImportContext): Map<string | number, Reader> {
  const readers = new Map<string | number, Reader>();
  for (const { system, group } of findGroups(variables))
    readers.set(group.name, () => [fromGroup(context, system, group)]);
  const config = new SpringConfig([normalize(variables)], folder, context.env);
  for (const [index, read] of SPRING_CLIENTS.entries()) readers.set(index, () => read(config, context));
  return readers;
}

const isSameResult = (one: Reader, other: Reader = () => []): boolean => same(tryReader(one), tryReader(other));

/** A failure is reported when the section is imported. */
function tryReader(read: Reader): unknown {
  try {
    return read().map(({ values, secrets }) => ({ values, secrets }));
  } catch {
    return undefined;
  }
}

/** Leaves out what is not set. Laravel writes REDIS_PASSWORD=null. */
const normalize = (variables: Properties): Properties =>
  new Map(
    [...variables].flatMap(([name, value]) =>
      value && value !== "null" ? [[name.toUpperCase(), toClientUrl(name.toUpperCase(), value)] as const] : [],
    ),
  );

interface FoundGroup {
  readonly system: SystemId;
  readonly group: Group;
  /** false if only a port suggests the system */
  readonly isCertain: boolean;
}

/**
 * Recognizes URLs by their scheme, groups such as `CACHE_REDIS_HOST` and `CACHE_REDIS_PORT` by their names, and other
 * addresses by their default port.
 */
export function* findGroups(all: Properties): Generator<FoundGroup> {
  const variables = normalize(all);
  for (const [name, value] of variables) {
    const system = detectSystem(name, value);
    if (!system) continue;
    const isCertain = !!(detectByScheme(value) ?? detectByName(name, value));
    yield { system, isCertain, group: groupVariables(system, name, variables, isCertain) };
  }
}

const detectSystem = (name: string, value: string): SystemId | undefined =>
  OTHER_SERVICE.test(name)
    ? undefined
    : (detectByScheme(value) ?? detectByName(name, value) ?? detectByPort(name, value.replace(REDIS_OPTIONS, "")));

const detectByScheme = (value: string): SystemId | undefined =>
  value.includes("://") ? findKnown(({ scheme }) => scheme.test(value)) : undefined;

function detectByName(name: string, value: string): SystemId | undefined {
  const connection = DOT_NET_CONNECTION.exec(name)?.[1];
  if (connection) return detectByName(`${connection}_CONNECTION_STRING`, value);
  const isAddress = ADDRESS.test(name);
  // A name that ends with its system, such as `WEBHDFS` or `USE_REDIS`, says nothing about the kind of its value.
  if (!isAddress && !HOSTS.test(value) && !/^https?:\/\//.test(value)) return undefined;
  const words = isAddress ? name : `${name.split("_").at(-1)}_`;
  const system = findKnown(({ variable }) => variable.test(words));
  const isOtherService = /^https?:/.test(value) && !(system && hasWebInterface(system));
  return isOtherService || /^(\d+|true|false)$/i.test(value) ? undefined : system;
}

function detectByPort(name: string, value: string): SystemId | undefined {
  if (/LISTEN|BIND|PROXY/.test(name)) return undefined;
  if (!HOSTS.test(value)) return findKnown(({ webUrl }) => webUrl?.test(value));
  return findKnown(({ port }) => value.endsWith(`:${port}`));
}

function groupVariables(system: SystemId, name: string, variables: Properties, isCertain: boolean): Group {
  // A port is too little evidence to give `SERVERS` the file's `PASSWORD`.
  const prefix = isCertain && ADDRESS.test(name) ? name.replace(ADDRESS, "") : `${name}_`;
  const namesSystem = KNOWN[system].variable.test(prefix);
  const isOption = (other: string) =>
    other.startsWith(prefix) &&
    !ADDRESS.test(other) &&
    !OTHER_SERVICE.test(other) &&
    !detectSystem(other, variables.get(other) ?? "");
  return { name, prefix, variables, listOptions: () => (namesSystem ? [...variables.keys()].filter(isOption) : []) };
}
