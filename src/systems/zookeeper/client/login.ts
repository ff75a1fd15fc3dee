import { createHash, randomBytes } from "node:crypto";

/** ZooKeeper's servers all have this name in SASL. */
const SERVICE = "zookeeper/zk-sasl-md5";

const md5 = (...parts: readonly (string | Buffer)[]): Buffer => {
  const hash = createHash("md5");
  for (const [index, part] of parts.entries()) hash.update(index ? ":" : "").update(part);
  return hash.digest();
};

/**
 * The answer to a server's challenge (RFC 2831, DIGEST-MD5). Throws a RangeError if it is none.
 * @param nonce ours, which tests choose
 */
export function digestResponse(
  challenge: string,
  { user, password }: { readonly user: string; readonly password: string },
  nonce = randomBytes(16).toString("hex"),
): string {
  const fields = new Map(
    [...challenge.matchAll(/([\w-]+)="?([^",]*)/g)].map(([, name = "", value = ""]) => [name, value] as const),
  );
  const [realm = "", theirs] = [fields.get("realm"), fields.get("nonce")];
  if (theirs === undefined) throw new RangeError("the challenge has no nonce");
  const secret = md5(md5(user, realm, password), theirs, nonce).toString("hex");
  const request = md5("AUTHENTICATE", SERVICE).toString("hex");
  const response = md5(secret, theirs, "00000001", nonce, "auth", request).toString("hex");
  const quote = (text: string) => `"${text.replace(/["\\]/g, "\\$&")}"`;
  return [
    "charset=utf-8",
    `username=${quote(user)}`,
    `realm=${quote(realm)}`,
    `nonce=${quote(theirs)}`,
    "nc=00000001",
    `cnonce=${quote(nonce)}`,
    `digest-uri=${quote(SERVICE)}`,
    `response=${response}`,
    "qop=auth",
  ].join(",");
}
