import { clip, isReadable } from "../../../../core/bytes";
import type { RegisteredSchema, SchemaRule } from "../../../../core/contract/decoding";
import { Failure, hasCode, isFailure, orFailure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { nameList } from "../../../../decoders/encode/input-values";
import { RegistryLookup } from "../../../../decoders/schemas/registry-lookup";
import { defaultSubject } from "../../../../decoders/schemas/subjects";
import { namedSchema } from "../../../../decoders/schemas/wire-format";
import type { WrittenBytes } from "../../../kit/read-back";
import type { KafkaEditContext } from "../context";
import type { RecordContent } from "./usual-headers";

type WrittenPart = WrittenBytes & { readonly isVerbatim?: boolean };

const formatRule = ({ name, type }: SchemaRule): string => clip(`${name} (${type})`, 100);

/** The first rule that changes the data before it is written, such as `ENCRYPT`, for a message. */
export function findTransform({ rules = [] }: RegisteredSchema): string | undefined {
  const rule = rules.find(({ isCondition }) => !isCondition);
  return rule && formatRule(rule);
}

export const cannotTransform = (rule: string): Text =>
  text("The schema has the rule {0}, which only Confluent's serializers can apply. Use such a producer.", rule);

const untransformed = (label: Text, rule: string): Failure =>
  new Failure({
    code: "invalid",
    what: text("{0} cannot be written as its consumers expect it, so nothing was written.", label),
    why: cannotTransform(rule),
  });

/**
 * Checks typed data without a schema ID against the subject of its topic and the schema of the newest record: omitting
 * the ID must not bypass an encryption.
 * @param sample the newest records. If most have no ID either, the subject is not in use.
 */
export async function checkUnframedPart(
  { registry, signal }: KafkaEditContext,
  { label, bytes, source, isVerbatim }: WrittenPart,
  sample: readonly RecordContent[],
): Promise<readonly Text[]> {
  if (!registry || (isVerbatim && !isReadable(bytes)) || namedSchema(bytes, source)) return [];
  const neighbors = sample.flatMap(({ key, value, headers }) => {
    const part = source.role === "key" ? key : value;
    return part ? [{ length: part.length, named: namedSchema(part, { role: source.role, headers }) }] : [];
  });
  const framed = neighbors.filter(({ named }) => named?.writer === "confluent");
  if (framed.length * 2 < neighbors.length) return [];
  const subject = defaultSubject(source);
  const latest = await registry.version?.(subject, "latest", signal).catch(orFailure(signal));
  const schemas = latest && !isFailure(latest) ? [latest] : [];
  // The subject may be named after the record type instead. Eight bytes may be a number that looks like an ID.
  const newest = framed.find(({ length }) => length !== 8)?.named;
  const used = newest && (await new RegistryLookup(registry).find(newest.id, source, signal).catch(orFailure(signal)));
  if (used && !isFailure(used)) schemas.push(used.schema);
  const transform = schemas.map(findTransform).find(Boolean);
  if (transform) throw untransformed(label, transform);
  return schemas.length > 0 && neighbors.length === 0
    ? [
        text(
          "{0} has no schema ID, but the registry has the subject {1}. Consumers that expect an ID cannot read it.",
          label,
          subject,
        ),
      ]
    : [];
}

/**
 * Throws if we have encoded a key or value whose rules must change it. Returns warnings of rules that were not run.
 * Serializers with `use.latest.version` run those of the subject's latest version, whatever ID a record has.
 */
export async function checkSchemaRules(
  { registry, signal }: KafkaEditContext,
  { label, bytes, source, isVerbatim }: WrittenPart,
): Promise<readonly Text[]> {
  const named = namedSchema(bytes, source);
  if (!registry || named?.writer !== "confluent") return [];
  const own = await new RegistryLookup(registry).find(named.id, source, signal).catch(orFailure(signal));
  // A number can look like a schema ID. For other data, the preview reports the missing schema.
  if (isFailure(own) || (own.fit === "foreign" && bytes.length === 8)) return [];
  const subject = (own.fit === "possible" && own.schema.subjects[0]?.subject) || defaultSubject(source);
  const latest = await registry.version?.(subject, "latest", signal).catch(orFailure(signal));
  const schemas = [own.schema, ...(latest && !isFailure(latest) ? [latest] : [])];
  const transform = schemas.map(findTransform).find(Boolean);
  if (transform && !isVerbatim) throw untransformed(label, transform);
  const conditions = new Set(
    schemas.flatMap(({ rules = [] }) => rules.filter((one) => one.isCondition).map(formatRule)),
  );
  return [
    ...(transform
      ? [text("{0} is sent as it is. The rule {1} of its schema must already have been applied.", label, transform)]
      : []),
    ...(conditions.size
      ? [text("{0} is not checked against these rules of its schema: {1}.", label, nameList(conditions))]
      : []),
    ...(isFailure(latest) && !hasCode(latest, "notFound")
      ? [text("The latest version of {0} could not be read, so its rules are unknown.", subject)]
      : []),
  ];
}
