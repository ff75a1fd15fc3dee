import type { Values } from "../../../core/contract/system";
import { text } from "../../../core/text";
import { HttpService } from "./http-service";

export const REGISTRY = new HttpService("registry.", 8081, {
  role: text("The schema registry"),
  url: {
    label: text("Schema registry"),
    help: text("The URL of the schema registry, if the values have schemas. It must support the Confluent API."),
  },
  user: { label: text("Registry user"), help: text("The username for the schema registry, if it requires one.") },
  password: {
    label: text("Registry password"),
    help: text("The password for the schema registry. Without a user, it is sent as a bearer token."),
  },
  passwordCommand: text("Registry password command"),
  missingUrl: text("is missing: a schema registry user is set without a registry URL"),
});

/** The address of the schema registry; undefined if the connection has none. */
export const registryAddress = (values: Values) => REGISTRY.address(values);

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
