import { errorCode } from "../../systems/kit/network-failure";
import { type FileProblem, UNSUPPORTED_KEY_TYPE } from "./file-contents";

/** The codes of BoringSSL and OpenSSL for an encryption that they lack. Neither depends on the password. */
const UNSUPPORTED_ENCRYPTION =
  /_(UNSUPPORTED_(PRF|KEY_DERIVATION_FUNCTION|CIPHER|ENCRYPTION)|UNKNOWN_ALGORITHM|EVP_UNSUPPORTED)$/;

/** The algorithms that one of the libraries lacks, by their object identifiers in DER. */
const ALGORITHMS = [
  ["06092a864886f70d01010a", "RSA-PSS"],
  ["06032b6571", "Ed448"],
  ["06092b24030302080101", "Brainpool"],
  ["06052b8104000a", "secp256k1"],
  ["06092a864886f70d010503", "PBE-MD5-DES"],
  ["06092a864886f70d01050a", "PBE-SHA1-DES"],
  ["060a2a864886f70d010c010[12]", "PBE-SHA1-RC4"],
  ["060a2a864886f70d010c010[56]", "PBE-SHA1-RC2"],
  ["06082a864886f70d0208", "PBKDF2-SHA224"],
  ["06082a864886f70d020a", "PBKDF2-SHA384"],
  ["06082a864886f70d020b", "PBKDF2-SHA512"],
  ["06092b06010401da47040b", "scrypt"],
  ["060b2a83088c9a4b3d010101", "Camellia"],
  ["06092a831a8c9a6e0101", "ARIA"],
] as const;

/** The algorithms of a PKCS8 key are named within this many bytes. */
const HEADER_BYTES = 160;

/** The object identifiers of password-based encryption in PKCS5 and PKCS12, in hexadecimal. */
const ENCRYPTION_SCHEME = /2a864886f70d01(05|0c01)/;

/**
 * Why the TLS library could not read a private key.
 * @param key normalized PEM, or DER
 */
export function diagnoseKey(error: unknown, key: string | Buffer): FileProblem {
  const isPem = typeof key === "string";
  const der = isPem ? Buffer.from(key.replaceAll(/^-----.*/gm, ""), "base64") : key;
  const header = der.toString("hex", 0, HEADER_BYTES);
  const isEncrypted = isPem ? /[ ,]ENCRYPTED/.test(key) : ENCRYPTION_SCHEME.test(header.slice(0, 48));
  const cipher = isPem ? /^DEK-Info: ([\w-]{1,40})/m.exec(key)?.[1] : undefined;
  const algorithm = cipher ?? ALGORITHMS.find(([identifier]) => header.match(identifier))?.[1];
  const code = errorCode(error);
  if (UNSUPPORTED_KEY_TYPE.test(code)) return { problem: "keyType", detail: isEncrypted ? undefined : algorithm };
  if (!isEncrypted) return { problem: "unreadable" };
  if (UNSUPPORTED_ENCRYPTION.test(code)) return { problem: "keyEncryption", detail: algorithm ?? code };
  return { problem: "keyPassword" };
}
