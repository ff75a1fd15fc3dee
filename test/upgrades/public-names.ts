import type manifest from "../../package.json";
import { TOOLS } from "../../src/agents/tools";
import { listFlags, toFlag } from "../../src/cli/arguments";
import { COMMANDS, isCommand } from "../../src/cli/commands";
import { isRecord } from "../../src/core/collections/is-record";
import type { System } from "../../src/core/contract/system";

/** The names that users have in their settings, keybindings and scripts, with the types and defaults of values. */
export function publicNames(
  { publisher, name, bin, scripts, activationEvents, contributes }: typeof manifest,
  systems: readonly System[],
): Record<string, readonly string[]> {
  const settings = [contributes.configuration]
    .flat()
    .flatMap(({ properties }): [string, Schema][] => Object.entries(properties));
  const profile = new Map(settings).get("clusterObserver.profiles")?.items;
  return {
    extension: [`${publisher}.${name}`],
    scripts: Object.keys(scripts),
    commands: contributes.commands.map(({ command }) => command),
    views: Object.values(contributes.views).flatMap((views) => views.map(({ id }) => id)),
    panels: activationEvents.filter((event) => event.startsWith("onWebviewPanel:")),
    editors: contributes.customEditors?.map(({ viewType }) => viewType),
    languages: contributes.languages?.map(({ id }) => id),
    settings: settings.map(([key, schema]) => signature(key, schema.type, schema.default)),
    profileFields: Object.keys(profile?.properties ?? {}),
    connectionFields: systems.flatMap(({ id, fields }) =>
      fields.flatMap(({ name, type, fallback, options = [] }) => [
        signature(`${id}.${name}`, type, fallback),
        ...options.map((option) => `${id}.${name}: option ${option}`),
      ]),
    ),
    programs: Object.entries(bin).map(([program, path]) => `${program}: ${path}`),
    flags: Object.keys(COMMANDS)
      .filter(isCommand)
      .flatMap((command) => [...listFlags(command)].map(([flag, type]) => `${command} ${toFlag(flag)}: ${type}`)),
    tools: TOOLS.flatMap(({ name: tool, inputSchema, annotations }) => [
      `${tool} requires ${"required" in inputSchema ? inputSchema.required : "nothing"}`,
      ...listKeywords(tool, { ...inputSchema.properties, annotations }),
    ]),
  };
}

/** One line for each keyword of a JSON schema and each of its alternatives, so that a schema may gain more. */
function listKeywords(path: string, schema: unknown): string[] {
  if (Array.isArray(schema)) return schema.flatMap((alternative) => listKeywords(path, alternative));
  if (!isRecord(schema)) return [`${path}: ${schema}`];
  return Object.entries(schema).flatMap(([key, value]) =>
    key === "description" ? [] : listKeywords(`${path}.${key}`, value),
  );
}

interface Schema {
  readonly type?: unknown;
  readonly default?: unknown;
  readonly items?: Schema;
  readonly properties?: object;
}

const signature = (name: string, type: unknown, fallback: unknown): string =>
  fallback === undefined ? `${name}: ${type}` : `${name}: ${type} = ${JSON.stringify(fallback)}`;
