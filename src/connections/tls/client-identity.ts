import { createPrivateKey, X509Certificate } from "node:crypto";
import type { FileContents } from "./file-contents";

/** A private key with its certificate. */
export interface ClientIdentity {
  readonly key: string;
  readonly certificate: X509Certificate;
  /** PEM: the certificate, then its issuers */
  readonly chain: string;
  /** true: another key of the file is just as suitable */
  readonly isAmbiguous: boolean;
}

const CLIENT_AUTHENTICATION = "1.3.6.1.5.5.7.3.2";

/**
 * The first key whose certificate is valid now and allowed for clients, or else the first that has a certificate. Node
 * cannot choose by the authorities that the server requests, as Java does.
 */
export function chooseIdentity(contents: FileContents): ClientIdentity | undefined {
  const certificates = [...new Set(contents.certificates)].map((pem) => new X509Certificate(pem));
  const pairs = contents.keys.flatMap((key) => {
    const parsed = createPrivateKey(key);
    return certificates.filter((one) => one.checkPrivateKey(parsed)).map((certificate) => ({ key, certificate }));
  });
  const suitable = pairs.filter(({ certificate }) => isSuitable(certificate));
  const chosen = suitable[0] ?? pairs[0];
  if (!chosen) return undefined;
  const chain = new Set([chosen.certificate]);
  // The loop also visits what it adds.
  for (const issued of chain) for (const issuer of certificates) if (issued.checkIssued(issuer)) chain.add(issuer);
  return { ...chosen, chain: [...chain].join(""), isAmbiguous: suitable.some(({ key }) => key !== chosen.key) };
}

const isSuitable = ({ validFrom, validTo, keyUsage }: X509Certificate): boolean =>
  Date.parse(validFrom) <= Date.now() &&
  Date.now() <= Date.parse(validTo) &&
  (!keyUsage || keyUsage.includes(CLIENT_AUTHENTICATION));
