import { isReadable } from "../../../../core/bytes";
import { largestGroup } from "../../../../core/collections/group-by";
import type { Decoding, ValueSource } from "../../../../core/contract/decoding";
import { hasCode } from "../../../../core/failure";
import { isSchemaFormat } from "../../../../decoders/rule";
import { defaultSubject } from "../../../../decoders/schemas/subjects";
import { detectFraming, isNoSchema } from "../produce/registry-format";
import type { SampledRecord } from "../produce/topic-sample";
import { decodePart, listLikelyFormats, toValueSource } from "./existing-part";
import { explainError, partEncoder } from "./part-encoder";
import { BYTES, type PartFormat, PLAIN } from "./part-format";
import type { PartSource } from "./source";

export interface TopicFormat {
  readonly format: PartFormat;
  /** the newest record that has it */
  readonly record?: SampledRecord;
}

/** A key or value of the topic's newest records. */
export interface SampledPart {
  readonly record: SampledRecord;
  readonly bytes: Uint8Array;
  readonly source: ValueSource;
  /** Undefined for text, JSON and unknown bytes. */
  readonly meaning: Decoding | undefined;
}

/** The newest first. */
export async function decodeSample(source: PartSource): Promise<readonly SampledPart[]> {
  const parts: SampledPart[] = [];
  for (const record of source.sample ?? []) {
    const [bytes, valueSource] = [record[source.role], toValueSource(source, record)];
    if (bytes)
      parts.push({ record, bytes, source: valueSource, meaning: await decodePart(bytes, valueSource, source) });
  }
  return parts;
}

/**
 * The format of most of the newest keys or values. Without any, the rule or the topic's subject decides.
 * @param decoded the result of `decodeSample`, if the caller has it
 */
export async function topicFormat(source: PartSource, decoded?: readonly SampledPart[]): Promise<TopicFormat> {
  const { role, topic, decoder } = source;
  const subject = defaultSubject({ name: topic.name, role });
  const parts = decoded ?? (await decodeSample(source));
  const [typical] = largestGroup(parts, ({ meaning, bytes }) => meaning?.format.join() ?? isReadable(bytes));
  const rule = decoder.ruleFor?.({ name: topic.name, role });
  // Connect's JSON contains its schema, and is written as it is.
  if (typical?.meaning?.format.join() === "json,connect" && rule === undefined)
    return { format: PLAIN, record: typical.record };
  if (typical?.meaning?.schema) {
    const { record, bytes, source: valueSource, meaning } = typical;
    const [format = BYTES] = await listLikelyFormats(bytes, valueSource, meaning, source);
    // The schema ID is a part of a key, so keys stay with the one that they have.
    if (typeof format === "string" || format.prefix !== undefined || role === "key") return { format, record };
    const latest = { subject, message: format.message };
    return { format: (await isWritable(latest, source)) ? latest : format, record };
  }
  if (rule !== undefined) {
    if (isSchemaFormat(rule)) return { format: { subject } };
    return { format: (await isWritable(rule, source)) || rule.includes(".") ? rule : BYTES, record: typical?.record };
  }
  if (!typical) return { format: (await mayHaveSubject(subject, source)) ? { subject } : PLAIN };
  const { record, bytes, meaning } = typical;
  const name = meaning?.format.join(" > ");
  // Without a registry, eight bytes that begin like a schema ID are decoded as the number that they probably are.
  if (name !== undefined && !meaning?.problems && (await isWritable(name, source))) return { format: name, record };
  // The schema is unavailable, which the document then reports. Plain data would be unreadable for consumers.
  const framing = detectFraming(parts.map((part) => part.bytes));
  if (framing && (framing.json || !(await isNoSchema(source, framing.schema, typical.source))))
    return { format: { id: framing.schema } };
  return { format: isReadable(bytes) ? PLAIN : BYTES, record };
}

const isWritable = (format: PartFormat, source: PartSource): Promise<boolean> =>
  partEncoder(format, source).then(
    () => true,
    (error: unknown) => !explainError(error, source),
  );

/** Also true if the registry cannot be asked, so that the document shows why. */
async function mayHaveSubject(subject: string, { registry, signal }: PartSource): Promise<boolean> {
  try {
    return (await registry?.version?.(subject, "latest", signal)) !== undefined;
  } catch (error) {
    if (signal.aborted) throw error;
    return !hasCode(error, "notFound");
  }
}
