// An application names its server as a container, such as `cache:6379`, and a Compose file says where that is published.
import type { FoundConnection } from "../../core/contract/found-connection";
import type { Values } from "../../core/contract/system";
import type { Environment } from "../profile";
import { buildCandidate, type Candidate } from "./candidate";
import { identifyServer, isLocal } from "./describe";
import { hasWebInterface, type SystemId } from "./known-systems";
import { belongsTo, isUnused, knowsLogin, type Origin, stackFolder } from "./origin";
import { variablesIn } from "./references";

const LOGIN_FIELDS = ["user", "password", "sasl", "authSource"];
/** The fields that a join accounts for. A client with others, such as Sentinels or a key file, stays as it is. */
const JOINED_FIELDS = [...LOGIN_FIELDS, "url", "brokers", "server", "servers", "ssl", "tls", "registry.url", "spark"];
const JOINED_SECRETS = ["password", "sparkToken"];
const DATABASE_URL = /^((?:rediss?|mongodb):\/\/[^/?]+)\/?([^?]*)\??(.*)$/;

/**
 * Moves each client that names a container to that container's address.
 * @param candidates of one project, each with a single source
 * @param containers all services, since the one that a client means may have no published port
 */
export function joinContainers(
  candidates: readonly Candidate[],
  containers: readonly Origin[],
  env: Environment,
): readonly Candidate[] {
  const bySource = Map.groupBy(candidates, ({ sources }) => sources[0]);
  const absorbed = new Set<Candidate>();
  const joined = candidates.map((client) => {
    const [origin] = client.sources;
    if (!origin || origin.container) return client;
    const servers = findServers(client, origin, containers, (container) => bySource.get(container) ?? []);
    const [server] = servers;
    if (!server) return client;
    const isOtherLogin =
      hasPassword(server) && hasPassword(client) && !origin.isTemplate && formatLogin(client) !== formatLogin(server);
    const login = isOtherLogin || (hasPassword(client) && !hasPassword(server)) ? client : server;
    if (login === client && !servers.some(({ sources }) => sources.some((one) => knowsLogin(origin, one))))
      return client;
    try {
      const candidate = buildCandidate(combine(client, server, login), client.system, origin, env);
      if (isOtherLogin || isUnused(origin)) return candidate;
      for (const one of servers) absorbed.add(one);
      return { ...candidate, sources: [...servers.flatMap(({ sources }) => sources), origin] };
    } catch {
      // The two contradict each other, so both are listed.
      return client;
    }
  });
  return joined.filter((candidate) => !absorbed.has(candidate));
}

const hasPassword = ({ values, secrets }: Candidate): boolean => !!(secrets.password ?? values.password);

const formatLogin = ({ values, secrets }: Candidate): string =>
  JSON.stringify([values.user ?? "default", secrets.password ?? values.password]);

const listServers = ({ system, resolved }: Candidate) => system.servers?.(resolved) ?? [];

/** The definitions of the one server that a client means. Empty if there is any doubt. */
function findServers(
  client: Candidate,
  origin: Origin,
  containers: readonly Origin[],
  listCandidates: (container: Origin) => readonly Candidate[],
): readonly Candidate[] {
  const [first, ...others] = listServers(client);
  const isPlain = Object.entries(client.values).every(
    ([name, value]) => LOGIN_FIELDS.includes(name) || (JOINED_FIELDS.includes(name) && !variablesIn(value).length),
  );
  if (!first || !isPlain || Object.keys(client.secrets).some((name) => !JOINED_SECRETS.includes(name))) return [];
  const findNamed = (host: string) =>
    containers.filter((one) => one.container?.names.includes(host.toLowerCase()) && belongsTo(origin, one));
  if (others.some(({ host }) => !findNamed(host).length)) return [];
  let named = keepBest(findNamed(first.host), ({ container }) => !!container?.neighbors);
  named = keepBest(named, (one) => !isUnused(one));
  // Tests borrow the application's template.
  named = keepBest(named, ({ purpose }) => purpose !== "test" || origin.purpose === "test" || !origin.isTemplate);
  named = keepBest(named, ({ container }) => !!container?.envFiles.includes(origin.file));
  named = keepBest(named, ({ scope }) => scope.length);
  named = keepBest(named, (one) => stackFolder(one) === stackFolder(origin));
  named = keepBest(named, (one) => stackFolder(one) === one.scope);
  // The files of one folder are one Compose project, in which a name is one container.
  if (new Set(named.map(stackFolder)).size > 1) return [];
  const published = named.filter((one) => listCandidates(one).length);
  const servers = keepBest(published, ({ variant }) => variant === origin.variant)
    .filter(({ container }) => container?.ports.includes(String(first.port)))
    .flatMap(listCandidates)
    .filter(
      (server) => server.system === client.system && isLocal(server) && !listServers(server)[0]?.tls === !first.tls,
    );
  return new Set(servers.map((server) => identifyServer(server) + formatLogin(server))).size === 1 ? servers : [];
}

function keepBest(origins: readonly Origin[], score: (origin: Origin) => number | boolean): readonly Origin[] {
  const best = Math.max(...origins.map((origin) => Number(score(origin))));
  return origins.filter((origin) => Number(score(origin)) === best);
}

/** The server's address, the client's database, and the whole login of one of them. */
function combine(client: Candidate, server: Candidate, login: Candidate): FoundConnection {
  const values = Object.fromEntries([
    ...Object.entries(server.values).filter(([name]) => !LOGIN_FIELDS.includes(name)),
    ...Object.entries(login.values).filter(([name]) => LOGIN_FIELDS.includes(name)),
  ]);
  const dropsRegistry = client.values["registry.url"] && !values["registry.url"];
  return {
    system: server.system.id,
    values: { ...values, ...combineUrls(client, server, login) },
    secrets: login.secrets,
    ignored: [...server.ignored, ...client.ignored, ...(dropsRegistry ? ["registry.url"] : [])],
    // For these systems, the client's notes are about the port that was assumed.
    notes: [
      ...server.notes,
      ...(hasWebInterface(client.system.id as SystemId) || hasPassword(login) ? [] : client.notes),
    ],
  };
}

function combineUrls(client: Candidate, server: Candidate, login: Candidate): Values {
  const [, address, , serverQuery = ""] = DATABASE_URL.exec(String(server.values.url)) ?? [];
  const [, , database = "", clientQuery = ""] = DATABASE_URL.exec(String(client.values.url)) ?? [];
  if (!address) return {};
  const dropped = login === client ? /^(replicaSet|directConnection)=/ : /^(replicaSet|directConnection|auth\w+)=/;
  const options = [serverQuery, ...clientQuery.split("&").filter((option) => !dropped.test(option))];
  // The images create their user in `admin`, but a login goes to the URL's database.
  if (login === server && server.values.user && database) options.push("authSource=admin");
  const query = options.filter(Boolean).join("&");
  return { url: `${address}${database || query ? "/" : ""}${database}${query && `?${query}`}` };
}
