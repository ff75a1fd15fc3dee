// Estimates the cost of a read before it is sent, since a timeout does not stop a command on the server.

import { count, joinSentences, size, type Text, text } from "../../../core/text";
import { shownKey } from "../../kit/keys/edited-key";
import { numberIn, type Reply, textIn } from "../client/replies";
import { MAX_RESPONSE_ELEMENTS } from "../commands/command";
import { MAX_MEMBER_BYTES } from "../values/json-text";
import type { KeyReader } from "../values/key-reader";
import { parseProperties } from "../values/properties";
import { TYPES } from "../values/types";
import type { ConsoleCall } from "./call";

/** @limit Views | Redis console: size of a read | about {size} */
export const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;
/**
 * Elements that the server may visit for a smaller response.
 * @limit Views | Redis console: elements that a command such as `LPOS` may search | {count}
 */
const MAX_VISITED = 100_000;

/** Counts the elements of the types of which the editor shows only a part. */
const UNPAGED_LENGTHS: Readonly<Record<string, (reader: KeyReader) => Promise<Reply | undefined>>> = {
  array: (reader) => reader.ask("ARCOUNT"),
  vectorset: (reader) => reader.ask("VCARD"),
  "TopK-TYPE": async (reader) => parseProperties(await reader.ask("TOPK.INFO")).get("k"),
  "TSDB-TYPE": async (reader) => parseProperties(await reader.ask("TS.INFO")).get("totalSamples"),
};

export interface OversizedRead {
  readonly key: Buffer;
  readonly why: Text;
  readonly hasEntries: boolean;
  /** Whether the editor can show all of the key instead. */
  readonly hasPages: boolean;
  /** For a range of a stream or a time series, which cannot be counted: the read may run if it turns out to have no more entries than this. */
  readonly maxEntries?: number;
}

interface KeyCost {
  readonly key: Buffer;
  readonly visited: number;
  readonly returned: number;
  readonly bytes: number;
}

/** Undefined if the read is small enough. Rejects if the user may not read a length. */
export async function checkSize(call: ConsoleCall, readers: readonly KeyReader[]): Promise<OversizedRead | undefined> {
  const { extent } = call.spec;
  if (!extent) return undefined;
  const measured = extent === "difference" ? readers.slice(0, 1) : readers;
  const all = await Promise.all(measured.map((reader) => measureKey(call, reader)));
  all.sort((one, other) => other.visited - one.visited || other.bytes - one.bytes);
  const costs = extent === "intersection" ? all.slice(-1) : all;
  const sum = (part: Exclude<keyof KeyCost, "key">) => costs.reduce((total, cost) => total + cost[part], 0);
  const [visited, returned, bytes] = [sum("visited"), sum("returned"), Math.ceil(sum("bytes"))];
  const hasEntries = visited > 0;
  const isOneString = costs.length === 1 && call.spec.types?.includes("string");
  const maxBytes = isOneString ? MAX_MEMBER_BYTES : MAX_RESPONSE_BYTES;
  const maxElements = returned > MAX_RESPONSE_ELEMENTS ? MAX_RESPONSE_ELEMENTS : MAX_VISITED;
  if (!costs[0] || (visited <= maxElements && bytes <= maxBytes)) return undefined;
  const { key } = costs[0];
  const hasPages = !call.spec.types?.some((type) => type in UNPAGED_LENGTHS);
  const why = joinSentences(
    visited > maxElements
      ? text("{0} could read {1} elements, and the limit is {2}.", call.name, count(visited), count(maxElements))
      : text("{0} could read about {1}, and the limit is {2}.", call.name, size(bytes), size(maxBytes)),
    hasPages ? text("Ask for less, or open {0} in pages.", shownKey(key)) : text("Ask for a smaller range or count."),
  );
  const oversized = { key, why, hasEntries, hasPages };
  const mayBeSmall =
    extent === "timestamps"
      ? !call.has("COUNT")
      : extent === "ids" && call.args.slice(1, 3).some((id) => id !== "-" && id !== "+");
  if (!mayBeSmall) return oversized;
  return { ...oversized, maxEntries: Math.min(MAX_RESPONSE_ELEMENTS, Math.floor((returned * maxBytes) / bytes)) };
}

async function measureKey(call: ConsoleCall, reader: KeyReader): Promise<KeyCost> {
  const { types, shape, extent } = call.spec;
  const nothing = { key: reader.key, visited: 0, returned: 0, bytes: 0 };
  const type = textIn(await reader.ask("TYPE"));
  // The command itself reports a wrong type.
  if (!types?.includes(type)) return nothing;
  if (extent === "fields") {
    const lengths = await reader.askAll(call.args.slice(1).map((field) => ["HSTRLEN", Buffer.from(field, "latin1")]));
    return { ...nothing, visited: lengths.length, bytes: lengths.map(numberIn).reduce((sum, one) => sum + one) };
  }
  const lengthCommand = TYPES[type]?.length;
  const counting = lengthCommand ? reader.ask(lengthCommand) : UNPAGED_LENGTHS[type]?.(reader);
  if (!counting) return isOnePath(call) ? nothing : { ...nothing, bytes: (await reader.memory()) ?? 0 };
  const length = numberIn(await counting);
  const selected = length && (await countSelected(call, reader, length));
  if (type === "string") return { ...nothing, bytes: selected };
  const skipped = Math.max(0, Math.min(length, call.getNumber("offset") ?? 0));
  const visited =
    extent === "search" && !call.has("ANY") ? limitTo(length, call.getNumber("length")) : selected + skipped;
  const returned = shape || call.has("COUNT") || extent === "timestamps" ? Math.min(selected, visited) : 0;
  // The memory of a hash says little about the names of its fields.
  const hasValues = returned > 0 && shape && (shape !== "fields" || call.has("WITHVALUES"));
  const stored = extent === "positions" ? Math.min(returned, length) : returned;
  const bytes = hasValues ? (((await reader.memory()) ?? 0) * stored) / length : 0;
  return { key: reader.key, visited, returned, bytes };
}

/** Whether a read of JSON names one member, without wildcards, slices or filters. */
function isOnePath(call: ConsoleCall): boolean {
  const [path = "", ...others] = call.getAll("path");
  return others.length === 0 && !/^[$.]?$|\.\.|[*?:]/.test(path);
}

/** The number of an array's elements that a read visits at most. Positions have 64 bits, and may come in either order. */
function countPositions(call: ConsoleCall, length: number): number {
  const [start, end] = call.getAll("start", "end").map((bound) => (/^\d+$/.test(bound) ? BigInt(bound) : undefined));
  const span = start === undefined || end === undefined ? length : Math.abs(Number(end - start)) + 1;
  // ARGETRANGE also returns the empty positions, and ARGREP may visit all elements for one match.
  if (call.name === "ARGETRANGE") return span;
  return limitTo(Math.min(span, length), call.name === "ARSCAN" ? call.getNumber("count") : undefined);
}

/** In most commands, a limit below 1 means none. */
const limitTo = (length: number, limit = 0): number => (limit > 0 ? Math.min(length, limit) : length);

/** The number of elements from one index to another, each of which counts from the end if it is negative. */
export function countRange(length: number, bounds: readonly string[]): number {
  const [start = 0, stop = 0] = bounds.map(Number).map((index) => (index < 0 ? length + index : index));
  // The command fails if an index is not an integer, and then selects nothing.
  return Math.max(0, Math.min(stop, length - 1) - Math.max(start, 0) + 1) || 0;
}

/** The number of elements, or bytes of a string, that the arguments select at most. */
async function countSelected(call: ConsoleCall, reader: KeyReader, length: number): Promise<number> {
  const extent = call.has("BYSCORE") ? "scores" : call.has("BYLEX") ? "names" : call.spec.extent;
  const wanted = call.getNumber("count");
  const bounds = call.args.slice(1, 3);
  if (extent === "sample") return Math.abs(Math.min(length, wanted ?? 1));
  if (extent === "ids") return Math.max(0, Math.min(length, wanted ?? length));
  if (extent === "positions") return countPositions(call, length);
  if (extent === "range") return countRange(length, bounds);
  if (extent !== "scores" && extent !== "names") return limitTo(length, wanted);
  if (call.has("REV") || call.name.startsWith("ZREV")) bounds.reverse();
  const inRange = await reader.ask(
    extent === "scores" ? "ZCOUNT" : "ZLEXCOUNT",
    ...bounds.map((bound) => Buffer.from(bound, "latin1")),
  );
  return limitTo(numberIn(inRange), wanted);
}
