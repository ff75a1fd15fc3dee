import type { CollectionType, EntryRequest } from "../../../core/contract/entries";
import { ifRefused, withFallback } from "../client/refusals";
import { arrayIn, bytesIn, bytesListIn, numberIn, pairsIn, scanIn, textIn } from "../client/replies";
import { shortestScore } from "./entry-target";
import { readFields } from "./hash-fields";
import { scoreText } from "./json-text";
import type { KeyReader } from "./key-reader";
import { NO_BYTES, type StoredEntry } from "./stored-entry";
import { boundAfter } from "./stream-ids";

export interface BatchRequest extends Pick<EntryRequest, "reversed" | "start" | "cursor"> {
  readonly type: CollectionType;
  /** entries to request */
  readonly count: number;
  /** true: in the order of the hash table, also for a sorted set */
  readonly scans: boolean;
  /** for MATCH */
  readonly pattern?: string;
  /** whether the server supports HSCAN … NOVALUES */
  readonly namesOnly: boolean;
}

export interface Batch {
  readonly entries: readonly StoredEntry[];
  readonly cursor?: string;
}

/** Reads the next entries with one range or scan command, whose cost does not depend on the size of the collection. */
export function readBatch(reader: KeyReader, request: BatchRequest): Promise<Batch> {
  switch (request.type) {
    case "hash":
      return request.namesOnly
        ? withFallback(scanNames(reader, request), () => scanFields(reader, request))
        : scanFields(reader, request);
    case "set":
      return scanMembers(reader, request);
    case "zset":
      return request.scans ? scanScores(reader, request) : readRanked(reader, request);
    case "list":
      return readElements(reader, request);
    case "stream":
      return readStreamEntries(reader, request);
  }
}

async function scan(reader: KeyReader, command: string, request: BatchRequest, ...options: readonly string[]) {
  const { cursor = "0", count, pattern } = request;
  const match = pattern === undefined ? [] : ["MATCH", pattern];
  const scanned = scanIn(await reader.ask(command, cursor, ...match, "COUNT", `${count}`, ...options));
  return { items: scanned.items, cursor: scanned.cursor === "0" ? undefined : scanned.cursor };
}

async function scanScores(reader: KeyReader, request: BatchRequest): Promise<Batch> {
  const { items, cursor } = await scan(reader, "ZSCAN", request);
  return {
    entries: pairsIn(items).map(([name, score]) => ({ name, content: Buffer.from(shortestScore(score)) })),
    cursor,
  };
}

async function scanFields(reader: KeyReader, request: BatchRequest): Promise<Batch> {
  const { items, cursor } = await scan(reader, "HSCAN", request);
  return { entries: pairsIn(items).map(([name, content]) => ({ name, content })), cursor };
}

async function scanMembers(reader: KeyReader, request: BatchRequest): Promise<Batch> {
  const { items, cursor } = await scan(reader, "SSCAN", request);
  return { entries: items.map((name) => ({ name, content: NO_BYTES })), cursor };
}

/** Leaves out values that are too long, which HSCAN with values cannot do. */
async function scanNames(reader: KeyReader, request: BatchRequest): Promise<Batch> {
  const { items, cursor } = await scan(reader, "HSCAN", request, "NOVALUES");
  const entries: StoredEntry[] = [];
  for await (const [name, content] of readFields(reader, items))
    if (content !== undefined) entries.push({ name, content });
  return { entries, cursor };
}

async function readRanked(reader: KeyReader, request: BatchRequest): Promise<Batch> {
  const { reversed, cursor, count } = request;
  const first = cursor === undefined ? await firstRank(reader, request) : Number(cursor);
  const reply = await reader.ask(reversed ? "ZRANGE" : "ZREVRANGE", `${first}`, `${first + count - 1}`, "WITHSCORES");
  const entries = pairsIn(bytesListIn(reply)).map(([name, content], at) => ({ name, content, position: first + at }));
  return { entries, cursor: entries.length < count ? undefined : `${first + count}` };
}

async function firstRank(reader: KeyReader, { start, reversed }: BatchRequest): Promise<number> {
  if (!start || "id" in start) return 0;
  if ("position" in start) return start.position;
  const bound = `(${scoreText(start.score)}`;
  return numberIn(await reader.ask("ZCOUNT", ...(reversed ? ["-inf", bound] : [bound, "+inf"])));
}

/** Adds the ranks to members that were found by name, if the user may read them. */
export async function withRanks(
  reader: KeyReader,
  entries: readonly StoredEntry[],
  reversed = false,
): Promise<readonly StoredEntry[]> {
  const command = reversed ? "ZRANK" : "ZREVRANK";
  const ranks = await reader.askAll(entries.map(({ name }) => [command, name])).catch(ifRefused);
  return entries.map((entry, at) => {
    const rank = ranks?.[at] ?? null;
    return rank === null ? entry : { ...entry, position: numberIn(rank) };
  });
}

async function readElements(reader: KeyReader, { reversed, start, cursor, count }: BatchRequest): Promise<Batch> {
  let next = cursor === undefined ? (start && "position" in start ? start.position : undefined) : Number(cursor);
  if (reversed && cursor === undefined)
    next = Math.min(next ?? Number.POSITIVE_INFINITY, numberIn(await reader.ask("LLEN")) - 1);
  next ??= 0;
  const [first, last] = reversed ? [Math.max(0, next - count + 1), Math.max(0, next)] : [next, next + count - 1];
  const entries = bytesListIn(await reader.ask("LRANGE", `${first}`, `${last}`)).map((content, at) => ({
    name: Buffer.from(`${first + at}`),
    content,
    position: first + at,
  }));
  if (reversed) return { entries: entries.reverse(), cursor: first > 0 ? `${first - 1}` : undefined };
  return { entries, cursor: entries.length < count ? undefined : `${last + 1}` };
}

async function readStreamEntries(reader: KeyReader, request: BatchRequest): Promise<Batch> {
  const { reversed, start, cursor, count } = request;
  const [command, first, last] = reversed ? ["XRANGE", "-", "+"] : ["XREVRANGE", "+", "-"];
  const from = cursor ?? (start && "id" in start ? start.id : first);
  const entries = arrayIn(await reader.ask(command, from, last, "COUNT", `${count}`)).map((reply): StoredEntry => {
    const [id, fields] = arrayIn(reply);
    return { name: bytesIn(id), content: NO_BYTES, fields: bytesListIn(fields ?? []) };
  });
  const end = entries.length < count ? undefined : entries.at(-1);
  return { entries, cursor: end && boundAfter(textIn(end.name), !reversed) };
}
