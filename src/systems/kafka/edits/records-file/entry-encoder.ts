// Turns the entries of a records file into records, with the encoders of a draft.
import { randomUUID } from "node:crypto";
import { getOrCreate } from "../../../../core/collections/group-by";
import type { RegisteredSchema } from "../../../../core/contract/decoding";
import { isBytes } from "../../../../decoders/encode/input-values";
import { InputError, Problems, type Span } from "../../../../decoders/encode/problems";
import { parseHeaders, parsePartition } from "../compose/draft-fields";
import { explainError, type PartEncoder, partEncoder } from "../compose/part-encoder";
import { type PartFormat, PLAIN } from "../compose/part-format";
import type { DocumentSource, PartSource, Role } from "../compose/source";
import { topicFormat } from "../compose/topic-format";
import { listFormatHeaders, type RecordContent } from "../produce/usual-headers";
import type { EntryPart, RecordEntry } from "./parse-file";
import type { ValueStream } from "./placeholder-values";
import { type InputTemplate, joinSegments, type PlaceholderValues } from "./placeholders";

type Bytes = Uint8Array | null;

/** Gives one field of a record. The result is valid only if no error was added to `problems`. */
type FieldEncoder<T> = (values: PlaceholderValues, problems: Problems) => T;

/** Only schemas and compression give a promise, since waiting for one costs as much as writing a small record. */
type BytesEncoder = (values: PlaceholderValues, problems: Problems, counter: number) => Bytes | Promise<Bytes>;

export interface EntryEncoder extends Record<Role, BytesEncoder> {
  readonly headers: FieldEncoder<RecordContent["headers"]>;
  readonly partition: FieldEncoder<number | undefined>;
}

export const generateValues = (
  { placeholders }: RecordEntry,
  stream: ValueStream,
  counter: number,
): PlaceholderValues => placeholders.map(({ generate }) => generate(stream, counter));

/** The formats that copy the value of a placeholder into their bytes as it is. */
const TEXT_FORMATS: readonly PartFormat[] = [PLAIN, "text", "json"];

/** The limit for the encoded keys and values that are kept between passes. Further ones are encoded again. */
const MAX_KEPT_BYTES = 32 * 1024 * 1024;
const STRING_OVERHEAD = 32;

/** The encoders of one file. Its entries share them, so each schema is read once. */
export class EntryEncoders {
  /** The registry's schemas that the entries use. */
  readonly schemas = new Set<RegisteredSchema>();
  private readonly loaded = new Map<string, Promise<{ format: PartFormat; encoder: PartEncoder }>>();
  private keptBytes = 0;

  /** @param lifetime ends the encoders, which may outlive the signal of their topic's source */
  constructor(
    private readonly problems: Problems,
    private readonly lifetime: AbortSignal,
  ) {}

  /** Also checks the entry, by encoding one record with the values of `example`. */
  async open(entry: RecordEntry, source: DocumentSource, example: PlaceholderValues): Promise<EntryEncoder> {
    const { headers, partition } = entry;
    const encodeHeaders: EntryEncoder["headers"] = (values, problems) =>
      (headers && problems.catch(() => parseHeaders(headers.fill(values), problems))) ?? [];
    const encodePartition: EntryEncoder["partition"] = (values, problems) =>
      partition && problems.catch(() => parsePartition(partition.fill(values), source));
    const first = { key: null, value: null, headers: encodeHeaders(example, this.problems) };
    encodePartition(example, this.problems);
    const openPart = (role: Role) =>
      this.openPart(entry[role], { ...source, role, headers: listFormatHeaders(first, role) }, example);
    return {
      key: await openPart("key"),
      value: await openPart("value"),
      headers: headers?.isConstant === false ? encodeHeaders : () => first.headers,
      partition: encodePartition,
    };
  }

  private async openPart(
    part: EntryPart | undefined,
    source: PartSource,
    example: PlaceholderValues,
  ): Promise<BytesEncoder> {
    const loaded =
      part &&
      (await this.load(part, source).catch((error: unknown) =>
        addError(error, part.formatSpan, source, this.problems),
      ));
    if (!part || !loaded) return () => null;
    const { template } = part;
    const encode: FieldEncoder<Promise<Bytes>> = async (values, problems) => {
      try {
        return await loaded.encoder.encode(template.fill(values), problems);
      } catch (error) {
        return addError(error, template.source, source, problems);
      }
    };
    const first = await encode(example, this.problems);
    if (template.isConstant || !first) return () => first;
    const isText = TEXT_FORMATS.includes(loaded.format) && !isBytes(template.source) && !template.hasVariableNames;
    return isText ? compileText(template, loaded.encoder, example) : this.keepResults(encode);
  }

  /** A schema takes most of the time of a pass, and a later pass has the same values for the same counter. */
  private keepResults(encode: FieldEncoder<Promise<Bytes>>): BytesEncoder {
    // As binary text, a result takes less memory than a buffer, and keeps no pool alive.
    const kept: (string | undefined)[] = [];
    return (values, problems, counter) => {
      const known = kept[counter - 1];
      if (known !== undefined) return Buffer.from(known, "latin1");
      return encode(values, problems).then((bytes) => {
        this.keptBytes += (bytes?.length ?? 0) + STRING_OVERHEAD;
        if (bytes instanceof Buffer && this.keptBytes <= MAX_KEPT_BYTES) kept[counter - 1] = bytes.toString("latin1");
        return bytes;
      });
    };
  }

  private load({ format: named }: EntryPart, source: PartSource) {
    const key = JSON.stringify([source.topic.name, source.role, named, source.headers]);
    return getOrCreate(this.loaded, key, async () => {
      const format = named ?? (await topicFormat(source)).format;
      const encoder = await partEncoder(format, { ...source, signal: this.lifetime });
      if (encoder.registered) this.schemas.add(encoder.registered);
      return { format, encoder };
    });
  }
}

/** Encodes a text once, with a marker for each placeholder. A record then only joins the pieces between the markers. */
async function compileText(
  template: InputTemplate,
  encoder: PartEncoder,
  example: PlaceholderValues,
): Promise<BytesEncoder> {
  const marker = randomUUID();
  const marked = await encoder.encode(
    template.fill(example.map((_, index) => marker + index + marker)),
    new Problems(),
  );
  const segments = Buffer.from(marked)
    .toString()
    .split(marker)
    .map((piece, at) => (at % 2 ? Number(piece) : piece));
  return (values) => Buffer.from(joinSegments(segments, values));
}

function addError(error: unknown, span: Span, source: PartSource, problems: Problems): null {
  if (error instanceof InputError) problems.add(error.span, error.why);
  else problems.add(span, explainError(error, source));
  return null;
}
