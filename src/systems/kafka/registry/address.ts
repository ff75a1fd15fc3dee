import type { Server } from "../../../core/contract/server";
import type { Field, Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { tlsOf } from "../../kit/connection/tls-fields";
import { formatHostPort, textOf } from "../../kit/fields";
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
];

/** The address of the schema registry; undefined if the connection has none. */
export function registryAddress(values: Values): WebAddress | undefined {
  const url = textOf(values["registry.url"]);
  const address = url === undefined ? undefined : parseWebAddress(url, EXAMPLE);
  return address && isWebAddress(address) ? address : undefined;
}

/** Checks the fields of the registry. */
export function checkRegistry(values: Values) {
  const url = textOf(values["registry.url"]);
  if (url === undefined) {
    const why = text("is missing: a schema registry user is set without a registry URL");
    return textOf(values["registry.user"]) === undefined ? undefined : { field: "registry.url", why };
  }
  const address = parseWebAddress(url, EXAMPLE);
  return isWebAddress(address) ? undefined : { field: "registry.url", why: address };
}

/** The registry's password belongs to its address and user alone. */
export function registryEndpoint(values: Values): string {
  const address = registryAddress(values);
  const endpoint = address ? `${address.protocol}//${formatHostPort(address)}` : String(values["registry.url"] ?? "");
  return `${endpoint} ${textOf(values["registry.user"]) ?? ""}`;
}

/** The fields to correct if the registry cannot be reached. */
export const REGISTRY_FIELDS = { host: "registry.url", ca: "ca" } as const;

/** For the connection test. */
export function registryServers(values: Values): readonly Server[] {
  const address = registryAddress(values);
  if (!address) return [];
  const { protocol, host, port } = address;
  const tls = protocol === "https:" ? { tls: tlsOf(values) } : {};
  return [{ role: text("The schema registry"), host, port, ...tls, fields: REGISTRY_FIELDS }];
}

/** All requests that are sent to the schema registry; they only read. The last four are Apicurio's own. */
export const REGISTRY_REQUESTS = [
  "GET /schemas/ids/{id}",
  "GET /schemas/ids/{id}/versions",
  "GET /schemas/guids/{guid}",
  "GET /subjects/{subject}/versions/{version}",
  "GET /apis/registry/v2/ids/globalIds/{id}",
  "GET /apis/registry/v2/ids/globalIds/{id}/references",
  "GET /apis/registry/v2/ids/contentIds/{id}/references",
  "GET /apis/registry/v2/groups/{group}/artifacts/{artifact}/versions/{version}/meta",
] as const;
export type RegistryRequest = (typeof REGISTRY_REQUESTS)[number];
