import type { Server } from "../../../core/contract/server";
import type { Field, System, Values } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { withoutLogin } from "../../../core/known-secrets";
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
 * The declarations of a system with one server: its field, those of login and TLS, and everything that follows from them.
 * @param port the default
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
    /** The server that the session dials. Throws a failure "invalid" if there is none. */
    of(values: Values): Server {
      const [server] = declaration.servers(values);
      if (!server) throw new Failure({ code: "invalid", what: problem });
      return server;
    },
  };
}

/**
 * The declarations for a list of servers in the profile: the field, and what follows from it.
 * @param port the usual one, used in examples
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

/** The field that names the servers: a list as of `serverList`, or a URL. */
export interface ServersField extends Pick<System, "localhost" | "endpoint"> {
  readonly field: Field;
  of(values: Values): readonly HostPort[];
  check(values: Values): FieldProblem;
}

/**
 * The declarations of a system with a list of servers, a login and TLS.
 * @param title the system's, which says what kind of servers they are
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

/** How to dial an address: with the connection's TLS settings and host map. */
export function serverAt(title: string, field: string, address: HostPort, values: Values): Server {
  const tls = values.tls === true ? { tls: readTlsSettings(values) } : {};
  const fields = { host: field, ca: "ca", serverName: "serverName", tls: "tls" };
  return mapServer({ role: verbatim(title), ...address, ...tls, fields }, values);
}

const checkSecurity = (values: Values): FieldProblem =>
  checkTls(values, values.tls === true, '"tls": true') ?? checkHostMapField(values);

/** Login and TLS, for servers that are named as host:port. */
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
