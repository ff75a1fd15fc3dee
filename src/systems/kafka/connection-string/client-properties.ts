import type { FoundConnection } from "../../../core/contract/found-connection";
import { text } from "../../../core/text";
import { ConnectionBuilder } from "../../kit/connection-string/connection-builder";
import { type Option, parseLooseUrl, splitOnce, webOrigin, withPort } from "../../kit/connection-string/loose-url";
import { Options } from "../../kit/connection-string/options";
import { unquote } from "../../kit/connection-string/unwrap";
import { impliedByHost } from "./hosted-services";
import { readSasl } from "./sasl-properties";

export const PORT = 9092;

const BROKERS = ["bootstrap.servers", "metadata.broker.list"];
/** The properties in whose values quotes cannot be meant literally. */
const KEYWORD = /^(bootstrap\.servers|metadata\.broker\.list|security\.protocol|sasl\.mechanisms?)$/;

/** Maps the properties of a Java or librdkafka client. Returns undefined unless they name the brokers. */
export const fromClientProperties = (properties: Readonly<Record<string, string>>): FoundConnection | undefined =>
  readProperties(Object.entries(properties))?.build("kafka");

export function readProperties(entries: readonly Option[]): ConnectionBuilder | undefined {
  const written = entries.map(([name, value]): Option => [name, KEYWORD.test(name) ? unquote(value) : value.trim()]);
  const given = new Options(written);
  const brokers = parseLooseUrl(given.peek(...BROKERS) ?? "");
  if (!brokers) return undefined;
  const implied = given.peek("security.protocol") ? [] : impliedByHost(brokers.hosts[0]);
  const properties = new Options([...implied, ...written]);
  properties.take(...BROKERS);
  const found = new ConnectionBuilder().set(
    "brokers",
    brokers.hosts.map((host) => withPort(host, PORT)),
  );
  if (implied.length) found.note(text("TLS and the login mechanism are the usual ones of this service."));
  const stated = properties.take("security.protocol");
  if (stated && !/^(sasl_)?(ssl|plaintext)$/i.test(stated)) found.ignore("security.protocol");
  const protocol = stated || brokers.scheme;
  if (/ssl|tls|kafkas/i.test(protocol) || (!stated && properties.takeBoolean("ssl", "tls"))) {
    readTls(found.set("ssl", true), properties, "", "");
  }
  const hasLogin = properties.peek("sasl.mechanism", "sasl.mechanisms", "sasl.jaas.config", "sasl.username");
  if (/sasl/i.test(protocol) || (!stated && hasLogin)) readSasl(found, properties);
  readRegistry(found, properties);
  return found.ignoreRemaining(properties);
}

/** Maps the properties `<from>ssl.*` to the TLS fields `<to>*`. */
function readTls(found: ConnectionBuilder, properties: Options, from: string, to: string): void {
  const take = (name: string) => properties.take(`${from}ssl.${name}`);
  const isPem = (store: string) => take(`${store}.type`)?.toUpperCase() === "PEM";
  found.set(to + (isPem("truststore") ? "ca" : "trustStore"), take("truststore.location"));
  for (const field of isPem("keystore") ? ["cert", "key"] : ["keyStore"])
    found.set(to + field, take("keystore.location"));
  const ca = take("ca.location");
  // "probe" is librdkafka's word for the system's store, which is trusted by default.
  if (ca !== "probe") found.set(`${to}ca`, ca);
  found.set(`${to}cert`, take("certificate.location")).set(`${to}key`, take("key.location"));
  found.secret(`${to}trustStorePassword`, take("truststore.password"));
  found.secret(`${to}keyStorePassword`, take("keystore.password"));
  found.secret(`${to}keyPassword`, take("key.password"));
  if (/^(none|""|)$/i.test(take("endpoint.identification.algorithm") ?? "https"))
    found.set(`${to}verifyHostname`, false);
}

function readRegistry(found: ConnectionBuilder, properties: Options): void {
  const url = parseLooseUrl(properties.peek("schema.registry.url") ?? "");
  if (!url || !/^(https?)?$/.test(url.scheme)) return;
  properties.take("schema.registry.url");
  const take = (name: string) => properties.take(name, `schema.registry.${name}`);
  const origin = webOrigin(url.scheme, url.hosts[0], { http: 8081, https: 443 });
  found.set("registry.url", origin + url.path);
  if (url.hosts.length > 1) found.note(text("Only the first URL of the schema registry is used."));
  const userInfo = take("basic.auth.user.info");
  const inherits = take("basic.auth.credentials.source")?.toUpperCase() === "SASL_INHERIT";
  const { values, secrets } = found.build("kafka");
  const own = userInfo?.includes(":") ? splitOnce(userInfo, ":") : ([url.user, url.password] as const);
  if (userInfo && !userInfo.includes(":")) found.ignore("basic.auth.user.info");
  const [user, password] = inherits ? ([values.user, secrets.password] as const) : own;
  found.set("registry.user", user).secret("registry.password", user ? password : take("bearer.auth.token"));
  if (origin.startsWith("https:")) readTls(found, properties, "schema.registry.", "registry.");
}
