import { isReadable, utf8 } from "../../../../core/bytes";
import type { ValueSource } from "../../../../core/contract/decoding";
import { Failure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { namedSchema } from "../../../../decoders/schemas/wire-format";
import { invalid } from "../../../kit/edits";
import type { WrittenBytes } from "../../../kit/read-back";
import type { KafkaEditContext } from "../context";
import { LABELS } from "./part-labels";
import {
  describeNoSchema,
  detectFraming,
  encoded,
  framedAs,
  isJson,
  isNoSchema,
  readSchemaId,
} from "./registry-format";
import { describeScalarRounding, SCALAR_SIZES, scalarEncoder } from "./scalars";
import type { SampledRecord } from "./topic-sample";

export interface PartInput {
  readonly source: ValueSource & { readonly role: "key" | "value" };
  readonly bytes: Uint8Array;
  /** the answer to the question for a schema ID; "" if it was not asked */
  readonly schema: string;
}

export interface EncodedPart extends WrittenBytes {
  readonly detail: readonly Text[];
  /** true: the user has supplied all of the bytes, so another program may have encoded them */
  readonly isVerbatim?: boolean;
}

/** Turns an entered key or value into the bytes to send. Throws if they would not mean what was entered. */
export async function encodePart(
  context: KafkaEditContext,
  { source, bytes, schema }: PartInput,
  sample: readonly SampledRecord[] = [],
): Promise<EncodedPart> {
  const { role } = source;
  const label = LABELS[role];
  const existing = sample.map((record) => record[role]).filter((part) => part !== null);
  const binaryExample = findBinaryExample(sample, role);
  const hasRule = context.decoder.hasRule(source);
  const input = isReadable(bytes) ? utf8(bytes) : undefined;

  // A rule for the whole topic also applies to its binary keys.
  const scalar = await scalarRule(context, source, hasRule ? undefined : binaryExample ? [binaryExample] : []);
  if (scalar) {
    const result = input === undefined ? bytes : scalar.encode(input.trim());
    if (result instanceof Uint8Array) {
      const detail = input === undefined ? [] : describeScalarRounding(scalar.format, input.trim());
      return { label, source, bytes: result, isEncoded: true, detail };
    }
    throw invalid(text("{0} cannot be encoded as {1}, so nothing was written.", label, scalar.format), result);
  }

  const framing = detectFraming(existing);
  const own = Number(schema) || hasRule || bytes.length === 8 ? undefined : readSchemaId(bytes);
  // Among records with a real schema, an unknown ID is a mistake.
  if (
    own &&
    (await isNoSchema(context, own, source)) &&
    (!framing || (await isNoSchema(context, framing.schema, source)))
  )
    return { label, source, bytes, detail: [describeNoSchema(label, own)] };
  const typed =
    input === undefined ? undefined : await encodeBySchema(context, source, input, Number(schema), existing);
  const framed = typed ? framedAs(role, Number(schema), typed) : encoded(role, bytes, schema, framing);
  // Eight bytes that begin like a schema ID may well be a number.
  const expectsSchema = framing || (context.registry && bytes.length !== 8);
  if (framed.bytes !== bytes || (expectsSchema && namedSchema(bytes, source))) {
    if (readSchemaId(framed.bytes) !== undefined)
      await assertHasSchema(context, { label, source, bytes: framed.bytes });
    return { label, source, ...framed, isEncoded: true };
  }

  const part = { label, source, ...framed, isEncoded: hasRule && bytes.length === 0 };
  if (input === undefined) return part;
  const isExistingKey = role === "key" && existing.some((key) => Buffer.compare(key, bytes) === 0);
  if (hasRule) {
    if (!isExistingKey) await assertReadAsEntered(context, part, input);
    return part;
  }
  if (!binaryExample) return part;
  // Even if this text exists as a key, a binary key may be shown in the same way.
  if (role === "key") throw textKey(source.name);
  return framing ? part : { ...part, detail: [text("The value is text, but most of the newest values are binary.")] };
}

/** The newest binary key or value of the sample. Undefined unless most of them are binary. */
export function findBinaryExample(sample: readonly SampledRecord[], role: "key" | "value"): Uint8Array | undefined {
  const parts = sample.flatMap(({ [role]: bytes, headers }) => (bytes ? [{ bytes, headers }] : []));
  const binary = parts.filter(({ bytes, headers }) => isBinary(bytes, { role, headers }));
  return binary.length * 2 > parts.length ? binary[0]?.bytes : undefined;
}

/** An Avro string whose schema is named in a header can be printable, including its length. */
const isBinary = (bytes: Uint8Array, source: Pick<ValueSource, "role" | "headers">): boolean =>
  !isReadable(bytes) || (namedSchema(bytes, source) !== undefined && !isJson(bytes));

/** Undefined unless an existing record has this schema ID, and the schema is a plain string or integer. */
async function encodeBySchema(
  { decoder, signal }: KafkaEditContext,
  source: PartInput["source"],
  input: string,
  id: number,
  existing: readonly Uint8Array[],
): Promise<Uint8Array | undefined> {
  const example = existing.find((bytes) => readSchemaId(bytes) === id);
  const decoding = example && (await decoder.decode(example, source, signal));
  // A key with more parts than its schema, such as a window, cannot be built from one text.
  if (!decoding || decoding.problems || decoding.value instanceof Map) return undefined;
  const { recordDocuments } = await import("../compose/record-document");
  const result = await recordDocuments.encodeScalarText(decoding, input, signal);
  if (result === undefined || result instanceof Uint8Array) return result;
  const format = decoding.format.join(" > ");
  throw invalid(text("{0} cannot be encoded as {1}, so nothing was written.", LABELS[source.role], format), result);
}

/** Without its schema, a value may still be shown as JSON or a number, which does not prove that consumers can read it. */
async function assertHasSchema(
  { decoder, signal, registry }: KafkaEditContext,
  { label, bytes, source }: WrittenBytes,
): Promise<void> {
  const { schema, problems, chosen } = await decoder.decode(bytes, source, signal);
  // The read-back of the plan reports problems.
  if (schema || problems || chosen === "rule") return;
  throw new Failure({
    code: "invalid",
    what: text("{0} could not be decoded with schema {1}, so nothing was written.", label, String(readSchemaId(bytes))),
    fix: registry ? text("Choose a file with the encoded bytes.") : text("Add “registry” to the connection."),
  });
}

/**
 * The scalar format that a rule gives to a key or value. A decoder does not expose its rules, so it is probed.
 * @param probes bytes that the format must be able to read
 */
export async function scalarRule(
  { decoder, signal }: KafkaEditContext,
  source: ValueSource,
  probes: readonly Uint8Array[] = SCALAR_SIZES.map((size) => new Uint8Array(size)),
) {
  for (const probe of probes) {
    const decoding = await decoder.decode(probe, source, signal);
    const format = decoding.format.join(" > ");
    const encode = decoding.chosen === "rule" ? scalarEncoder(format) : undefined;
    if (encode) return { format, encode };
  }
  return undefined;
}

/** Formats that are written as text, and shown with another layout. */
const TEXT_SYNTAXES: readonly string[] = ["text", "json", "json-schema", "jsonl", "csv", "php"];

/** Text often decodes without an error as something else: "1042" is two characters in UTF-16. */
async function assertReadAsEntered(
  { decoder, signal }: KafkaEditContext,
  { label, bytes, source }: WrittenBytes,
  input: string,
): Promise<void> {
  const { chosen, format, value } = await decoder.decode(bytes, source, signal);
  if (chosen !== "rule" || value === input || TEXT_SYNTAXES.includes(format.join())) return;
  // An encoded message of strings may consist of printable bytes; the plan shows its fields.
  if (source.role === "value" && typeof value === "object") return;
  throw new Failure({
    code: "invalid",
    what: text("{0} cannot be encoded as {1}, so nothing was written.", label, format.join(" > ")),
    fix: text("Choose a file with the encoded bytes."),
  });
}

const textKey = (topic: string): Failure =>
  new Failure({
    code: "invalid",
    what: text("The key is text, but most of the newest keys of {0} are binary.", topic),
    why: text("Kafka compares keys as bytes, so it would match none of them."),
    fix: text(
      "Choose a file with the encoded key, or add a “decode” rule for “{0}”: “int64” for Java's Long, “text” to send text.",
      `${topic}#key`,
    ),
  });
