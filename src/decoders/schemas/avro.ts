import { formatUuid } from "../../core/binary/uuid";
import { clip } from "../../core/bytes";
import { getOrCreate } from "../../core/collections/group-by";
import { isRecord } from "../../core/collections/is-record";
import { text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { DecodeError, nestedTooDeeply } from "../budget";
import type { Reader } from "../reader";
import { decimalOfBytes, type TimeType, timeText } from "../times";
import { CONNECT_TIMES, isMeaningful, namedMeaning } from "../values/connect";
import { type AvroLayout, convertAvro, getPlainLayout, type ReadAvro, withLayout } from "./avro-layout";
import { definedName, MAX_SCHEMA_DEPTH, parseNamespace, qualified } from "./avro-names";
import { type Branch, readUnion } from "./avro-union";

/** Types by their full names. */
export type AvroNames = Map<string, ReadAvro>;

/** Corrects a stored date or time before it is shown. */
export type AdjustTime = (value: number | bigint, type: TimeType) => number | bigint;

/**
 * How values of this schema are read. The schema is the writer's, and it is interpreted: it comes from strangers.
 * @param schema what JSON.parse gives
 * @param names types that the schema refers to; those that it defines are added
 * @throws {DecodeError} where this is no schema
 */
export const compileAvro = (schema: unknown, names: AvroNames = new Map(), adjust?: AdjustTime): ReadAvro =>
  new Compiler(names, adjust).compile(schema, "");

type Properties = Readonly<Record<string, unknown>>;

/** The definitions behind the names, which tell whether the branches of a union look alike. */
const definitions = new WeakMap<AvroNames, Map<string, Properties>>();

class Compiler {
  private depth = 0;
  private readonly definitions: Map<string, Properties>;

  constructor(
    private readonly names: AvroNames,
    private readonly adjust: AdjustTime | undefined,
  ) {
    this.definitions = getOrCreate(definitions, names, () => new Map());
  }

  compile(schema: unknown, namespace: string): ReadAvro {
    if (this.depth >= MAX_SCHEMA_DEPTH) throw nestedTooDeeply(MAX_SCHEMA_DEPTH);
    this.depth++;
    try {
      if (typeof schema === "string") return this.read(schema, {}, namespace);
      if (Array.isArray(schema)) return readUnion(schema.map((branch) => this.branch(branch, namespace)));
      if (!isRecord(schema)) throw invalid(schema);
      const { type } = schema;
      // Some writers nest: { "type": { "type": "int" }, "logicalType": "date" }
      if (isRecord(type)) return this.compile({ ...type, ...schema, type: type.type }, namespace);
      if (typeof type !== "string") return this.compile(type, namespace);
      return withMeaning(schema, this.read(type, schema, namespace));
    } finally {
      this.depth--;
    }
  }

  private branch(schema: unknown, namespace: string): Branch {
    const read = this.compile(schema, namespace);
    const own = isRecord(schema) ? schema : { type: schema };
    const written = typeof own.type === "string" ? own.type : "union";
    const full = definedName(own, namespace) ?? qualified(written, namespace);
    const name = this.definitions.has(full) ? full : written;
    const definition = this.definitions.get(name) ?? own;
    // A type that is defined only after its first use is most likely a record.
    const isUndefined = typeof schema === "string" && definition === own && !PRIMITIVES.has(name);
    return { name, read, shownAs: shownAs(definition), fields: isUndefined ? [] : definition.fields };
  }

  private read(type: string, schema: Properties, namespace: string): ReadAvro {
    const meant = logical(type, schema, this.adjust);
    switch (type) {
      case "record":
      case "error":
        return this.define(schema, namespace, (inner) => this.record(schema, inner));
      case "enum":
        return this.define(schema, namespace, () => enumeration(schema.symbols));
      case "fixed": {
        const size = Number(schema.size);
        return this.define(
          schema,
          namespace,
          () => meant ?? withLayout({ kind: "fixed", size }, (reader) => reader.take(size)),
        );
      }
      case "array":
        return array(this.compile(schema.items, namespace));
      case "map":
        return map(this.compile(schema.values, namespace));
      default:
        return meant ?? PRIMITIVES.get(type) ?? this.reference(type, namespace);
    }
  }

  /** A type may refer to itself, so its name is known before it is compiled. */
  private define(schema: Properties, outer: string, make: (namespace: string) => ReadAvro): ReadAvro {
    const full = definedName(schema, outer);
    if (full === undefined) throw invalid(schema);
    this.definitions.set(full, schema);
    let made: ReadAvro | undefined;
    this.names.set(full, (reader) => (made ? made(reader) : unknownType(full)));
    made = withMeaning(schema, make(parseNamespace(full)));
    this.names.set(full, made);
    return made;
  }

  private reference(type: string, namespace: string): ReadAvro {
    const find = () => this.names.get(qualified(type, namespace)) ?? this.names.get(type);
    // Some schemas define a type only behind its first use.
    let found: ReadAvro | undefined = find();
    if (found) return found;
    return (reader) => {
      found ??= find() ?? unknownType(type);
      return found(reader);
    };
  }

  private record({ fields }: Properties, namespace: string): ReadAvro {
    if (!Array.isArray(fields)) throw invalid(fields);
    const readings = fields.map((field: unknown) => {
      if (!isRecord(field) || typeof field.name !== "string") throw invalid(field);
      return { name: field.name, read: this.compile(field.type, namespace) };
    });
    const read = (reader: Reader) => {
      const record = new Map<Decoded, Decoded>();
      for (const { name, read } of readings) record.set(name, read(reader));
      return record;
    };
    return withLayout({ kind: "record", fields: readings }, (reader) => {
      reader.budget.spend(readings.length + 1);
      return reader.budget.nest(read, reader);
    });
  }
}

/** Debezium's times have no logical type, but a name of Kafka Connect. Applied twice, it changes nothing. */
function withMeaning({ "connect.name": name }: Properties, read: ReadAvro): ReadAvro {
  if (!isMeaningful(name)) return read;
  const time = CONNECT_TIMES.get(name);
  const stored = getPlainLayout(read);
  if (time && stored?.kind === "varint") return stored.meaning?.kind === "integer" ? readTime(time) : read;
  return convertAvro(read, (value) => namedMeaning(name, value));
}

const INTEGER = withLayout({ kind: "varint", meaning: { kind: "integer" } }, (reader) => reader.zigzag());

const fixedLayout = (size: number, meaning?: AvroLayout["meaning"]): AvroLayout => ({ kind: "fixed", size, meaning });

const PRIMITIVES: ReadonlyMap<string, ReadAvro> = new Map<string, ReadAvro>([
  ["null", withLayout(fixedLayout(0, { kind: "null" }), () => null)],
  ["boolean", withLayout({ kind: "boolean" }, boolean)],
  ["int", INTEGER],
  ["long", INTEGER],
  ["float", withLayout(fixedLayout(4, { kind: "float" }), (reader) => reader.float32(true))],
  ["double", withLayout(fixedLayout(8, { kind: "double" }), (reader) => reader.float64(true))],
  ["bytes", withLayout({ kind: "sized" }, bytes)],
  ["string", withLayout({ kind: "sized", meaning: { kind: "string" } }, string)],
]);

function string(reader: Reader): Decoded {
  return reader.text(reader.size(reader.zigzag()));
}

function bytes(reader: Reader): Uint8Array {
  return reader.take(reader.size(reader.zigzag()));
}

function boolean(reader: Reader): boolean {
  const byte = reader.uint8();
  if (byte > 1) throw reader.error(reader.at - 1);
  return byte === 1;
}

function shownAs(schema: Properties): string {
  const type = typeof schema.type === "string" ? schema.type : "union";
  if (logical(type, schema)) return String(schema.logicalType).endsWith("decimal") ? "double" : "string";
  return isMeaningful(schema["connect.name"]) ? "string" : type;
}

function enumeration(symbols: unknown): ReadAvro {
  if (!Array.isArray(symbols)) throw invalid(symbols);
  const names = symbols.map(String);
  return withLayout({ kind: "enum", symbols: names }, (reader) => {
    const at = reader.at;
    const name = names[Number(reader.zigzag())];
    if (name === undefined) throw reader.error(at);
    return name;
  });
}

function array(read: ReadAvro): ReadAvro {
  const readAll = (reader: Reader) => {
    const items: Decoded[] = [];
    for (let count = readBlockCount(reader); count > 0; count = readBlockCount(reader))
      for (; count > 0; count--) items.push(read(reader));
    return items;
  };
  return withLayout({ kind: "array", item: read }, (reader) => reader.budget.nest(readAll, reader));
}

function map(read: ReadAvro): ReadAvro {
  const readAll = (reader: Reader) => {
    const entries = new Map<Decoded, Decoded>();
    for (let count = readBlockCount(reader); count > 0; count = readBlockCount(reader))
      for (; count > 0; count--) entries.set(string(reader), read(reader));
    return entries;
  };
  return withLayout({ kind: "map", item: read }, (reader) => reader.budget.nest(readAll, reader));
}

/** How many items follow: a negative count is followed by their size in bytes. */
function readBlockCount(reader: Reader): number {
  let count = reader.zigzag();
  if (count < 0) {
    count = -count;
    reader.zigzag();
  }
  const size = reader.size(count);
  reader.budget.spend(size);
  return size;
}

/** By the logical type and the type that it annotates. */
const TIMES: ReadonlyMap<string, TimeType> = new Map<string, TimeType>([
  ["date int", { kind: "date" }],
  ["time-millis int", { kind: "time", digits: 3 }],
  ["time-micros long", { kind: "time", digits: 6 }],
  ["timestamp-millis long", { kind: "timestamp", digits: 3 }],
  ["timestamp-micros long", { kind: "timestamp", digits: 6 }],
  ["timestamp-nanos long", { kind: "timestamp", digits: 9 }],
  ["local-timestamp-millis long", { kind: "local-timestamp", digits: 3 }],
  ["local-timestamp-micros long", { kind: "local-timestamp", digits: 6 }],
  ["local-timestamp-nanos long", { kind: "local-timestamp", digits: 9 }],
]);

const readTime = (time: TimeType, adjust?: AdjustTime): ReadAvro =>
  withLayout({ kind: "varint", meaning: time }, (reader) =>
    timeText(adjust ? adjust(reader.zigzag(), time) : reader.zigzag(), time),
  );

/** How a logical type is read; undefined where the type is none, or no such type can have it: then it is read as it is. */
function logical(type: string, schema: Properties, adjust?: AdjustTime): ReadAvro | undefined {
  const { scale = 0, size } = schema;
  const name = `${schema.logicalType} ${type}`;
  const time = TIMES.get(name);
  if (time) return readTime(time, adjust);
  switch (name) {
    case "decimal bytes":
    case "decimal fixed": {
      if (!isScale(scale)) return undefined;
      const meaning = { kind: "decimal", scale } as const;
      return type === "bytes"
        ? withLayout({ kind: "sized", meaning }, (reader) => decimalOfBytes(bytes(reader), scale))
        : withLayout(fixedLayout(Number(size), meaning), (reader) => decimalOfBytes(reader.take(Number(size)), scale));
    }
    case "big-decimal bytes":
      return (reader) => {
        const own = reader.inner(reader.size(reader.zigzag()));
        const digits = bytes(own);
        return decimalOfBytes(digits, Number(own.zigzag()));
      };
    case "uuid fixed":
      return size === 16
        ? withLayout(fixedLayout(16, { kind: "uuid" }), (reader) => formatUuid(reader.take(16)))
        : undefined;
    case "duration fixed":
      return size === 12 ? withLayout(fixedLayout(12), duration) : undefined;
    default:
      return undefined;
  }
}

const isScale = (scale: unknown): scale is number => Number.isInteger(scale) && Number(scale) >= 0;

function duration(reader: Reader): string {
  const [months, days, milliseconds] = [reader.uint32(true), reader.uint32(true), reader.uint32(true)];
  return `P${months}M${days}DT${milliseconds / 1000}S`;
}

function invalid(schema: unknown): DecodeError {
  const shallow = (key: string, value: unknown) => (key !== "" && typeof value === "object" ? "…" : value);
  return new DecodeError(text("This is not an Avro schema: {0}", clip(JSON.stringify(schema, shallow) ?? "", 80)));
}

function unknownType(name: string): never {
  throw new DecodeError(text("The schema does not define {0}.", name));
}
