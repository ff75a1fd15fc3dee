import type { Destination } from "../../core/contract/server";
import type { ConnectionSchema, Values } from "../../core/contract/system";
import { checkCheckpoints, SPARK_CHECKPOINTS } from "../../core/input/spark-checkpoints";
import { text } from "../../core/text";
import { serverList } from "../kit/connection/declare-servers";
import { mapDestination } from "../kit/connection/host-map";
import { PASSWORD_COMMAND_FIELD, TOKEN_COMMAND_FIELD } from "../kit/connection/login-fields";
import { ROUTE_FIELDS } from "../kit/connection/route-fields";
import { checkTls, readTlsSettings, TLS_FIELDS } from "../kit/connection/tls-fields";
import { checkHostMap, type FieldProblem, fieldList, type HostPort } from "../kit/fields";
import { CONNECT } from "./connection/connect-service";
import { checkLogin, clientSecretEndpoint, MECHANISM_FIELDS, MECHANISMS, tokenServer } from "./connection/login-fields";
import { REGISTRY } from "./connection/registry-service";

export const brokers = serverList(
  "brokers",
  9092,
  text("Brokers"),
  text("One or more bootstrap brokers, as host:port; the others are discovered."),
);

/** The fields to correct if a broker of the profile, or one that the cluster announces, cannot be reached. */
export const BROKERS_FIELDS = { host: "brokers", ca: "ca", serverName: "serverName", tls: "ssl" } as const;
export const ANNOUNCED_FIELDS = { map: "hostMap", ca: "ca", serverName: "serverName", tls: "ssl" } as const;

export const HTTP_SERVICES = [REGISTRY, CONNECT] as const;

export const connectionSchema: ConnectionSchema = {
  fields: [
    brokers.field,
    {
      name: "ssl",
      alias: "tls",
      type: "boolean",
      label: text("TLS"),
      help: text("Whether the brokers use TLS on these ports (SSL or SASL_SSL in Kafka's terms)."),
      fallback: false,
    },
    {
      name: "sasl",
      type: "text",
      label: text("Login"),
      help: text("The SASL mechanism, if the brokers require a login."),
      options: MECHANISMS,
    },
    { name: "user", type: "text", label: text("User"), help: text("The username to log in with.") },
    {
      name: "password",
      type: "secret",
      label: text("Password"),
      help: text("The user's password, for plain and scram."),
    },
    {
      name: "token",
      type: "secret",
      label: text("Token"),
      help: text("The bearer token, for oauthbearer."),
      advanced: true,
    },
    {
      name: "hostMap",
      type: "map",
      label: text("Broker address mapping"),
      help: text(
        "Maps advertised broker addresses that are unreachable from here to other addresses: host:port to host:port.",
      ),
      placeholder: "kafka:9092",
      advanced: true,
    },
    PASSWORD_COMMAND_FIELD,
    TOKEN_COMMAND_FIELD,
    ...MECHANISM_FIELDS,
    ...TLS_FIELDS,
    ...ROUTE_FIELDS,
    ...HTTP_SERVICES.flatMap(({ fields }) => fields),
    {
      name: SPARK_CHECKPOINTS,
      type: "list",
      label: text("Spark checkpoints"),
      help: text(
        "The checkpoints of Spark queries to show in Consumer Lag: local folders, or cluster:// addresses in this profile.",
      ),
      placeholder: "cluster://local/hdfs/checkpoints/orders",
      advanced: true,
    },
  ],
  localhost: brokers.localhost,
  endpoint: brokers.endpoint,
  secretEndpoint(field, values) {
    if (field === "oauth.clientSecret") return clientSecretEndpoint(values);
    return HTTP_SERVICES.find(({ prefix }) => field.startsWith(prefix))?.secretEndpoint(values);
  },
  servers: (values) =>
    brokers
      .of(values)
      .map((broker) => ({ role: text("Kafka broker"), ...brokerDestination(broker, values), fields: BROKERS_FIELDS })),
  check: (values) =>
    brokers.check(values) ??
    checkHostMap(values, "hostMap") ??
    checkTls(values, values.ssl === true || usesHttps(values), '"ssl": true') ??
    checkLogin(values) ??
    checkSpark(values) ??
    HTTP_SERVICES.map((service) => service.check(values)).find(Boolean),
};

function checkSpark(values: Values): FieldProblem {
  const why = checkCheckpoints(fieldList(values[SPARK_CHECKPOINTS]));
  return why && { field: SPARK_CHECKPOINTS, why };
}

/** The TLS settings of the connection, which are the same for all brokers. */
export const tlsIn = (values: Values) =>
  values.ssl === true ? { tls: { ...readTlsSettings(values), alsoTrusts: "nobody" as const } } : {};

export const brokerDestination = ({ host, port }: HostPort, values: Values): Destination =>
  mapDestination({ host, port, ...tlsIn(values) }, values);

/**
 * Whether an HTTP service or the token server uses https. They share the TLS fields, which are then valid without
 * `ssl`.
 */
const usesHttps = (values: Values): boolean =>
  HTTP_SERVICES.some((service) => service.address(values)?.protocol === "https:") ||
  tokenServer(values)?.tls !== undefined;
