import type { Server } from "../../core/contract/server";
import type { System, Values } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { type Text, text, verbatim } from "../../core/text";
import { HOST_MAP_FIELD, mapDestination } from "./connection/host-map";
import { LOGIN_FIELDS } from "./connection/login-fields";
import { ROUTE_FIELDS } from "./connection/route-fields";
import { checkTls, readTlsSettings, TLS_FIELDS } from "./connection/tls-fields";
import { checkHostMap, completeHostPort, formatHostPort, type HostPort } from "./fields";

export interface Origin extends HostPort {
  readonly protocol: "http:" | "https:";
}

/** A service below a path of a web server. */
export interface WebAddress extends Origin {
  /** the path without a slash at the end; empty if there is none */
  readonly prefix: string;
}

/**
 * Parses the URL of a service. Returns the reason if it is invalid.
 * @param example a valid URL to show in that reason
 */
export function parseWebAddress(url: string, example: string): WebAddress | Text {
  let parsed: URL;
  try {
    parsed = new URL(url.trim());
  } catch {
    return text("is not a URL such as {0}", example);
  }
  if (parsed.port === "0") return text("has an invalid port: {0}", parsed.port);
  const origin = parseOrigin(parsed);
  if (!origin) return text("must begin with http:// or https://");
  if (parsed.username || parsed.password)
    return text("must not contain a username or password: the settings can be read by others");
  if (parsed.search || parsed.hash) return text("must not contain ? or #");
  return { ...origin, prefix: trimPath(parsed) };
}

/** Completes a typed host name to a URL; returns anything else unchanged. */
export const urlCompleter =
  (port: number, scheme = "http") =>
  (typed: string): string => {
    const hostPort = completeHostPort(typed, port);
    return hostPort ? `${scheme}://${hostPort}` : typed;
  };

/**
 * Declares the connection of a system with one HTTP server: the fields for its URL, login and TLS, their checks, and
 * the server to dial.
 * @param port the default port
 */
export function oneWebServer(field: string, title: string, port: number, help: Text) {
  const example = `http://localhost:${port}`;
  const read = (values: Values) => parseWebAddress(String(values[field] ?? ""), example);
  const serverAt = ({ host, port, protocol }: Origin, values: Values): Server => {
    const tls = protocol === "https:" ? { tls: readTlsSettings(values) } : {};
    const fields = { host: field, ca: "ca", serverName: "serverName", tls: field };
    return mapDestination({ role: verbatim(title), host, port, isHttp: true, ...tls, fields }, values);
  };
  const declaration = {
    fields: [
      {
        name: field,
        type: "text",
        label: text("URL"),
        help,
        required: true,
        placeholder: example,
        complete: urlCompleter(port),
      },
      ...LOGIN_FIELDS,
      HOST_MAP_FIELD,
      ...TLS_FIELDS,
      ...ROUTE_FIELDS,
    ],
    localhost: { port, values: { [field]: example } },
    endpoint(values) {
      const address = read(values);
      return isWebAddress(address) ? formatHostPort(address) : String(values[field] ?? "");
    },
    check(values) {
      const address = read(values);
      if (!isWebAddress(address)) return { field, why: address };
      return (
        checkHostMap(values, "hostMap", port) ??
        checkTls(values, address.protocol === "https:", `"${field}": "https://…"`)
      );
    },
    servers(values) {
      const address = read(values);
      return isWebAddress(address) ? [serverAt(address, values)] : [];
    },
  } satisfies Partial<System>;
  return {
    declaration,
    serverAt,
    /** The server's address, for the session. Throws an "invalid" failure if the URL is missing or invalid. */
    of(values: Values): WebAddress {
      const address = read(values);
      if (isWebAddress(address)) return address;
      throw new Failure({ code: "invalid", what: text("The URL of {0} is invalid.", title), why: address });
    },
  };
}

export const isWebAddress = <T extends Origin>(parsed: T | Text): parsed is T => "host" in parsed;

/** The origin of a URL; undefined if the URL is not http(s), or has an invalid port. */
export function parseOrigin(url: URL): Origin | undefined {
  if (url.protocol !== "http:" && url.protocol !== "https:") return undefined;
  const standard = url.protocol === "https:" ? 443 : 80;
  const host = url.hostname.replace(/^\[(.*)\]$/, "$1");
  return host && url.port !== "0" ? { protocol: url.protocol, host, port: Number(url.port || standard) } : undefined;
}

/** Removes slashes at the end. A regular expression would take quadratic time for many slashes. */
function trimPath({ pathname }: URL): string {
  let end = pathname.length;
  while (pathname[end - 1] === "/") end--;
  return pathname.slice(0, end);
}
