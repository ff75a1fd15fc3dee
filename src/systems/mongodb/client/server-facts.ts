import { shown } from "../../../core/bytes";
import type { Fact } from "../../../core/contract/fact";
import { hasCode } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import { documentsIn, isTrue, textIn, valueAt } from "../bson/elements";
import { ServerFailure } from "./failures";
import { ADMIN, type Queries } from "./queries";

/** MaxTimeMSExpired and FailedToSatisfyReadPreference */
const SHARD_UNAVAILABLE = [50, 133];

/** Who answers: product, version, and the role of this server. */
export async function serverFacts(queries: Queries, timeout: number, signal: AbortSignal): Promise<readonly Fact[]> {
  // The others are answered without a login, too. A router would wait 15 s for a shard without a primary.
  const command = { listDatabases: 1, nameOnly: true, maxTimeMS: Math.ceil(timeout / 2) };
  const names = await queries.ask(ADMIN, command, signal).catch((error: unknown) => {
    const isIncomplete = error instanceof ServerFailure && SHARD_UNAVAILABLE.includes(error.serverCode);
    if (!hasCode(error, "denied") && !isIncomplete) throw error;
  });
  const build = await queries.askOptional(ADMIN, { buildInfo: 1 }, signal);
  const hello = await queries.askOptional(ADMIN, { hello: 1 }, signal);
  if (build) queries.isFerretDb1 = valueAt(build, "ferretdbVersion") !== undefined;
  const unknown = text("unknown");
  return [
    { label: text("Server"), isVersion: true, value: build ? describeProduct(build) : unknown },
    { label: text("Role"), value: hello ? describeRole(hello) : unknown },
    { label: text("Databases"), value: names ? count(documentsIn(valueAt(names, "databases")).length) : unknown },
  ];
}

const textAt = (document: Buffer, ...path: string[]): string => shown(textIn(valueAt(document, ...path)));

/** Others speak the protocol, too, and name the version of MongoDB that they resemble. */
function describeProduct(build: Buffer): Text {
  const other = textAt(build, "ferretdb", "version") || textAt(build, "ferretdbVersion");
  return verbatim(other ? `FerretDB ${other}` : `MongoDB ${textAt(build, "version")}`);
}

function describeRole(hello: Buffer): Text {
  if (textAt(hello, "msg") === "isdbgrid") return text("router of a sharded cluster");
  const set = textAt(hello, "setName");
  if (set === "") return text("single server");
  return isTrue(valueAt(hello, "isWritablePrimary"))
    ? text("primary of the replica set {0}", set)
    : text("secondary of the replica set {0}: it may lag behind", set);
}

/** The user and its roles. */
export async function readRights(queries: Queries, signal: AbortSignal): Promise<readonly Fact[]> {
  const response = await queries.ask(ADMIN, { connectionStatus: 1 }, signal);
  const list = (field: string, name: string) =>
    documentsIn(valueAt(response, "authInfo", field)).map(
      (entry) => `${shown(textIn(valueAt(entry, name)))} (${shown(textIn(valueAt(entry, "db")))})`,
    );
  const users = list("authenticatedUsers", "user");
  const roles = list("authenticatedUserRoles", "role");
  return [
    { label: text("User"), value: users.length ? verbatim(users.join(", ")) : text("none") },
    { label: text("Roles"), value: roles.length ? verbatim(roles.join(", ")) : text("none") },
  ];
}
