import { createPrivateKey, X509Certificate } from "node:crypto";
import { decrypt, parseJks } from "jks-js";
import forge from "node-forge";
import { detectFormat, type ParseRequest, type ParseResult } from "./file-contents";

const { asn1, pkcs12, pki } = forge;

/** The libraries' errors have no codes. */
const WRONG_PASSWORD = /Password verification failed|MAC could not be verified|(Failed|Unable) to decrypt/;

/** Parses a JKS or PKCS12 file. Key derivation blocks the thread, so only the worker calls this. */
export function parseStore(request: ParseRequest): ParseResult {
  try {
    return detectFormat(request.bytes) === "JKS" ? readJks(request) : readPkcs12(request);
  } catch (error) {
    const detail = error instanceof Error ? error.message : String(error);
    // jks-js takes every key that is not EC or DSA for RSA.
    if (detail.includes("wrong with algorithm")) return { problem: "keyType" };
    return WRONG_PASSWORD.test(detail) ? { problem: "storePassword" } : { problem: "unreadable", detail };
  }
}

function readJks({ bytes, wantsKeys, storePassword = "", keyPassword }: ParseRequest): ParseResult {
  const store = Buffer.from(bytes);
  // First without the password, whose check would also fail for a truncated file.
  const entries = parseJks(store, "");
  const certificates = entries
    .flatMap((entry) => ("chain" in entry ? entry.chain : [entry.cert]))
    .map(({ value }) => new X509Certificate(value).toString());
  if (storePassword) parseJks(store, storePassword);
  const encrypted = wantsKeys ? entries.filter((entry) => "chain" in entry) : [];
  // Each key may have a password of its own.
  const keys = encrypted.flatMap((entry) => decryptKey(entry.protectedPrivateKey, keyPassword ?? storePassword) ?? []);
  if (keys.length || !encrypted.length) return { certificates, keys };
  return { problem: storePassword || keyPassword ? "keyPassword" : "storePassword" };
}

function decryptKey(encrypted: Buffer, password: string): string | undefined {
  try {
    return decrypt(encrypted, password);
  } catch (error) {
    if (!String(error).includes("Cannot recover key")) throw error;
    return undefined;
  }
}

/** jks-js is not used here: it separates a key from its chain, and needs a name for each entry. */
function readPkcs12({ bytes, wantsKeys, storePassword = "" }: ParseRequest): ParseResult {
  const bags = openPkcs12(bytes, storePassword).safeContents.flatMap(({ safeBags }) => safeBags);
  return {
    certificates: bags.filter((bag) => "cert" in bag).map(encodeCertificate),
    keys: bags.filter((bag) => wantsKeys && "key" in bag).map(encodePrivateKey),
  };
}

function openPkcs12(bytes: Uint8Array, password: string): forge.pkcs12.Pkcs12Pfx {
  const store = asn1.fromDer(Buffer.from(bytes).toString("latin1"));
  try {
    return pkcs12.pkcs12FromAsn1(store, password);
  } catch (error) {
    const utf8 = forge.util.encodeUtf8(password);
    if (utf8 === password || String(error).includes("MAC")) throw error;
    // The MAC takes the password as UTF-16 and PBES2 as UTF-8, but forge passes one string to both. The MAC has passed.
    return pkcs12.pkcs12FromAsn1({ ...store, value: store.value.slice(0, 2) }, utf8);
  }
}

const toDer = (value: forge.asn1.Asn1): Buffer => Buffer.from(asn1.toDer(value).getBytes(), "latin1");

/** Forge decodes only RSA, and leaves the rest as ASN.1. */
function encodeCertificate(bag: forge.pkcs12.Bag): string {
  if (!bag.cert) return new X509Certificate(toDer(bag.asn1)).toString();
  const encoded = pki.certificateToAsn1(bag.cert);
  // Forge encodes PSS parameters anew, but they must equal those in the signed part byte for byte.
  const algorithm = asn1Children(bag.cert.tbsCertificate).find(({ type }) => type === asn1.Type.SEQUENCE);
  if (algorithm) asn1Children(encoded)[1] = algorithm;
  return new X509Certificate(toDer(encoded)).toString();
}

const asn1Children = ({ value }: forge.asn1.Asn1): forge.asn1.Asn1[] => (typeof value === "string" ? [] : value);

function encodePrivateKey(bag: forge.pkcs12.Bag): string {
  if (bag.key) return pki.privateKeyToPem(bag.key);
  const key = createPrivateKey({ key: toDer(bag.asn1), format: "der", type: "pkcs8" });
  return key.export({ format: "pem", type: "pkcs8" }).toString();
}
