// The names of all formats. They are kept apart from the readers, because rules are checked when VS Code starts, while
// a reader is loaded when the first value needs it.

import { type Text, text, verbatim } from "../core/text";

export const COMPRESSION_NAMES = ["gzip", "zlib", "deflate", "brotli", "zstd", "lz4", "snappy", "bzip2"] as const;

export type Compression = (typeof COMPRESSION_NAMES)[number];

export const isCompression = (name: string): name is Compression => COMPRESSION_NAMES.some((known) => known === name);

/** Formats whose schema the registry or a file knows. */
export const SCHEMA_FORMATS = ["avro", "protobuf", "json-schema"] as const;

const NUMBERS = ["int16", "int32", "int64", "uint32", "uint64", "float", "double"].flatMap((name) => [
  name,
  `${name}-le`,
]);

/** The names that a rule may use for a format. A rule may also name a schema file. */
export const FORMAT_NAMES: readonly string[] = [
  ...SCHEMA_FORMATS,
  ...["json", "text", "msgpack", "cbor", "bson", "pickle", "java", "kryo", "php", "protobuf-fields", "hex", "uuid"],
  ...["igbinary", "marshal", "hyperloglog", "bits"],
  ...["uuid-csharp", "uuid-java"],
  ...NUMBERS,
  ...["gb18030", "big5", "shift_jis", "euc-jp", "euc-kr", "utf-16le", "utf-16be", "utf-32le", "utf-32be"],
  ...["windows-1252", "windows-1251", "iso-8859-2"],
  ...["parquet", "orc", "sequencefile", "jsonl", "csv"],
  ...COMPRESSION_NAMES,
];

const TITLES: Readonly<Record<string, Text | string>> = {
  avro: "Avro",
  protobuf: "Protobuf",
  "json-schema": "JSON Schema",
  json: "JSON",
  connect: "Kafka Connect",
  kafka: "Kafka",
  text: text("Text ({0})", "UTF-8"),
  msgpack: "MessagePack",
  cbor: "CBOR",
  bson: "BSON",
  pickle: "Python pickle",
  java: text("Java object"),
  kryo: "Kryo 5",
  boolean: "Boolean",
  spring: "Spring Kafka",
  "spring-embedded-headers": "Spring Cloud Stream",
  "redisson-map-cache": "Redisson RMapCache",
  faststream: "FastStream",
  "celery-result": "Celery",
  "kafka-list": "Kafka ListSerializer",
  "streams-window": "Kafka Streams",
  "streams-session": "Kafka Streams",
  "streams-join": "Kafka Streams",
  "streams-change": "Kafka Streams",
  "streams-buffer": "Kafka Streams",
  php: "PHP serialize",
  igbinary: "PHP igbinary",
  marshal: "Ruby Marshal",
  "protobuf-fields": text("Protobuf without a schema"),
  hyperloglog: "Redis HyperLogLog",
  bits: text("Bits (Redis bitmap)"),
  hex: "Hex",
  uuid: "UUID",
  "uuid-csharp": "UUID (.NET)",
  "uuid-java": "UUID (MongoDB javaLegacy)",
  parquet: "Parquet",
  orc: "ORC",
  sequencefile: "SequenceFile",
  jsonl: "JSON lines",
  csv: "CSV",
};

/** The name of a format as users see it. */
export function formatTitle(id: string): Text {
  const title = TITLES[id] ?? (isCompression(id) ? id : undefined);
  if (title !== undefined) return typeof title === "string" ? verbatim(title) : title;
  if (!NUMBERS.includes(id)) return text("Text ({0})", id.toUpperCase());
  return id.endsWith("-le") ? text("{0}, little-endian", id.slice(0, -3)) : text("{0}, big-endian", id);
}
