import type { Text } from "../text";
import type { Decoded } from "../values/decoded";

/**
 * How the format was chosen: by a user's rule, by a schema ID in the value, by the content, by "Decode As…", or by a
 * guess.
 */
export type ChosenBy = "rule" | "registry" | "content" | "asked" | "guess";

/** A decoded value, with its format and how that was chosen. */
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
  /** true: `value` is the stored JSON with an added member `$decoded`, which has the content of its Base64 fields */
  readonly isExtended?: boolean;
  /** 2, 3, …: an earlier value of the same document looks the same, but has other bytes */
  readonly variant?: number;
}

export interface DecodingProblem {
  readonly format: string;
  readonly why: Text;
  /** the first byte that does not fit */
  readonly at?: number;
  /** true: the schema registry did not respond, so a later attempt may succeed */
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

/**
 * What decoding would make of a value, as far as a look at its bytes tells. `decoders/classify.ts` decides it.
 * - "text": exactly this text.
 * - "json": the JSON object or array that it spells, or this text if that is invalid.
 * - "serialized": it is readable and shown as it is, but only the decoder knows its fields, as with PHP's `serialize`.
 * - "encoded": it has to be decoded before it is shown.
 */
export type ValueClass = "text" | "json" | "serialized" | "encoded";

/** Where a value comes from. The `decode` rules are matched against it. */
export interface ValueSource {
  /** as a rule names it: a topic, a key, a path */
  readonly name: string;
  /** "header" also stands for the name of a hash field. Rules apply to neither. */
  readonly role: "key" | "value" | "header";
  /** of a Kafka record's header: its name, which may imply a format */
  readonly header?: string;
  /** true: the value is from Redis or Memcached, whose clients use other serializers than Kafka's */
  readonly isCached?: boolean;
  /** of a Memcached item, in which clients note its serializer and codec */
  readonly flags?: number;
  /** the headers of the Kafka record, in which some serializers name their schema */
  readonly headers?: readonly { readonly key: Uint8Array; readonly value: Uint8Array | null }[];
  /**
   * the key of the Kafka record, if this is its value. In Kafka's internal topics, the key determines the value's
   * format.
   */
  readonly recordKey?: Uint8Array | null;
}

/** Decodes values. A session gets its decoder from `SessionContext`, so that rows, tooltips and documents agree. */
export interface ValueDecoder {
  /** Whether a rule applies to this value: then it is decoded even if it looks like text. Cheap. */
  hasRule(source: ValueSource): boolean;
  /** The format that the matching rule names, as written. Used for files that are read in parts. */
  ruleFor?(source: ValueSource): string | undefined;
  /** Rejects only when `signal` is aborted: what cannot be decoded is in `problems`. */
  decode(bytes: Uint8Array, source: ValueSource, signal: AbortSignal): Promise<Decoding>;
  /** Decodes with a given format, for “Decode As…”. @param format as a rule writes it: `gzip > msgpack` */
  decodeAs(bytes: Uint8Array, format: string, source: ValueSource, signal: AbortSignal): Promise<Decoding>;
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
  /** Looks up a schema by subject and version, for values without an ID. */
  version?(subject: string, version: number | "latest", signal: AbortSignal): Promise<RegisteredSchema>;
}

export interface RegisteredSchema {
  readonly type: "AVRO" | "PROTOBUF" | "JSON";
  readonly id: number | string;
  /**
   * the subjects that it is registered under, as far as the registry reports them: several topics may share a schema
   */
  readonly subjects: readonly SchemaVersion[];
  /** the schema's source; for Protobuf, it may be a FileDescriptorProto in base64 */
  readonly text: string;
  /** the referenced schemas, by the name that this schema uses: `common.proto`, `shop.Address` */
  readonly references: ReadonlyMap<string, RegisteredSchema>;
  /** the enabled rules of its data contract that concern a writer */
  readonly rules?: readonly SchemaRule[];
  /** true: a later request may give another result, so it must not be cached for long */
  readonly isProvisional?: boolean;
  /** the path, if it is a file of the workspace */
  readonly file?: string;
}

export interface SchemaRule {
  readonly name: string;
  /** its executor: `ENCRYPT`, `CEL` */
  readonly type: string;
  /** true: it only validates the data; false: it changes the data */
  readonly isCondition: boolean;
}

export interface SchemaVersion {
  /** `orders-value` */
  readonly subject: string;
  readonly version: number;
}
