import { createCipheriv, createHmac, randomBytes, timingSafeEqual } from "node:crypto";

/** Keys of this process, so that nothing that is sealed can be opened or forged elsewhere. */
const [CIPHER_KEY, TAG_KEY] = [randomBytes(32), randomBytes(32)];
const TAG_BYTES = 16;
/** Texts are padded to a multiple of this many bytes, which hides their exact length. */
const BLOCK_BYTES = 16;

const computeTag = (scope: string, content: Uint8Array): Buffer =>
  createHmac("sha256", TAG_KEY).update(JSON.stringify(scope)).update(content).digest().subarray(0, TAG_BYTES);

/** Counter mode is its own inverse. */
const crypt = (tag: Buffer, content: Uint8Array): Buffer =>
  createCipheriv("aes-256-ctr", CIPHER_KEY, tag).update(content);

/**
 * Encrypts a text that an agent must pass back but not read. Equal texts give equal results, so addresses stay stable.
 * @param scope where it is valid; `unseal` needs the same
 */
export function seal(scope: string, content: string): string {
  const bytes = Buffer.from(content);
  const padding = BLOCK_BYTES - (bytes.length % BLOCK_BYTES);
  const padded = Buffer.concat([bytes, Buffer.alloc(padding, padding)]);
  const tag = computeTag(scope, padded);
  return Buffer.concat([tag, crypt(tag, padded)]).toString("base64url");
}

/** Undefined if this process did not seal it for this scope. */
export function unseal(scope: string, sealed: string): string | undefined {
  const bytes = Buffer.from(sealed, "base64url");
  if (bytes.length <= TAG_BYTES) return undefined;
  const tag = bytes.subarray(0, TAG_BYTES);
  const padded = crypt(tag, bytes.subarray(TAG_BYTES));
  return timingSafeEqual(tag, computeTag(scope, padded))
    ? padded.subarray(0, -(padded.at(-1) ?? 0)).toString()
    : undefined;
}
