// A connection string as an address. The path of a URL names a place, as in `redis://localhost/0/cart:7`. Where the path
// belongs to the connection, or there is no URL, the place follows a `#`: `http://localhost:15672#rabbitmq/~2F/queues`.
import { isVariable } from "../connections/url-login";
import { type Address, formatAddress, root } from "../core/address";
import type { FoundConnection } from "../core/contract/found-connection";
import { parseConnectionString } from "../systems/connection-strings";
import { findSystem, systems } from "../systems/index";
import { type LooseUrl, parseLooseUrl, percentDecoded } from "../systems/kit/connection-string/loose-url";
import { formatHostPort } from "../systems/kit/fields";
import { UsageError } from "./usage-error";

/** The name and ID of the profile that holds the connection. */
export const COMMAND_LINE_PROFILE = "command-line";

export interface ConnectionAddress {
  readonly found: FoundConnection;
  readonly address: Address;
  /** Formats an address of this connection so that `parseConnectionAddress` reads it back. It has no password. */
  toLink(address: Address): string;
  /** What else the input may have meant. It is printed if the address is missing or denied. */
  readonly hint?: string;
}

const SYSTEM_IDS = systems.map(({ id }) => id);
const PLACE_SUFFIX = new RegExp(`^(.+)#(${SYSTEM_IDS.join("|")})(/[^?#@]*)?(?:\\?([^#@]*))?$`, "s");
/** The schemes whose path is part of the connection. */
const OWN_PATH = /^(https?|unix|)$|sentinel/;
/** The systems that read the first segment as their default database. */
const HAS_DATABASE = ["redis", "mongodb"];
/** Any other first segment is the name of a topic. */
const KAFKA_LISTS = ["topics", "groups", "brokers", "schemas"];
/** The lists below `acls`, which by itself is the topic of that name. */
const ACL_LISTS = ["principals", "resources", "topics", "groups"];

/** Undefined if the input is not a connection string. No error repeats it, since it may have a password. */
export function parseConnectionAddress(input: string, systemFlag?: string): ConnectionAddress | undefined {
  if (systemFlag !== undefined && !SYSTEM_IDS.includes(systemFlag))
    throw new UsageError(`--system must be one of ${SYSTEM_IDS.join(", ")}.`);
  const [, before, named = systemFlag, suffix, part] = PLACE_SUFFIX.exec(input.trim()) ?? [];
  const written = before ?? escapePath(escapeWildcards(input.trim()));
  const parts = splitUrl(written);
  const segments = (suffix ?? parts?.path ?? "").split("/").slice(1);
  const readings = parseConnectionString(parts ? parts.head + parts.tail : written, named);
  if (readings.length > 1) {
    const fitting = readings.map(({ system }) => system).join(", ");
    throw new UsageError(`The connection string fits several systems. Add --system with one of ${fitting}.`);
  }
  const [bare] = readings;
  if (!bare) return undefined;
  const { system } = bare;
  const database = HAS_DATABASE.includes(system) && parts?.path.split("/")[1];
  const [found] = database ? parseConnectionString(`${parts.head}/${database}${parts.tail}`, system) : readings;
  if (!found || (system === "redis" && !/^\d*$/.test(segments[0] ?? "")))
    throw new UsageError("The path must begin with a database, as in redis://localhost/0/cart:7.");
  const connection = root(COMMAND_LINE_PROFILE, system);
  const base = parts ? formatUrl(parts.url, found, database || undefined) : undefined;
  const withSuffix = base ? base.head + (base.query && `/${base.query}`) : formatWithoutSecrets(written, found);
  const prefixLength = formatAddress(connection).length;
  const formatWhole = (address: Address) => formatAddress(address).slice(prefixLength).replaceAll("@", "%40");
  let parent = { segments: [] as readonly string[], path: "" };
  /** The records of a partition differ only in a number, so the rest of their path is formatted once. */
  const formatPath = (address: Address): string => {
    const { path: segments, part } = address;
    const last = segments.at(-1) ?? "";
    if (part !== undefined || !/^\d+$/.test(last)) return formatWhole(address);
    if (parent.segments.length !== segments.length - 1 || parent.segments.some((one, at) => one !== segments[at]))
      parent = { segments: segments.slice(0, -1), path: formatWhole(address).slice(0, -last.length - 1) };
    return `${parent.path}/${last}`;
  };
  const toLink = (address: Address): string => {
    const path = formatPath(address);
    if (!base || address.part !== undefined) return `${withSuffix}#${system}${path}`;
    // Unlike `+`, this does not keep the parts in memory, which matters for a finding with 500,000 links.
    return [base.head, path || (base.query && "/"), base.query].join("");
  };
  const address = { ...connection, path: toPath(connection, segments), part: part && percentDecoded(part) };
  const hint =
    segments[0] === "acls" && address.path[0] === "topics"
      ? `“acls” was taken as the name of a topic. The ACLs are at ${toLink({ ...connection, path: ["acls", "resources"] })}`
      : undefined;
  return { found, address, toLink, hint };
}

/** In a key or path, a `?` is a wildcard unless it begins an option, or a number after a plain name. */
function escapeWildcards(input: string): string {
  const [, head, rest = ""] =
    /^((?:(?:redis|valkey)s?:\/\/[^/?#]+\/\d+|(?:memcached|zookeeper|\w*hdfs):\/\/[^/?#]+)\/)([^@]*)$/s.exec(input) ??
    [];
  const end = rest.search(/\?[\w.-]+[=&]|(?<=^[^*?[]+)\?\d+$|$/);
  return head ? head + rest.slice(0, end).replaceAll("?", "%3F") + rest.slice(end) : input;
}

/**
 * Escapes the spaces and each `@` in the path. An `@` could also end a password with a slash in it, and a wrong guess
 * would send that password to another host, so only the clear cases are accepted.
 */
function escapePath(input: string): string {
  const [, head, path = "", tail = ""] = /^([\w+-]+:\/\/[^/?#\s]+)(\/[^?#]*)(.*)$/s.exec(input) ?? [];
  const url = head && !path.startsWith("//") ? parseLooseUrl(head) : undefined;
  if (!url || OWN_PATH.test(url.scheme)) return input;
  const isLocal = url.user === undefined && /^(localhost|[\d.]+|[\da-f]*:.*)$/.test(url.hosts[0].host);
  if (path.includes("@") && !isLocal && !/^[^@]*\d@\d+$/.test(path))
    throw new UsageError("The address is ambiguous. Write @ in a path as %40, and / in a password as %2F.");
  return head + path.replace(/[@\s]/g, encodeURIComponent) + tail;
}

/** Cuts the path out of a URL in which it names a place. */
function splitUrl(input: string): { url: LooseUrl; head: string; path: string; tail: string } | undefined {
  const url = parseLooseUrl(input);
  if (!url || url.fragment || OWN_PATH.test(url.scheme)) return undefined;
  // The password may contain these characters too.
  for (const { index } of input.matchAll(/[/?]|$/g)) {
    const head = input.slice(0, index);
    const own = parseLooseUrl(head);
    const [, path, tail = ""] = /^(\/[^?]*|)(\?.*|)$/s.exec(input.slice(index)) ?? [];
    if (own && own.password === url.password && own.user === url.user && path?.replace(/\/$/, "") === url.path)
      return { url, head, path, tail };
  }
  return undefined;
}

function toPath(connection: Address, segments: readonly string[]): readonly string[] {
  const system = connection.connection;
  const names = segments.map((segment) => percentDecoded(segment).replaceAll("/", "~2F"));
  // Only among keys, a final slash has a meaning: it marks a prefix.
  const isPrefix = names.length > (system === "redis" ? 2 : system === "memcached" ? 1 : Number.POSITIVE_INFINITY);
  const path = names.at(-1) === "" && !isPrefix ? names.slice(0, -1) : names;
  if (system !== "kafka" || KAFKA_LISTS.includes(path[0] ?? "topics")) return path;
  if (path[0] === "acls" && ACL_LISTS.includes(path[1] ?? "")) return path;
  return ["topics", ...path].flatMap((name) => (/^\d+@\d+$/.test(name) ? name.split("@") : name));
}

/** Rebuilds a URL from what was understood of it, so that no part of a password can remain. */
function formatUrl(url: LooseUrl, { system, values, secrets, ignored }: FoundConnection, database: string | undefined) {
  const hosts = url.hosts.map(({ host, port }) => formatHostPort({ host, port: port ?? 0 }).replace(/:0$/, ""));
  const user = url.user && typeof values.user === "string" ? encodeURIComponent(values.user) : "";
  const password = url.password && isVariable(url.password) ? url.password : "";
  // In a Redis URL, a user without a colon is read as the password.
  const login = password || (user && system === "redis") ? `${user}:${password}@` : user && `${user}@`;
  const isPublic = ([name, value]: readonly [string, string]) =>
    !ignored.includes("…") &&
    !ignored.some((other) => other.toLowerCase() === name.toLowerCase()) &&
    (isVariable(value) || !(Object.values(secrets).includes(value) || /pass|secret|token|delegation/i.test(name)));
  const options = url.options.filter(isPublic);
  // MongoDB logs in to the database of the path, which differs from link to link.
  if (system === "mongodb" && user && !url.options.some(([name]) => /^auth(source|mechanism)$/i.test(name)))
    options.push(["authSource", database ?? "admin"]);
  const query = options.map(([name, value]) => `${name}=${value.replace(/[%&#\s]/g, encodeURIComponent)}`).join("&");
  return { head: `${url.scheme}://${login}${hosts.join(",")}`, query: query && `?${query}` };
}

/** A connection string that is no plain URL. With a secret in it, only its servers remain. */
function formatWithoutSecrets(written: string, { system, values, secrets, ignored, notes }: FoundConnection): string {
  if (Object.values(secrets).every(isVariable) && !ignored.length && !notes.length) return written;
  const login = typeof values.user === "string" ? `${encodeURIComponent(values.user)}:@` : "";
  const master = typeof values.master === "string" ? `#${values.master}` : "";
  if (typeof values.url === "string") return values.url.replace("://", `${master && "-sentinel"}://${login}`) + master;
  const servers = findSystem(system)?.servers?.(values) ?? [];
  return `${system}${system === "kafka" && values.ssl ? "+ssl" : ""}://${login}${servers.map(formatHostPort).join(",")}`;
}
