import { flattened, nested, type Problem, type Profile, type SettingsScope } from "../../../connections/profile";
import { checkProfiles } from "../../../connections/profile-check";
import { ASKED_FIELDS, PROFILE_FIELDS, type ProfileValues } from "../../../connections/profile-fields";
import { pickRouteFields, securityOf } from "../../../connections/secret-keys";
import { isVariable } from "../../../connections/url-login";
import { isRecord } from "../../../core/collections/is-record";
import type { FoundConnection } from "../../../core/contract/found-connection";
import type { Connection, System, Value, Values } from "../../../core/contract/system";
import { type Text, text } from "../../../core/text";
import { findSystem, systems } from "../../../systems/index";
import { ROUTE_FIELDS } from "../../../systems/kit/connection/route-fields";
import { describeIgnored } from "../../../systems/kit/connection-string/connection-builder";
import type { RawProfile } from "../../profiles/profile-settings";

export interface Draft {
  name: string;
  /** the values of `ASKED_FIELDS` */
  answers: Partial<ProfileValues>;
  connections: DraftConnection[];
  /** the properties of the settings entry that the wizard does not edit, such as `decode`, `search` and `ssh` */
  readonly kept?: RawProfile;
  /** the entries of `connections` that name no known system */
  readonly unknownConnections?: readonly unknown[];
  readonly origin: SettingsScope;
  /** the name of the settings entry that this draft replaces */
  readonly replaces?: string;
}

export interface DraftConnection {
  readonly system: System;
  name?: string;
  /** as written in the settings, with aliases and `${env:…}` */
  values: Record<string, Value>;
  /** typed in this session, not stored yet */
  secrets: Record<string, string>;
  /** what was guessed or left out of the connection string */
  notes?: readonly Text[];
  /** fingerprint at the last test, whatever its result */
  tested?: string;
  /** the connection in the settings; absent if it was created in the wizard */
  readonly before?: Connection;
}

export const emptyDraft = (): Draft => ({
  name: "",
  answers: Object.fromEntries(ASKED_FIELDS.map((name) => [name, PROFILE_FIELDS[name].fallback])),
  connections: [],
  origin: "user",
});

const EDITED = ["name", ...ASKED_FIELDS, "connections"];

const systemIn = (entry: unknown): System | undefined =>
  isRecord(entry) && typeof entry.system === "string" ? findSystem(entry.system) : undefined;

/** Reads a settings entry as far as possible: the user can correct invalid fields in the wizard. */
export function toDraft(raw: RawProfile, profile: Profile): Draft {
  const connections = Array.isArray(raw.connections) ? raw.connections : [];
  return {
    name: profile.name,
    answers: Object.fromEntries(ASKED_FIELDS.map((name) => [name, profile[name]])),
    kept: Object.fromEntries(Object.entries(raw).filter(([key]) => !EDITED.includes(key))),
    unknownConnections: connections.filter((entry) => !systemIn(entry)),
    origin: profile.origin,
    replaces: typeof raw.name === "string" ? raw.name : profile.name,
    connections: connections.flatMap((entry: unknown): DraftConnection[] => {
      if (!isRecord(entry)) return [];
      const { system: id, name, ...values } = entry;
      const system = systemIn(entry);
      if (!system) return [];
      const names = system.fields.map((field) => field.name);
      const connection: DraftConnection = {
        system,
        name: typeof name === "string" ? name : undefined,
        values: valuesIn(flattened(names, values)),
        secrets: {},
        before: profile.connections.find((one) => one.name === (typeof name === "string" ? name.trim() : id)),
      };
      // Connections from the settings are tested again only if they were changed.
      return [{ ...connection, tested: fingerprint(connection) }];
    }),
  };
}

/** Changes whenever the connection needs another test. */
export const fingerprint = ({ values, secrets }: DraftConnection): string => JSON.stringify([values, secrets]);

/** Keeps values of a wrong type, which the wizard reports and asks for again. */
const valuesIn = (values: Readonly<Record<string, unknown>>): Record<string, Value> =>
  Object.fromEntries(Object.entries(values).filter((entry): entry is [string, Value] => entry[1] !== null));

/** The settings entry: the access and what differs from the defaults, but never a secret. */
export function toRawProfile(draft: Draft): RawProfile {
  const written = ASKED_FIELDS.filter(
    (name) => name === "access" || draft.answers[name] !== PROFILE_FIELDS[name].fallback,
  );
  return {
    name: draft.name.trim(),
    ...Object.fromEntries(written.map((name) => [name, draft.answers[name]])),
    ...draft.kept,
    connections: [...draft.connections.map(toEntry), ...(draft.unknownConnections ?? [])],
  };
}

const toEntry = ({ system, name, values }: DraftConnection) => ({
  system: system.id,
  ...(name && name !== system.id ? { name } : {}),
  ...nested(values),
});

export function checkDraft(draft: Draft): { readonly profile?: Profile; readonly problems: readonly Problem[] } {
  const { profiles, problems } = checkProfiles(
    [{ origin: draft.origin, value: [toRawProfile(draft)] }],
    systems,
    process.env,
  );
  return { profile: profiles[0], problems };
}

/**
 * Checks a single connection. One from workspace settings stays untrusted.
 * @param kept the profile's properties, whose route the connection inherits
 */
export function checkConnection(
  connection: DraftConnection,
  origin: SettingsScope,
  kept: RawProfile = {},
): { readonly checked?: Connection; readonly problems: readonly Problem[] } {
  const route = Object.entries(kept).filter(([key]) => ROUTE_FIELDS.some(({ name }) => name === key));
  const alone = { ...emptyDraft(), origin, kept: Object.fromEntries(route), name: "draft", connections: [connection] };
  const { profile, problems } = checkDraft(alone);
  return { checked: profile?.connections[0], problems };
}

/** The name under which the settings have a field: its own, or its alias. */
export function writtenName({ system, values }: DraftConnection, field: string): string {
  const alias = system.fields.find(({ name }) => name === field)?.alias;
  return alias !== undefined && alias in values && !(field in values) ? alias : field;
}

export const getValue = (connection: DraftConnection, field: string): Value | undefined =>
  connection.values[writtenName(connection, field)];

export const isSet = (connection: DraftConnection, field: string): boolean =>
  getValue(connection, field) !== undefined || field in connection.secrets;

/**
 * Changes a field. Typed secrets are dropped if the connection would send them to another server, without TLS, or without
 * its route.
 */
export function setValue(connection: DraftConnection, field: string, value: Value | undefined): void {
  const { system, values } = connection;
  const before = effectiveValues(connection);
  if (value === undefined) delete values[writtenName(connection, field)];
  else values[writtenName(connection, field)] = value;
  const after = effectiveValues(connection);
  const security = securityOf(system, before);
  if ((security && security !== securityOf(system, after)) || (pickRouteFields(before) && !pickRouteFields(after)))
    connection.secrets = {};
}

/** The values that a session would get. While the connection is invalid, only aliases are resolved. */
function effectiveValues(connection: DraftConnection): Values {
  const written = connection.system.fields.flatMap(({ name }) => {
    const value = getValue(connection, name);
    return value === undefined ? [] : [[name, value] as const];
  });
  return checkConnection(connection, "user").checked?.values ?? Object.fromEntries(written);
}

/** Sets what a connection string contains, and keeps the other fields. */
export function applyFound(connection: DraftConnection, found: FoundConnection): void {
  for (const [field, value] of Object.entries(found.values)) setValue(connection, field, value);
  for (const [field, secret] of Object.entries(found.secrets)) {
    // A `${env:…}` would take precedence.
    delete connection.values[field];
    connection.secrets[field] = secret;
  }
  const notes = listNotes(found);
  if (notes.length) connection.notes = notes;
}

/** A secret that is `${env:NAME}` belongs in the settings. One that only contains such a reference cannot be stored. */
export function withReferences(found: FoundConnection): FoundConnection {
  const [values, secrets, notes] = [{ ...found.values }, { ...found.secrets }, [...found.notes]];
  for (const [field, secret] of Object.entries(found.secrets)) {
    if (!secret.includes("${env:")) continue;
    delete secrets[field];
    if (isVariable(secret)) values[field] = secret;
    else notes.push(text("“{0}” is only a placeholder. Enter the real value.", field));
  }
  return { ...found, values, secrets, notes };
}

export const listNotes = ({ ignored, notes }: FoundConnection): readonly Text[] =>
  ignored.length ? [text("Ignored options: {0}", describeIgnored(ignored)), ...notes] : notes;

/** A further connection of a draft. The caller adds it to `draft.connections`. */
export function connectionFrom(draft: Draft, found: FoundConnection): DraftConnection {
  const system = findSystem(found.system);
  if (!system) throw new Error(`Unknown system: ${found.system}`);
  const { values, secrets } = found;
  return { ...newConnection(draft, system), values: { ...values }, secrets: { ...secrets }, notes: listNotes(found) };
}

/** A further connection of a draft, with the values of localhost. */
export const newConnection = (draft: Draft, system: System): DraftConnection => ({
  system,
  name: freeName(draft, system),
  values: { ...system.localhost.values },
  secrets: {},
});

/** A name for a further connection of a system: `redis`, `redis-2`, … */
function freeName(draft: Draft, system: System): string | undefined {
  const taken = new Set(draft.connections.map((connection) => connection.name ?? connection.system.id));
  if (!taken.has(system.id)) return undefined;
  let number = 2;
  while (taken.has(`${system.id}-${number}`)) number++;
  return `${system.id}-${number}`;
}
