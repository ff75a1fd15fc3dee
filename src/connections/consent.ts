import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { clip } from "../core/bytes";
import type { Fact } from "../core/contract/fact";
import type { Connection, Field, System, Value } from "../core/contract/system";
import { count, type Text, text, verbatim } from "../core/text";
import { isOwnScope, type Profile } from "./profile";
import { HASHED_DEFAULTS } from "./stored";

/**
 * Identifies a connection from untrusted settings by all of its fields and the environment variables that it reads. If
 * any of them changes, it is a new connection, which needs consent again and gets no stored secret.
 * Fields at their default are left out, so that adding a field to a system changes no fingerprint.
 */
export function computeFingerprint(
  { system, values, foreign }: Connection,
  fields: readonly Field[],
  format: keyof typeof HASHED_DEFAULTS = "current",
): string {
  const defaults = new Map(fields.map(({ name, fallback }) => [name, fallback]));
  const hashed: readonly string[] = HASHED_DEFAULTS[format];
  const sorted = Object.entries(values)
    .filter(([name, value]) => hashed.includes(`${system}.${name}`) || !isDeepStrictEqual(value, defaults.get(name)))
    .sort(([one], [other]) => (one < other ? -1 : 1));
  const serialized = JSON.stringify([system, sorted, foreign?.variables ?? []]);
  return createHash("sha256").update(serialized).digest("base64url");
}

/** Whether the fingerprints that this or an earlier version has stored include the connection's. */
export const hasConsent = (allowed: readonly string[], connection: Connection, fields: readonly Field[]): boolean =>
  allowed.includes(computeFingerprint(connection, fields)) ||
  allowed.includes(computeFingerprint(connection, fields, "legacy"));

/** The question before a connection from untrusted settings is opened. */
export interface Question {
  readonly question: Text;
  readonly detail: readonly Text[];
}

/**
 * Builds the question that asks for consent. It lists every field that is set, since a host map, a second NameNode or a
 * certificate authority may lead to another server than the one it names. It never shows the value of a secret.
 * @param allowTrace True if the connection's settings have `"allowTrace": true`.
 */
export function buildConsentQuestion(connection: Connection, system: System, allowTrace = false): Question {
  return {
    question: text("Connect to {0} at {1}?", system.title, clip(system.endpoint(connection.values), MAX_LINE_LENGTH)),
    detail: [
      describeOrigin(connection.profile.name),
      ...describeConnection(connection, system, allowTrace),
      text("You are asked once, and again whenever it changes."),
    ],
  };
}

/** Lists what a user must know before trusting a connection. */
export function describeConnection({ values, foreign }: Connection, system: System, allowTrace: boolean): Text[] {
  const variables = foreign?.variables ?? [];
  return [
    ...system.fields.flatMap((field) => describeField(field, values[field.name])).map(formatFact),
    ...(variables.length ? [text("It reads these environment variables: {0}.", whole(variables.join(", ")))] : []),
    ...(values.auth === "kerberos" || values.sasl === "gssapi" ? [text("It logs in with your Kerberos ticket.")] : []),
    ...(allowTrace ? [TRACE_EFFECT] : []),
  ];
}

/** The question for a connection that was allowed before untrusted settings gave it `allowTrace`. */
export const buildTraceQuestion = ({ profile, name }: Connection): Question => ({
  question: text("Always read the values of {0} › {1}?", profile.name, name),
  detail: [describeOrigin(profile.name), TRACE_EFFECT],
});

const TRACE_EFFECT = text(
  "It sets “allowTrace”: values are read without asking, even where that resets idle times, counts as hits or repairs replicas.",
);

export const describeOrigin = (profile: string): Text =>
  text(
    "The profile “{0}” comes from the settings of this workspace or machine, which someone else may have written.",
    clip(profile, MAX_LINE_LENGTH),
  );

/**
 * Identifies what agents can read in a profile from untrusted settings.
 * @param connections The fingerprints of the profile's connections.
 */
export function computeAgentsFingerprint({ id, agents }: Profile, connections: readonly string[]): string {
  // Without exceptions and databases, the fingerprint is the one that earlier releases stored.
  const lists = [agents?.mask ?? [], connections, ...(agents?.except?.length ? [agents.except] : [])];
  const databases = agents?.databases?.length ? [{ databases: agents.databases }] : [];
  const serialized = JSON.stringify(["agents", id, ...lists.map((list) => [...list].sort()), ...databases]);
  return createHash("sha256").update(serialized).digest("base64url");
}

/** Builds the question that says what the user agrees to by allowing agents in a profile. */
export function buildAgentsQuestion({ name, origin, production, connections, agents }: Profile): Question {
  const mask = agents?.mask.join(", ");
  return {
    question: text("Allow coding agents to read the profile “{0}”?", clip(name, MAX_LINE_LENGTH)),
    detail: [
      ...(production ? [text("This is a production profile.")] : []),
      text(
        "Agents can list, read and search everything that your logins can read in: {0}. They cannot change it.",
        whole(connections.map((connection) => connection.name).join(", ")),
      ),
      text("What they read is sent to the provider of their model."),
      mask
        ? text("Masked: fields named like passwords, secrets and tokens, and {0}.", whole(mask))
        : text("Masked: fields named like passwords, secrets and tokens."),
      ...(agents?.except?.length ? [text("Exempt from masking: {0}.", whole(agents.except.join(", ")))] : []),
      ...(agents?.databases?.length
        ? [text("Further Redis databases: {0}.", whole([agents.databases].flat().join(", ")))]
        : []),
      text(
        "Known forms of credentials and card numbers are hidden anywhere. Other values in free text, in a key's name or in an unknown encoding are visible.",
      ),
      ...(isOwnScope(origin)
        ? []
        : [text("This profile is in the settings of this workspace or machine, which others may share and change.")]),
    ],
  };
}

function describeField(field: Field, value: Value | undefined): readonly Fact[] {
  const { label } = field;
  if (value === undefined || value === field.fallback) return [];
  if (field.type === "secret") return [{ label, value: text("from your environment") }];
  const entered = formatValue(value);
  return entered === "" ? [] : [{ label, value: whole(entered) }];
}

function formatValue(value: Value): string {
  if (Array.isArray(value)) return value.join(", ");
  if (typeof value !== "object") return String(value);
  return Object.entries(value)
    .map(([from, to]) => `${from} → ${to}`)
    .join(", ");
}

const formatFact = ({ label, value }: Fact): Text => text("{0}: {1}", label, value);

/** The most characters that a question shows of one value, so that it stays readable. */
const MAX_LINE_LENGTH = 300;

/** Shortens a long value, and says how much is left out, since the omitted part may matter. */
function whole(value: string): Text {
  const left = value.length - MAX_LINE_LENGTH;
  if (left <= 0) return verbatim(value);
  return text("{0} and {1} more characters (see the settings)", clip(value, MAX_LINE_LENGTH), count(left));
}
