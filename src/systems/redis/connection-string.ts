import { percentDecoded } from "../../core/names/percent-decoded";
import { text } from "../../core/text";
import { isHostedBy } from "../kit/connection/hosted-services";
import { assignments, parseCommandLine } from "../kit/connection-string/command-line";
import { ConnectionBuilder } from "../kit/connection-string/connection-builder";
import { type LooseUrl, parseLooseUrl, parseQuery, splitOnce, withPort } from "../kit/connection-string/loose-url";
import { Options } from "../kit/connection-string/options";
import type { ConnectionSyntax } from "../kit/connection-string/syntax";

const PORT = 6379;
const AZURE_TLS_PORT = 6380;
const AZURE_MANAGED_PORT = 10_000;
const SENTINEL_PORT = 26379;
const SCHEMES = /^(redis|valkey)s?([+-](sentinel|cluster|ssl|tls))?$|^sentinel$/;
const TLS_SCHEMES = /^(rediss|valkeys)|(ssl|tls)$/;

const CLI = {
  name: /^(redis|valkey|keydb)-cli$/,
  switches: /^(-[cex2346]|--(tls|insecure|askpass|raw|no-auth-warning|scan))$/,
  secrets: /^(-a|--pass)$/,
};

export const redisSyntax: ConnectionSyntax = {
  system: "redis",
  schemes: SCHEMES,
  keywords: /redis|valkey|sentinel/i,
  ports: [PORT, AZURE_TLS_PORT, SENTINEL_PORT],
  addressRules: {
    ownPathSchemes: /^unix$|sentinel/,
    beforeWildcards: /^(redis|valkey)s?:\/\/[^/?#]+\/\d+\//,
    database: /^\d*$/,
    keyDepth: 1,
    allowsPasswordOnly: true,
    completeUrl: (url, { master }) =>
      typeof master === "string" ? `${url.replace("://", "-sentinel://")}#${master}` : url,
  },
  fromUrl,
  fromText: (input) => fromCommandLine(input) ?? fromSocketUrl(input) ?? fromStackExchange(input),
};

function fromUrl(url: LooseUrl, options = new Options(url.options)): ConnectionBuilder | undefined {
  const [first, ...others] = url.hosts;
  const hasSentinelScheme = url.scheme.includes("sentinel");
  const segments = url.path.split("/").slice(1).map(percentDecoded);
  const masterInPath = hasSentinelScheme && /\D/.test(segments[0] ?? "") ? segments.shift() : undefined;
  const db = options.take("db", "database", "defaultDatabase", "-n") ?? segments[0] ?? "";
  if (segments.length > 1 || !/^\d{0,9}$/.test(db)) return undefined;
  const master =
    options.take("sentinelMasterId", "serviceName", "master", "master_name") ??
    masterInPath ??
    (hasSentinelScheme ? percentDecoded(url.fragment) : "");
  const isSentinel = hasSentinelScheme || master !== "";
  const tlsPort = url.scheme ? undefined : findHostedTlsPort(first.host);
  const isHostedTls = tlsPort !== undefined && (first.port ?? tlsPort) === tlsPort;
  const isTls = TLS_SCHEMES.test(url.scheme) || (options.takeBoolean("ssl", "tls") ?? isHostedTls);
  const address = withPort(first, isSentinel ? SENTINEL_PORT : isHostedTls && isTls ? tlsPort : PORT);
  const found = new ConnectionBuilder().set("url", `${isTls ? "rediss" : "redis"}://${address}${db && `/${db}`}`);
  readLogin(found, url, options);
  if (isTls) readTls(found, options);
  if (isSentinel) {
    found.set("master", master).set(
      "sentinels",
      others.map((host) => withPort(host, SENTINEL_PORT)),
    );
    found.set("sentinelUser", options.take("sentinelUsername", "sentinelUser"));
    found.secret("sentinelPassword", options.take("sentinelPassword"));
  } else if (others.length) {
    found.note(text("Only the first node is saved. The other nodes of a cluster are discovered."));
  }
  if (!master && (isSentinel || first.port === SENTINEL_PORT)) {
    found.note(text("Set “master” to the name of the master that the Sentinels monitor."));
  }
  return found.ignoreRemaining(options);
}

/** The port at which a hosted service expects TLS. */
function findHostedTlsPort(host: string): number | undefined {
  if (isHostedBy(host, "azureCache")) return AZURE_TLS_PORT;
  if (isHostedBy(host, "azureManagedRedis")) return AZURE_MANAGED_PORT;
  return isHostedBy(host, "elastiCacheServerless") ? PORT : undefined;
}

function readLogin(found: ConnectionBuilder, login: Pick<LooseUrl, "user" | "password">, options: Options): void {
  const password = options.take("password", "pass", "-a", "REDISCLI_AUTH");
  // For redis-cli and Lettuce, a login without a colon is the password.
  if (login.user && login.password === undefined && password === undefined) {
    found.secret("password", login.user).note(text("The text before “@” is used as the password, as in redis-cli."));
  } else found.login(login);
  found.login({ user: options.take("user", "username"), password });
}

function readTls(found: ConnectionBuilder, options: Options): void {
  if (/^true$/i.test(options.peek("ssl", "tls") ?? "")) options.take("ssl", "tls");
  found.set("ca", options.take("cacert", "ssl_ca_certs"));
  found.set("cert", options.take("cert", "ssl_certfile"));
  found.set("key", options.take("key", "ssl_keyfile"));
  found.set("serverName", options.take("sni", "sslHost"));
  found.set("verifyHostname", options.takeBoolean("ssl_check_hostname"));
}

function fromCommandLine(input: string): ConnectionBuilder | undefined {
  const line = parseCommandLine(input, CLI);
  if (!line) return undefined;
  const flags = new Options(line.options);
  // A cluster is always detected.
  flags.take("-c");
  const socket = flags.take("-s");
  if (socket) return fromSocket(socket, {}, flags);
  const url = parseLooseUrl(flags.take("-u") ?? flags.take("-h") ?? "127.0.0.1");
  const hosts = url && parseLooseUrl(withPort(url.hosts[0], Number(flags.take("-p") ?? PORT)))?.hosts;
  return hosts && fromUrl({ ...url, hosts, options: [...url.options, ...flags.remaining] });
}

function fromSocketUrl(input: string): ConnectionBuilder | undefined {
  const [, login = "", path, query = ""] =
    /^(?:unix|redis[+-](?:socket|unix)):(?:\/\/(?:(.*)@)?)?(\/[^?#]+)(?:\?(.*))?$/i.exec(input) ?? [];
  const [user, password] = splitOnce(login, ":").map((part) => part && percentDecoded(part));
  return path ? fromSocket(path, { user, password }, new Options(parseQuery(query))) : undefined;
}

function fromSocket(path: string, login: Pick<LooseUrl, "user" | "password">, options: Options): ConnectionBuilder {
  const db = options.take("db", "database", "-n");
  const found = new ConnectionBuilder().set("url", `unix://${path}${db ? `?db=${db}` : ""}`);
  readLogin(found, login, options);
  return found.ignoreRemaining(options);
}

/** The format of StackExchange.Redis, which Azure shows: `host:6380,password=…,ssl=True`. */
function fromStackExchange(input: string): ConnectionBuilder | undefined {
  const [list = "", ...pairs] = input.split(/,(?=\s*[a-z]+=)/i);
  const url = pairs.length && !/[/@]/.test(list) ? parseLooseUrl(list) : undefined;
  if (!url) return undefined;
  const options = new Options(assignments(pairs));
  const [first, ...others] = url.hosts;
  // StackExchange.Redis defaults to port 6380 with TLS.
  const port = first.port ?? (options.takeBoolean("ssl") && !options.peek("serviceName") ? AZURE_TLS_PORT : undefined);
  return fromUrl({ ...url, hosts: [{ ...first, port }, ...others] }, options);
}
