import { basename, dirname, join } from "node:path";
import { REDIS_OPTIONS } from "./build-connection";
import type { ImportContext, Properties } from "./context";
import { fromGroup, type Group } from "./env-group";
import { loadVariables } from "./env-variables";
import { findKnown, hasWebInterface, KNOWN, type SystemId } from "./known-systems";
import { CLIENT_VARIANTS, isTemplate, parseVariant } from "./origin";
import { SPRING_CLIENTS } from "./spring/clients";
import { SpringConfig } from "./spring/config";

const ADDRESS =
  /(?<=^|_)(UR[LI]|DSN|CONNECTION_STRING|CONNECT|ADDR(S|ESS|ESSES)?|HOST(S|NAME)?|(BOOTSTRAP_)?SERVERS?|BROKER(S|_LIST|_URL)?|NODES|CONTACT_POINTS|ENDPOINTS?|BOOTSTRAP|QUORUM)$/;
const OTHER_SERVICE =
  /(^|_)(UI|EXPORTER|COMMANDER|EXPRESS|INSIGHT|REGISTRY|REST|JMX|ADVERTISED|VIRTUAL|SPRING|KAFKA_CONNECT|KSQL)_/;

/** A list of `host:port`, which a mapping of ports or an image with its tag is not. */
const HOSTS = /^(?:(?!\d+:|0\.0\.0\.0:)[\w.-]+:\d{4,5},? *)+$/;

export async function importEnvFile(file: string, context: ImportContext): Promise<void> {
  const variables = await loadVariables(file, context);
  // A template is expected to have placeholders.
  const options = { isGuess: isTemplate(file) };
  for (const { system, group } of [...findGroups(variables), ...(await findMovedGroups(file, variables, context))])
    await context.section({ file, section: group.name }, () => [fromGroup(context, system, group)], options);
  const config = new SpringConfig([normalize(variables)], dirname(file), context.env);
  for (const read of SPRING_CLIENTS) await context.section({ file }, () => read(config, context), options);
}

/** The servers of `.env` for which a file such as `.env.local` sets only another port. */
async function findMovedGroups(file: string, variables: Properties, context: ImportContext): Promise<FoundGroup[]> {
  const [, ...words] = basename(file).split(".");
  if (words[0] !== "env" || isTemplate(file) || !CLIENT_VARIANTS.includes(parseVariant(file))) return [];
  const inherited: [string, string][] = [];
  for (let length = 1; length < words.length; length++)
    for (const entry of await loadVariables(join(dirname(file), `.${words.slice(0, length).join(".")}`), context))
      inherited.push(entry);
  const own = normalize(variables);
  return [...findGroups(new Map([...inherited, ...variables]))].filter(
    ({ group: { name, prefix } }) => !own.has(name) && own.has(`${prefix}PORT`) && /HOST(NAME)?$/.test(name),
  );
}

/** Leaves out what is not set. Laravel writes REDIS_PASSWORD=null. */
const normalize = (variables: Properties): Properties =>
  new Map(
    [...variables].flatMap(([name, value]) =>
      value && value !== "null" ? [[name.toUpperCase(), value] as const] : [],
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
  return { name, prefix, variables, options: namesSystem ? [...variables.keys()].filter(isOption) : [] };
}
