// Settings without a fixed schema, as in .NET and Go. They are read as variables: `redis.addr` is `REDIS_ADDR`.
import { basename, relative } from "node:path";
import type { ImportContext, Properties } from "./context";
import { findGroups } from "./env-file";
import { fromGroup } from "./env-group";
import { parseJson } from "./json-document";
import { SYSTEM_NAME } from "./known-systems";
import { toProperties, yamlDocuments } from "./spring/documents";

/** A file that is named as an application's settings, or is directly in such a folder. */
const SETTINGS_FILE = /(^|[/\\._-])(conf|configs?|configuration|settings|etc)([/\\._-][^/\\]*)$/i;
/** A file with the name of a system. `cassandra.yaml` is left out, since it configures the server itself. */
const OWN_FILE = /^(redis|valkey|kafka|mongo(?:db)?|rabbitmq|zookeeper|memcached?)\.\w+$/i;
const CONNECTION_STRINGS = /^CONNECTION_STRINGS_(.*)/;

export async function importJsonSettings(file: string, context: ImportContext): Promise<void> {
  const properties = await context.load(file, (content) => toProperties(parseJson(content)));
  if (properties) await importSettings(file, properties, context);
}

export async function importYamlSettings(file: string, context: ImportContext): Promise<void> {
  if (!context.isChosen && !SETTINGS_FILE.test(relative(context.root ?? "", file))) return;
  // A file that is named after a system is meant for us, so the user learns why it cannot be read.
  const read = OWN_FILE.test(basename(file)) ? context.load : context.peek;
  const documents = await read(file, (content) =>
    SYSTEM_NAME.test(`${basename(file)} ${content}`) && !isComposeLike(content) ? yamlDocuments(content) : [],
  );
  for (const properties of documents ?? []) await importSettings(file, properties, context);
}

/** The settings of CI and Helm name images, and their addresses hold only among those containers. */
const isComposeLike = (content: string): boolean => /^[ -]*image: *\S/m.test(content);

async function importSettings(file: string, properties: Properties, context: ImportContext): Promise<void> {
  // The settings of `redis.yml` need not repeat the name of their system.
  const prefix = OWN_FILE.exec(basename(file))?.[1];
  const toName = (key: string) =>
    toVariableName(prefix && !key.includes(".") && !SYSTEM_NAME.test(key) ? `${prefix}.${key}` : key);
  const keys = new Map([...properties.keys()].map((key) => [toName(key), key]));
  const variables = new Map([...properties].map(([key, value]) => [toName(key), value]));
  for (const { system, group, isCertain } of findGroups(variables)) {
    // A port alone says little here: 9092 is as often that of metrics.
    if (!isCertain && !group.name.endsWith("_CONNECTION_STRING")) continue;
    await context.section({ file, section: keys.get(group.name) }, () => [fromGroup(context, system, group)], {
      isGuess: true,
    });
  }
}

export const toVariableName = (key: string): string =>
  key
    .replace(/([a-z]|MQ|DB)(?=[A-Z])/g, "$1_")
    .toUpperCase()
    .replace(/\W+/g, "_")
    .replace(/(USER|HOST)_NAME|ZOO_KEEPER|END_POINT/g, (word) => word.replace("_", ""))
    .replace(CONNECTION_STRINGS, "$1_CONNECTION_STRING");
