// The certificate authorities that this machine trusts, for a Java that brings its own list, or none.
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import tls from "node:tls";

/** The system's store on Debian, Red Hat, SUSE and Alpine. */
const SYSTEM_BUNDLES = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const PEM_BODY = /(?<=-----BEGIN CERTIFICATE-----)[^-]+/g;

/** It only guards the checksum: the store has no keys. */
export const TRUST_STORE_PASSWORD = "changeit";

/** The DER certificates of Node, the system's store, NODE_EXTRA_CA_CERTS and SSL_CERT_FILE. */
export function readTrustedCertificates() {
  const files = [process.env.NODE_EXTRA_CA_CERTS, process.env.SSL_CERT_FILE, ...SYSTEM_BUNDLES];
  const pem = [
    ...tls.rootCertificates,
    // The keychain of macOS.
    ...tls.getCACertificates("system"),
    ...files.map((file) => (file && existsSync(file) ? readFileSync(file, "utf8") : "")),
  ].join("\n");
  const bodies = new Set(pem.match(PEM_BODY)?.map((body) => body.replace(/\s/g, "")));
  return [...bodies].map((body) => Buffer.from(body, "base64"));
}

/**
 * Encodes certificates as a JKS file. `keytool` would need a JVM for each one.
 * @param {readonly Buffer[]} certificates
 */
export function encodeTrustStore(certificates) {
  const integer = (value, bytes) => Buffer.from(value.toString(16).padStart(bytes * 2, "0"), "hex");
  const ascii = (text) => [integer(text.length, 2), Buffer.from(text)];
  const [magic, version, trustedCertificate, created] = [0xfeedfeed, 2, 2, 0];
  const body = Buffer.concat([
    ...[magic, version, certificates.length].map((value) => integer(value, 4)),
    ...certificates.flatMap((der, index) => [
      integer(trustedCertificate, 4),
      ...ascii(`ca-${index}`),
      integer(created, 8),
      ...ascii("X.509"),
      integer(der.length, 4),
      der,
    ]),
  ]);
  // The format prescribes this salt.
  const checksum = createHash("sha1").update(Buffer.from(TRUST_STORE_PASSWORD, "utf16le").swap16());
  return Buffer.concat([body, checksum.update("Mighty Aphrodite").update(body).digest()]);
}
