import { isReadable, utf8 } from "../../../core/bytes";
import type { ValueDecoder, ValueSource } from "../../../core/contract/decoding";
import { DECODED_MEMBER, decodesToItself } from "../../../core/decoded";
import { decodedJson } from "../../../core/decoded-json";
import { isJsonText } from "../../../core/json-layout";
import { toBuffer } from "../../../core/stored-forms";
import { isBase64Gzip, mayBeKryoNumber } from "../../../decoders/frameworks/location";
import { hasPackedFields, unpackFields } from "../../../decoders/frameworks/packed-fields";
import { DocumentDecoder, isAsWritten, mayBeEncoded, UNDECODED } from "../../kit/decoded-value";
import { keyValue } from "../../kit/names/name-address";
import { aboutKey, type Command } from "../allowed";
import { ask, type KeyAccess, requireReply } from "../client/deployment";
import { ifRefused } from "../client/refusals";
import { bigIn, bytesListIn, numberIn, type Reply } from "../client/replies";
import { decodedMemberJson, MAX_MEMBER_BYTES, memberJson, type Pair, pairsJson } from "./json-text";

/** Printable ASCII that JSON does not escape, except gzip in Base64 and the bar of a PHP session. */
const UNESCAPED = /^(?!H4sI)[ !#-[\]-{}~]*$/;

/** Runs the commands for one key. */
export class KeyReader {
  /** whether the document contains binary or JSON members, undecoded */
  hasEncodedMembers = false;
  private readonly decoder?: DocumentDecoder;
  private readonly rules?: Pick<ValueDecoder, "hasRule">;
  private source?: ValueSource;
  private hasRule?: boolean;
  private isPacked?: boolean;

  /** @param decoder decodes binary members; absent: the document shows their exact bytes */
  constructor(
    private readonly deployment: Pick<KeyAccess, "batch">,
    private readonly db: number,
    readonly key: Buffer,
    private readonly signal: AbortSignal,
    decoder?: ValueDecoder,
  ) {
    this.rules = decoder;
    this.decoder = decoder && new DocumentDecoder(decoder, signal);
  }

  /** A member as JSON. */
  async member(bytes: Uint8Array): Promise<string> {
    if (!this.decoder) {
      this.hasEncodedMembers ||=
        !isReadable(bytes) || mayBeKryoNumber(bytes, { isCached: true }) || isBase64Gzip(bytes) || isJson(bytes);
      return memberJson(bytes);
    }
    this.source ??= keyValue(this.key);
    this.hasRule ??= this.rules?.hasRule(this.source);
    const text = this.hasRule || bytes.length > MAX_MEMBER_BYTES ? "" : toBuffer(bytes).toString("latin1");
    if (decodesToItself(text) && UNESCAPED.test(text)) return `"${text}"`;
    return decodedMemberJson(bytes, await this.decoder.decode(bytes, this.source));
  }

  members(all: readonly Uint8Array[]): Promise<readonly string[]> {
    return Promise.all(all.map((bytes) => this.member(bytes)));
  }

  /** The member that a decoded stream entry has beside its fields, if some of them are packed. */
  async unpacked(fields: readonly Reply[]): Promise<readonly Pair[]> {
    const { decoder } = this;
    this.isPacked ??= hasPackedFields(keyValue(this.key));
    if (!this.isPacked) return [];
    this.hasEncodedMembers ||= !decoder;
    const source = { ...keyValue(this.key), role: "header" } as const;
    const contents = decoder && (await unpackFields(bytesListIn(fields), (bytes) => decoder.decode(bytes, source)));
    if (!contents) return [];
    return [[Buffer.from(DECODED_MEMBER), decodedJson(contents, { indent: "    ", maxLength: MAX_MEMBER_BYTES })]];
  }

  /** The name of a field as JSON; undefined if decoding adds nothing. Rules do not apply to names. */
  async decodeName(name: Uint8Array): Promise<string | undefined> {
    const source = { ...keyValue(this.key), role: "header" } as const;
    if (!mayBeEncoded(name, source, UNDECODED)) return undefined;
    const decoding = await this.decoder?.decode(name, source);
    this.hasEncodedMembers ||= !decoding;
    return decoding && !isAsWritten(decoding) ? decodedMemberJson(name, decoding) : undefined;
  }

  /** Fields and values as JSON. The values are JSON already. */
  async pairs(pairs: readonly Pair[], indent?: string): Promise<string> {
    const source = { ...keyValue(this.key), role: "header" } as const;
    const decoded = new Map<Uint8Array, string>();
    for (const [name] of pairs.filter(([name]) => mayBeEncoded(name, source, UNDECODED))) {
      const json = await this.decodeName(name);
      if (json) decoded.set(name, json);
    }
    return pairsJson(pairs, indent, decoded);
  }

  /** Runs a command for the key. */
  ask(name: string, ...args: (string | Buffer)[]): Promise<Reply> {
    return ask(this.deployment, this.db, this.key, aboutKey(this.key, [name, ...args]), this.signal);
  }

  /** Runs several commands for the key; rejects with the first failure. */
  async askAll(commands: readonly Command[]): Promise<readonly Reply[]> {
    const keyed = commands.map((command) => ({ key: this.key, command: aboutKey(this.key, command) }));
    const outcomes = await this.deployment.batch(this.db, keyed, this.signal);
    return outcomes.map(requireReply);
  }

  /** The result of a command such as LLEN; undefined if it is refused. */
  length(command: string): Promise<number | undefined> {
    return this.ask(command).then(numberIn, ifRefused);
  }

  /** memory of the key at the server in bytes, estimated from a few members; undefined if the user may not ask */
  async memory(): Promise<number | undefined> {
    const reply = await this.ask("MEMORY", "USAGE").catch(ifRefused);
    return reply === null || reply === undefined ? undefined : Number(bigIn(reply));
  }
}

const isJson = (bytes: Uint8Array): boolean =>
  (bytes[0] === 0x7b || bytes[0] === 0x5b) && bytes.length <= MAX_MEMBER_BYTES && isJsonText(utf8(bytes) ?? "");

/** Elements of one piece of a document at most. */
export const MAX_ELEMENTS = 1_000;
/** Approximate size of the JSON in one piece, so that editors show it without delay. */
export const MAX_PIECE_LENGTH = 1_000_000;
/** Target size of one answer in bytes. */
const REPLY_BYTES = 256 * 1024;

/** How many elements to ask for at a time, so that an answer stays small. */
export async function elementsAtOnce(reader: KeyReader, total: number | undefined): Promise<number> {
  const memory = await reader.memory();
  // Without a known size, read a few elements first to learn their size.
  if (memory === undefined || !total) return Math.min(100, MAX_ELEMENTS);
  return Math.max(1, Math.min(MAX_ELEMENTS, Math.floor(REPLY_BYTES / (memory / total))));
}

/**
 * Collects elements until a piece is full, by their number or by the length of their JSON. A piece has at least one
 * element.
 */
export class PieceBuilder<T> {
  readonly items: T[] = [];
  private length = 0;
  private over = false;

  get full(): boolean {
    return this.over || this.items.length >= MAX_ELEMENTS;
  }

  /** estimated number of elements that still fit */
  get room(): number {
    return MAX_ELEMENTS - this.items.length;
  }

  /** Returns false if the element belongs to the next piece. */
  take(item: T, length: number): boolean {
    if (this.full) return false;
    if (this.items.length > 0 && this.length + length > MAX_PIECE_LENGTH) {
      this.over = true;
      return false;
    }
    this.length += length;
    this.items.push(item);
    return true;
  }
}
