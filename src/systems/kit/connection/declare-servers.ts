import type { Server } from "../../../core/contract/server";
import type { Field, System, Values } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { withoutLogin } from "../../../core/secrets/known-secrets";
import { type Text, text, verbatim } from "../../../core/text";
import {
  completeHostPort,
  type FieldProblem,
  fieldList,
  formatHostPort,
  type HostPort,
  parseHostPort,
} from "../fields";
import { checkHostMapField, HOST_MAP_FIELD, mapServer } from "./host-map";
import { LOGIN_FIELDS } from "./login-fields";
import { ROUTE_FIELDS } from "./route-fields";
import { checkTls, readTlsSettings, TLS_FIELDS } from "./tls-fields";

/**
 * Declares the connection of a system with one server: the fields for its address, login and TLS, their checks, and the
 * server to dial.
 * @param port the default port
 */
export function oneServer(field: string, title: string, port: number) {
  const placeholder = `localhost:${port}`;
  const problem = text("must look like {0}", placeholder);
  const find = (values: Values) => parseHostPort(String(values[field] ?? ""), port);
  const declaration = {
    fields: [
      {
        name: field,
        type: "text",
        label: text("Server"),
        help: text("The server address, as host:port."),
        required: true,
        placeholder,
        complete: (typed) => completeHostPort(typed, port) ?? typed,
      },
      ...SECURITY_FIELDS,
    ],
    localhost: { port, values: { [field]: placeholder } },
    endpoint(values) {
      const server = find(values);
      return server ? formatHostPort(server) : String(values[field] ?? "");
    },
    check: (values) => (find(values) ? checkSecurity(values) : { field, why: problem }),
    servers: (values) => [find(values) ?? []].flat().map((address) => serverAt(title, field, address, values)),
  } satisfies Partial<System>;
  return {
    declaration,
    /** The server that the session dials. Throws an "invalid" failure if the address is missing or invalid. */
    of(values: Values): Server {
      const [server] = declaration.servers(values);
      if (!server) throw new Failure({ code: "invalid", what: problem });
      return server;
    },
  };
}

/**
 * Declares a field that lists servers, with its parser, check and endpoint.
 * @param port the default port, for examples and for completing a typed host
 */
export function serverList(name: string, port: number, label: Text, help: Text) {
  const example = `localhost:${port}`;
  return {
    field: {
      name,
      type: "list",
      label,
      help,
      required: true,
      placeholder: example,
      complete: (typed) => completeHostPort(typed, port) ?? typed,
    } satisfies Field,
    localhost: { port, values: { [name]: [example] } },
    of: (values: Values): readonly HostPort[] =>
      fieldList(values[name]).flatMap((server) => parseHostPort(server) ?? []),
    endpoint(values: Values): string {
      const servers = fieldList(values[name]).map((entry) => {
        const server = parseHostPort(entry);
        return server ? formatHostPort(server) : entry;
      });
      return [...new Set(servers)].sort().join(",");
    },
    check(values: Values): FieldProblem {
      const servers = fieldList(values[name]);
      if (!servers.length) return { field: name, why: text("must list at least one server") };
      const index = servers.findIndex((server) => !parseHostPort(server));
      const wrong = servers[index];
      if (wrong === undefined) return undefined;
      const why = text("must look like {0} or {1}, not {2}", example, `[::1]:${port}`, withoutLogin(wrong));
      return { field: `${name}[${index}]`, why };
    },
  };
}

/** The field that names the servers: a list from `serverList`, or a URL. */
export interface ServersField extends Pick<System, "localhost" | "endpoint"> {
  readonly field: Field;
  of(values: Values): readonly HostPort[];
  check(values: Values): FieldProblem;
}

/**
 * Declares the connection of a system with a list of servers, a login and TLS.
 * @param title the system's title, which is shown as the role of each server
 */
export function declareServers(title: string, list: ServersField) {
  const { field, localhost, endpoint, check, of } = list;
  return {
    fields: [field, ...SECURITY_FIELDS],
    localhost,
    endpoint,
    check: (values) => check(values) ?? checkSecurity(values),
    servers: (values) => of(values).map((address) => serverAt(title, field.name, address, values)),
  } satisfies Partial<System>;
}

/** The server to dial for an address, with the connection's TLS settings and host map applied. */
export function serverAt(title: string, field: string, address: HostPort, values: Values): Server {
  const tls = values.tls === true ? { tls: readTlsSettings(values) } : {};
  const fields = { host: field, ca: "ca", serverName: "serverName", tls: "tls" };
  return mapServer({ role: verbatim(title), ...address, ...tls, fields }, values);
}

const checkSecurity = (values: Values): FieldProblem =>
  checkTls(values, values.tls === true, '"tls": true') ?? checkHostMapField(values);

/** The fields for login, TLS, host map and route, for servers that are named as host:port. */
const SECURITY_FIELDS: readonly Field[] = [
  ...LOGIN_FIELDS,
  {
    name: "tls",
    type: "boolean",
    label: text("TLS"),
    help: text("Whether the server uses TLS on this port."),
    fallback: false,
  },
  ...TLS_FIELDS,
  HOST_MAP_FIELD,
  ...ROUTE_FIELDS,
];
