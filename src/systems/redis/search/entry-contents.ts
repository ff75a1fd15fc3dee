import type { ValueDecoder, ValueSource } from "../../../core/contract/decoding";
import type { CollectionType } from "../../../core/contract/entries";
import type { SearchMask } from "../../../core/contract/search";
import { TimeSlice } from "../../../core/deadline";
import { DECODED_MEMBER, type Decoded, decodesToItself, MAX_ISO_TIME_MS, Tagged } from "../../../core/decoded";
import { type Text, text } from "../../../core/text";
import { hasPackedFields, unpackFields } from "../../../decoders/frameworks/packed-fields";
import { INCOMPLETE_MARK } from "../../kit/decoded-value";
import { keyValue } from "../../kit/names/name-address";
import type { Content, DecodedContent } from "../../kit/search/items";
import { MAX_VALUE_BYTES, rawContent } from "../../kit/search/read-value";
import type { KeyReader } from "../documents/key-reader";
import { readLongField } from "../entries/document";
import { NO_BYTES, type StoredEntry } from "../entries/stored-entry";
import { entryAddress } from "../entries/target";
import type { KeyTarget } from "../tree/target";
import { maskEntries } from "./mask-entries";

/** Max bytes of the long fields of one batch, each of which takes a request of its own. */
const MAX_LONG_BYTES = 4 * MAX_VALUE_BYTES;

const TOO_LARGE: Content = {
  bytes: NO_BYTES,
  decode: async () => ({
    value: null,
    problem: text("A field is too large to be read with the others. Open it by its address."),
  }),
};

/** Turns the entries of a collection into the items of a search. The value of a stream entry is its fields. */
export class EntryContents {
  private readonly valueSource: ValueSource;
  private readonly nameSource: ValueSource;
  /** the field names of the last stream entry, which most entries share */
  private readonly names: { readonly bytes: Buffer; readonly decoded: Decoded }[] = [];

  constructor(
    private readonly key: KeyTarget,
    private readonly type: CollectionType,
    private readonly decoder: ValueDecoder,
    private readonly mask: SearchMask | undefined,
  ) {
    this.valueSource = keyValue(key.key);
    this.nameSource = { ...this.valueSource, role: "header" };
  }

  async build(reader: KeyReader, entries: readonly StoredEntry[], signal: AbortSignal): Promise<readonly Content[]> {
    const { key, type, mask } = this;
    const contents: Content[] = [];
    const slice = new TimeSlice();
    let room = MAX_LONG_BYTES;
    for (const stored of entries) {
      if (slice.isOver) await slice.next(signal);
      let value = type === "set" || type === "zset" ? stored.name : stored.content;
      if (typeof value === "number" && value <= Math.min(room, MAX_VALUE_BYTES)) {
        room -= value;
        value = (await readLongField(reader, stored.name, value)) ?? value;
      }
      const content = stored.fields
        ? this.joinFields(stored.fields)
        : typeof value === "number"
          ? TOO_LARGE
          : this.toContent(value);
      const facts =
        type === "hash" ? new Map([["field", await this.decodeName(stored.name, signal)]]) : listFacts(type, stored);
      const locate = () => ({ address: entryAddress(key, stored.name), ...(type === "stream" && parseId(stored)) });
      contents.push({ bytes: content.bytes, text: content.text, decode: content.decode, entry: { facts, locate } });
    }
    return mask ? maskEntries(contents, key, mask, signal) : contents;
  }

  private toContent(bytes: Buffer): Content {
    const content = rawContent(bytes, this.valueSource, this.decoder);
    const { text: value } = content;
    if (value !== undefined && decodesToItself(value)) return { bytes, text: value, decode: async () => ({ value }) };
    return this.mask ? { bytes, decode: async (signal) => tagFormat(await content.decode(signal)) } : content;
  }

  private async decodeName(bytes: Buffer, signal: AbortSignal): Promise<Decoded> {
    const content = rawContent(bytes, this.nameSource, this.decoder);
    return content.text ?? (await content.decode(signal)).value;
  }

  private joinFields(fields: readonly Buffer[]): Content {
    const decode = async (signal: AbortSignal): Promise<DecodedContent> => {
      const pairs: (readonly [Decoded, Decoded])[] = [];
      let problem: Text | undefined;
      for (let at = 0; 2 * at + 1 < fields.length; at++) {
        const bytes = fields[2 * at + 1] as Buffer;
        const stored = fields[2 * at] as Buffer;
        const last = this.names[at];
        const name = last?.bytes.equals(stored)
          ? last
          : { bytes: stored, decoded: await this.decodeName(stored, signal) };
        this.names[at] = name;
        const decoded = await this.toContent(bytes).decode(signal);
        // A format that was chosen for a stream is meant for its payload, and not for the text beside it.
        if (typeof decoded.value !== "string") problem ??= decoded.problem;
        pairs.push([name.decoded, decoded.value]);
      }
      const contents =
        hasPackedFields(this.valueSource) &&
        (await unpackFields(fields, (bytes) => this.decoder.decode(bytes, this.nameSource, signal)));
      if (contents) pairs.push([DECODED_MEMBER, contents]);
      const named = new Map(pairs);
      const toPair = ([name, value]: readonly [Decoded, Decoded]) =>
        new Map([
          ["field", name],
          ["value", value],
        ]);
      return { value: named.size === pairs.length ? named : pairs.map(toPair), problem };
    };
    return { bytes: joinWithSpaces(fields), decode };
  }
}

/** Marks a value with its format, as a document does. A mask withholds the formats that have no field names. */
function tagFormat({ value, format, problem }: DecodedContent): DecodedContent {
  return {
    value: format || problem ? new Tagged(`${format ?? "bytes"}${problem ? INCOMPLETE_MARK : ""}`, value) : value,
  };
}

/** Names and values as XADD takes them. */
function joinWithSpaces(parts: readonly Buffer[]): Buffer {
  const joined = Buffer.allocUnsafe(parts.reduce((sum, { length }) => sum + length + 1, 0)).fill(0x20);
  let at = 0;
  for (const part of parts) {
    joined.set(part, at);
    at += part.length + 1;
  }
  return joined.subarray(0, -1);
}

function listFacts(type: CollectionType, stored: StoredEntry): ReadonlyMap<string, Decoded> {
  const facts = new Map<string, Decoded>();
  if (type === "list") facts.set("index", stored.position ?? null);
  else if (type === "zset") facts.set("score", Number(stored.content.toString().replace("inf", "Infinity")));
  else if (type === "stream") {
    const { time } = parseId(stored);
    facts.set("id", stored.name.toString()).set("time", time === undefined ? null : new Date(time).toJSON());
  }
  return facts;
}

function parseId({ name }: StoredEntry): { readonly time?: number; readonly sequence: bigint } {
  const [time = "", sequence = "0"] = name.toString().split("-");
  return { ...(Number(time) <= MAX_ISO_TIME_MS && { time: Number(time) }), sequence: BigInt(sequence) };
}
