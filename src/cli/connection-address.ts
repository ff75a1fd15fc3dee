// A connection string as an address. The path of a URL names a place, as in `redis://localhost/0/cart:7`. Where the path
// belongs to the connection, or there is no URL, the place follows a `#`: `http://localhost:15672#rabbitmq/~2F/queues`.
import { isVariable } from "../connections/url-login";
import { type Address, formatAddress, root } from "../core/address";
import type { FoundConnection } from "../core/contract/found-connection";
import { percentDecoded } from "../core/names/percent-decoded";
import { findAddressRules, parseConnectionString } from "../systems/connection-strings";
import { findSystem, systems } from "../systems/index";
import type { AddressRules } from "../systems/kit/connection-string/address-rules";
import { type LooseUrl, parseLooseUrl } from "../systems/kit/connection-string/loose-url";
import { formatHostPort } from "../systems/kit/fields";
import { UsageError } from "./usage-error";

/** The name and ID of the profile that holds the connection. */
export const COMMAND_LINE_PROFILE = "command-line";
/** The same for the second address of a comparison. */
export const OTHER_PROFILE = "command-line-b";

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
const ALL_RULES = SYSTEM_IDS.map(findAddressRules);

/** Whether the path of a URL is part of the connection. */
const hasOwnPath = ({ scheme }: LooseUrl): boolean =>
  /^(https?|)$/.test(scheme) || ALL_RULES.some(({ ownPathSchemes }) => ownPathSchemes?.test(scheme));

/** Undefined if the input is not a connection string. No error repeats it, since it may have a password. */
export function parseConnectionAddress(
  input: string,
  systemFlag?: string,
  profile = COMMAND_LINE_PROFILE,
): ConnectionAddress | undefined {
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
  const rules = findAddressRules(system);
  const database = rules.database && parts?.path.split("/")[1];
  const [found] = database ? parseConnectionString(`${parts.head}/${database}${parts.tail}`, system) : readings;
  if (!found || (rules.database && !rules.database.test(segments[0] ?? "")))
    throw new UsageError("The path must begin with a database, as in redis://localhost/0/cart:7.");
  const connection = root(profile, system);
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
  const typed = toPath(segments, rules);
  const address = { ...connection, path: rules.expandPath?.(typed) ?? typed, part: part && percentDecoded(part) };
  const hint = rules.describeAmbiguity?.(typed, (path) => toLink({ ...connection, path }));
  return { found, address, toLink, hint };
}

/** In a key or path, a `?` is a wildcard unless it begins an option, or a number after a plain name. */
function escapeWildcards(input: string): string {
  const [head = ""] = ALL_RULES.flatMap(({ beforeWildcards }) => beforeWildcards?.exec(input)?.[0] ?? []);
  const rest = input.slice(head.length);
  if (!head || rest.includes("@")) return input;
  const end = rest.search(/\?[\w.-]+[=&]|(?<=^[^*?[]+)\?\d+$|$/);
  return head + rest.slice(0, end).replaceAll("?", "%3F") + rest.slice(end);
}

/**
 * Escapes the spaces and each `@` in the path. An `@` could also end a password with a slash in it, and a wrong guess
 * would send that password to another host, so only the clear cases are accepted.
 */
function escapePath(input: string): string {
  const [, head, path = "", tail = ""] = /^([\w+-]+:\/\/[^/?#\s]+)(\/[^?#]*)(.*)$/s.exec(input) ?? [];
  const url = head && !path.startsWith("//") ? parseLooseUrl(head) : undefined;
  if (!url || hasOwnPath(url)) return input;
  const isLocal = url.user === undefined && /^(localhost|[\d.]+|[\da-f]*:.*)$/.test(url.hosts[0].host);
  if (path.includes("@") && !isLocal && !/^[^@]*\d@\d+$/.test(path))
    throw new UsageError("The address is ambiguous. Write @ in a path as %40, and / in a password as %2F.");
  return head + path.replace(/[@\s]/g, encodeURIComponent) + tail;
}

/** Cuts the path out of a URL in which it names a place. */
function splitUrl(input: string): { url: LooseUrl; head: string; path: string; tail: string } | undefined {
  const url = parseLooseUrl(input);
  if (!url || url.fragment || hasOwnPath(url)) return undefined;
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

function toPath(segments: readonly string[], { keyDepth }: AddressRules): readonly string[] {
  const names = segments.map((segment) => percentDecoded(segment).replaceAll("/", "~2F"));
  const isPrefix = keyDepth !== undefined && names.length > keyDepth + 1;
  return names.at(-1) === "" && !isPrefix ? names.slice(0, -1) : names;
}

/** Rebuilds a URL from what was understood of it, so that no part of a password can remain. */
function formatUrl(url: LooseUrl, { system, values, secrets, ignored }: FoundConnection, database: string | undefined) {
  const rules = findAddressRules(system);
  const hosts = url.hosts.map(({ host, port }) => formatHostPort({ host, port: port ?? 0 }).replace(/:0$/, ""));
  const user = url.user && typeof values.user === "string" ? encodeURIComponent(values.user) : "";
  const password = url.password && isVariable(url.password) ? url.password : "";
  const login = password || (user && rules.allowsPasswordOnly) ? `${user}:${password}@` : user && `${user}@`;
  const isPublic = ([name, value]: readonly [string, string]) =>
    !ignored.includes("…") &&
    !ignored.some((other) => other.toLowerCase() === name.toLowerCase()) &&
    (isVariable(value) || !(Object.values(secrets).includes(value) || /pass|secret|token|delegation/i.test(name)));
  const options = url.options.filter(isPublic);
  if (user && rules.listLoginOptions) options.push(...rules.listLoginOptions(url, database));
  const query = options.map(([name, value]) => `${name}=${value.replace(/[%&#\s]/g, encodeURIComponent)}`).join("&");
  return { head: `${url.scheme}://${login}${hosts.join(",")}`, query: query && `?${query}` };
}

/** A connection string that is no plain URL. With a secret in it, only its servers remain. */
function formatWithoutSecrets(written: string, { system, values, secrets, ignored, notes }: FoundConnection): string {
  if (Object.values(secrets).every(isVariable) && !ignored.length && !notes.length) return written;
  const login = typeof values.user === "string" ? `${encodeURIComponent(values.user)}:@` : "";
  const formatServers = () => (findSystem(system)?.servers?.(values) ?? []).map(formatHostPort).join(",");
  const bare = typeof values.url === "string" ? values.url : `${system}://${formatServers()}`;
  const url = bare.replace("://", `://${login}`);
  return findAddressRules(system).completeUrl?.(url, values) ?? url;
}
