import type { Field, Values } from "../../../core/contract/system";
import { type Text, text } from "../../../core/text";
import { LOGIN_IN_URL } from "../../../core/wording/advice";
import { isTunneled } from "../../kit/connection/route-fields";
import { type FieldProblem, formatHostPort, type HostPort, parseHostPort } from "../../kit/fields";
import { urlCompleter } from "../../kit/web-address";

export const PORT = 27017;
const EXAMPLE = `mongodb://localhost:${PORT}`;

/** What the URL says, as all of MongoDB's clients read it. Options for pools have no meaning here. */
export interface Location {
  /** empty if `srv` names them */
  readonly hosts: readonly HostPort[];
  /** the name whose DNS records list the servers, as with `mongodb+srv://` */
  readonly srv?: string;
  readonly db?: string;
  readonly tls: boolean;
  /** ask the named server and no other, whatever its role */
  readonly isDirect: boolean;
  /** each `readPreferenceTags`, in order */
  readonly tagSets: readonly string[];
  /** all options as written, by their lowercase names */
  readonly options: ReadonlyMap<string, string>;
}

/** The values of a connection with the TLS that its URL turns on. */
export function withTls(values: Values): Values {
  const location = parseUrl(String(values.url ?? ""));
  return isLocation(location) && location.tls ? { ...values, tls: true } : values;
}

/** Reads `mongodb://host:27017,host2/db?replicaSet=rs0`. Returns a text if the URL is wrong. */
export function parseUrl(url: string): Location | Text {
  const trimmed = url.trim();
  if (/^[a-z+]+:\/\/.*@/is.test(trimmed)) {
    return LOGIN_IN_URL;
  }
  const [, scheme, list = "", db, query] =
    /^mongodb(\+srv)?:\/\/([^/?#\s]+)(?:\/([^?#\s]*))?(?:\?(\S*))?$/i.exec(trimmed) ?? [];
  const servers = list.split(",").map((host) => parseHostPort(host, PORT));
  const hosts = servers.filter((server) => server !== undefined);
  if (!list || hosts.length < servers.length) return text("must look like {0}", EXAMPLE);
  const entries = parseOptions(query);
  const options = new Map(entries);
  const tls = options.get("tls") ?? options.get("ssl");
  const [only] = hosts;
  if (scheme && (hosts.length > 1 || !only || list.includes(":")))
    return text("must have one host and no port after {0}", "mongodb+srv://");
  if (scheme && tls === "false") return text("must not turn off TLS for {0}", "mongodb+srv://");
  return {
    ...(scheme && only ? { hosts: [], srv: only.host } : { hosts }),
    ...(db ? { db: decoded(db) } : {}),
    tls: scheme !== undefined || tls === "true",
    options,
    isDirect: options.get("directconnection") === "true",
    tagSets: entries.filter(([name]) => name === "readpreferencetags").map(([, value]) => value),
  };
}

/** Option names are case-insensitive. */
export const parseOptions = (query = "") =>
  [...new URLSearchParams(query)].map(([name, value]) => [name.toLowerCase(), value] as const);

const SUPPORTED_OPTIONS = new Set([
  ...["tls", "ssl", "authsource", "authmechanism", "replicaset", "directconnection"],
  ...[
    "readpreference",
    "readpreferencetags",
    "maxstalenessseconds",
    "w",
    "journal",
    "wtimeoutms",
    "uuidrepresentation",
  ],
]);

/** They are not errors, because URLs are copied from applications. */
export const ignoredOptions = ({ options }: Location): readonly string[] =>
  [...options.keys()].filter((name) => !SUPPORTED_OPTIONS.has(name));

function decoded(name: string): string {
  try {
    return decodeURIComponent(name);
  } catch {
    return name;
  }
}

export const isLocation = (parsed: Location | Text): parsed is Location => "hosts" in parsed;

export const parseLocation = (values: Values): Location | undefined => {
  const location = parseUrl(String(values.url ?? ""));
  return isLocation(location) ? location : undefined;
};

/** The field with the URL, for `declareServers`. */
export const urlField = {
  field: {
    name: "url",
    type: "text",
    label: text("URL"),
    help: text("The connection string, without credentials: {0}", "mongodb://host1:27017,host2/?replicaSet=rs0"),
    required: true,
    placeholder: EXAMPLE,
    complete: urlCompleter(PORT, "mongodb"),
  } satisfies Field,
  localhost: { port: PORT, values: { url: EXAMPLE } },
  of: (values: Values): readonly HostPort[] => parseLocation(values)?.hosts ?? [],
  endpoint(values: Values): string {
    const location = parseLocation(values);
    if (!location) return String(values.url ?? "");
    // A secret for servers with TLS is bound to this name, since they are not known yet.
    return location.srv
      ? `mongodb+srv://${location.srv}`
      : [...new Set(location.hosts.map(formatHostPort))].sort().join(",");
  },
  check(values: Values): FieldProblem {
    const location = parseUrl(String(values.url ?? ""));
    const why = isLocation(location) ? checkProxy(location, isTunneled(values)) : location;
    return why && { field: "url", why };
  },
};

/** Refuses a URL whose proxy the connection would bypass. Only the fields choose a route, since consent and secrets depend on them. */
const checkProxy = ({ options }: Location, hasRoute: boolean): Text | undefined =>
  options.get("proxyhost") && !hasRoute
    ? text("names a proxy, which would be bypassed. Set the field “proxy”, such as {0}", "socks5://user@host:1080")
    : undefined;
