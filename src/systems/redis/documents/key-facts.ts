import { shown } from "../../../core/bytes";
import { expiry, type Text, text, verbatim } from "../../../core/text";
import { COLLECTION_WORDS } from "../../../core/wording/collection-words";
import { ttlText } from "../../kit/keys/ttl";
import { MEASURE_MEMORY } from "../keys/summaries";
import type { KeyReader } from "../values/key-reader";
import { formatMemory } from "../values/memory";
import { isCollection } from "../values/types";

/**
 * The facts above the document of a key. Neither PTTL nor MEMORY USAGE counts as a use of the key.
 * @param length bytes of a string or entries of a collection, as the read of the document has found them
 */
export async function readKeyFacts(reader: KeyReader, type: string, length?: number): Promise<readonly Text[]> {
  const [ttl, bytes] = await Promise.all([
    reader.length("PTTL"),
    type === "string" ? length : reader.memory(MEASURE_MEMORY),
  ]);
  return [
    ...describeType(type, length),
    describeTtl(ttl),
    ...(bytes === undefined ? [] : [formatMemory(type, bytes, length)]),
  ];
}

function describeTtl(ttl: number | undefined): Text {
  if (ttl === undefined) return text("TTL unknown");
  // -2 means that the key has gone since it was read.
  return ttl === -1 ? ttlText(ttl) : expiry(Date.now() + ttl);
}

/** A string is not named: its text is right below. */
function describeType(type: string, length: number | undefined): readonly Text[] {
  if (!isCollection(type)) return type === "string" ? [] : [verbatim(shown(type))];
  const { name, count } = COLLECTION_WORDS[type];
  return length === undefined ? [name] : [name, count(length)];
}
