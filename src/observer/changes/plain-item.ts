import type { Decoding, ValueDecoder, ValueSource } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import { mayBeKombuMessage } from "../../core/frameworks/kombu";
import { parseJson } from "../../decoders/values/json";
import { plainText } from "../../systems/kit/decoded-value";
import type { DecodedItem } from "../decoding/decode-item";

const NULL: Decoding = { format: [], chosen: "content", value: null };
const [JSON_CHAIN, TEXT_CHAIN] = [["json"], ["text"]];
/** A word or an ID. PHP's values have a colon in the second place. */
const TOKEN = /^\w(?:[\w-][\w:-]*)?$/;

/**
 * The result of `decodeItem` without a mask, for a JSON object with a simple key or none; otherwise undefined. It does not
 * try the other formats, which takes most of the time for a small value.
 */
export function decodePlainItem(
  { bytes, source, isNull }: DocumentPart,
  decoder: ValueDecoder,
): DecodedItem | undefined {
  // The name of a header may decide its format.
  if (source?.headers?.length) return undefined;
  const content = source && decodePlain(isNull ? null : bytes, source, decoder);
  if (!content || source.recordKey === undefined) return content && { content };
  const { name, recordKey } = source;
  const key = decodePlain(recordKey, { name, role: "key", recordKey }, decoder);
  return key && { content, record: { key, headers: [] } };
}

function decodePlain(bytes: Uint8Array | null, source: ValueSource, decoder: ValueDecoder): Decoding | undefined {
  if (!bytes) return NULL;
  const plain = plainText(bytes, source, decoder) ?? "";
  if (plain[0] !== "{")
    return source.role === "key" && TOKEN.test(plain)
      ? { format: TEXT_CHAIN, chosen: "content", value: plain }
      : undefined;
  if (source.isCached && mayBeKombuMessage(bytes)) return undefined;
  try {
    return { format: JSON_CHAIN, chosen: "content", value: parseJson(plain) };
  } catch {
    return undefined;
  }
}
