import type { ExportPage } from "../../../core/contract/transfer";
import { type Failure, isFailure } from "../../../core/failure";
import type { ByteList } from "../../kit/names/byte-list";
import { numberAt, textAt } from "../values/bulk-reader";
import { formatBytes } from "../values/byte-text";
import { listEntries } from "../values/entries";
import { readShortStrings, readTypes, readValues } from "../values/small-values";
import { isCollection } from "../values/types";
import type { ExportScope } from "./export-scope";
import { formatSmallStreams } from "./export-stream";
import { formatElement, formatKeyLine, toLineType } from "./key-line";

export const BATCH_KEYS = 1_000;
/** Strings are read up to this length without asking for their lengths first. */
const SHORT_BYTES = 4 * 1024;
/** What JSON.GET has added for readers. A string in JSON has no raw line break. */
const INDENTATION = /\n */g;

export interface ExportedBatch {
  readonly page: ExportPage;
  /** Keys for which this batch had no room. */
  readonly deferred: ByteList;
  /** Keys for `exportKey`: large ones, those that have just changed, and those of unknown types. */
  readonly alone: readonly Buffer[];
}

/** A value as it is stored, or its JSON; null: deferred; undefined: to be read alone. */
type ReadValue = Buffer | string | Failure | null | undefined;

interface ReadKey {
  readonly index: number;
  readonly value: Buffer;
}

/** Reads small keys, with one pipeline for each command. */
export async function exportBatch(scope: ExportScope, keys: ByteList): Promise<ExportedBatch> {
  const { types, failures } = await readTypes(scope.bulk, keys);
  const values = await readSmallValues(scope, keys, types);
  // PTTL comes last, since it also tells which keys have vanished meanwhile.
  const ttls = await scope.bulk.send(["PTTL"], keys);
  const lines: string[] = [];
  const deferred: number[] = [];
  const alone: Buffer[] = [];
  for (let at = 0; at < keys.length; at++) {
    const value = failures.get(at) ?? ttls.failures.get(at) ?? values[at];
    const left = numberAt(ttls.list, at) ?? -1;
    if (left === -2) scope.missing.push(keys.at(at));
    else if (typeof value === "string" || Buffer.isBuffer(value)) {
      const type = types[at] ?? "";
      const ttlMs = scope.toTtl(left, ttls.sentAt);
      const head = { db: scope.db, key: textAt(keys, at), type: toLineType(type), ttlMs };
      lines.push(formatKeyLine(head, typeof value === "string" ? value : formatValue(type, value)));
    } else if (value === null) deferred.push(at);
    else if (value && value.code !== "notFound") scope.skip(value);
    else alone.push(keys.at(at));
  }
  // A small export is likely to be committed, where the order of SCAN would make a needless diff.
  const page = scope.toPage(keys.length < BATCH_KEYS ? lines.sort() : lines, lines.length);
  return { page, deferred: keys.select(deferred), alone };
}

async function readSmallValues(
  scope: ExportScope,
  keys: ByteList,
  types: readonly string[],
): Promise<readonly ReadValue[]> {
  const { bulk } = scope;
  const strings = await readShortStrings(bulk, keys, types, SHORT_BYTES);
  const others: number[] = [];
  const values = types.map((_, at): ReadValue => {
    if (strings.size(at) > 0 && strings.size(at) <= SHORT_BYTES) return strings.at(at);
    others.push(at);
    return undefined;
  });
  const stored = await readValues(
    bulk,
    keys.select(others),
    others.map((at) => types[at] ?? ""),
  );
  const hashes: ReadKey[] = [];
  const streams: ReadKey[] = [];
  for (const [at, index] of others.entries()) {
    const type = types[index];
    const value = stored[at];
    if (type === "stream" && Buffer.isBuffer(value)) streams.push({ index, value });
    else values[index] = typeof value !== "string" ? value : value === "deferred" ? null : undefined;
    if (type === "hash" && scope.hasFieldTtls && Buffer.isBuffer(value)) hashes.push({ index, value });
  }
  // A plain listpack cannot hold fields that expire, so most hashes need no HPTTL.
  const { list: encodings } = await bulk.send(["OBJECT", "ENCODING"], keys.select(hashes.map(({ index }) => index)));
  const expiring = hashes.filter((_, at) => textAt(encodings, at) !== "listpack");
  const fields = expiring.length
    ? await scope.formatFields(
        expiring.map(({ index, value }) => ({ key: textAt(keys, index), entries: listEntries("hash", value) })),
      )
    : [];
  for (const [at, { index }] of expiring.entries()) {
    const own = fields[at];
    values[index] = isFailure(own) ? own : own?.length ? `[${own}]` : undefined;
  }
  const formatted = await formatSmallStreams(
    bulk,
    streams.map(({ index, value }) => ({ key: keys.at(index), value })),
  );
  for (const [at, { index }] of streams.entries()) values[index] = formatted[at];
  return values;
}

function formatValue(type: string, value: Buffer): string {
  if (isCollection(type)) return `[${listEntries(type, value).map((entry) => formatElement(type, entry))}]`;
  const bytes = value.toString("latin1");
  return formatBytes(type === "string" ? bytes : bytes.replace(INDENTATION, ""));
}
