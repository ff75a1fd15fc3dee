// Decides what it means that a server is away.
import { shown } from "../core/bytes";
import { findRemedy } from "../core/container-remedy";
import type { Connection, System } from "../core/contract/system";
import type { Failure } from "../core/failure";
import { mayEndByItself } from "../core/polling";
import { joinSentences, plural, type Text, text } from "../core/text";
import { abbreviateNames } from "../core/wording/abbreviate-names";
import { isTunneled } from "../systems/kit/connection/route-fields";
import { fieldText, formatHostPort, isLoopback } from "../systems/kit/fields";

/** A failure of a whole connection that may end by itself. One failed request does not prove one. */
export type Outage =
  | NotRunning
  /** A server on this machine accepts connections but does not serve, as a container does while it starts. */
  | { readonly kind: "notReady" }
  | { readonly kind: "remote" };

/** The server is on this machine and has not been started or is paused, which is normal for a developer's own. */
export interface NotRunning {
  readonly kind: "notRunning";
  readonly composeFile?: string;
  /** The addresses that refused, unless the connection names a service. A port forward may be what has stopped. */
  readonly address?: string;
  /** The sentence that names another project, if that has the server's port. */
  readonly takenPort?: Text;
  /** What runs instead and what to do, if starting the server may not be the answer. */
  readonly explanation?: Explanation;
  /** The names of the server's containers, if they are paused. The explanation then says so. */
  readonly paused?: readonly string[];
}

interface Explanation {
  readonly why: Text;
  readonly fix: Text;
}

/** What the pool's surroundings know of a connection's server. */
export interface OutageHost {
  isProduction?(connection: Connection): boolean;
  /** Returns the Compose file that defines the server, as a path to show. */
  findComposeFile?(connection: Connection): string | undefined;
}

/** Whether another attempt can succeed without the user. A wrong address of an announced node needs a map. */
export const isWorthRetrying = (failure: Failure): boolean => mayEndByItself(failure) && !failure.mapping;

/** Classifies the failure to open or to check a connection. */
export function findOutage(
  failure: Failure,
  connection: Connection,
  system: System,
  host: OutageHost,
): Outage | undefined {
  if (!isWorthRetrying(failure)) return undefined;
  // A production server at a local port is behind a port forward, and may well be running.
  if (!isOnThisMachine(connection, system) || host.isProduction?.(connection)) return { kind: "remote" };
  if (failure.code !== "refused") return { kind: "notReady" };
  const takenPort = findRemedy(failure.what)?.kind === "showContainers" && { takenPort: failure.what };
  const { what, why, fix } = failure;
  const explained = "message" in what && what.hasAlternatives && why && fix && { explanation: { why, fix } };
  const composeFile = host.findComposeFile?.(connection);
  const servers =
    composeFile || fieldText(connection.values.compose) ? [] : (system.servers?.(connection.values) ?? []);
  const address = servers.length > 0 && { address: abbreviateNames(servers.map(formatHostPort)) };
  return { kind: "notRunning", composeFile, ...address, ...takenPort, ...explained };
}

function isOnThisMachine({ values }: Connection, system: System): boolean {
  const servers = system.servers?.(values) ?? [];
  if (servers.length === 0 || isTunneled(values)) return false;
  if (fieldText(values.compose)) return true;
  return servers.every(({ host, socket }) => socket !== undefined || host === "0.0.0.0" || isLoopback(host));
}

/** Returns the sentences for a server that needs its own, or undefined if `describeNotRunning` says it all. */
export function explainNotRunning(name: string, { explanation, paused }: NotRunning): Text | undefined {
  if (!explanation) return undefined;
  const advice = joinSentences(explanation.why, explanation.fix);
  return paused ? text("{0} · {1}", name, advice) : joinSentences(nameStopped([name], undefined), advice);
}

/** The state of a server whose containers are paused, for a row or a tile. */
export const describePaused = (containers: readonly string[]): Text =>
  plural(containers.length, "{1} is paused", "{1} are paused", shown(containers.join(", ")));

/** What a page says of servers that have the same Compose file, or none. */
export function describeNotRunning(stopped: readonly { readonly name: string; readonly outage: NotRunning }[]): Text {
  const addresses = stopped.flatMap(({ outage }) => outage.address ?? []);
  if (addresses.length === stopped.length)
    return text("Nothing answers at {0}. Is the server or the port forward running?", addresses.join(", "));
  return nameStopped(
    stopped.map(({ name }) => name),
    stopped[0]?.outage.composeFile,
  );
}

/** One calm sentence for servers that are not running. We start nothing, so it says where they are defined. */
function nameStopped(names: readonly string[], composeFile: string | undefined): Text {
  const last = names.at(-1) ?? "";
  const list = names.length > 1 ? text("{0} and {1}", names.slice(0, -1).join(", "), last) : last;
  if (composeFile === undefined) return plural(names.length, "{1} is not running.", "{1} are not running.", list);
  return plural(
    names.length,
    "{1} is not running. It is defined in {2}.",
    "{1} are not running. They are defined in {2}.",
    list,
    composeFile,
  );
}
