import { constants, open, stat } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import type { TlsSettings } from "../../core/contract/server";
import type { SessionContext } from "../../core/contract/system";
import { errorMessage, Failure, isFailure } from "../../core/failure";
import { advise, type Text, text } from "../../core/text";
import { serverWords } from "../../systems/kit/network-failure";
import { expandHome } from "../expand-home";
import { detectFormat, type FileContents } from "./file-contents";
import { parseDer, parsePem } from "./parse-pem";
import { parseStoreInThread } from "./store-thread";

/** A file that a TLS field names. Each field takes every format. */
export interface CertificateFile {
  readonly name: "ca" | "trustStore" | "cert" | "key" | "keyStore";
  readonly prefix: string;
  /** the name with its prefix */
  readonly field: string;
  readonly path: string;
  /** true: it holds authorities; false: the client's certificate or key */
  readonly isTrust: boolean;
}

/** A bundle of all public authorities has about 0.2 MiB. */
const MAX_FILE_MIB = 4;
const MAX_FILE_BYTES = MAX_FILE_MIB * 2 ** 20;

const CONVERT = text("Convert it with {0}.", "keytool -importkeystore -deststoretype PKCS12");

export const listCertificateFiles = (tls: TlsSettings): readonly CertificateFile[] =>
  (["ca", "trustStore", "cert", "key", "keyStore"] as const).flatMap((name) => {
    const path = tls[name];
    const isTrust = name === "ca" || name === "trustStore";
    const prefix = (isTrust ? tls.trustPrefix : tls.clientPrefix) ?? "";
    return path === undefined ? [] : [{ name, prefix, field: prefix + name, path: expandHome(path), isTrust }];
  });

/** Changes when the file is rewritten or replaced, also behind a symbolic link. */
export async function readFileVersion(file: CertificateFile): Promise<string> {
  const stats = await stat(file.path, { bigint: true }).catch((error: unknown) => {
    throw cannotRead(file, serverWords(errorMessage(error)));
  });
  if (!stats.isFile()) throw cannotRead(file, text("It is not a regular file."));
  return [stats.ino, stats.size, stats.mtimeNs, stats.ctimeNs].join();
}

/** Rejects with a failure that names the field of the file or of its password. */
export async function readCertificateFile(
  file: CertificateFile,
  secret: SessionContext["secret"],
): Promise<FileContents> {
  const { name, prefix, field, isTrust } = file;
  const bytes = await readBytes(file);
  const format = detectFormat(bytes);
  if (format === "JCEKS") {
    const what = text("The file in the field “{0}” is a JCEKS store, which is not supported.", field);
    throw invalid(field, what, CONVERT);
  }
  const isStore = format === "JKS" || format === "PKCS12";
  const wantsKeys = name === "key" || name === "keyStore";
  const storeField = prefix + (isTrust ? "trustStorePassword" : "keyStorePassword");
  const keyField = `${prefix}keyPassword`;
  const storePassword = ((isStore || name === "keyStore") && (await secret(storeField))) || undefined;
  const keyPassword = (wantsKeys && (await secret(keyField))) || undefined;
  const parse = isStore ? parseStoreInThread : format === "DER" ? parseDer : parsePem;
  const result = await parse({ bytes, wantsKeys, storePassword, keyPassword });
  const formats = text("Use a complete PEM, DER, JKS or PKCS12 file.");
  if ("problem" in result) {
    if (result.problem === "storePassword") throw wrongPassword(file, storeField, storePassword);
    if (result.problem === "keyPassword") throw wrongPassword(file, keyField, keyPassword);
    if (result.problem === "keyEncryption") throw unsupportedEncryption(file, result.detail ?? "");
    if (result.problem === "keyType") throw unsupportedKeyType(file, result.detail);
    const what = text("The {0} file in the field “{1}” is damaged or of an unsupported kind.", format, field);
    throw invalid(field, what, formats, result.detail ? serverWords(result.detail) : undefined);
  }
  if (name !== "key" && !result.certificates.length)
    throw invalid(field, text("The file in the field “{0}” contains no certificate.", field), formats);
  if (wantsKeys && !result.keys.length) {
    const fix = text("Choose the file with your key. Authorities belong in the field “{0}”.", `${prefix}trustStore`);
    throw invalid(field, text("The file in the field “{0}” contains no private key.", field), fix);
  }
  return result;
}

async function readBytes(file: CertificateFile): Promise<Buffer> {
  try {
    // Opening a FIFO would otherwise block a thread of the pool until somebody writes to it.
    const handle = await open(file.path, constants.O_RDONLY | constants.O_NONBLOCK);
    const bytes = await buffer(handle.createReadStream({ end: MAX_FILE_BYTES }));
    if (bytes.length > MAX_FILE_BYTES) throw cannotRead(file, text("It is larger than {0} MiB.", MAX_FILE_MIB));
    return bytes;
  } catch (error) {
    throw isFailure(error) ? error : cannotRead(file, serverWords(errorMessage(error)));
  }
}

export const invalid = (field: string, what: Text, fix: Text, why?: Text): Failure =>
  new Failure({ code: "invalid", what, why, fix, field });

const cannotRead = ({ field }: CertificateFile, why: Text): Failure =>
  invalid(
    field,
    text("The file in the field “{0}” cannot be read.", field),
    text("Correct the path in the profile; it is resolved on the machine where Cluster Observer runs."),
    why,
  );

function unsupportedEncryption({ field }: CertificateFile, scheme: string): Failure {
  const providers = /PBKDF2|scrypt|camellia|aria/i.test(scheme) ? "" : " -provider legacy -provider default";
  return invalid(
    field,
    text("The key in the field “{0}” is encrypted with {1}, which is not supported here.", field, scheme),
    text("Convert it with {0}.", `openssl pkcs8 -topk8 -v2 aes256 -in old.key -out new.key${providers}`),
  );
}

const unsupportedKeyType = ({ field }: CertificateFile, type = "RSA-PSS, Ed448, Brainpool, secp256k1"): Failure =>
  invalid(
    field,
    text("The key in the field “{0}” is of a type that desktop VS Code does not support ({1}).", field, type),
    text("Ask for a client certificate with an RSA, P-256, P-384 or Ed25519 key."),
  );

const wrongPassword = ({ field }: CertificateFile, passwordField: string, password: string | undefined): Failure =>
  invalid(
    passwordField,
    password
      ? text("“{0}” is wrong for the file in the field “{1}”.", passwordField, field)
      : text("“{0}” is missing for the file in the field “{1}”.", passwordField, field),
    advise(text("Enter it with “Set Password…” on the connection."), {
      outside: `Set its field to \${env:NAME} in the profile.`,
      agent: "Ask the user to give this connection its secret.",
    }),
  );
