// The lines of an export of records. Released files must stay readable.
import { isUtf8 } from "node:buffer";
import * as v from "valibot";
import { clip } from "../../../core/bytes";
import type { RegisteredSchema } from "../../../core/contract/decoding";
import type { ImportInput, InputLine } from "../../../core/contract/transfer";
import type { JsonWriter } from "../../../core/json/json-writer";
import { type Text, text } from "../../../core/text";
import { missingField, unknownField } from "../../../decoders/encode/input-values";
import { badLine, parseLine, parseLineBytes } from "../../kit/transfer/lines";
import type { PartitionName } from "../client/metadata";
import type { Header, LogRecord } from "../client/records/record-cursor";
import type { Timestamp } from "../edits/produce/record-batch";
import type { RecordContent } from "../edits/produce/usual-headers";

/** A record of a file. Only its content is always known. */
export interface FileRecord extends RecordContent {
  readonly line: number;
  readonly topic: string | undefined;
  readonly partition: number | undefined;
  readonly offset: number | bigint | undefined;
  readonly timestamp: Timestamp | undefined;
}

const MAX_INT32 = 2 ** 31 - 1;
const NO_TIMESTAMP = -1;
export const NO_HEADERS: readonly Header[] = [];

const amount = v.pipe(v.number(), v.integer(), v.minValue(1));
const definition = { type: v.picklist(["AVRO", "PROTOBUF", "JSON"]), schema: v.string() };

/** The lines that describe the records after them, by the field that only they have. */
const NOTES = {
  partitionCount: v.strictObject({ topic: v.string(), partitionCount: amount }),
  schemaId: v.strictObject({
    schemaId: v.union([amount, v.string()]),
    topic: v.string(),
    part: v.picklist(["key", "value"]),
    subjects: v.optional(v.array(v.string()), []),
    ...definition,
    /** direct and indirect ones */
    references: v.optional(v.array(v.strictObject({ name: v.string(), ...definition })), []),
    /** the types of the rules that change the data, such as ENCRYPT */
    transforms: v.optional(v.array(v.string()), []),
  }),
  /** the number of selected records that were left out */
  abortedRecords: v.strictObject({ abortedRecords: amount }),
};

export type Note = v.InferOutput<(typeof NOTES)[keyof typeof NOTES]>;
export type SchemaNote = v.InferOutput<typeof NOTES.schemaId>;
export type SchemaDefinition = Omit<SchemaNote, "schemaId" | "topic" | "part">;

export function toDefinition(root: RegisteredSchema): SchemaDefinition {
  const names = new Map([[root, ""]]);
  for (const { references } of names.keys()) for (const [name, schema] of references) names.set(schema, name);
  return {
    subjects: [...new Set(root.subjects.map(({ subject }) => subject))],
    type: root.type,
    schema: root.text,
    references: [...names].slice(1).map(([{ type, text: schema }, name]) => ({ name, type, schema })),
    transforms: (root.rules ?? []).filter(({ isCondition }) => !isCondition).map(({ type }) => type),
  };
}

/** What precedes each field of a record after its partition. */
const MEMBERS = {
  offset: Buffer.from(',"offset":'),
  timestamp: Buffer.from(',"timestamp":'),
  key: Buffer.from(',"key":'),
  value: Buffer.from(',"value":'),
  headers: Buffer.from(',"headers":['),
};
const [OPEN, CLOSE, COMMA] = [Buffer.from("["), Buffer.from("]"), Buffer.from(",")];
const LINE_END = Buffer.from("}\n");

/** The start of all record lines of a partition. */
export const toLineStart = ({ topic, partition }: PartitionName): Buffer =>
  Buffer.from(JSON.stringify({ topic, partition }).slice(0, -1));

export function writeRecordLine(
  writer: JsonWriter,
  start: Uint8Array,
  { offset, timestamp, key, value, headers }: LogRecord,
): void {
  writer.writeRaw(start);
  writer.writeRaw(MEMBERS.offset);
  writer.write(toLineLong(offset)).writeRaw(MEMBERS.timestamp);
  writer.write(timestamp === -1n ? null : toLineLong(timestamp));
  writePart(writer, MEMBERS.key, key);
  writePart(writer, MEMBERS.value, value);
  let separator = MEMBERS.headers;
  for (const header of headers) {
    writer.writeRaw(separator);
    writePart(writer, OPEN, header.key);
    writePart(writer, COMMA, header.value);
    writer.writeRaw(CLOSE);
    separator = COMMA;
  }
  if (headers.length) writer.writeRaw(CLOSE);
  writer.writeRaw(LINE_END);
}

function writePart(writer: JsonWriter, before: Uint8Array, bytes: Uint8Array | null): void {
  writer.writeRaw(before);
  if (!bytes) writer.write(null);
  // Numbers and schema frames begin with a zero, and can be UTF-8 by chance.
  else if (bytes[0] !== 0 && isUtf8(bytes)) writer.writeUtf8(bytes, 0, bytes.length);
  else writer.writeText(`{"base64":"${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("base64")}"}`);
}

function toLineLong(long: bigint): number | string {
  const number = Number(long);
  return Number.isSafeInteger(number) ? number : `${long}`;
}

const RECORD_FIELDS = new Set(["topic", "partition", "offset", "timestamp", "key", "value", "headers"]);

export function parseExportLine(input: Pick<ImportInput, "name">, line: InputLine): FileRecord | Note {
  const fields = parseLine(input, line);
  const read = new FieldReader(input, line.number);
  const note = fields.value === undefined && Object.entries(NOTES).find(([name]) => name in fields)?.[1];
  if (note) {
    const parsed = v.safeParse(note, fields);
    if (parsed.success) return parsed.output;
    read.refuse(
      text("The field “{0}” is unknown, missing or invalid.", clip(v.getDotPath(parsed.issues[0]) ?? "", 100)),
    );
  }
  read.checkNames(fields, RECORD_FIELDS, "value");
  return {
    line: line.number,
    topic: read.topic(fields.topic),
    partition: read.partition(fields.partition),
    offset: read.long("offset", fields.offset),
    timestamp: fields.timestamp === null ? NO_TIMESTAMP : read.long("timestamp", fields.timestamp),
    key: read.bytes("key", fields.key),
    value: read.bytes("value", fields.value),
    headers: read.headers(fields.headers),
  };
}

/** Checks the fields of one line. */
export class FieldReader {
  constructor(
    private readonly input: Pick<ImportInput, "name">,
    private readonly line: number,
    private readonly encoding: "utf8" | "latin1" = "utf8",
  ) {}

  refuse(why: Text): never {
    throw badLine(this.input, this.line, why);
  }

  /** @param valueName is required, since a tombstone must be asked for */
  checkNames(fields: object, known: ReadonlySet<string>, valueName: string): void {
    for (const name in fields) if (!known.has(name)) this.refuse(unknownField(name, known));
    if (!(valueName in fields)) this.refuse(missingField(valueName));
  }

  topic(value: unknown): string | undefined {
    return value === undefined || typeof value === "string" ? value : this.expect("topic", '"orders"');
  }

  partition(value: unknown): number | undefined {
    if (value === undefined || value === null) return undefined;
    return typeof value === "number" && (value & MAX_INT32) === value ? value : this.expect("partition", "0");
  }

  long(name: string, value: unknown): number | bigint | undefined {
    if (value === undefined || (typeof value === "number" && Number.isSafeInteger(value))) return value;
    const long = typeof value === "string" && /^-?\d{1,19}$/.test(value) ? BigInt(value) : undefined;
    if (long !== undefined && BigInt.asIntN(64, long) === long) return long;
    return this.expect(name, '1700000000000, "1700000000000000000"');
  }

  bytes(name: string, value: unknown): Buffer | null {
    if (value === undefined || value === null) return null;
    const parsed = parseLineBytes(value) ?? this.expect(name, '"text", "{\\"id\\":1}", {"base64":"/w=="}, null');
    return typeof parsed === "string" ? Buffer.from(parsed, this.encoding) : parsed;
  }

  headers(pairs: unknown, example = '[["name","value"]]'): readonly Header[] {
    if (pairs === undefined || pairs === null) return NO_HEADERS;
    if (!Array.isArray(pairs)) this.expect("headers", example);
    return pairs.map((pair: unknown) => {
      if (!Array.isArray(pair) || pair.length !== 2) this.expect("headers", example);
      return {
        key: this.bytes("headers", pair[0]) ?? this.expect("headers", example),
        value: this.bytes("headers", pair[1]),
      };
    });
  }

  private expect(name: string, examples: string): never {
    this.refuse(text("The field “{0}” must look like this: {1}", name, examples));
  }
}
