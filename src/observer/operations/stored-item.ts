import { utf8 } from "../../core/bytes";
import type { ValueDecoder } from "../../core/contract/decoding";
import type { DocumentPart } from "../../core/contract/document";
import { classifyValue } from "../../decoders/classify";
import { toStoredJson } from "../../decoders/json/stored-json";
import { mayBeEncoded } from "../../systems/kit/decoded-value";

/**
 * What a `JsonWriter` writes like the result of `exportItem`, without parsing the value. Undefined unless that is a JSON
 * object, with a key of plain text or none, and without headers, whose names may decide formats.
 */
export function exportStoredItem({ bytes, source }: DocumentPart, decoder: ValueDecoder): object | undefined {
  if (!source || source.headers?.length) return undefined;
  const value = toStoredJson(bytes);
  if (!value || mayBeEncoded(bytes, source, decoder)) return undefined;
  const { name, recordKey } = source;
  if (recordKey === undefined) return value;
  if (recordKey === null) return { key: null, value, headers: {} };
  const isText = classifyValue(recordKey, { name, role: "key", recordKey }, decoder) === "text";
  return isText ? { key: utf8(recordKey), value, headers: {} } : undefined;
}
