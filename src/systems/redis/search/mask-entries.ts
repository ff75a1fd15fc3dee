import { type Address, child } from "../../../core/address";
import { encodeUtf8, isReadable } from "../../../core/bytes";
import type { SearchMask } from "../../../core/contract/search";
import { TimeSlice } from "../../../core/deadline";
import { text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decodedLine } from "../../../core/values/decoded-json";
import { type Content, type DecodedContent, NamedItem } from "../../kit/search/items";
import { NO_BYTES } from "../values/stored-entry";

/** Max characters that the entries of one batch are decoded to: a thousand compressed ones could fill the memory. */
const MAX_DECODED_LENGTH = 32 * 1024 * 1024;
const EXCERPT_LENGTH = 400;

const UNREAD: DecodedContent = { value: null, problem: text("A part of the value could not be decoded.") };

/**
 * Masks a batch of entries together, as the hash or list that they form. Alone, an entry would lack the field or the
 * neighbor that names it. Their address is that of the key, since their own has the member in it.
 */
export async function maskEntries(
  contents: readonly Content[],
  key: { readonly database: Address; readonly key: Uint8Array },
  mask: SearchMask,
  signal: AbortSignal,
): Promise<readonly Content[]> {
  const address = child(key.database, key.key);
  const maskWhole = async (value: Decoded): Promise<Decoded> => {
    const item = new NamedItem(
      { name: key.key, address },
      { bytes: NO_BYTES, decode: async () => ({ value }) },
      signal,
    );
    return (await mask.maskItem(item)).decoded("value");
  };
  const decoded = await decodeAll(contents, signal);
  const fields = contents.map(({ entry }) => entry?.facts.get("field"));
  const values = decoded.map(({ value }) => value);
  const whole = await maskWhole(
    fields[0] === undefined ? values : new Map(values.map((value, at) => [fields[at] ?? null, value])),
  );
  // If the mask hides all of it, or two fields have become one, no value can be assigned to its entry.
  const pairs: readonly (readonly [Decoded, Decoded])[] =
    whole instanceof Map || Array.isArray(whole) ? [...whole.entries()] : [];
  return contents.map(({ entry, bytes }, at) => {
    const pair = pairs.length === contents.length ? pairs[at] : undefined;
    const facts = new Map(entry?.facts);
    if (!pair || mask.hides("score")) facts.delete("score");
    if (facts.has("field")) facts.set("field", pair?.[0] ?? null);
    const own = pair ? { ...decoded[at], value: pair[1] } : typeof whole === "string" ? { value: whole } : UNREAD;
    const plain = typeof own.value === "string" ? own.value : undefined;
    return {
      bytes: encodeUtf8(plain ?? decodedLine(own.value, EXCERPT_LENGTH)),
      text: plain,
      // A search skips pages of text by their bytes, so it must not report what is withheld in them.
      valueClass: bytes && (bytes.length === 0 || isReadable(bytes)) ? "json" : undefined,
      entry: { facts, locate: () => ({ ...entry?.locate(), address }) },
      decode: async () => own,
    };
  });
}

async function decodeAll(contents: readonly Content[], signal: AbortSignal): Promise<readonly DecodedContent[]> {
  const all: DecodedContent[] = [];
  const slice = new TimeSlice();
  let room = MAX_DECODED_LENGTH;
  for (const content of contents) {
    if (slice.isOver) await slice.next(signal);
    const decoded = room > 0 ? await content.decode(signal) : UNREAD;
    room -= decodedLine(decoded.value, room).length;
    all.push(decoded);
  }
  return all;
}
