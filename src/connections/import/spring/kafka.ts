import type { FoundConnection } from "../../../core/contract/found-connection";
import { withDetails, withPort } from "../build-connection";
import type { Parsers } from "../context";
import { BOOTSTRAP, kafkaConnection } from "../kafka-properties";
import type { SpringConfig } from "./config";
import { sslBundle } from "./ssl-bundle";

const COMMON = "spring.kafka";
/** The binders of Spring Cloud Stream for Kafka's clients, and for Kafka Streams. */
const BINDERS = ["spring.cloud.stream.kafka.binder", "spring.cloud.stream.kafka.streams.binder"];
const CLIENTS = [...["consumer", "producer", "admin", "streams"].map((client) => `${COMMON}.${client}`), ...BINDERS];

/** Under relaxed binding, these are also Spring's names: `ssl.trust-store-location`. */
const TYPED_PROPERTIES = [
  BOOTSTRAP,
  "security.protocol",
  "ssl.key.password",
  ...["location", "password", "type"].flatMap((name) => [`ssl.keystore.${name}`, `ssl.truststore.${name}`]),
];

/** One connection for each kind of client that is configured. Equal ones are merged later. */
export function springKafka(config: SpringConfig, parsers: Parsers): readonly FoundConnection[] {
  const configured = CLIENTS.filter((client) => config.namesBelow(client).length);
  const found = (configured.length ? configured : [COMMON]).flatMap((client) => {
    const properties = new Map([
      ...jaas(config),
      ...collectProperties(config, COMMON),
      ...collectProperties(config, client),
    ]);
    if (!properties.get(BOOTSTRAP)) return [];
    const bundle = sslBundle(config, config.get(`${client}.ssl.bundle`, `${COMMON}.ssl.bundle`));
    return withDetails(kafkaConnection(parsers, properties), bundle);
  });
  const ignored = [COMMON, ...BINDERS].flatMap((prefix) => config.unusedBelow(prefix));
  return found.map((connection) => withDetails(connection, { ignored }));
}

function collectProperties(config: SpringConfig, prefix: string): Map<string, string> {
  const properties = new Map<string, string>();
  const copy = (name: string, from: string) => {
    const value = config.get(from);
    if (value !== undefined) properties.set(name, value && name.endsWith(".location") ? config.path(value) : value);
  };
  const isBinder = BINDERS.includes(prefix);
  if (isBinder) {
    copy(BOOTSTRAP, `${prefix}.brokers`);
    const port = config.get(`${prefix}.default-broker-port`);
    // Without brokers of its own, the binder takes those of Spring Kafka before its default host.
    const hosts = properties.get(BOOTSTRAP) ?? (config.get(`${COMMON}.${BOOTSTRAP}`) ? undefined : "localhost");
    if (port && hosts) properties.set(BOOTSTRAP, withPort(hosts, port));
  }
  for (const name of TYPED_PROPERTIES) copy(name, `${prefix}.${name}`);
  const map = `${prefix}.${isBinder ? "configuration" : "properties"}`;
  for (const name of config.namesBelow(map)) copy(name, `${map}.${name}`);
  return properties;
}

function jaas(config: SpringConfig): readonly (readonly [string, string])[] {
  return ["username", "password"].flatMap((name) => {
    const value = config.get(...[COMMON, ...BINDERS].map((prefix) => `${prefix}.jaas.options.${name}`));
    return value ? [[`sasl.${name}`, value] as const] : [];
  });
}
