import type { Server } from "../../../core/contract/server";
import type { Field, Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { mapDestination } from "../../kit/connection/host-map";
import { PASSWORD_COMMAND_FIELD } from "../../kit/connection/login-fields";
import { checkTls, prefixedTlsFields, readTlsSettings } from "../../kit/connection/tls-fields";
import { fieldText, formatHostPort } from "../../kit/fields";
import { isWebAddress, parseWebAddress, urlCompleter, type WebAddress } from "../../kit/web-address";

const EXAMPLE = "http://localhost:8081";

export const registryFields: readonly Field[] = [
  {
    name: "registry.url",
    type: "text",
    label: text("Schema registry"),
    help: text("The URL of the schema registry, if the values have schemas. It must support the Confluent API."),
    placeholder: EXAMPLE,
    complete: urlCompleter(8081),
    advanced: true,
  },
  {
    name: "registry.user",
    type: "text",
    label: text("Registry user"),
    help: text("The username for the schema registry, if it requires one."),
    advanced: true,
  },
  {
    name: "registry.password",
    type: "secret",
    label: text("Registry password"),
    help: text("The password for the schema registry. Without a user, it is sent as a bearer token."),
    advanced: true,
  },
  { ...PASSWORD_COMMAND_FIELD, name: "registry.passwordCommand", label: text("Registry password command") },
  ...prefixedTlsFields("registry.", text("Schema registry")),
];

/** The address of the schema registry; undefined if the connection has none. */
export function registryAddress(values: Values): WebAddress | undefined {
  const url = fieldText(values["registry.url"]);
  const address = url === undefined ? undefined : parseWebAddress(url, EXAMPLE);
  return address && isWebAddress(address) ? address : undefined;
}

/** Checks the fields of the registry. */
export function checkRegistry(values: Values) {
  const url = fieldText(values["registry.url"]);
  const tlsProblem = (isOn: boolean) => checkTls(values, isOn, '"registry.url": "https://…"', "registry.");
  if (url === undefined) {
    const why = text("is missing: a schema registry user is set without a registry URL");
    return fieldText(values["registry.user"]) === undefined ? tlsProblem(false) : { field: "registry.url", why };
  }
  const address = parseWebAddress(url, EXAMPLE);
  return isWebAddress(address) ? tlsProblem(address.protocol === "https:") : { field: "registry.url", why: address };
}

/** The registry's password belongs to its address and user alone. */
export function registryEndpoint(values: Values): string {
  const address = registryAddress(values);
  const endpoint = address ? `${address.protocol}//${formatHostPort(address)}` : String(values["registry.url"] ?? "");
  return `${endpoint} ${fieldText(values["registry.user"]) ?? ""}`;
}

/** Where the registry is dialed. */
export function registryServer({ protocol, host, port }: WebAddress, values: Values): Server {
  const tls = protocol === "https:" ? { tls: readTlsSettings(values, "registry.") } : {};
  const fields = { host: "registry.url", ca: "registry.ca", serverName: "registry.serverName" };
  return mapDestination({ role: text("The schema registry"), host, port, isHttp: true, ...tls, fields }, values);
}

/** For the connection test. */
export function registryServers(values: Values): readonly Server[] {
  const address = registryAddress(values);
  return address ? [registryServer(address, values)] : [];
}

/** All requests that are sent to the schema registry; they only read. The last four are Apicurio's own. */
export const REGISTRY_REQUESTS = [
  "GET /schemas/ids/{id}",
  "GET /schemas/ids/{id}/versions",
  "GET /schemas/guids/{guid}",
  "GET /subjects",
  "GET /subjects/{subject}/versions",
  "GET /subjects/{subject}/versions/{version}",
  "GET /apis/registry/v2/ids/globalIds/{id}",
  "GET /apis/registry/v2/ids/globalIds/{id}/references",
  "GET /apis/registry/v2/ids/contentIds/{id}/references",
  "GET /apis/registry/v2/groups/{group}/artifacts/{artifact}/versions/{version}/meta",
] as const;
export type RegistryRequest = (typeof REGISTRY_REQUESTS)[number];
