import { readFileSync } from "node:fs";
import { getCACertificates, rootCertificates } from "node:tls";

/** Lists Node's public authorities, and those in NODE_EXTRA_CA_CERTS. Before 22.15, Node lists only the public ones. */
export function listNodeAuthorities(): readonly string[] {
  if (typeof getCACertificates === "function") return getCACertificates("default");
  const extra = process.env.NODE_EXTRA_CA_CERTS;
  try {
    return extra ? [...rootCertificates, readFileSync(extra, "utf8")] : rootCertificates;
  } catch {
    // Node also ignores a file that it cannot read, and has warned of it.
    return rootCertificates;
  }
}
