import { formatUuid } from "../../core/binary/uuid";
import { utf8 } from "../../core/bytes";
import type { ValueSource } from "../../core/contract/decoding";
import type { Budget } from "../budget";
import { inflate } from "../compression/zlib";
import { Reader } from "../reader";
import type { MessageSelector } from "./proto-types";

/** A key or a value whose writer named its schema. */
export interface NamedSchema {
  /** The serializers whose framing this is: Confluent's (which most use), Apicurio's, those of AWS Glue, or Avro's own. */
  readonly writer: "confluent" | "apicurio" | "glue" | "single-object" | "none";
  /**
   * The schema's ID: a number, a GUID or fingerprint as text, or `globalId 9`. The last form is for Apicurio's own
   * numbers, which differ from those of Confluent's protocol.
   */
  readonly id: number | string;
  /** The bytes that were encoded with the schema. They start at the offset `begin` of the whole value. */
  readonly body: Uint8Array;
  readonly begin: number;
  /** True if the body is compressed with zlib. */
  readonly compressed?: boolean;
  /** The Protobuf message, if a header names it. Otherwise the start of the body does. */
  readonly message?: Uint8Array;
  /** True if a header says that the body is in Avro's JSON encoding. */
  readonly isJson?: boolean;
}

export const unframed = (body: Uint8Array): NamedSchema => ({ writer: "none", id: "", body, begin: 0 });

/**
 * The value of the last header with this name. Only names of the right length are read, since a crafted record can have
 * half a million headers.
 */
export const headerValue = (headers: ValueSource["headers"], name: string): Uint8Array | undefined =>
  headers?.findLast(({ key }) => key.length === name.length && utf8(key) === name)?.value ?? undefined;

/** How a key or a value names its schema; undefined where it names none. */
export function namedSchema(
  bytes: Uint8Array,
  { role, headers }: Pick<ValueSource, "role" | "headers">,
): NamedSchema | undefined {
  if (!headers?.length) return inFront(bytes);
  const findHeader = (name: string) => headerValue(headers, name);
  const guid = findHeader(`__${role}_schema_id`);
  if (guid && guid[0] === 1 && guid.length >= 17) {
    const [id, message] = [formatUuid(guid.subarray(1, 17)), guid.subarray(17)];
    return { writer: "confluent", id, body: bytes, begin: 0, message };
  }
  for (const [name, own] of APICURIO) {
    const id = findHeader(`apicurio.${role}.${name}`);
    if (id?.length !== 8) continue;
    const message = findHeader("apicurio.protobuf.type");
    const encoding = findHeader(`apicurio.${role}.encoding`);
    const isJson = encoding && utf8(encoding) === "JSON";
    return { writer: "apicurio", id: own(new Reader(id).uint64()), body: bytes, begin: 0, message, isJson };
  }
  return inFront(bytes);
}

const globalId = (id: number | bigint): string => `globalId ${id}`;
const APICURIO = [
  ["globalId", globalId],
  ["contentId", Number],
] as const;

/** Eight bytes that would name a larger ID are taken for a number. A current timestamp would name the schema 107,000. */
const MAX_ID_IN_EIGHT_BYTES = 50_000;

/**
 * Registries count their IDs up from 1, or from 100,001 in Confluent Cloud. In contrast, a short text behind a length of
 * two bytes, as Java writes it, begins like an ID of at least 2²⁴, and so do nearly all random bytes behind a zero.
 */
export const MAX_LIKELY_ID = 2 ** 24 - 1;

/** Whether bytes begin like a frame, but with an ID so large that only a registry that has it makes them one. */
export const hasUnlikelyId = ({ begin }: NamedSchema, bytes: Uint8Array): boolean =>
  begin > 0 && bytes[0] === 0 && readInt32(bytes, begin - 4) > MAX_LIKELY_ID;

/** The length of Confluent's frame: a zero and the ID. */
export const FRAME_BYTES = 5;

/** The ID in Confluent's frame. Undefined if there is none, or if the bytes may as well be a Long. */
export function readSchemaId(bytes: Uint8Array, start: number, end: number): number | undefined {
  if (end - start < FRAME_BYTES || bytes[start] !== 0 || end - start === 8) return undefined;
  const id = readInt32(bytes, start + 1);
  return id > 0 ? id : undefined;
}

function readInt32(bytes: Uint8Array, start: number): number {
  let value = 0;
  for (let at = start; at < start + 4; at++) value = (value << 8) | (bytes[at] as number);
  return value;
}

function inFront(bytes: Uint8Array): NamedSchema | undefined {
  const from = (begin: number) => ({ body: bytes.subarray(begin), begin });
  if (bytes[0] === 0 && bytes.length >= FRAME_BYTES) {
    const id = readInt32(bytes, 1);
    if (id > 0)
      return bytes.length === 8 && id > MAX_ID_IN_EIGHT_BYTES
        ? undefined
        : { writer: "confluent", id, body: bytes.subarray(FRAME_BYTES), begin: FRAME_BYTES };
    // Apicurio's own serializers write eight bytes.
    const low = id === 0 && bytes.length > 9 ? readInt32(bytes, 5) : 0;
    return low > 0 ? { writer: "apicurio", id: globalId(low), ...from(9) } : undefined;
  }
  if (bytes[0] === 1 && bytes.length >= 17 && looksLikeHash(bytes.subarray(1, 17)))
    return { writer: "confluent", id: formatUuid(bytes.subarray(1, 17)), ...from(17) };
  if (bytes[0] === 0xc3 && bytes[1] === 1 && bytes.length >= 10)
    return { writer: "single-object", id: Buffer.from(bytes.subarray(2, 10)).toString("hex"), ...from(10) };
  const [version, compression] = bytes;
  if (version !== 3 || bytes.length < 18 || (compression !== 0 && compression !== 5)) return undefined;
  const id = formatUuid(bytes.subarray(2, 18));
  const isRandom = /^.{14}4.{4}[89ab]/.test(id);
  return isRandom ? { writer: "glue", id, compressed: compression === 5, ...from(18) } : undefined;
}

/**
 * Whether bytes may be a GUID, which is an MD5 hash. This excludes text and padded numbers, and about one GUID in
 * 200,000.
 */
const looksLikeHash = (bytes: Uint8Array): boolean =>
  bytes.filter((byte) => byte === 0).length < 4 && bytes.filter((byte) => byte < 0x20 || byte > 0x7e).length > 1;

/** Decompresses the body, if it is compressed. */
export function unpacked(named: NamedSchema, budget: Budget): NamedSchema {
  if (!named.compressed) return named;
  // Not `decompress`: every system imports this file, and would then load seek-bzip.
  return { ...named, body: inflate(named.body, budget), begin: 0, compressed: false };
}

/** A Protobuf value, and which message of its file it is. */
export interface NamedMessage {
  readonly which: MessageSelector;
  readonly body: Uint8Array;
  readonly begin: number;
}

/** Finds out which message of its file a Protobuf value is. */
export function namedMessage(named: NamedSchema): NamedMessage {
  const { writer, message, body, begin } = named;
  if (writer === "none") return { which: [0], body, begin };
  if (writer === "apicurio") {
    const [prefixed, which] = [withNameInFront(named), message && utf8(message)];
    // Apicurio 3 writes the name in front even if a header has it.
    return prefixed && (!which || prefixed.which === which) ? prefixed : { which: which ?? [0], body, begin };
  }
  // By default, Apicurio 3 uses Confluent's frame.
  const prefixed = writer === "confluent" && !message && withNameInFront(named);
  if (prefixed) return prefixed;
  const reader = new Reader(message ?? body, undefined, message ? 0 : begin);
  const which = writer === "glue" ? reader.size(reader.varint()) : readMessagePath(reader);
  return message ? { which, body, begin } : { which, body: body.subarray(reader.at), begin: begin + reader.at };
}

/** The deepest nesting of messages that a path may name. */
const MAX_PATH_LENGTH = 50;

/**
 * Reads the position of a message in its file: `00` is the first message, `02 02` the second, `04 02 00` the first
 * inside the second.
 */
export function readMessagePath(reader: Reader): readonly number[] {
  const { at } = reader;
  const length = reader.size(reader.zigzag());
  if (length > MAX_PATH_LENGTH) throw reader.error(at);
  return length ? Array.from({ length }, () => reader.size(reader.zigzag())) : [0];
}

/** Reads the name that Apicurio's serializer puts before the body, as a message of its own: `07 0a 05 Money`. */
function withNameInFront({ body, begin }: NamedSchema): NamedMessage | undefined {
  const end = (body[0] ?? 0) + 1;
  if (body[1] !== 0x0a || body[2] !== end - 3 || end > body.length) return undefined;
  const which = utf8(body.subarray(3, end)) ?? "";
  return /^[A-Za-z_][\w.]*$/.test(which) ? { which, body: body.subarray(end), begin: begin + end } : undefined;
}
