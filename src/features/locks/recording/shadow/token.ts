import { mix } from "../../../../core/binary/hash-bytes";
import { isUniqueToken } from "../../conventions/plain-lock";

/** A value, which may identify a holder. Only a digest is kept, since the key may turn out to be a cache entry. */
export interface Token {
  readonly digest: number;
  /** Whether the value belongs to one worker, unlike a value such as `1`, which several may write. */
  readonly isUnique: boolean;
  /** Whether a person could type the value, like a one-time code. */
  readonly isCode: boolean;
  /** The worker's thread, if the library names it, as Redisson does. */
  readonly thread?: { readonly digest: number; readonly number: number };
}

const CODE = /^[\dA-Z]{4,8}$/;

/** A digest of 52 bits. */
export function computeDigest(word: string): number {
  let [low, high] = [0x811c9dc5, 0x9e3779b9];
  for (let at = 0; at < word.length; at++) {
    low = Math.imul(low ^ word.charCodeAt(at), 0x01000193);
    high = mix(high + word.charCodeAt(at));
  }
  return (high >>> 12) * 2 ** 32 + (mix(low) >>> 0);
}

export function toToken(word: string): Token {
  const isCode = CODE.test(word);
  return { digest: computeDigest(word), isUnique: !isCode && isUniqueToken(word), isCode };
}

export const isSameToken = (one: Token | undefined, other: Token | undefined): boolean =>
  one !== undefined && one.digest === other?.digest;

export const includesToken = (tokens: readonly Token[], token: Token | undefined): boolean =>
  tokens.some((one) => isSameToken(one, token));
