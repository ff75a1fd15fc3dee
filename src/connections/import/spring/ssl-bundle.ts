import type { Details } from "../build-connection";
import type { SpringConfig } from "./config";

/** The certificates of a bundle under `spring.ssl.bundle`. */
export function sslBundle(config: SpringConfig, name: string | undefined): Details {
  if (!name) return {};
  const jks = `spring.ssl.bundle.jks.${name}`;
  const pem = `spring.ssl.bundle.pem.${name}`;
  const inline: string[] = [];
  const file = (key: string) => {
    const location = config.get(key);
    if (!/-----BEGIN|^base64:/.test(location ?? "")) return location && config.path(location);
    inline.push(key);
    return undefined;
  };
  const values = {
    keyStore: file(`${jks}.keystore.location`),
    trustStore: file(`${jks}.truststore.location`),
    cert: file(`${pem}.keystore.certificate`),
    key: file(`${pem}.keystore.private-key`),
    ca: file(`${pem}.truststore.certificate`),
  };
  const secrets = {
    keyStorePassword: config.get(`${jks}.keystore.password`),
    trustStorePassword: config.get(`${jks}.truststore.password`),
    keyPassword: config.get(`${jks}.key.password`, `${pem}.keystore.private-key-password`),
  };
  return { values, secrets, ignored: inline };
}
