import type { RegisteredSchema, SchemaRegistry, ValueSource } from "../../../../core/contract/decoding";
import type { SentRecord, ValuePreview } from "../../../../core/contract/edit";
import { TimeSlice } from "../../../../core/deadline";
import { decodedJson } from "../../../../core/decoded-json";
import { Failure, hasCode, isFailure, orFailure } from "../../../../core/failure";
import { groupBy } from "../../../../core/group-by";
import { plural, type Text, text } from "../../../../core/text";
import { RegistryLookup } from "../../../../decoders/schemas/registry-lookup";
import { namedSchema } from "../../../../decoders/schemas/wire-format";
import { parseJson } from "../../../../decoders/values/json";
import { UNDECODED } from "../../../kit/decoded-value";
import { readBack, type WrittenBytes } from "../../../kit/read-back";
import { recordValueSource } from "../../records/record-decoder";
import type { KafkaEditContext } from "../context";
import { LABELS } from "./encode-part";

export const listWrittenParts = (topic: string, record: SentRecord): readonly WrittenBytes[] =>
  (["key", "value"] as const).flatMap((role) => {
    const bytes = record[role];
    return bytes ? [{ label: LABELS[role], bytes, source: { ...recordValueSource(topic, record), role } }] : [];
  });

/** Throws if a rule of the topic cannot read a record that comes from elsewhere. */
export async function assertReadable(
  { decoder, origin, signal }: KafkaEditContext,
  topic: string,
  records: readonly SentRecord[],
): Promise<void> {
  const slice = new TimeSlice();
  for (const record of records) {
    if (record.origin === origin && record.topic === topic) continue;
    if (slice.isOver) await slice.next(signal);
    for (const part of listWrittenParts(topic, record))
      if (decoder.hasRule(part.source))
        await readBack({ ...part, label: text("{0} ({1})", part.label, record.name) }, decoder, signal);
  }
}

/** A record that its own topic's rule cannot read is shown as bytes. */
export const buildPreviews = (
  { decoder, signal }: KafkaEditContext,
  topic: string,
  record: SentRecord,
): Promise<readonly ValuePreview[]> =>
  Promise.all(
    listWrittenParts(topic, record).map(async (part) => {
      const preview = await readBack(part, decoder, signal).catch(orFailure(signal));
      return isFailure(preview) ? readBack(part, UNDECODED, signal) : preview;
    }),
  );

/** Binary numbers can look like a different schema ID in every record. The most frequent IDs are compared. */
const MAX_COMPARED_SCHEMAS = 200;

/**
 * A schema ID belongs to one context of one registry. Throws if records from elsewhere would change their meaning.
 * @returns a warning if that is unknown
 */
export async function compareSchemas(
  context: KafkaEditContext,
  topic: string,
  records: readonly SentRecord[],
): Promise<readonly Text[]> {
  const { signal } = context;
  let unknown = 0;
  for (const [origin, own] of groupBy(records, (record) => record.origin)) {
    const isLocal = origin === context.origin;
    const uses = schemaUses(own.filter((record) => !isLocal || record.topic !== topic));
    // Within one registry, only a proven difference is worth reporting.
    const weight = isLocal ? 0 : 1;
    unknown += weight * uses.splice(MAX_COMPARED_SCHEMAS).length;
    for (const { id, source: valueSource } of uses) {
      const lookUp = (registry: SchemaRegistry | undefined, name: string) =>
        registry &&
        new RegistryLookup(registry)
          .find(id, { ...valueSource, name }, signal)
          .then(({ schema }) => schema, orFailure(signal));
      const [source, target] = await Promise.all([
        lookUp(origin.registry, valueSource.name),
        lookUp(context.origin.registry, topic),
      ]);
      if (!source || isFailure(source)) unknown += weight;
      else if (hasCode(target, "notFound"))
        throw mismatch(text("The target's registry has no schema with the ID {0}.", String(id)));
      else if (!target || isFailure(target)) unknown += weight;
      else if (fingerprint(source) !== fingerprint(target))
        throw mismatch(text("In the target's registry, the ID {0} belongs to a different schema.", String(id)));
    }
  }
  if (!unknown) return [];
  return [
    plural(
      unknown,
      "1 schema ID could not be compared between the two registries. If they differ, consumers misread the records.",
      "{0} schema IDs could not be compared between the two registries. If they differ, consumers misread the records.",
    ),
  ];
}

/** One example for each ID in each subject, the most frequent first. */
function schemaUses(records: readonly SentRecord[]): { readonly id: number | string; readonly source: ValueSource }[] {
  const uses = records
    .flatMap((record) => listWrittenParts(record.topic, record))
    .flatMap(({ bytes, source }) => {
      const named = namedSchema(bytes, source);
      // Fingerprints and Glue's version IDs mean the same everywhere.
      return named?.writer === "confluent" || named?.writer === "apicurio" ? [{ id: named.id, source }] : [];
    });
  return [...groupBy(uses, ({ id, source }) => `${id} ${source.role} ${source.name}`).values()]
    .sort((one, other) => other.length - one.length)
    .flatMap((group) => group.slice(0, 1));
}

const mismatch = (why: Text): Failure =>
  new Failure({
    code: "invalid",
    what: text("Nothing was sent: consumers would misread the records."),
    why,
    fix: text("Send them to a connection with the same registry, or copy them with a tool that translates schema IDs."),
  });

/** Equal for schemas that differ only in the white space of JSON. References and transform rules are part of its meaning. */
function fingerprint(root: RegisteredSchema): string {
  const schemas = new Set([root]);
  for (const { references } of schemas) for (const reference of references.values()) schemas.add(reference);
  const [own, ...referenced] = [...schemas].map((schema) => `${schema.type} ${normalized(schema.text)}`);
  const transforms = (root.rules ?? []).filter(({ isCondition }) => !isCondition).map(({ type }) => type);
  return JSON.stringify([own, referenced.sort(), transforms]);
}

function normalized(schema: string): string {
  try {
    return decodedJson(parseJson(schema));
  } catch {
    return schema.trim();
  }
}
