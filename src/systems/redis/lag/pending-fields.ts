import { utf8 } from "../../../core/bytes";
import { chunks } from "../../../core/collections/chunks";
import type { PendingRow } from "../../../core/contract/pending";
import { hasCode } from "../../../core/failure";
import type { Decoded } from "../../../core/values/decoded";
import { ifRefused } from "../client/refusals";
import { arrayIn, bytesIn } from "../client/replies";
import { elementsAtOnce, type KeyReader } from "../values/key-reader";

/** Entries in one round trip. The pending ones may be much larger than the stream's average. */
const MAX_AT_ONCE = 100;

const toValue = (bytes: Uint8Array): Decoded => utf8(bytes) ?? bytes;

/**
 * Adds the fields to pending entries, which XPENDING does not return. Entries beyond `maxBytes` stay as they are, and so
 * do all for a user who may not run XRANGE.
 */
export async function addFields(reader: KeyReader, pending: readonly PendingRow[], maxBytes: number) {
  const entries: PendingRow[] = [];
  let bytes = 0;
  const atOnce = pending.length ? await elementsAtOnce(reader, await reader.length("XLEN")) : 1;
  // The first entry is read alone, since the server logs each command that it refuses.
  for (const part of [pending.slice(0, 1), ...chunks(pending.slice(1), Math.min(atOnce, MAX_AT_ONCE))]) {
    if (!part.length || bytes >= maxBytes) break;
    const responses = await reader
      .askAll(part.map(({ id }) => ["XRANGE", id, id]))
      .catch((error: unknown) => (hasCode(error, "tooLarge") ? undefined : ifRefused(error)));
    if (!responses) break;
    for (const [at, entry] of part.entries()) {
      const [stored] = arrayIn(responses[at]);
      const flat = stored === undefined ? [] : arrayIn(arrayIn(stored)[1]).map(bytesIn);
      for (const { length } of flat) bytes += length;
      entries.push(stored === undefined ? { ...entry, isDeleted: true } : { ...entry, fields: pairFields(flat) });
    }
  }
  return { entries: entries.concat(pending.slice(entries.length)), bytes };
}

/** An entry may repeat a field's name. It is then a list of pairs, so that no value is hidden. */
function pairFields(flat: readonly Uint8Array[]): Decoded {
  const pairs = [...chunks(flat.map(toValue), 2)].map(([name = null, value = null]) => [name, value] as const);
  const fields = new Map(pairs);
  return fields.size === pairs.length ? fields : pairs;
}
