import { percentDecoded } from "../../../core/names/percent-decoded";
import { completeHostPort, formatHostPort, parseHostPort } from "../fields";

export interface Host {
  readonly host: string;
  readonly port?: number;
}

export type Option = readonly [name: string, value: string];

/** A URL as people write it. `URL` rejects lists of hosts, `SASL_SSL://`, and `/`, `?` or `#` in a password. */
export interface LooseUrl {
  /** in lower case; empty if there is none */
  readonly scheme: string;
  readonly user?: string;
  readonly password?: string;
  readonly hosts: readonly [Host, ...Host[]];
  /** not decoded; without a slash at the end */
  readonly path: string;
  readonly options: readonly Option[];
  readonly fragment: string;
}

/**
 * Matches the hosts, path, query and fragment after the login. Only an option's value or a web page's route may contain
 * a further `@`.
 */
const AFTER_LOGIN = /^([^/?#@]+)(\/[^?#@\s]*)?(?:\?([\w.-]+=\S*?|[\w.-]*))?(?:#(\/\S*|[^@\s&]*))?$/;

export function parseLooseUrl(input: string): LooseUrl | undefined {
  const [prefix = "", scheme = ""] = /^([a-z][\w+-]*):\/\//i.exec(input) ?? [];
  const rest = input.slice(prefix.length);
  for (const start of [0, ...[...rest.matchAll(/@/g)].map(({ index }) => index + 1)]) {
    const login = rest.slice(0, start);
    // Part of another URL or of a command line must not be taken for a login.
    if (/\w:\/\/|^[^:]*\s/.test(login)) return undefined;
    // Lists often repeat the scheme and the login for each host.
    const entries = rest
      .slice(start)
      .replace(/, +/g, ",")
      .replaceAll(`,${prefix}${login}`, ",")
      .replaceAll(`;${prefix}${login}`, ";");
    const [, list = "", path = "", query = "", fragment = ""] = AFTER_LOGIN.exec(entries) ?? [];
    const hosts = parseHosts(list);
    if (!hosts || path.includes("://") || (fragment.includes("@") && !/^http/i.test(scheme))) continue;
    const [user, password] = start ? splitOnce(login.slice(0, -1), ":") : [];
    const endsWithSecret = fragment !== "" && /password=[^&]*$/i.test(query);
    return {
      scheme: scheme.toLowerCase(),
      user: user && percentDecoded(user),
      password: password && percentDecoded(password),
      hosts,
      path: path.replace(/\/$/, ""),
      options: parseQuery(endsWithSecret ? `${query}#${fragment}` : query),
      fragment: endsWithSecret ? "" : fragment,
    };
  }
  return undefined;
}

/** Reads `a:1,b,[::1]:3`. Spaces separate hosts only after a port, so that a sentence is not a list. */
export function parseHosts(list: string): LooseUrl["hosts"] | undefined {
  const entries = list.split(/[,;]|(?<=:\d{1,5})\s/).filter((entry) => entry.trim());
  const [first, ...others] = entries.flatMap((entry) => parseHost(entry.trim()) ?? []);
  return first && others.length + 1 === entries.length ? [first, ...others] : undefined;
}

function parseHost(entry: string): Host | undefined {
  const server = parseHostPort(completeHostPort(entry, 1) ?? "");
  return server && (parseHostPort(entry) ?? { host: server.host });
}

export const withPort = ({ host, port }: Host, fallback: number): string =>
  formatHostPort({ host, port: port ?? fallback });

/** The origin of a web address. Without a scheme and a port, the system's usual port applies. */
export function webOrigin(
  scheme: string,
  host: Host,
  ports: { readonly http: number; readonly https: number },
): string {
  if (scheme && host.port === undefined) return `${scheme}://${withPort(host, 0).replace(/:0$/, "")}`;
  const isSecure = host.port === ports.https || host.port === 443;
  return `${scheme || (isSecure ? "https" : "http")}://${withPort(host, ports.http)}`;
}

/** Parses a query string. A `+` is kept, because it is far more often part of a key than an encoded space. */
export const parseQuery = (query: string): readonly Option[] =>
  query
    .split(/&(?:amp;)?/)
    .filter(Boolean)
    .map((pair) => splitOnce(pair, "="))
    .map(([name, value = ""]) => [name, percentDecoded(value)]);

export function splitOnce(input: string, separator: string): readonly [string, string?] {
  const at = input.indexOf(separator);
  return at < 0 ? [input] : [input.slice(0, at), input.slice(at + separator.length)];
}
