import { dirname } from "node:path";
import type { FoundConnection } from "../../core/contract/found-connection";
import { text } from "../../core/text";
import { fromAddress, isTrue, PORTS, type SystemId, withDetails, withPort } from "./build-connection";
import type { ImportContext, Parsers, Properties } from "./context";
import { loadVariables } from "./env-variables";
import { BOOTSTRAP, kafkaConnection } from "./kafka-properties";
import { SPRING_CLIENTS } from "./spring/clients";
import { SpringConfig } from "./spring/config";

const HINTS: readonly (readonly [SystemId, name: RegExp, scheme: RegExp])[] = [
  ["zookeeper", /(^|_)(ZOOKEEPER|ZK)_/, /^(zk|zookeeper):/],
  ["redis", /(^|_)(REDIS|VALKEY)_/, /^(redis|valkey)s?([+-]sentinel)?:/],
  ["kafka", /(^|_)(KAFKA_|BOOTSTRAP_SERVER)/, /^kafka(\+ssl)?:/],
  ["mongodb", /(^|_)MONGO(DB)?_/, /^mongodb(\+srv)?:/],
  ["rabbitmq", /(^|_)(RABBIT(_?MQ)?|AMQP)_/, /^amqps?:/],
  ["cassandra", /(^|_)(CASSANDRA|SCYLLA)_/, /^cassandra:/],
  ["memcached", /(^|_)MEMCACHED?_/, /^memcached?:/],
  ["hdfs", /(^|_)(WEB)?HDFS_/, /^s?webhdfs:/],
];
const ADDRESS =
  /(?<=^|_)(UR[LI]|DSN|CONNECTION_STRING|CONNECT|ADDR(ESS)?|HOST(S|NAME)?|(BOOTSTRAP_)?SERVERS?|BROKER(S|_LIST|_URL)?|NODES|CONTACT_POINTS)$/;
const OTHER_SERVICE = /(^|_)(UI|EXPORTER|COMMANDER|EXPRESS|INSIGHT|REGISTRY|REST|JMX|ADVERTISED|VIRTUAL|SPRING)_/;

/** Recognizes URLs by their scheme, and groups such as `CACHE_REDIS_HOST` and `CACHE_REDIS_PORT` by their names. */
export async function importEnvFile(file: string, context: ImportContext): Promise<void> {
  const loaded = [...(await loadVariables(file, context))];
  // Laravel writes REDIS_PASSWORD=null.
  const variables = new Map(
    loaded.flatMap(([name, value]) => (value && value !== "null" ? [[name.toUpperCase(), value] as const] : [])),
  );
  for (const [name, value] of variables) {
    const system = systemOf(name, value);
    if (system) await context.section({ file, section: name }, () => [fromGroup(context, system, name, variables)]);
  }
  const config = new SpringConfig([variables], dirname(file), context.env);
  for (const read of SPRING_CLIENTS) await context.section({ file }, () => read(config, context));
}

function systemOf(name: string, value: string): SystemId | undefined {
  if (OTHER_SERVICE.test(name)) return undefined;
  const byScheme = value.includes("://") && HINTS.find(([, , scheme]) => scheme.test(value));
  if (byScheme) return byScheme[0];
  const system = ADDRESS.test(name) ? HINTS.find(([, pattern]) => pattern.test(name))?.[0] : undefined;
  const isOtherService = /^https?:/.test(value) && system !== "hdfs" && system !== "rabbitmq";
  return isOtherService || /^(\d+|true|false)$/i.test(value) ? undefined : system;
}

function fromGroup(parsers: Parsers, system: SystemId, name: string, variables: Properties): FoundConnection {
  const prefix = name.replace(ADDRESS, "");
  const get = (...names: string[]) => names.map((option) => variables.get(prefix + option)).find(Boolean);
  const value = variables.get(name) ?? "";
  const tls = isTrue(get("TLS", "SSL", "USE_TLS", "USE_SSL", "TLS_ENABLED", "SSL_ENABLED")) || get("SCHEME") === "tls";
  const port = get("PORT") ?? (/HOST(NAME)?$/.test(name) ? PORTS[system] : undefined);
  const address = port && !value.includes("://") ? withPort(value, port) : value;
  const user = get("USERNAME", "USER", "SASL_USERNAME", "DEFAULT_USER");
  const password = get("PASSWORD", "PASS", "PWD", "SASL_PASSWORD", "DEFAULT_PASS");
  if (system !== "kafka") {
    const found = fromAddress(parsers, system, address, { tls, database: get("DB", "DATABASE") });
    const authSource = system === "mongodb" ? get("AUTH_SOURCE") : undefined;
    return withDetails(found, { values: { user, authSource }, secrets: { password } });
  }
  const properties = new Map([[BOOTSTRAP, address]]);
  if (tls) properties.set("security.protocol", "SSL");
  if (user) {
    properties.set("security.protocol", tls ? "SASL_SSL" : "SASL_PLAINTEXT").set("sasl.username", user);
    properties.set("sasl.mechanism", get("SASL_MECHANISMS", "MECHANISM") ?? "PLAIN");
  }
  if (password) properties.set("sasl.password", password);
  for (const [other, setting] of variables) {
    if (!other.startsWith(prefix) && !other.startsWith("SCHEMA_REGISTRY_")) continue;
    const option = (other.startsWith(prefix) ? other.slice(prefix.length) : other).toLowerCase().replaceAll("_", ".");
    if (/^(security|sasl|ssl|schema\.registry|basic\.auth)\./.test(option)) properties.set(option, setting);
  }
  const isGuess = user && !get("SASL_MECHANISM", "SASL_MECHANISMS", "MECHANISM");
  const notes = isGuess ? [text("The SASL mechanism is assumed to be PLAIN.")] : [];
  return withDetails(kafkaConnection(parsers, properties), { notes });
}
