import type { CollectionType } from "../../../core/contract/entries";
import { type Decoded, Tagged } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { jsonValue } from "../../../core/values/plain-value";
import { MAX_DEPTH } from "../../../decoders/json/layout";
import { toStoredJson } from "../../../decoders/json/stored-json";
import { parseJson } from "../../../decoders/values/json";
import type { FieldPrefilter } from "../../kit/search/field-prefilter";
import type { Content, DecodedContent } from "../../kit/search/items";
import { fromLatin1, listEntries, type TextEntry } from "../values/entries";
import { listJson, numberJson, objectJson, scoredJson, streamEntryJson } from "../values/json-text";
import { decodePlain, isJsonElement, toText } from "./plain-elements";

type Fields = ReadonlyMap<string, Decoded>;

/** Max bytes of an element, far below those at which a document truncates it. */
const MAX_ELEMENT_BYTES = 32 * 1024;

/** The document of a plain collection. Conditions and counts need only its value, so its text is written on demand. */
export class PlainDocument implements Content {
  readonly shape = "collection";
  private written: string | undefined;
  private encoded: Buffer | undefined;

  private constructor(
    private readonly type: CollectionType,
    private readonly value: Fields | Iterable<Decoded>,
    readonly size: number,
    private readonly stored?: readonly object[],
  ) {}

  /** Undefined if an entry needs the decoder. @param entries in the order of the document */
  static of(type: CollectionType, entries: readonly TextEntry[], size: number): PlainDocument | undefined {
    if (type === "hash") {
      const fields = new Map<string, Decoded>();
      return entries.every((entry) => addFields(fields, entry, 0)) ? new PlainDocument(type, fields, size) : undefined;
    }
    const items = entries.map((entry) => toItem(type, entry));
    return items.every((item) => item !== undefined) ? new PlainDocument(type, items, size) : undefined;
  }

  /** Like `of`, for a list or set of JSON objects, which are checked now and parsed on demand. Otherwise undefined. */
  static ofObjects(type: CollectionType, entries: readonly TextEntry[], size: number): PlainDocument | undefined {
    if (type === "hash" || type === "stream") return undefined;
    const stored: object[] = [];
    for (const entry of entries) {
      const $json = entry[0].length <= MAX_ELEMENT_BYTES && toStoredJson(fromLatin1(entry[0]));
      if (!$json) return undefined;
      stored.push(type === "zset" ? { member: { $json }, score: jsonValue(parseScore(entry)) } : { $json });
    }
    return new PlainDocument(type, { [Symbol.iterator]: () => parseItems(type, entries) }, size, stored);
  }

  readStoredJson(): object | undefined {
    return this.stored;
  }

  get text(): string {
    this.written ??= this.writeBeginning(Number.POSITIVE_INFINITY);
    return this.written;
  }

  get bytes(): Buffer {
    this.encoded ??= Buffer.from(this.text);
    return this.encoded;
  }

  async decode(): Promise<DecodedContent> {
    return { value: this.type === "hash" ? (this.value as Fields) : [...this.value] };
  }

  writeBeginning(length: number): string {
    const { type, value } = this;
    if (type === "hash") return `${writeFields(value as Fields, "", length)}\n`;
    return `${listJson(writeLines(value as Iterable<Decoded>, length, (item) => writeItem(type, item, length)))}\n`;
  }
}

function toMember(element: string): Decoded | undefined {
  const value = element.length > MAX_ELEMENT_BYTES ? undefined : decodePlain(element);
  return typeof value === "object" ? new Tagged("json", value) : value;
}

/** Names that a document cannot tell from its own marks, or that it decodes. */
const RESERVED_NAME = /^[${]|^base64$/;

function addFields(fields: Map<string, Decoded>, entry: TextEntry, first: number): boolean {
  for (let at = first; at + 1 < entry.length; at += 2) {
    const name = toText(entry[at] as string);
    const member = toMember(entry[at + 1] as string);
    if (member === undefined || RESERVED_NAME.test(name) || fields.size === fields.set(name, member).size) return false;
  }
  return true;
}

/** The fields of a plain hash that a prefilter reads. Undefined unless they are simple text, and no other field causes a gap. */
export function projectHash(value: Buffer, { paths, hasNestedPaths }: FieldPrefilter): Fields | undefined {
  if (hasNestedPaths) return undefined;
  const fields = new Map<string, Decoded>();
  for (const entry of listEntries("hash", value)) {
    const name = toText(entry[0]);
    const element = entry[1] ?? "";
    // Shorter JSON cannot exceed a limit of the parser.
    if (RESERVED_NAME.test(name) || (element.length > MAX_DEPTH && toMember(element) === undefined)) return undefined;
    if (!paths.has(name)) continue;
    if (isJsonElement(element)) return undefined;
    fields.set(name, toText(element));
  }
  return fields;
}

function toItem(type: CollectionType, entry: TextEntry): Decoded | undefined {
  if (type === "stream") {
    const fields = new Map<string, Decoded>();
    return addFields(fields, entry, 1)
      ? new Map<string, Decoded>().set("id", entry[0]).set("fields", fields)
      : undefined;
  }
  const member = toMember(entry[0]);
  if (member === undefined || type !== "zset") return member;
  return new Map<string, Decoded>().set("member", member).set("score", parseScore(entry));
}

const parseScore = (entry: TextEntry): Decoded => parseJson(numberJson(entry[1] ?? ""));

function* parseItems(type: CollectionType, entries: readonly TextEntry[]): Generator<Decoded> {
  for (const entry of entries) yield toItem(type, entry) as Decoded;
}

function writeLines<Item>(items: Iterable<Item>, length: number, write: (item: Item) => string): readonly string[] {
  const lines: string[] = [];
  let left = length;
  for (const item of items) {
    const line = write(item);
    lines.push(line);
    left -= line.length;
    if (left <= 0) break;
  }
  return lines;
}

const writeMember = (member: Decoded, maxLength: number): string =>
  typeof member === "string" ? JSON.stringify(member) : decodedJson(member, { indent: "  ", maxLength });

const writeFields = (fields: Fields, indent: string, length: number): string =>
  objectJson(
    writeLines(fields, length, ([name, member]) => `${JSON.stringify(name)}: ${writeMember(member, length)}`),
    indent,
  );

function writeItem(type: CollectionType, item: Decoded, length: number): string {
  if (!(item instanceof Map)) return writeMember(item, length);
  if (type === "stream") return streamEntryJson(item.get("id"), writeFields(item.get("fields"), "  ", length));
  const score = item.get("score");
  return scoredJson(writeMember(item.get("member"), length), typeof score === "string" ? score : decodedJson(score));
}
