import { isReadable, utf8 } from "../../../core/bytes";
import type { ValueClass, ValueDecoder, ValueSource } from "../../../core/contract/decoding";
import { isJsonText } from "../../../core/json/json-layout";
import { toBuffer } from "../../../core/names/stored-forms";
import { DECODED_MEMBER } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { classifyText, IN_CACHE } from "../../../decoders/classify";
import { hasPackedFields, unpackFields } from "../../../decoders/frameworks/packed-fields";
import { DocumentDecoder, isAsWritten, mayBeEncoded, UNDECODED } from "../../kit/decoded-value";
import { keyValue } from "../../kit/names/name-address";
import { bytesListIn, type Reply } from "../client/replies";
import { decodedMemberJson, MAX_MEMBER_BYTES, memberJson, type Pair, pairsJson } from "./json-text";

/** Printable ASCII that JSON does not escape. */
const UNESCAPED = /^[ !#-[\]-~]+$/;
/** JSON that would pass for our form of binary, clipped or decoded data. */
const LIKE_A_TAG = /^\{\s*"(?:base64"|clipped"|\$)/;

/** Writes the members of one key as JSON. */
export class MemberWriter {
  /** whether the document contains binary or JSON members, undecoded */
  hasEncodedMembers = false;
  private readonly decoder?: DocumentDecoder;
  private readonly rules?: Pick<ValueDecoder, "hasRule">;
  private source?: ValueSource;
  private hasRule?: boolean;
  private isPacked?: boolean;

  /** @param decoder decodes binary members; absent: the document shows their exact bytes */
  constructor(
    readonly key: Buffer,
    signal: AbortSignal,
    decoder?: ValueDecoder,
  ) {
    this.rules = decoder;
    this.decoder = decoder && new DocumentDecoder(decoder, signal);
  }

  /** A member as JSON. @param isBare true for text that is never saved, where stored JSON needs no `$json` around it */
  async member(bytes: Uint8Array, isBare = false): Promise<string> {
    if (!this.decoder) {
      this.hasEncodedMembers ||= !isReadable(bytes) || classifyMember(bytes) === "encoded" || isJson(bytes);
      return memberJson(bytes);
    }
    this.source ??= keyValue(this.key);
    this.hasRule ??= this.rules?.hasRule(this.source);
    const text = this.hasRule || bytes.length > MAX_MEMBER_BYTES ? "" : toBuffer(bytes).toString("latin1");
    if (UNESCAPED.test(text) && classifyMember(bytes) === "text") return `"${text}"`;
    const decoding = await this.decoder.decode(bytes, this.source);
    if (isBare && decoding?.format.join() === "json" && isJson(bytes) && !LIKE_A_TAG.test(text))
      return decodedJson(decoding.value, { indent: "  ", maxLength: MAX_MEMBER_BYTES });
    return decodedMemberJson(bytes, decoding);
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
}

const classifyMember = (bytes: Uint8Array): ValueClass => classifyText(bytes, 0, bytes.length, IN_CACHE);

export const isJson = (bytes: Uint8Array): boolean =>
  (bytes[0] === 0x7b || bytes[0] === 0x5b) && bytes.length <= MAX_MEMBER_BYTES && isJsonText(utf8(bytes) ?? "");
