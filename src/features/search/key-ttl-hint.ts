import { type Text, text } from "../../core/text";

/** A comparison of `ttl`, which is a field of the value, or with the -1 that the command TTL returns. */
const MISTAKEN_TTL = /(?:^|[\s(])(?:p?ttl\s*(?:[=<>!:]|is\s)|key\.ttl\s*(?:==?\s*-1|<\s*0)(?![\d.]))/i;

/** Says how to test a key's time to live, if a condition seems to mean that. It is for a search that has found nothing. */
export const explainKeyTtl = (expression: string): Text | undefined =>
  MISTAKEN_TTL.test(expression)
    ? text(
        "A key's time to live is “{0}”, in seconds. For keys that never expire, use “{1}”.",
        "key.ttl",
        NEVER_EXPIRES,
      )
    : undefined;

export const NEVER_EXPIRES = "key.ttl = null";
