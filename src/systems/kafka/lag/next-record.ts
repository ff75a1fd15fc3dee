import { utf8 } from "../../../core/bytes";
import type { Decoding } from "../../../core/contract/decoding";
import type { NextRecord, Position } from "../../../core/contract/lag";
import { type Text, text } from "../../../core/text";
import { decodedJson } from "../../../core/values/decoded-json";
import { decodingText, problemText } from "../../../decoders/decoding-text";
import { findJsonError } from "../../../decoders/json-error";
import { isAsWritten, isObstacle } from "../../kit/decoded-value";
import { addressIn, type CallContext } from "../call-context";
import { findFirstRecord } from "../records/first-record";
import { inBase64, writeJson } from "../records/json";
import { headersLine } from "../records/record-texts";

/** Reads and decodes the record that a group at this position gets next. */
export async function readNextRecord(call: CallContext, position: Position): Promise<NextRecord | undefined> {
  const { cluster, decoder } = call;
  const { topic, partition } = position;
  const { entry, aborted } = await findFirstRecord(cluster, position, position.offset);
  if (!entry) return undefined;
  const { offset, timestamp, key, value, headers } = entry.record;
  const meanings = await decoder.meanings(topic, entry.record, cluster.signal);
  const inKey = (problem: Text) => text("{0}: {1}", text("Key"), problem);
  return {
    address: addressIn(call, "topics", topic, String(partition), String(offset)),
    offset,
    ...(timestamp >= 0n && { timestamp: Number(timestamp) }),
    ...(key && { key: formatPart(key, meanings.key) }),
    ...(value && { value: formatPart(value, meanings.value) }),
    ...(headers.length > 0 && { headers: headersLine(headers, meanings.headers) }),
    ...(meanings.value && isDecoded(meanings.value) && { format: decodingText(meanings.value) }),
    faults: [...listFaults(value, meanings.value), ...listFaults(key, meanings.key).map(inKey)],
    obstacles: [...listObstacles(meanings.value), ...listObstacles(meanings.key).map(inKey)],
    aborted,
  };
}

const isDecoded = (decoding: Decoding): boolean => !isAsWritten(decoding) && !(decoding.value instanceof Uint8Array);

export function formatPart(bytes: Uint8Array, decoding: Decoding | undefined): string {
  if (!decoding || !isDecoded(decoding)) return utf8(bytes) ?? writeJson(inBase64(bytes).json);
  return typeof decoding.value === "string" ? decoding.value : decodedJson(decoding.value);
}

function listFaults(bytes: Uint8Array | null, decoding: Decoding | undefined): readonly Text[] {
  const faults = (decoding?.problems ?? []).filter((problem) => !isObstacle(problem));
  if (faults.length || !bytes) return faults.map(problemText);
  const error = findJsonError(typeof decoding?.value === "string" ? Buffer.from(decoding.value) : bytes);
  return error ? [error] : [];
}

const listObstacles = (decoding: Decoding | undefined): readonly Text[] =>
  (decoding?.problems ?? []).filter(isObstacle).map(problemText);
