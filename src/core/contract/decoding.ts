import type { Decoded } from "../decoded";
import type { Text } from "../text";

/** Who chose the format: a rule of the user, the id of a schema, the bytes themselves, or "Decode As…". */
export type ChosenBy = "rule" | "registry" | "content" | "asked" | "guess";

/** What a value means, and how that was found out. */
export interface Decoding {
  /** the outermost first: `["gzip", "avro"]`; `["bytes"]` where nothing fits */
  readonly format: readonly string[];
  readonly chosen: ChosenBy;
  /** the pattern of the rule that chose it */
  readonly rule?: string;
  readonly schema?: SchemaText;
  /** the bytes themselves where nothing fits */
  readonly value: Decoded;
  /** one for each format that was expected and does not fit; `value` then holds what could be read nevertheless */
  readonly problems?: readonly DecodingProblem[];
  /** 2, 3, …: an earlier value of the same document looks the same, but has other bytes */
  readonly variant?: number;
}

export interface DecodingProblem {
  readonly format: string;
  readonly why: Text;
  /** the first byte that does not fit */
  readonly at?: number;
  /** true: the schema registry could not be asked, so that the value may well be decoded later */
  readonly isUnanswered?: boolean;
  /** true: the value is valid, but the schema of a part of it is missing */
  readonly isPartial?: boolean;
}

export interface SchemaText {
  /** `shop.Order`, or the name of the schema's file */
  readonly name: string;
  readonly version?: number;
  readonly id?: number | string;
  readonly text: string;
  /** of the text: "json" for Avro and JSON Schema, "proto" */
  readonly language: string;
  /** the file of the workspace that it was read from */
  readonly file?: string;
}

/** Where a value comes from: the rules of `decode` are matched against this. */
export interface DecodedThing {
  /** as a rule names it: a topic, a key, a path */
  readonly name: string;
  /** "header" is also the name of a hash field: rules apply to neither */
  readonly role: "key" | "value" | "header";
  /** of a Kafka record's header: its name, which may imply a format */
  readonly header?: string;
  /** true in Redis and Memcached, whose clients use other serializers than Kafka's */
  readonly isCached?: boolean;
  /** of a Kafka record: some serializers name their schema here */
  readonly headers?: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[];
  /** of a Kafka record's value: its key, which in Kafka's own topics says what the value is */
  readonly recordKey?: Uint8Array | null;
}

/** Finds out what values mean. A session gets one from `SessionContext`, so that rows, tooltips and documents say the same. */
export interface ValueDecoder {
  /** Whether a rule applies to this value: then it is decoded even if it looks like text. Cheap. */
  hasRule(thing: DecodedThing): boolean;
  /** The format in that rule, as it is written, for a file that is read in parts. */
  ruleFor?(thing: DecodedThing): string | undefined;
  /** Rejects only when `signal` is aborted: what cannot be decoded is in `problems`. */
  decode(bytes: Uint8Array, thing: DecodedThing, signal: AbortSignal): Promise<Decoding>;
  /** For “Decode As…”. @param format as a rule writes it: `gzip > msgpack` */
  decodeAs(bytes: Uint8Array, format: string, thing: DecodedThing, signal: AbortSignal): Promise<Decoding>;
  /** A schema file of the workspace with its imports, for encoding. @param path as a rule writes it */
  schemaFile?(path: string, signal: AbortSignal): Promise<RegisteredSchema>;
}

/** Looks up schemas by the id that a value begins with. Rejects with a `Failure`. */
export interface SchemaRegistry {
  /**
   * @param id as the value names it: a number, or a text such as a GUID
   * @param subject selects the context, since each counts its own IDs; the schema may belong to other subjects
   */
  schema(id: number | string, signal: AbortSignal, subject?: string): Promise<RegisteredSchema>;
  /** For values without an ID. */
  version?(subject: string, version: number | "latest", signal: AbortSignal): Promise<RegisteredSchema>;
}

export interface RegisteredSchema {
  readonly type: "AVRO" | "PROTOBUF" | "JSON";
  readonly id: number | string;
  /** where it is registered, as far as the registry tells: several topics may share a schema */
  readonly subjects: readonly SchemaVersion[];
  /** of Protobuf maybe a FileDescriptorProto in base64 */
  readonly text: string;
  /** what it refers to, by the name in the schema: `common.proto`, `shop.Address` */
  readonly references: ReadonlyMap<string, RegisteredSchema>;
  /** true: a later request may give another result, so it must not be cached for long */
  readonly isProvisional?: boolean;
  /** the path, if it is a file of the workspace */
  readonly file?: string;
}

export interface SchemaVersion {
  /** `orders-value` */
  readonly subject: string;
  readonly version: number;
}
