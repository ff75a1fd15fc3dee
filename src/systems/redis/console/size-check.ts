// Estimates the cost of a read before it is sent, since a timeout does not stop a command on the server.
import { count, size, type Text, text } from "../../../core/text";
import { shownKey } from "../../kit/keys/edited-key";
import { numberIn, textIn } from "../client/replies";
import { MAX_RESPONSE_ELEMENTS } from "../commands/table";
import { MAX_MEMBER_BYTES } from "../values/json-text";
import type { KeyReader } from "../values/key-reader";
import { TYPES } from "../values/types";
import type { ConsoleCall } from "./call";

export const MAX_RESPONSE_BYTES = 8 * 1024 * 1024;
/** Elements that the server may visit for a smaller response. */
const MAX_VISITED = 100_000;

export interface OversizedRead {
  readonly key: Buffer;
  readonly why: Text;
  readonly hasEntries: boolean;
  /** For a range of a stream, which cannot be counted: the read may run if it turns out to have no more entries than this. */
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
  const why =
    visited > maxElements
      ? text(
          "{0} could read {1} elements, and the limit is {2}. Ask for fewer, or open {3} in pages.",
          call.name,
          count(visited),
          count(maxElements),
          shownKey(key),
        )
      : text(
          "{0} could read about {1}, and the limit is {2}. Ask for less, or open {3} in pages.",
          call.name,
          size(bytes),
          size(maxBytes),
          shownKey(key),
        );
  if (extent !== "ids" || call.args.slice(1, 3).every((id) => id === "-" || id === "+"))
    return { key, why, hasEntries };
  return {
    key,
    why,
    hasEntries,
    maxEntries: Math.min(MAX_RESPONSE_ELEMENTS, Math.floor((returned * maxBytes) / bytes)),
  };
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
  if (!lengthCommand) return isOnePath(call) ? nothing : { ...nothing, bytes: (await reader.memory()) ?? 0 };
  const length = numberIn(await reader.ask(lengthCommand));
  const selected = length && (await countSelected(call, reader, length));
  if (type === "string") return { ...nothing, bytes: selected };
  const skipped = Math.max(0, Math.min(length, call.getNumber("offset") ?? 0));
  const visited =
    extent === "search" && !call.has("ANY") ? limitTo(length, call.getNumber("length")) : selected + skipped;
  const returned = shape || call.has("COUNT") ? Math.min(selected, visited) : 0;
  // The memory of a hash says little about the names of its fields.
  const hasValues = returned > 0 && shape && (shape !== "fields" || call.has("WITHVALUES"));
  const bytes = hasValues ? (((await reader.memory()) ?? 0) * returned) / length : 0;
  return { key: reader.key, visited, returned, bytes };
}

/** Whether JSON.GET names one member, without wildcards, slices or filters. */
const isOnePath = ({ args }: ConsoleCall): boolean => args.length === 2 && !/^[$.]?$|\.\.|[*?:]/.test(args[1] ?? "");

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
  if (extent === "range") return countRange(length, bounds);
  if (extent !== "scores" && extent !== "names") return limitTo(length, wanted);
  if (call.has("REV") || call.name.startsWith("ZREV")) bounds.reverse();
  const inRange = await reader.ask(
    extent === "scores" ? "ZCOUNT" : "ZLEXCOUNT",
    ...bounds.map((bound) => Buffer.from(bound, "latin1")),
  );
  return limitTo(numberIn(inRange), wanted);
}
