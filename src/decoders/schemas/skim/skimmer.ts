import { getOrCreate } from "../../../core/collections/group-by";
import type { RegisteredSchema, SchemaRegistry, ValueSource } from "../../../core/contract/decoding";
import { isFailure } from "../../../core/failure";
import type { Decoded } from "../../../core/values/decoded";
import { Budget, DecodeError } from "../../budget";
import { detectHadoopCodec } from "../../compression/hadoop-codec";
import { JsonFieldReader } from "../../json/field-reader";
import { Reader } from "../../reader";
import { listPlainFields } from "../avro-layout";
import type { Field, Message } from "../proto-types";
import type { ProtoSchema } from "../protobuf";
import { compileRegisteredAvro, compileRegisteredProto, hasRawBytes } from "../registered";
import { RegistryLookup } from "../registry-lookup";
import { FRAME_BYTES, readMessagePath } from "../wire-format";
import { AvroSkips } from "./skip-avro";
import { isPlainMessage, ProtoSkips, skipMessage } from "./skip-protobuf";
import { isVerbatim, type Skip, TextProbe, type WantedText } from "./text-probe";

/** This limit is far below the decoder's, so that a value that passes here is within that too. */
const LIMITS = { values: 50_000 };

export interface SkimRequest {
  /** The fields for `project`. */
  readonly paths: readonly (readonly string[])[];
  /** The text for `lacksText`. */
  readonly wanted?: WantedText;
}

type Fields = Map<Decoded, Decoded>;

/** Reads a value up to `end`, and returns its requested fields. Undefined if it has to be decoded. */
type Skim = (reader: Reader, end: number) => Decoded | undefined;
type CompileSkim = (schema: RegisteredSchema, paths: SkimRequest["paths"], probe?: TextProbe) => Skim;

const GIVE_UP: Skim = () => undefined;

/**
 * Loads the skimmer for a schema ID. Returns undefined if the schema is unavailable, or if it depends on more than the
 * topic and the ID.
 */
export async function loadSkimmer(
  registry: SchemaRegistry,
  id: number,
  source: ValueSource,
  request: SkimRequest,
  signal: AbortSignal,
): Promise<Skimmer | undefined> {
  try {
    const match = await new RegistryLookup(registry).find(id, source, signal);
    return "origin" in match ? undefined : new Skimmer(match.schema, request);
  } catch (error) {
    if (signal.aborted || !isFailure(error)) throw error;
    return undefined;
  }
}

/** Validates values in Confluent's frame without building them. It leaves anything unusual or damaged to the decoder. */
export class Skimmer {
  private skimFields: Skim | undefined;
  private skimText: Skim | undefined;

  constructor(
    private readonly schema: RegisteredSchema,
    private readonly request: SkimRequest,
  ) {}

  /** An object that has the same values at the paths as the whole one. Undefined if that has to be decoded. */
  project(bytes: Uint8Array, start: number, end: number): Decoded | undefined {
    this.skimFields ??= this.compile(this.request.paths);
    return skimFrame(this.skimFields, bytes, start, end);
  }

  /** Whether the decoded value certainly lacks the text, given that its bytes lack the literal. */
  lacksText(bytes: Uint8Array, start: number, end: number): boolean {
    const { wanted } = this.request;
    this.skimText ??= wanted ? this.compile([], new TextProbe(wanted)) : GIVE_UP;
    return skimFrame(this.skimText, bytes, start, end) !== undefined;
  }

  private compile(paths: SkimRequest["paths"], probe?: TextProbe): Skim {
    try {
      return COMPILERS[this.schema.type](this.schema, paths, probe);
    } catch {
      // The decoder reports what is wrong with the schema.
      return GIVE_UP;
    }
  }
}

function skimFrame(skim: Skim, bytes: Uint8Array, start: number, end: number): Decoded | undefined {
  // The decoder tries Hadoop's framing first. Its second length would begin with the last byte of the ID.
  const mayBeHadoop = (bytes[start + 4] as number) <= 1 && (bytes[start + 1] || bytes[start + 2] || bytes[start + 3]);
  if (mayBeHadoop && detectHadoopCodec(bytes.subarray(start, end))) return undefined;
  const reader = new Reader(bytes, new Budget(LIMITS));
  reader.at = start + FRAME_BYTES;
  try {
    return skim(reader, end);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** Whether a name is an identifier. Other names, such as numbers or those with dots, change how a path is followed. */
const hasUsualName = ({ name }: { readonly name: string }): boolean => /^[A-Za-z_]\w*$/.test(name);

const compileAvroSkim: CompileSkim = (schema, paths, probe) => {
  const root = compileRegisteredAvro(schema);
  const fields = listPlainFields(root);
  if (probe ? hasRawBytes(schema, "confluent") : !fields?.every(hasUsualName)) return GIVE_UP;
  const skips = new AvroSkips(probe);
  const parts = (fields && !probe ? fields : [{ name: "", read: root }]).map(({ name, read }) => ({
    name,
    read,
    skip: paths.some(([first]) => first === name) ? undefined : skips.compile(read),
  }));
  const skim: Skim = (reader, end) => {
    const values: Fields | null = probe ? null : new Map();
    for (const { name, read, skip } of parts) {
      if (!skip) values?.set(name, read(reader));
      else if (!skip(reader)) return undefined;
    }
    return reader.at === end ? values : undefined;
  };
  return (reader, end) => {
    const { bytes, at } = reader;
    const mayBeJson = bytes[at + 1] === 0x22 && (bytes[at] === 0x7b || bytes[at] === 0x5b);
    return mayBeJson ? undefined : reader.budget.nest(skim, reader, end);
  };
};

const compileProtoSkim: CompileSkim = (schema, paths, probe) => {
  const files = compileRegisteredProto(schema);
  const known = new Map<Message, Skim>();
  const find = (path: readonly number[]) => {
    const message = files.types.message(path);
    return getOrCreate(known, message, () => compileMessageSkim(files, message, paths, probe));
  };
  const first = find([0]);
  return (reader, end) => {
    const isFirst = reader.bytes[reader.at] === 0;
    // Apicurio may write the message's name in place of its path.
    if (!isFirst && reader.bytes[reader.at + 1] === 0x0a) return undefined;
    if (isFirst) reader.at++;
    return reader.budget.nest(isFirst ? first : find(readMessagePath(reader)), reader, end);
  };
};

function compileMessageSkim(
  files: ProtoSchema,
  message: Message,
  paths: SkimRequest["paths"],
  probe?: TextProbe,
): Skim {
  const fields = [...files.types.fields(message).values()];
  const kept = fields.filter(({ name }) => paths.some(([first]) => first === name));
  const isUnique = new Set(fields.map(({ name }) => name)).size === fields.length;
  if (!isPlainMessage(message) || !fields.every(hasUsualName) || !isUnique) return GIVE_UP;
  // These fields are assembled from several occurrences, which is the decoder's job.
  if (kept.some(({ repeated, isMap, oneof }) => repeated || isMap || oneof !== undefined))
    return (reader, end) => {
      const missing = new Set<string>();
      const value = files.read(message, reader.inner(end - reader.at), { missing });
      return missing.size || !(value instanceof Map) || !kept.every(({ name }) => value.has(name)) ? undefined : value;
    };
  const compiler = new ProtoSkips(files, probe);
  let values: Fields | null = null;
  const keep =
    ({ name, type }: Field): Skip =>
    (reader) => {
      const value = type && compiler.readValue(type, reader);
      if (value !== undefined) values?.set(name, value);
      return value !== undefined;
    };
  const skips = compiler.compile(message, (field) => (kept.includes(field) ? keep(field) : undefined));
  return (reader, end) => {
    values = probe ? null : new Map();
    for (const { name, absent } of kept) if (absent !== undefined) values?.set(name, absent);
    return skipMessage(reader, end, skips) ? values : undefined;
  };
}

const compileJsonSkim: CompileSkim = (_, paths, probe) => {
  const fields = new JsonFieldReader(paths);
  return ({ bytes, at }, end) => (probe && !isVerbatim(bytes, at, end) ? undefined : fields.read(bytes, at, end));
};

const COMPILERS = { AVRO: compileAvroSkim, PROTOBUF: compileProtoSkim, JSON: compileJsonSkim };
