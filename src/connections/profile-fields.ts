// The fields of a profile, other than its name, route and connections. The `Profile` type, the check of the settings, the
// wizard and the manifest (`npm run manifest`) follow from these declarations.

import { isRecord } from "../core/collections/is-record";
import type { Access, Connection } from "../core/contract/system";
import { type Text, text } from "../core/text";
import { FORMAT_NAMES } from "../decoders/format-names";
import { checkRules, type DecodeRules } from "../decoders/rule";

export const COLORS = ["blue", "green", "yellow", "orange", "red", "purple"] as const;
export type Color = (typeof COLORS)[number];

export interface ProfileField<T> {
  /** The JSON schema for settings.json. Its descriptions are `Text`, which the manifest script translates. */
  readonly schema: Readonly<Record<string, unknown>>;
  /** The value of a field that is absent or invalid. */
  readonly fallback: T;
  /** Returns why a value is invalid, or undefined if it is valid. */
  check?(raw: unknown): Text | undefined;
  /** True if an invalid value disables the whole profile, since the fallback could be unsafe. */
  readonly isCritical?: boolean;
  /** Returns the valid entries of a list or an object, and reports the others. */
  read?(raw: unknown, context: ReadContext): T;
}

interface ReadContext {
  /** The valid connections of the profile. */
  readonly connections: readonly Connection[];
  /**
   * Reports an invalid entry.
   * @param path The part after the field's name, such as `[2]`, or "" for the whole value.
   */
  report(path: string, why: Text): void;
}

const field = <T>(declaration: ProfileField<T>): ProfileField<T> => declaration;

/** The JSON schema of `decode` rules, which are also a setting of their own. */
export const decodeSchema = <Description>(markdownDescription: Description) => ({
  type: "object",
  markdownDescription,
  additionalProperties: {
    type: "string",
    // A rule is a format, a chain of formats, or a schema file.
    anyOf: [{ enum: [...FORMAT_NAMES] }, { pattern: ">|^(csv|jsonl) *\\(|\\.(avsc|proto|json)(:[\\w.]+)?$" }],
  },
  defaultSnippets: [{ label: "orders*", body: { "${1:orders*}": "${2:avro}" } }],
});

/** The permission for coding agents to read a profile. */
export interface AgentAccess {
  /** The names and paths of the fields that are masked in addition to secrets. */
  readonly mask: readonly string[];
  /** The names that are exempt from masking, such as that of a queue `password-reset`. */
  readonly except?: readonly string[];
  /** The Redis databases that agents may read besides the one that a connection's URL names. */
  readonly databases?: readonly number[] | "all";
}

/**
 * Whether a value is a valid object for `agents`. An unknown member is invalid, since a misspelled `mask` would expose
 * its fields. Several names in one string are invalid for the same reason.
 */
const isAgentAccess = (raw: unknown): raw is Partial<AgentAccess> =>
  isRecord(raw) &&
  Object.entries(raw).every(([member, names]) =>
    member === "databases"
      ? names === "all" ||
        (Array.isArray(names) && names.every((number) => Number.isSafeInteger(number) && number >= 0))
      : (member === "mask" || member === "except") &&
        Array.isArray(names) &&
        names.every((name) => typeof name === "string" && /[\p{L}\p{N}*]/u.test(name) && !name.includes(",")),
  );

export const PROFILE_FIELDS = {
  access: field<Access>({
    schema: {
      type: "string",
      enum: ["observe", "edit"],
      default: "observe",
      enumDescriptions: [
        text("Nothing can be changed"),
        text("Data can be changed; each change asks for confirmation"),
      ],
      description: text("The access level for the servers in this profile"),
    },
    fallback: "observe",
    check: (raw) =>
      raw === "observe" || raw === "edit"
        ? undefined
        : text('must be "observe" or "edit", not {0}', JSON.stringify(raw)),
    isCritical: true,
  }),
  agents: field<AgentAccess | undefined>({
    schema: {
      type: ["boolean", "object"],
      default: false,
      markdownDescription: text(
        "Lets coding agents read this profile. Passwords, secrets and tokens are masked, and so are the fields that `mask` lists by name or path. `except` lists harmless names, such as that of a queue `password-reset`. `databases` allows Redis databases besides the one that the URL names.",
      ),
      additionalProperties: false,
      properties: {
        mask: { type: "array", items: { type: "string" } },
        except: { type: "array", items: { type: "string" } },
        databases: { anyOf: [{ type: "array", items: { type: "integer", minimum: 0 } }, { enum: ["all"] }] },
      },
    },
    fallback: undefined,
    check: (raw) =>
      typeof raw === "boolean" || isAgentAccess(raw)
        ? undefined
        : text("must be true, false or an object like {0}; until then, agents are refused", '{ "mask": ["card"] }'),
    read: (raw) => (raw === false ? undefined : { mask: [], ...(isAgentAccess(raw) && raw) }),
  }),
  color: field<Color | undefined>({
    schema: { type: "string", enum: COLORS, description: text("Helps to tell environments apart in every view") },
    fallback: undefined,
    check: (raw) => (COLORS.some((color) => color === raw) ? undefined : text("must be one of {0}", COLORS.join(", "))),
  }),
  decode: field<DecodeRules>({
    schema: decodeSchema(
      text(
        "Controls how values are decoded, by topic, key or path name. Maps a pattern with `*` and `?` (in paths, `**` matches any folders) to a format such as `avro`, a chain such as `gzip > csv`, or a workspace schema file such as `proto/user.proto:shop.User`. The first matching rule applies.",
      ),
    ),
    fallback: {},
    read: (raw, { report }) => checkRules(raw, report),
  }),
  search: field<readonly string[]>({
    schema: {
      type: "array",
      items: { type: "string" },
      markdownDescription: text(
        "The default places for “Find Everywhere”: a connection name followed by a path, such as `kafka/topics/orders`, `redis/0/order:/` or `hdfs/data/orders`. If not set, all connections are searched.",
      ),
    },
    fallback: [],
    read: readSearchPlaces,
  }),
  marksReadValues: field<boolean>({
    schema: {
      type: "boolean",
      default: false,
      description: text("Lets marks read values without asking, even where that resets idle times or counts as hits"),
    },
    fallback: false,
    check: (raw) => (typeof raw === "boolean" ? undefined : text("must be true or false")),
  }),
  production: field<boolean>({
    schema: {
      type: "boolean",
      default: false,
      description: text("Marks the profile with a lock in every view; edits must be confirmed by typing its name"),
    },
    fallback: false,
    check: (raw) => (typeof raw === "boolean" ? undefined : text("must be true or false")),
    isCritical: true,
  }),
};

export type ProfileFieldName = keyof typeof PROFILE_FIELDS;
export type ProfileValues = { readonly [Name in ProfileFieldName]: (typeof PROFILE_FIELDS)[Name]["fallback"] };

function readSearchPlaces(raw: unknown, { connections, report }: ReadContext): readonly string[] {
  if (!Array.isArray(raw)) {
    report("", text("must be a list of strings like {0}", '["kafka/topics/orders"]'));
    return [];
  }
  return raw.filter((place: unknown, index): place is string => {
    const [connection] = typeof place === "string" ? place.split("/") : [];
    const isKnown = connections.some(({ name }) => name === connection);
    if (!isKnown) report(`[${index}]`, text("must begin with the name of a connection of this profile"));
    return isKnown;
  });
}

/** A question of the wizard. Fields that no question sets are kept as they are written in the settings. */
export interface ProfileQuestion {
  /** The field whose value the wizard's menu shows. */
  readonly field: ProfileFieldName;
  /** The name of a codicon. */
  readonly icon: string;
  readonly label: Text;
  readonly prompt: Text;
  readonly choices: readonly {
    readonly label: Text;
    readonly detail?: Text;
    readonly values: Partial<ProfileValues>;
  }[];
}

const COLOR_NAMES: Readonly<Record<Color, Text>> = {
  blue: text("Blue"),
  green: text("Green"),
  yellow: text("Yellow"),
  orange: text("Orange"),
  red: text("Red"),
  purple: text("Purple"),
};

export const PROFILE_QUESTIONS: readonly ProfileQuestion[] = [
  {
    field: "access",
    icon: "shield",
    label: text("Access"),
    prompt: text("Select an access level"),
    choices: [
      {
        label: text("Read-only"),
        detail: text("Nothing can be changed on the servers"),
        values: { access: "observe" },
      },
      {
        label: text("Allow editing"),
        detail: text("Data can be changed; each change asks for confirmation"),
        values: { access: "edit" },
      },
    ],
  },
  {
    field: "color",
    icon: "symbol-color",
    label: text("Color"),
    prompt: text("A color helps to tell environments apart"),
    choices: [
      ...COLORS.map((color) => ({ label: COLOR_NAMES[color], values: { color, production: false } })),
      { label: text("Red, and marked as production with a lock"), values: { color: "red", production: true } },
      { label: text("No color"), values: { color: undefined, production: false } },
    ],
  },
];

export const listFieldNames = (values: Partial<Record<ProfileFieldName, unknown>>): readonly ProfileFieldName[] =>
  Object.keys(values) as ProfileFieldName[];

/** The fields that the wizard sets. */
export const ASKED_FIELDS: readonly ProfileFieldName[] = [
  ...new Set(PROFILE_QUESTIONS.flatMap(({ choices }) => choices.flatMap(({ values }) => listFieldNames(values)))),
];
