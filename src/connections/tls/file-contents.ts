/** The certificates and decrypted private keys of a file, each as PEM. */
export interface FileContents {
  readonly certificates: readonly string[];
  readonly keys: readonly string[];
}

/** Why a file cannot be used. Plain data, since it crosses threads. */
export interface FileProblem {
  readonly problem: "storePassword" | "keyPassword" | "keyEncryption" | "keyType" | "unreadable";
  readonly detail?: string;
}

/** BoringSSL's reasons for a type of key or a curve that it lacks. */
export const UNSUPPORTED_KEY_TYPE = /UNSUPPORTED_ALGORITHM|UNKNOWN_GROUP/;

export type ParseResult = FileContents | FileProblem;

export interface ParseRequest {
  readonly bytes: Uint8Array;
  /** false: keys are skipped, so that their password is not needed */
  readonly wantsKeys: boolean;
  readonly storePassword?: string;
  readonly keyPassword?: string;
}

/** The hexadecimal start of each binary format. PKCS12 is a DER sequence that begins with the version 3. */
const FORMATS = [
  ["JKS", /^feedfeed/],
  ["JCEKS", /^cececece/],
  ["PKCS12", /^30([0-7].|80|81.{2}|82.{4}|83.{6}|84.{8})02010330/],
  ["DER", /^30(8[1-3]|[0-7].0201)/],
] as const;

/** The name of a file says nothing: keytool writes PKCS12 into files named `.jks`. */
export function detectFormat(bytes: Uint8Array): (typeof FORMATS)[number][0] | "PEM" {
  const head = Buffer.from(bytes.subarray(0, 10)).toString("hex");
  return FORMATS.find(([, start]) => start.test(head))?.[0] ?? "PEM";
}
