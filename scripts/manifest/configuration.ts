// The settings of the manifest: the schema of profiles, written from the systems' fields, and plain values.

import { isDeepStrictEqual } from "node:util";
import { listFieldGroups, nested } from "../../src/connections/profile";
import { decodeSchema, PROFILE_FIELDS } from "../../src/connections/profile-fields";
import type { Field, System, SystemSetting } from "../../src/core/contract/system";
import { type LocaleContext, render, type Text } from "../../src/core/text";
import { features, MAX_SECONDS } from "../../src/features/features";
import { RULE_IDS, RULE_SUMMARIES } from "../../src/features/rules/catalog";
import { RULE_LEVELS } from "../../src/features/rules/level";
import { systems } from "../../src/systems/index";
import { ROUTE_FIELDS } from "../../src/systems/kit/connection/route-fields";
import type { Entry, Json } from "./entry";
import { groupSettings } from "./setting-groups";

const VALUE_SCHEMAS: Readonly<Record<Field["type"], Entry>> = {
  text: { type: "string" },
  file: { type: "string" },
  number: { type: "number" },
  boolean: { type: "boolean" },
  list: { type: "array", items: { type: "string" } },
  map: { type: "object", additionalProperties: { type: "string" } },
  secret: { type: "string", pattern: "^\\$\\{env:[^}]+\\}$", patternErrorMessage: "%setting.secret.pattern%" },
};

/** For the systems that otherwise get TLS from their URL. */
const TLS_SCHEMA: Entry = { type: "boolean", markdownDescription: "%setting.connection.tls%" };

/** Fields with the same name and texts share one entry of package.nls, named after the first system that has it. */
function fieldKey({ name, label, help }: Field): string {
  const isSame = (other: Field) => isDeepStrictEqual([other.name, other.label, other.help], [name, label, help]);
  return `field.${systems.find(({ fields }) => fields.some(isSame))?.id}.${name}`;
}

/** What package.nls says of each system's fields: their labels and helps, in a reader's language. */
export function fieldWords(reader: LocaleContext): Record<string, string> {
  return Object.fromEntries(
    systems.flatMap((system) =>
      system.fields.map((field): [string, string] => [
        fieldKey(field),
        `**${render(field.label, reader)}**${reader.locale === "en" ? ". " : "。"}${render(field.help, reader)}`,
      ]),
    ),
  );
}

/** The schemas of fields, by name and by alias. */
function fieldSchemas(fields: readonly Field[]): Record<string, Entry> {
  return Object.fromEntries(
    fields.flatMap((field) => {
      const { name, alias, type, options, fallback, hasNumbers } = field;
      const schema: Entry = {
        ...VALUE_SCHEMAS[type],
        ...(hasNumbers ? { additionalProperties: { type: ["number", "string"] } } : {}),
        ...(options ? { enum: [...new Set([...options, ...options.map((option) => option.toUpperCase())])] } : {}),
        ...(fallback === undefined ? {} : { default: fallback as Json }),
        markdownDescription: `%${fieldKey(field)}%`,
      };
      return (alias ? [name, alias] : [name]).map((key) => [key, schema]);
    }),
  );
}

/** Configuration schemas know no `$ref`, so each system's connection is written out. */
function connectionSchema(system: System): Entry {
  const schemas = fieldSchemas(system.fields);
  schemas.tls ??= TLS_SCHEMA;
  schemas.allowTrace = { type: "boolean", markdownDescription: "%setting.connection.allowTrace%" };
  const groups = listFieldGroups(Object.keys(schemas));
  const properties = Object.fromEntries(
    Object.entries(nested(schemas)).map(([name, schema]): [string, Entry] =>
      groups.has(name) ? [name, { type: "object", properties: schema, additionalProperties: false }] : [name, schema],
    ),
  );
  return {
    if: { properties: { system: { const: system.id } } },
    // biome-ignore lint/suspicious/noThenProperty: the name is JSON Schema's
    then: {
      required: system.fields.filter((field) => field.required).map((field) => field.name),
      properties: { system: {}, name: { type: "string", description: "%setting.connection.name%" }, ...properties },
      additionalProperties: false,
    },
  };
}

/** The keys in package.nls that are not `setting.profile.<name>`. */
const PROFILE_KEYS: Readonly<Record<string, string>> = { decode: "setting.decode", search: "setting.search" };

/** The schemas of the profile's fields with references to package.nls, and the texts that these refer to. */
function buildProfileFields(): { schemas: Entry; texts: ReadonlyMap<string, Text> } {
  const texts = new Map<string, Text>();
  const refer = (key: string, description: unknown): string => {
    texts.set(key, description as Text);
    return `%${key}%`;
  };
  const schemas = Object.entries(PROFILE_FIELDS).map(([name, { schema }]) => {
    const key = PROFILE_KEYS[name] ?? `setting.profile.${name}`;
    const { enum: options, enumDescriptions } = schema;
    const entry = { ...schema };
    for (const property of ["description", "markdownDescription"])
      if (property in schema) entry[property] = refer(key, schema[property]);
    if (Array.isArray(options) && Array.isArray(enumDescriptions))
      entry.enumDescriptions = options.map((option, index) => refer(`${key}.${option}`, enumDescriptions[index]));
    return [name, entry];
  });
  return { schemas: Object.fromEntries(schemas), texts };
}

/** The descriptions of the profile's fields for package.nls, in a reader's language. */
export const profileWords = (reader: LocaleContext): Record<string, string> =>
  Object.fromEntries([...buildProfileFields().texts].map(([key, description]) => [key, render(description, reader)]));

function profilesSchema(): Entry {
  const example = (system: System): Entry => ({ system: system.id, ...(system.localhost.values as Entry) });
  return {
    type: "array",
    scope: "resource",
    default: [],
    markdownDescription: "%setting.profiles%",
    items: {
      type: "object",
      required: ["name", "connections"],
      additionalProperties: false,
      defaultSnippets: [
        {
          label: "local",
          body: { name: "local", access: "observe", color: "blue", connections: systems.map(example) },
        },
      ],
      properties: {
        name: { type: "string", minLength: 1, description: "%setting.profile.name%" },
        ...buildProfileFields().schemas,
        ...fieldSchemas(ROUTE_FIELDS),
        connections: {
          type: "array",
          minItems: 1,
          description: "%setting.profile.connections%",
          items: {
            type: "object",
            required: ["system"],
            properties: {
              system: {
                type: "string",
                enum: systems.map((system) => system.id),
                description: "%setting.connection.system%",
              },
            },
            allOf: systems.map(connectionSchema),
            defaultSnippets: systems.map((system) => ({ label: system.title, body: example(system) })),
          },
        },
      },
    },
  };
}

const number = (key: string, fallback: number, minimum: number, maximum: number): Entry => ({
  type: "number",
  default: fallback,
  minimum,
  maximum,
  markdownDescription: `%setting.${key}%`,
});

function systemSetting(key: string, { fallback, range, options }: SystemSetting): Entry {
  if (typeof fallback === "number" && range) return number(key, fallback, ...range);
  const type = typeof fallback;
  return {
    type,
    default: fallback,
    ...(options ? { enum: [...options] } : type === "string" ? { minLength: 1 } : {}),
    markdownDescription: `%setting.${key}%`,
  };
}

export const ruleWords = (reader: LocaleContext): Record<string, string> =>
  Object.fromEntries(RULE_SUMMARIES.map(([id, summary]) => [`rule.${id}`, render(summary, reader)]));

function findingsSchema(): Entry {
  const object = (properties: Entry): Entry => ({ type: "object", additionalProperties: false, properties });
  const filled = { type: "string", minLength: 1 };
  const rule = { type: "string", enum: [...RULE_IDS], enumDescriptions: RULE_IDS.map((id) => `%rule.${id}%`) };
  const entry = object({ rule, subject: filled, reason: filled });
  return {
    ...object({
      rules: { type: "object", propertyNames: rule, additionalProperties: { type: "string", enum: [...RULE_LEVELS] } },
      ignore: { type: "array", items: { ...entry, required: ["rule", "reason"] } },
    }),
    default: {},
    markdownDescription: "%setting.findings%",
  };
}

function liveTreesSchema(): Entry {
  const modes = ["exceptProduction", "always", "never"];
  return {
    type: "string",
    // Only the user's own settings decide whether production is polled.
    scope: "application",
    enum: modes,
    enumDescriptions: modes.map((mode) => `%setting.liveTrees.${mode}%`),
    default: "exceptProduction",
    markdownDescription: "%setting.liveTrees%",
  };
}

export function configuration(): Entry[] {
  const settings: [string, Entry][] = [
    ["timeout", number("timeout", 10, 1, 600)],
    ["pageSize", number("pageSize", 500, 10, 500)],
    ["liveTrees", liveTreesSchema()],
    // A workspace must not turn off a confirmation.
    [
      "confirmCellEdits",
      { type: "boolean", scope: "application", default: true, markdownDescription: "%setting.confirmCellEdits%" },
    ],
    // All workspaces share the copies, and none may delete those of the others.
    ["undo.maxSize", { ...number("undo.maxSize", 512, 0, 65_536), scope: "application" }],
    // A workspace must not turn on what the user has turned off.
    [
      "programs.listProcesses",
      { type: "boolean", scope: "application", default: true, markdownDescription: "%setting.programs.listProcesses%" },
    ],
    [
      "containers.enabled",
      { type: "boolean", scope: "application", default: true, markdownDescription: "%setting.containers.enabled%" },
    ],
    ["hover", { type: "boolean", default: true, markdownDescription: "%setting.hover%" }],
    ["previewSize", number("previewSize", 1024, 16, 16_384)],
    [
      "changes.markOnDebug",
      { type: "array", items: { type: "string" }, default: [], markdownDescription: "%setting.changes.markOnDebug%" },
    ],
    [
      "changes.checkpointBeforeFirstRun",
      { type: "boolean", default: false, markdownDescription: "%setting.changes.checkpointBeforeFirstRun%" },
    ],
    [
      "changes.exclude",
      { type: "array", items: { type: "string" }, default: [], markdownDescription: "%setting.changes.exclude%" },
    ],
    ["findings", findingsSchema()],
    ...systems.flatMap(({ id, settings: own = [] }) =>
      own.map((setting): [string, Entry] => [`${id}.${setting.name}`, systemSetting(`${id}.${setting.name}`, setting)]),
    ),
    ...features.flatMap(({ id, polling, watches }) =>
      Object.entries({ [`${id}.interval`]: polling?.interval, [`${id}.watchInterval`]: watches?.interval }).flatMap(
        ([name, interval]): [string, Entry][] =>
          interval ? [[name, number(name, interval.fallback, interval.min, MAX_SECONDS)]] : [],
      ),
    ),
    ...features.flatMap(({ id, limits = {} }) =>
      Object.entries(limits).map(([name, { fallback, min, max }]): [string, Entry] => [
        `${id}.${name}`,
        number(`${id}.${name}`, fallback, min, max),
      ]),
    ),
  ];
  const decode = {
    ...decodeSchema("%setting.decode.all%"),
    scope: "resource",
    default: {},
  };
  const hide = {
    type: "array",
    items: { type: "string" },
    default: [],
    markdownDescription: "%setting.search.hide%",
  };
  const links = {
    type: "array",
    scope: "application",
    default: [],
    markdownDescription: "%setting.links%",
    items: {
      type: "object",
      required: ["pattern", "address"],
      additionalProperties: false,
      properties: { pattern: { type: "string" }, address: { type: "string" } },
      defaultSnippets: [{ body: { pattern: "order (O-\\\\d+)", address: "cluster://local/redis/0/order:$1" } }],
    },
  };
  const searches = {
    type: "array",
    default: [],
    markdownDescription: "%setting.searches%",
    items: {
      type: "object",
      required: ["name", "place"],
      properties: { name: { type: "string" }, place: { type: "string" } },
    },
  };
  return groupSettings([
    ["profiles", profilesSchema()],
    ...settings,
    ["decode", decode],
    ["search.hide", hide],
    ["searches", searches],
    ["links", links],
  ]);
}
