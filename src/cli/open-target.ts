import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expandHome } from "../connections/expand-home";
import { type Environment, nested, type Problem, profileId } from "../connections/profile";
import { connectionAddress, formatAddress, parseAddress, SCHEME, splitUri } from "../core/address";
import { isRecord } from "../core/collections/is-record";
import type { FoundConnection } from "../core/contract/found-connection";
import { takesSpark } from "../core/contract/spark";
import { splitSparkToken } from "../core/frameworks/spark-names";
import { remembered } from "../core/secrets/known-secrets";
import { createRenderer } from "../core/text";
import { withLocalFiles } from "../observer/local-files/addresses";
import type { Observer } from "../observer/observer";
import type { FrontEnd } from "../observer/operations/call";
import { createPlainObserver, type PlainHostOptions, TEXT_ADDRESSES } from "../observer/plain-host";
import { findAddressRules } from "../systems/connection-strings";
import { findSystem, systems } from "../systems/index";
import { describeIgnored } from "../systems/kit/connection-string/connection-builder";
import type { Invocation } from "./arguments";
import type { CommandName } from "./commands";
import { type ConnectionAddress, parseConnectionAddress } from "./connection-address";
import { openFindingsFile } from "./findings-file";
import { readProfilesFile } from "./profiles-file";
import { UsageError } from "./usage-error";

/** An address, and the observer that can read it. The caller disposes the observer. */
export interface Target extends Pick<ConnectionAddress, "hint"> {
  readonly observer: Observer;
  readonly frontEnd: FrontEnd<string>;
  readonly link: string;
  /** set if the address is a whole profile; empty for all profiles */
  readonly profile?: string;
  /** what was ignored or assumed */
  readonly warnings: readonly string[];
  /** True if its password is that of `PASSWORD_VARIABLE`. */
  readonly usesPasswordVariable?: boolean;
  /** The second address of a comparison. */
  readonly other?: Target;
}

/** Supplies the password of a connection string that has none, such as an address from a result. */
export const PASSWORD_VARIABLE = "CLUSTER_OBSERVER_PASSWORD";

const render = createRenderer("commandLine");

/** Connects to nothing yet. @param profile The name of the profile for a connection string. */
export async function openTarget(invocation: Invocation, environment: Environment, profile?: string): Promise<Target> {
  const { address, profiles, system, timeoutMs, ignore, allowRelay } = invocation;
  const file = profiles === undefined ? undefined : await readProfilesFile(profiles, process.cwd());
  const host = {
    profiles: [],
    schemaFolder: process.cwd(),
    ...file,
    ignore,
    allowRelay,
    openFindings: openFindingsFile(process.cwd(), environment),
    environment,
    timeoutMs: timeoutMs ?? file?.timeoutMs,
  };
  if (address === undefined || address.trim().startsWith(`${SCHEME}://`)) {
    if (!file)
      throw new UsageError("A cluster:// address needs --profiles FILE. No profile file is read unless it is named.");
    return openProfiles(invocation, host);
  }
  const path = address.startsWith("file://") ? parseFileUrl(address) : expandHome(address);
  const isUrl = /^[\w+:-]{2,}:\/\//.test(path.trim());
  // A word such as `orders.parquet` would be a valid host name.
  const mayConnect = isUrl || system !== undefined || (/:\d|[\s=@]/.test(path) && !existsSync(path));
  const connection = mayConnect ? parseConnectionAddress(path, system, profile) : undefined;
  if (connection) {
    checkSystem(invocation.command, connection.found.system);
    const found = invocation.options.engine ? addSpark(connection.found, environment) : connection.found;
    return openConnection(path, { ...connection, found }, host, environment);
  }
  if (mayConnect && (isUrl || system !== undefined || /:.*@|pass|secret|token|key=| -\w/i.test(path))) {
    const examples = "redis://localhost/0, kafka://localhost:9092/orders or orders.parquet";
    throw new UsageError(
      `The address is neither a file nor a connection string of a known system. Examples: ${examples}.`,
    );
  }
  const observer = createPlainObserver({ ...host, profiles: [], hasLocalFiles: true });
  return {
    observer,
    frontEnd: withLocalFiles(TEXT_ADDRESSES),
    link: path,
    warnings: observer.profiles.problems.map(formatProblem),
  };
}

/** Gives a connection the Spark server that PySpark would use. */
function addSpark(found: FoundConnection, { SPARK_REMOTE: remote }: Environment): FoundConnection {
  const system = findSystem(found.system);
  if (!system || !takesSpark(system) || !remote?.trim()) return found;
  const { url, token } = splitSparkToken(remote);
  const problem = system.check?.({ ...found.values, spark: url });
  if (problem?.field === "spark") throw new UsageError(`SPARK_REMOTE ${render(problem.why)}.`);
  return {
    ...found,
    values: { ...found.values, spark: url },
    secrets: { ...found.secrets, ...(token && { sparkToken: token }) },
  };
}

function parseFileUrl(url: string): string {
  try {
    return fileURLToPath(url);
  } catch {
    throw new UsageError("The file URL is invalid. Give a path, or a URL such as file:///data/orders.parquet.");
  }
}

const isMonitor = (command: CommandName) => command === "lag" || command === "locks" || command === "health";

const supports = (command: CommandName, system: string): boolean =>
  command === "jobs"
    ? findSystem(system)?.offers?.lag?.kinds.includes("jobs") === true
    : !isMonitor(command) || findSystem(system)?.offers?.[command] !== undefined;

function checkSystem(command: CommandName, system: string): void {
  if (supports(command, system)) return;
  const others = systems.map(({ id }) => id).filter((id) => supports(command, id));
  throw new UsageError(`${command} does not apply to ${system}, only to ${others.join(", ")}.`);
}

function openProfiles({ command, address }: Invocation, host: PlainHostOptions): Target {
  const observer = createPlainObserver(host);
  const target = { observer, frontEnd: TEXT_ADDRESSES, link: address ?? "" };
  if (address === undefined) return { ...target, profile: "", warnings: [] };
  const id = splitUri(address)?.authority.toLowerCase();
  if (!id || id.includes("@"))
    throw new UsageError("An address looks like cluster://local/redis/0/cart:7. Write # as %23, and % as %25.");
  const written = (Array.isArray(host.profiles) ? host.profiles : []).filter(isRecord);
  const others = written.map(({ name }) => profileId(String(name))).filter((other) => other !== id);
  const problems = observer.profiles.problems.filter(({ profile }) => !others.includes(profileId(render(profile))));
  const warnings = problems.map(formatProblem);
  const connections = observer.profiles.byId(id)?.connections ?? [];
  const name = parseAddress(address)?.connection;
  const named = connections.find((connection) => connection.name === name);
  if (named) {
    checkSystem(command, named.system);
    return { ...target, warnings };
  }
  const wanted = written.find((profile) => profileId(String(profile.name)) === id)?.connections;
  // Without one of its connections, a result for the whole profile would look complete.
  if (warnings.length && !(Array.isArray(wanted) && wanted.length === connections.length))
    throw new UsageError(warnings.join(" "));
  const takesProfile = ["list", "search", "count", "changes"].includes(command);
  if (name === undefined && connections.length && takesProfile) return { ...target, profile: id, warnings };
  const known = (connections.length ? connections : observer.connections())
    .filter(({ system }) => supports(command, system))
    .map((one) => formatAddress(connectionAddress(one)));
  const [only] = known;
  if (
    name === undefined &&
    connections.length &&
    only &&
    known.length === 1 &&
    (isMonitor(command) || command === "jobs")
  )
    return { ...target, link: only, warnings };
  const problem = !connections.length
    ? `There is no profile “${id}” with a connection.`
    : name === undefined
      ? known.length
        ? `${command} needs the address of one connection.`
        : `${command} applies to no connection of the profile “${id}”.`
      : `The profile “${id}” has no connection “${name}”.`;
  throw new UsageError(known.length ? `${problem} Connections: ${known.join(", ")}` : problem);
}

function openConnection(
  written: string,
  { found, address, toLink, hint }: ConnectionAddress,
  host: PlainHostOptions,
  environment: Environment,
): Target {
  // Profiles take secrets only by reference. These variables exist only for the observer, not for child processes.
  const secrets = Object.entries(resolveSecrets(found, environment));
  const references = Object.fromEntries(secrets.map(([field]) => [field, `\${env:secret ${field}}`]));
  const observer = createPlainObserver({
    ...host,
    profiles: [
      {
        name: address.profile,
        connections: [{ system: found.system, ...nested({ ...found.values, ...references }) }],
      },
    ],
    environment: {
      ...environment,
      ...Object.fromEntries(secrets.map(([field, secret]) => [`secret ${field}`, remembered(secret)])),
    },
  });
  const problems = observer.profiles.problems.map((problem) =>
    formatProblem(problem).replace(`${address.profile}: connections[0].`, "The connection string: "),
  );
  if (!observer.connections().length) throw new UsageError(problems.join(" "));
  const ignored = warnOfIgnored(written, found.ignored);
  return {
    observer,
    frontEnd: { ...TEXT_ADDRESSES, toLink, audience: "connectionString" },
    link: formatAddress(address),
    hint,
    usesPasswordVariable: found.secrets.password === undefined && secrets.some(([field]) => field === "password"),
    warnings: [...found.notes.map(render), ...ignored, ...problems],
  };
}

function resolveSecrets(
  { system, values, secrets }: FoundConnection,
  environment: Environment,
): Record<string, string> {
  const fill = (_: string, name: string) => {
    const value = environment[name];
    if (value === undefined)
      throw new UsageError(`The connection string uses the environment variable ${name}, which is not set.`);
    return value;
  };
  const takesPassword = values.user !== undefined || findAddressRules(system).allowsPasswordOnly;
  const password = takesPassword ? environment[PASSWORD_VARIABLE] : undefined;
  const given = Object.entries(secrets).map(([field, secret]) => [field, secret.replace(/\$\{env:([^}]+)\}/g, fill)]);
  return { ...(password && { password }), ...Object.fromEntries(given) };
}

export const formatProblem = ({ profile, field, why }: Problem): string =>
  `${render(profile)}: ${`${field} ${render(why)}`.trim()}.`;

/** A URL with a path whose whole query is one short word. It has no login and no option, so that is no password's rest. */
const LONE_WORD = /^[\w+-]+:\/\/[^@=?/\s]+\/[^@=?]+\?([\w.:*-]{1,16})$/;

/** The warning about the options of a connection string that have no effect, if there are any. */
function warnOfIgnored(address: string, ignored: readonly string[]): readonly string[] {
  if (!ignored.length) return [];
  const word = LONE_WORD.exec(address)?.[1];
  const warning = `These options are ignored: ${word ?? render(describeIgnored(ignored))}.`;
  return [/\?[^=]*$/.test(address) ? `${warning} If the ? is part of a name, write it as %3F.` : warning];
}
