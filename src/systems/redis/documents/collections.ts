import { Failure } from "../../../core/failure";
import { count, type Text, text, verbatim } from "../../../core/text";
import type { Piece } from "../../kit/document-part";
import { compareBytes } from "../../kit/names/arena";
import { withFallback } from "../client/refusals";
import { arrayIn, bytesIn, bytesListIn, pairsIn, scanIn, textIn } from "../client/replies";
import { readFields } from "../values/hash-fields";
import { clippedJson, listJson, type Pair, scoredJson } from "../values/json-text";
import { elementsAtOnce, type KeyReader, MAX_ELEMENTS, MAX_PIECE_LENGTH, PieceBuilder } from "../values/key-reader";

/** Elements of a list, by index. */
export const readList = (reader: KeyReader, part: string): Promise<Piece> =>
  readIndexed(reader, part, "LLEN", async (from, to) =>
    reader.members(bytesListIn(await reader.ask("LRANGE", `${from}`, `${to}`))),
  );

/** Members of a sorted set with their scores, by rank. */
export const readSortedSet = (reader: KeyReader, part: string): Promise<Piece> =>
  readIndexed(reader, part, "ZCARD", async (from, to) => {
    const pairs = pairsIn(arrayIn(await reader.ask("ZRANGE", `${from}`, `${to}`, "WITHSCORES")));
    const members = await reader.members(pairs.map(([member]) => bytesIn(member)));
    return pairs.map(([, score], index) => scoredJson(members[index] as string, textIn(score)));
  });

async function readIndexed(
  reader: KeyReader,
  part: string,
  length: string,
  read: (from: number, to: number) => Promise<readonly string[]>,
): Promise<Piece> {
  const begin = indexIn(part);
  const total = await reader.length(length);
  const step = await elementsAtOnce(reader, total);
  const filling = new PieceBuilder<string>();
  while (!filling.full && begin + filling.items.length < (total ?? Number.POSITIVE_INFINITY)) {
    const from = begin + filling.items.length;
    const lines = await read(from, from + Math.min(step, filling.room) - 1);
    if (lines.length === 0) break;
    for (const line of lines) if (!filling.take(line, line.length)) break;
  }
  const json = listJson(filling.items);
  const end = begin + filling.items.length;
  if (total !== undefined) return { json, ...positionAndLinks(begin, end, total) };
  if (!filling.full && (end > begin || begin === 0)) return { json, ...positionAndLinks(begin, end, end) };
  const previous = begin > 0 ? { previous: previousPart(begin) } : {};
  if (end === begin) return { json, ...previous, notice: text("No entries") };
  const notice = text("Elements {0} to {1} of {2}", count(begin + 1), count(end), totalText(total));
  return { json, ...previous, next: `${end}`, notice };
}

/** @param total undefined if the command that returns it is refused */
export const totalText = (total: number | undefined): Text => (total === undefined ? verbatim("?") : count(total));

/** The position of a piece, and the links to the others. */
export function positionAndLinks(begin: number, end: number, total: number): Omit<Piece, "json"> {
  if (begin === 0 && end >= total) return {};
  const last = Math.max(0, Math.floor((total - 1) / MAX_ELEMENTS) * MAX_ELEMENTS);
  return {
    ...(begin > 0 ? { previous: previousPart(Math.min(begin, total)) } : {}),
    ...(end < total ? { next: `${end}` } : {}),
    ...(end < total && last > end ? { last: `${last}` } : {}),
    notice:
      end > begin
        ? text("Elements {0} to {1} of {2}", count(begin + 1), count(end), count(total))
        : text("It has fewer elements: {0}", count(total)),
  };
}

const previousPart = (begin: number): string => (begin > MAX_ELEMENTS ? `${begin - MAX_ELEMENTS}` : "");

export function indexIn(part: string): number {
  if (/^\d{0,15}$/.test(part)) return Number(part);
  throw invalidPart(part);
}

export function invalidPart(part: string): Failure {
  return new Failure({
    code: "invalid",
    what: text("“{0}” is not a valid part of this key.", part),
    fix: text("Remove the query string from the address to see the beginning."),
  });
}

/** A field and its value as JSON; undefined if the field no longer exists. */
export type Read = readonly [name: Buffer, json: string | undefined];

/**
 * Elements in the order of SCAN, sorted within each piece. The only links are to the next piece and to the beginning.
 * An element may appear twice if the collection grows meanwhile.
 * @param part of the address: `<cursor>@<number of elements before>`
 */
export async function readScanned(
  reader: KeyReader,
  part: string,
  total: number | undefined,
  [command = "", ...options]: readonly string[],
  read: (items: readonly Buffer[]) => Iterable<Read> | AsyncIterable<Read>,
): Promise<{ readonly pairs: readonly Pair[]; readonly links: Omit<Piece, "json"> }> {
  const [, begin = "0", before = "0"] = /^(?:(\d{1,20})@(\d{1,15}))?$/.exec(part) ?? [];
  if (part !== "" && !part.startsWith(`${begin}@`)) throw invalidPart(part);
  const step = await elementsAtOnce(reader, total);
  const pairs = new Map<string, readonly [Buffer, string]>();
  let cursor = begin;
  let length = 0;
  do {
    const scanned = scanIn(await reader.ask(command, cursor, "COUNT", `${step}`, ...options));
    cursor = scanned.cursor;
    for await (const [name, value] of read(scanned.items)) {
      if (value === undefined) continue;
      pairs.set(name.toString("latin1"), [name, value]);
      length += name.length + value.length;
    }
  } while (cursor !== "0" && pairs.size + step / 2 < MAX_ELEMENTS && length < MAX_PIECE_LENGTH / 2);
  const sorted = [...pairs.values()].sort(([a], [b]) => compareBytes(a, b));
  if (begin === "0" && cursor === "0") return { pairs: sorted, links: {} };
  const end = Number(before) + sorted.length;
  const notice = text(
    "Elements {0} to {1} of about {2}, in server order",
    count(Number(before) + 1),
    count(end),
    totalText(total),
  );
  return { pairs: sorted, links: { ...(cursor === "0" ? {} : { next: `${cursor}@${end}` }), notice } };
}

/** Members of a set. */
export async function readSet(reader: KeyReader, part: string): Promise<Piece> {
  const total = await reader.length("SCARD");
  const read = (members: readonly Buffer[]) => members.map((member): Read => [member, ""]);
  const { pairs, links } = await readScanned(reader, part, total, ["SSCAN"], read);
  return { json: listJson(await reader.members(pairs.map(([member]) => member))), ...links };
}

/** Up to this number of fields, all names are read, so that they can be sorted and paged in both directions. */
export const MAX_NAMES = 20_000;
/** Largest hash in bytes whose names are all read. */
const MAX_NAMED_HASH_BYTES = 64 * 1024 * 1024;
/** Number of fields up to which a hash of unknown size counts as small. */
const FEW = 1_000;

/**
 * Fields of a hash.
 * @param namesOnly whether the server supports HSCAN … NOVALUES
 */
export async function readHash(reader: KeyReader, part: string, namesOnly: boolean): Promise<Piece> {
  const total = await reader.length("HLEN");
  const memory = await reader.memory();
  const small =
    total !== undefined && total <= MAX_NAMES && (memory === undefined ? total <= FEW : memory <= MAX_NAMED_HASH_BYTES);
  // HSCAN with values needs no other command.
  const scanWithValues = () => scanHash(reader, part, total, false);
  if (small && !part.includes("@")) return withFallback(readSorted(reader, indexIn(part), total), scanWithValues);
  return namesOnly ? withFallback(scanHash(reader, part, total, true), scanWithValues) : scanWithValues();
}

async function scanHash(
  reader: KeyReader,
  part: string,
  total: number | undefined,
  namesOnly: boolean,
): Promise<Piece> {
  const command = ["HSCAN", ...(namesOnly ? ["NOVALUES"] : [])];
  const read = (items: readonly Buffer[]) => (namesOnly ? readPairs(reader, items) : valuesIn(reader, items));
  const { pairs, links } = await readScanned(reader, part, total, command, read);
  return { json: await reader.pairs(pairs), ...links };
}

async function readSorted(reader: KeyReader, begin: number, total: number): Promise<Piece> {
  const names = [...bytesListIn(await reader.ask("HKEYS"))].sort(compareBytes);
  const filling = new PieceBuilder<Pair>();
  let end = begin;
  for await (const pair of readPairs(reader, names.slice(begin, begin + MAX_ELEMENTS))) {
    if (pair[1] !== undefined && !filling.take([pair[0], pair[1]], pair[0].length + pair[1].length)) break;
    end++;
  }
  return { json: await reader.pairs(filling.items), ...positionAndLinks(begin, end, names.length || total) };
}

async function* valuesIn(reader: KeyReader, items: readonly Buffer[]): AsyncGenerator<Read> {
  for (const [name, value] of pairsIn(items)) yield [name, await reader.member(value)];
}

async function* readPairs(reader: KeyReader, names: readonly Buffer[]): AsyncGenerator<Read> {
  for await (const [name, value] of readFields(reader, names)) {
    if (typeof value === "number") yield [name, clippedJson(new Uint8Array(), value)];
    else yield [name, value && (await reader.member(value))];
  }
}
