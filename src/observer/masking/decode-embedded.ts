import type { ValueDecoder, ValueSource } from "../../core/contract/decoding";
import type { DecodeEmbedded } from "../../features/masking/mask";

/** Limits for one attempt, lower than those of a stored value, which may have thousands of encoded parts. */
const LIMITS = { unpacked: 16 * 1024 * 1024, values: 200_000, time: 1_000 };
/** A cache is the place where the most formats are tried. */
const SOURCE: ValueSource = { name: "", role: "value", isCached: true };
/** Nothing here waits for a server. */
const NEVER_ABORTED = new AbortController().signal;

let decoder: ValueDecoder | undefined;

/** Masking uses the decoder of documents and searches, so it knows every format that they detect. */
export const decodeEmbedded: DecodeEmbedded = async (bytes) => {
  decoder ??= (await import("../../decoders/decode")).createDecoder({ limits: LIMITS, unpacksUnknown: true });
  return decoder.decode(bytes, SOURCE, NEVER_ABORTED);
};
