import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import { decodesToItself } from "../../../core/decoded";
import { keyValue } from "../../kit/names/name-address";
import type { SmallCollection } from "../bulk/small-values";
import { ReplyReader } from "../changes/encoding";
import { listJson, MAX_MEMBER_BYTES, objectJson, scoredJson } from "../documents/json-text";
import { KeyReader, MAX_PIECE_LENGTH } from "../documents/key-reader";

/** Printable ASCII that JSON does not escape, except gzip in Base64. */
const PLAIN = /^(?!H4sI)[ !#-[\]-~]*$/;
const NO_SERVER = { batch: async () => [] };

const isPlain = (text: string): boolean => text.length <= MAX_MEMBER_BYTES && decodesToItself(text) && PLAIN.test(text);
const toBytes = (text: string): Buffer => Buffer.from(text, "latin1");

/**
 * The decoded document of a collection that was read whole, with the same bytes as `readKey` gives. Undefined if that
 * may have several pieces.
 */
export async function buildSmallDocument(
  key: Uint8Array,
  collection: SmallCollection,
  decoder: ValueDecoder,
  signal: AbortSignal,
): Promise<DocumentPart | undefined> {
  const { type } = collection;
  const source = keyValue(key);
  const hasRule = decoder.hasRule(source);
  let reader: KeyReader | undefined;
  const getReader = () => (reader ??= new KeyReader(NO_SERVER, 0, Buffer.from(key), signal, decoder));
  const entries = listEntries(collection);
  const lines: string[] = [];
  let room = MAX_PIECE_LENGTH / 2;
  for (const [first, second] of entries) {
    const member = type === "hash" ? second : first;
    const json = !hasRule && isPlain(member) ? `"${member}"` : await getReader().member(toBytes(member));
    room -= json.length;
    if (room < 0) return undefined;
    lines.push(type === "zset" ? scoredJson(json, second) : json);
  }
  let json: string;
  if (type !== "hash") json = listJson(lines);
  else if (entries.every(([name]) => isPlain(name)))
    json = objectJson(entries.map(([name], at) => `"${name}": ${lines[at]}`));
  else json = await getReader().pairs(entries.map(([name], at) => [toBytes(name), lines[at] as string]));
  const bytes = Buffer.from(`${json}\n`);
  return bytes.length < MAX_PIECE_LENGTH ? { bytes, source, language: "json", hasEntries: true } : undefined;
}

/** The entries in the order of the document. Latin-1 keeps the bytes and their order, and is cheaper than Buffers. */
function listEntries({ type, value }: SmallCollection): readonly (readonly [string, string])[] {
  const reader = new ReplyReader(value);
  const text = value.toString("latin1");
  const next = () => {
    const length = reader.readLength();
    reader.at += length + 2;
    return text.slice(reader.at - length - 2, reader.at - 2);
  };
  const width = type === "hash" || type === "zset" ? 2 : 1;
  const entries: [string, string][] = [];
  for (let left = reader.readLength(); left > 0; left -= width) entries.push([next(), width === 2 ? next() : ""]);
  return type === "hash" || type === "set" ? entries.sort((one, other) => (one[0] < other[0] ? -1 : 1)) : entries;
}
