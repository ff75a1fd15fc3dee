// go-redis/cache writes MessagePack, compresses it from 64 bytes on, and says in a last byte whether it has.
import { isReadable } from "../../core/bytes";
import type { Decoded } from "../../core/values/decoded";
import { s2Block } from "../compression/snappy";
import { attempt, byContent, type Content, decodeFormat, type Search } from "../detect";

const MIN_COMPRESSED_BYTES = 64;
const PLAIN = 0;
const S2 = 1;
/** The types of MessagePack from a float of 32 bits to an integer of 64. */
const FIRST_NUMBER = 0xca;
const LAST_NUMBER = 0xd3;

const isWord = (item: Decoded): boolean => typeof item === "string" && item !== "" && isReadable(Buffer.from(item));

/** Undefined for other bytes, and for a short list without words or an integer of one byte, which could be anything. */
export async function byGoCache(bytes: Uint8Array, search: Search): Promise<Content | undefined> {
  const packed = bytes.subarray(0, -1);
  if (bytes.at(-1) === S2) {
    const unpacked = await attempt("s2", { ...search, problems: [] }, () => s2Block(packed, search.budget()));
    const isLong = unpacked && unpacked.length >= MIN_COMPRESSED_BYTES;
    const found = isLong ? await decodeFormat("msgpack", unpacked, search) : undefined;
    return found && { ...found, format: ["go-redis", "s2", "msgpack"] };
  }
  const [first = 0] = packed;
  if (bytes.at(-1) !== PLAIN || packed.length >= MIN_COMPRESSED_BYTES) return undefined;
  const format = ["go-redis", "msgpack"];
  if (first >= FIRST_NUMBER && first <= LAST_NUMBER) {
    const found = await decodeFormat("msgpack", packed, search);
    return found && { ...found, format, guess: true };
  }
  if (first <= 0x80 || first >= 0xa0) return undefined;
  const named = await byContent(packed, { ...search, problems: [] });
  if (named.format[0] === "msgpack") return { ...named, format };
  const { value } = (await decodeFormat("msgpack", packed, search)) ?? {};
  return Array.isArray(value) && value.every(isWord) ? { format, value, guess: true } : undefined;
}
