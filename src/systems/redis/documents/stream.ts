import { count, text } from "../../../core/text";
import type { Piece } from "../../kit/document-part";
import { arrayIn, bytesIn, pairsIn, type Reply, textIn } from "../client/replies";
import { listJson, type Pair, streamEntryJson } from "../values/json-text";
import { elementsAtOnce, type KeyReader, PieceBuilder } from "../values/key-reader";
import { boundAfter } from "../values/stream-ids";
import { invalidPart, totalText } from "./collections";

interface Entry {
  readonly id: string;
  readonly json: string;
}

type Where =
  | { readonly from: "start" }
  | { readonly from: "end" }
  | { readonly from: "after" | "before"; readonly id: string };
/**
 * Entries of a stream, oldest first.
 * @param part "" for the beginning, "end", or "after-<id>" and "before-<id>" for the entries next to one
 */
export async function readStream(reader: KeyReader, part: string): Promise<Piece> {
  const where = whereIn(part);
  const total = await reader.length("XLEN");
  const step = await elementsAtOnce(reader, total);
  const back = where.from === "before" || where.from === "end";
  const filling = new PieceBuilder<Entry>();
  let at = "id" in where ? boundAfter(where.id, back) : back ? "+" : "-";
  let more = at !== undefined;
  while (at !== undefined && more && !filling.full) {
    // One more entry than fits shows whether there are more.
    const wanted = Math.min(step, filling.room) + 1;
    const range = back ? ["XREVRANGE", at, "-"] : ["XRANGE", at, "+"];
    const [name = "", ...bounds] = range;
    const replies = arrayIn(await reader.ask(name, ...bounds, "COUNT", `${wanted}`));
    const entries = await Promise.all(replies.map((reply) => entryIn(reader, reply)));
    more = entries.length === wanted;
    for (const entry of entries) {
      if (filling.take(entry, entry.json.length)) at = boundAfter(entry.id, back);
      else more = true;
    }
  }
  const entries = back ? filling.items.reverse() : filling.items;
  return { json: listJson(entries.map(({ json }) => json)), ...positionAndLinks(where, entries, more, total) };
}

/** One entry, or null if it has just been deleted. */
export async function readStreamEntry(reader: KeyReader, id: Buffer): Promise<Piece> {
  const [reply] = arrayIn(await reader.ask("XRANGE", id, id));
  return { json: reply ? (await entryIn(reader, reply)).json : "null" };
}

function positionAndLinks(
  where: Where,
  entries: readonly Entry[],
  more: boolean,
  total: number | undefined,
): Omit<Piece, "json"> {
  const [first, last] = [entries[0], entries.at(-1)];
  const back = where.from === "before" || where.from === "end";
  const before = back ? more : where.from === "after";
  const after = back ? where.from === "before" : more;
  if (!first || !last) return total !== 0 && where.from !== "start" ? { previous: "", notice: text("No entries") } : {};
  if (!before && !after) return {};
  return {
    ...(before ? { previous: `before-${first.id}` } : {}),
    ...(after ? { next: `after-${last.id}`, last: "end" } : {}),
    notice: text("{0} of {1} entries, {2} to {3}", count(entries.length), totalText(total), first.id, last.id),
  };
}

async function entryIn(reader: KeyReader, reply: Reply): Promise<Entry> {
  const [id, fields] = arrayIn(reply);
  const name = textIn(id);
  // A trimmed entry that is still pending has no fields.
  const items = fields === null || fields === undefined ? [] : arrayIn(fields);
  return { id: name, json: await writeStreamEntry(reader, name, items) };
}

/** An entry as JSON. @param items names and values in turn */
export async function writeStreamEntry(reader: KeyReader, id: string, items: readonly Reply[]): Promise<string> {
  const pairs = await Promise.all(
    pairsIn(items).map(async ([name, value]): Promise<Pair> => [bytesIn(name), await reader.member(bytesIn(value))]),
  );
  pairs.push(...(await reader.unpacked(items)));
  return streamEntryJson(id, await reader.pairs(pairs, "  "));
}

function whereIn(part: string): Where {
  if (part === "") return { from: "start" };
  if (part === "end") return { from: "end" };
  const [, from, id] = /^(after|before)-(\d{1,20}-\d{1,20})$/.exec(part) ?? [];
  if (id === undefined) throw invalidPart(part);
  return { from: from === "after" ? "after" : "before", id };
}
