import type { DecodingProblem } from "../../core/contract/decoding";
import { count, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import type { Budget } from "../budget";

/** A bitmap of 16 MB has up to 134 million set bits. */
export const MAX_OFFSETS = 100_000;

const SET_BITS = Uint8Array.from({ length: 256 }, (_, byte) => byte.toString(2).replaceAll("0", "").length);

/** A Redis bitmap: what BITCOUNT returns, and the offsets at which GETBIT returns 1. Offset 0 is the highest bit of the first byte. */
export function decodeBits(bytes: Uint8Array, budget: Budget, problems?: DecodingProblem[]): Decoded {
  const offsets: number[] = [];
  let setBits = 0;
  for (let index = 0; index < bytes.length; index++) {
    const byte = bytes[index] ?? 0;
    setBits += SET_BITS[byte] ?? 0;
    for (let bit = 0; byte !== 0 && bit < 8 && offsets.length < MAX_OFFSETS; bit++)
      if (byte & (0x80 >> bit)) offsets.push(index * 8 + bit);
  }
  budget.spend(offsets.length);
  const omitted = setBits - offsets.length;
  const why = text("Only the first {0} of {1} set bits are listed.", count(offsets.length), count(setBits));
  if (omitted) problems?.push({ format: "bits", why, isPartial: true });
  return new Map<string, Decoded>([
    ["setBits", setBits],
    ["totalBits", bytes.length * 8],
    ...(omitted ? [["offsetsOmitted", omitted] as const] : []),
    ["offsets", offsets],
  ]);
}
