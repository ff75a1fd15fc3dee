// The text of “Report a Problem…”. Users paste it into public issues, so it is built only from words of our own and from
// numbers: no message, no name of a profile, and no value of a field. It is in English, for the maintainers.
import { connectionAddress } from "../core/address";
import type { Fact } from "../core/contract/fact";
import type { Connection, Field, System } from "../core/contract/system";
import { inEnglish } from "../core/text";
import { listUnexpectedErrors } from "../core/unexpected-errors";
import type { Observer } from "./observer";

/** A report is often wanted because a server hangs. */
const MAX_VERSION_MS = 3_000;

/** Such as "Valkey 8.1.0" or "Kafka 4.3 or newer". What follows may be the name of a private build. */
const VERSION = /^(?:[A-Za-z]+ ){0,4}\d+(?:\.\d+){1,2}(?![.\d])(?: or newer)?/;

/** @param versions the first line, from `formatVersions` */
export async function writeProblemReport(
  observer: Observer,
  systems: readonly System[],
  versions: string,
): Promise<string> {
  const connections = await Promise.all(
    systems.flatMap((system) =>
      observer
        .connections()
        .filter((one) => one.system === system.id)
        .map((one) => describeConnection(observer, system, one)),
    ),
  );
  // A problem's field is left out, since an unknown one is the user's own word.
  const { length: problems } = observer.profiles.problems;
  return [
    versions,
    `Container engine: ${await observer.describeEngine()}\nProcess reader: ${observer.programs.describeReader()}`,
    connections.length ? `Connections:\n${connections.join("\n")}` : "Connections: none",
    ...(problems ? [`Problems in the settings: ${problems}. Invalid connections are not listed above.`] : []),
    ...describeErrors(),
  ].join("\n\n");
}

/** The report of an extension that could not start, and so knows no connections. */
export const writeStartReport = (versions: string): string =>
  [versions, "The extension could not start.", ...describeErrors()].join("\n\n");

function describeErrors(): readonly string[] {
  const errors = listUnexpectedErrors().map(
    ({ stack, lastAt, count }) => `${new Date(lastAt).toISOString()}${count > 1 ? `, ${count} times` : ""}\n${stack}`,
  );
  return errors.length ? ["Unexpected errors, newest first:", ...errors] : ["Unexpected errors: none"];
}

async function describeConnection(observer: Observer, system: System, connection: Connection): Promise<string> {
  const state = observer.state(connection);
  // The report opens no connection, since a login may ask the user.
  const isOpen = state.state === "connected";
  const wasTried = isOpen || state.state === "failed";
  const parts = [
    state.state === "failed" ? `failed (${state.failure.code})` : state.state,
    ...(isOpen ? [await readVersion(observer, connection)] : []),
    connection.profile.access === "edit" ? "edits allowed" : "read-only",
  ];
  const fields = await Promise.all(
    system.fields.map(async (field) => {
      const isStored =
        wasTried && field.type === "secret" && (await observer.hasStoredSecret(system, connection, field.name));
      return isStored ? field.name : describeField(field, connection);
    }),
  );
  return `- ${system.id}: ${parts.join(", ")}\n  fields: ${fields.filter(Boolean).join(", ") || "none"}`;
}

/** The fields that are set show the kind of login and route. Only a value from a fixed list is repeated. */
function describeField({ name, options, fallback }: Field, { values }: Connection): string | undefined {
  const value = values[name];
  if (value === undefined || value === "" || JSON.stringify(value) === JSON.stringify(fallback)) return undefined;
  if (typeof value === "boolean" || options?.includes(String(value))) return `${name}=${value}`;
  const [scheme] = (name === "url" && /^[a-z+-]{2,16}:\/\//.exec(String(value))) || [];
  return scheme ? `${name}=${scheme}…` : name;
}

async function readVersion(observer: Observer, connection: Connection): Promise<string> {
  const facts = await observer
    .check(connectionAddress(connection), AbortSignal.timeout(MAX_VERSION_MS))
    .catch((): readonly Fact[] => []);
  const fact = facts.find(({ isVersion }) => isVersion);
  return (fact && VERSION.exec(inEnglish(fact.value))?.[0]) ?? "version unknown";
}
