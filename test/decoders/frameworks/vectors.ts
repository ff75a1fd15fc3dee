import type { ValueSource } from "../../../src/core/contract/decoding";
import { decodedLine } from "../../../src/core/values/decoded-json";
import { createDecoder, type DecoderOptions } from "../../../src/decoders/decode";
import { formatText } from "../../../src/systems/kit/decoded-value";
import written from "../vectors/frameworks.json";

export const KEY: ValueSource = { name: "orders", role: "key", recordKey: null };
export const VALUE: ValueSource = { ...KEY, role: "value" };
export const CACHED: ValueSource = { name: "order:77", role: "value", isCached: true };

export type VectorName = keyof typeof written;
export const VECTOR_NAMES = Object.keys(written) as VectorName[];

export const vector = (name: VectorName): Buffer => Buffer.from(written[name], "hex");

/** Where Writers.java has taken a vector from. */
export function placeOf(name: VectorName): ValueSource {
  const [writer = "", part = ""] = name.split("/");
  if (writer === "redisson" || writer === "jdk") return CACHED;
  if (writer === "header") return { name: "orders-dlt", role: "header", header: part };
  return { ...(part === "key" || part.startsWith("long ") ? KEY : VALUE), name: writer };
}

const { signal } = new AbortController();

/** The format and the value as a document has them, and the formats with a problem: `int64 (a guess): 7 !registry` */
export async function show(bytes: Uint8Array, source: ValueSource, options: DecoderOptions = {}): Promise<string> {
  const decoding = await createDecoder(options).decode(bytes, source, signal);
  const problems = (decoding.problems ?? []).map(({ format }) => ` !${format}`).join("");
  return `${formatText(decoding)}: ${decodedLine(decoding.value)}${problems}`;
}
