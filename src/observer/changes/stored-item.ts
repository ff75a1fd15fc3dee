import type { ValueDecoder } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import { mayBeEncoded, plainText } from "../../systems/kit/decoded-value";
import { toStoredJson } from "../../systems/kit/stored-json";

/** A word or an ID. PHP's values have a colon in the second place. */
const TOKEN = /^\w(?:[\w-][\w:-]*)?$/;

/**
 * What a `JsonWriter` writes like the result of `exportItem`, without parsing the value. Undefined unless that is a JSON
 * object, with a simple key or none, and without headers, whose names may decide formats.
 */
export function exportStoredItem({ bytes, source }: DocumentPart, decoder: ValueDecoder): object | undefined {
  if (!source || source.headers?.length) return undefined;
  const value = toStoredJson(bytes);
  if (!value || mayBeEncoded(bytes, source, decoder)) return undefined;
  const { name, recordKey } = source;
  if (recordKey === undefined) return value;
  const key = recordKey && plainText(recordKey, { name, role: "key", recordKey }, decoder);
  return key === null || TOKEN.test(key ?? "") ? { key, value, headers: {} } : undefined;
}
