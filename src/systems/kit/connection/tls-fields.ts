import type { TlsSettings } from "../../../core/contract/server";
import type { Field, Values } from "../../../core/contract/system";
import { type Text, text } from "../../../core/text";
import { type FieldProblem, fieldText } from "../fields";

/** The field for a PEM file with a private certificate authority. */
const CA_FIELD: Field = {
  name: "ca",
  type: "file",
  label: text("Certificate authority"),
  help: text("A PEM file with your own certificate authority, if it signed the servers' certificates."),
  advanced: true,
};

const CLIENT_CERTIFICATE_FIELDS: readonly Field[] = [
  {
    name: "cert",
    type: "file",
    label: text("Client certificate"),
    help: text("A PEM file with your certificate, if the servers require one."),
    advanced: true,
  },
  {
    name: "key",
    type: "file",
    label: text("Client key"),
    help: text("A PEM file with the private key of your certificate."),
    advanced: true,
  },
];

const SERVER_NAME_FIELD: Field = {
  name: "serverName",
  type: "text",
  label: text("TLS server name"),
  help: text("The name in the server's certificate, if it differs from the host (as with a tunnel)."),
  advanced: true,
};

export const TLS_FIELDS: readonly Field[] = [
  CA_FIELD,
  ...CLIENT_CERTIFICATE_FIELDS,
  {
    name: "keyPassword",
    type: "secret",
    label: text("Key password"),
    help: text("The password of the client key, if it is encrypted or differs from that of the key store."),
    advanced: true,
  },
  {
    name: "keyStore",
    type: "file",
    label: text("Key store"),
    help: text("A JKS or PKCS12 file with your certificate and its key."),
    advanced: true,
  },
  {
    name: "keyStorePassword",
    type: "secret",
    label: text("Key store password"),
    help: text("The password of the key store."),
    advanced: true,
  },
  {
    name: "trustStore",
    type: "file",
    label: text("Trust store"),
    help: text("A JKS or PKCS12 file with the certificate authorities to trust."),
    advanced: true,
  },
  {
    name: "trustStorePassword",
    type: "secret",
    label: text("Trust store password"),
    help: text("The password of the trust store."),
    advanced: true,
  },
  SERVER_NAME_FIELD,
  {
    name: "verifyHostname",
    type: "boolean",
    label: text("Verify host name"),
    help: text("Whether the certificate must name the server. Its authority is always checked."),
    fallback: true,
    advanced: true,
  },
];

/**
 * The TLS fields for an additional server of the connection, such as its schema registry.
 * @param prefix such as `registry.`
 */
export const prefixedTlsFields = (prefix: string, server: Text): readonly Field[] =>
  TLS_FIELDS.map((field) => ({ ...field, name: prefix + field.name, label: text("{0}: {1}", server, field.label) }));

const TRUST_FILES = ["ca", "trustStore"] as const;
const CLIENT_FILES = ["cert", "key", "keyStore"] as const;

/** Checks the fields that need TLS. `how` is the setting that turns it on: `"ssl": true`. */
export function checkTls(values: Values, isOn: boolean, how: string, prefix = ""): FieldProblem {
  const isSet = (name: string) => fieldText(values[prefix + name]) !== undefined;
  const problem = (name: string, why: Text) => ({ field: prefix + name, why });
  if (!isOn) {
    const skipsName = values[`${prefix}verifyHostname`] === false;
    const name = [...TRUST_FILES, ...CLIENT_FILES, "serverName"].find(isSet) ?? (skipsName && "verifyHostname");
    return name ? problem(name, text("is for TLS only: set {0} to use it", how)) : undefined;
  }
  const rival = isSet("keyStore") && ["cert", "key"].find(isSet);
  if (rival) return problem("keyStore", text("cannot be combined with “{0}”: set one of them", prefix + rival));
  if (isSet("cert") === isSet("key")) return undefined;
  const missing = isSet("cert") ? "key" : "cert";
  return problem(missing, text("is missing: a client certificate and its key must be set together"));
}

/**
 * Collects the TLS settings from the fields, without reading any file.
 * @param prefix of an additional server's fields, such as `registry.`. That server inherits the connection's
 * authorities and client certificate unless it has its own. It never inherits `serverName` or `verifyHostname`, which
 * describe one server.
 */
export function readTlsSettings(values: Values, prefix = ""): TlsSettings {
  const read = (from: string, names: readonly string[]) =>
    names.map((name) => [name, fieldText(values[from + name])] as const).filter(([, value]) => value !== undefined);
  const trustPrefix = read(prefix, TRUST_FILES).length ? prefix : "";
  const clientPrefix = read(prefix, CLIENT_FILES).length ? prefix : "";
  return {
    ...Object.fromEntries([
      ...read(trustPrefix, TRUST_FILES),
      ...read(clientPrefix, CLIENT_FILES),
      ...read(prefix, ["serverName"]),
    ]),
    ...(values[`${prefix}verifyHostname`] === false && { verifyHostname: false }),
    ...(trustPrefix && { trustPrefix }),
    ...(clientPrefix && { clientPrefix }),
  };
}
