import type { RegisteredSchema, SchemaRegistry } from "../../../../core/contract/decoding";
import { Failure, hasCode, isFailure, orFailure } from "../../../../core/failure";
import { plural, type Text, text } from "../../../../core/text";
import { decodedJson } from "../../../../core/values/decoded-json";
import { RegistryLookup } from "../../../../decoders/schemas/registry-lookup";
import { defaultSubject, sourceTopics, subjectFit } from "../../../../decoders/schemas/subjects";
import { FRAME_BYTES, namedSchema } from "../../../../decoders/schemas/wire-format";
import { parseJson } from "../../../../decoders/values/json";
import { endsAll } from "../../../kit/edits";
import type { Role } from "../../edits/compose/source";
import type { KafkaEditContext } from "../../edits/context";
import { recordValueSource } from "../../records/record-decoder";
import { type FileRecord, type SchemaDefinition, type SchemaNote, toDefinition } from "../lines";
import { findSchemaId, MAX_UNKNOWN_IDS, mayBeLong, ROLES } from "../schema-use";

type SchemaId = number | string;

/** The newest versions of a subject that are compared. Lookup by content is a POST, which is never sent to a registry. */
const MAX_COMPARED_VERSIONS = 200;

const KEPT_LONGS: Readonly<Record<Role, Text>> = {
  key: text(
    "Keys of 8 bytes are not changed, because they may be Longs. If they have a schema ID instead, and the registries differ, consumers misread them.",
  ),
  value: text(
    "Values of 8 bytes are not changed, because they may be Longs. If they have a schema ID instead, and the registries differ, consumers misread them.",
  ),
};

/** Translates the schema IDs of one topic to those of another. An ID belongs to one context of one registry. */
export class SchemaMap {
  /** true: an ID got its translation after records with it had been checked, so the check must be repeated */
  hasLateChange = false;
  private readonly ids = { key: new Map<SchemaId, SchemaId>(), value: new Map<SchemaId, SchemaId>() };
  /** The IDs that stay as they are unless a later record proves them. "long": all their parts may be Longs. */
  private readonly unproven = {
    key: new Map<SchemaId, "long" | "unknown">(),
    value: new Map<SchemaId, "long" | "unknown">(),
  };
  private readonly unknown = new Set<SchemaId>();
  private readonly changes: Text[] = [];

  constructor(
    private readonly topic: string,
    private readonly findNote: (role: Role, id: SchemaId) => SchemaNote | undefined,
  ) {}

  /** Looks up the IDs of a record, and rejects if it would change its meaning. Undefined if they need no lookup. */
  learn(context: KafkaEditContext, record: FileRecord): Promise<void> | undefined {
    for (const role of ROLES) {
      const id = findSchemaId(record, role);
      if (id === undefined || this.ids[role].has(id)) continue;
      const note = this.findNote(role, id);
      const [unproven, isLong] = [this.unproven[role], mayBeLong(record, role)];
      if (note && (!isLong || (!unproven.has(id) && isOwnSchema(note, record))))
        return this.lookUp(context, record, note).then(() => this.learn(context, record));
      if (!note && !unproven.has(id) && unproven.size >= MAX_UNKNOWN_IDS) continue;
      if (!isLong || !unproven.has(id)) unproven.set(id, isLong ? "long" : "unknown");
    }
    return undefined;
  }

  translate(record: FileRecord): FileRecord {
    if (!this.changes.length) return record;
    return { ...record, key: this.translatePart(record, "key"), value: this.translatePart(record, "value") };
  }

  /** @param isLocal true: there is one registry, so only a proven difference is worth reporting */
  describe(isLocal: boolean): readonly Text[] {
    if (isLocal) return this.changes;
    const unknown = new Set(this.unknown);
    const warnings = new Set<Text>();
    for (const role of ROLES)
      for (const [id, doubt] of this.unproven[role])
        if (doubt === "unknown") unknown.add(id);
        // Long keys are too common for a warning, unless one has decoded with a schema.
        else if (role === "value" || this.findNote(role, id)) warnings.add(KEPT_LONGS[role]);
    if (unknown.size)
      warnings.add(
        plural(
          unknown.size,
          "1 schema ID could not be compared between the two registries. If they differ, consumers misread the records.",
          "{0} schema IDs could not be compared between the two registries. If they differ, consumers misread the records.",
        ),
      );
    return [...warnings, ...this.changes];
  }

  private translatePart(record: FileRecord, role: Role): Uint8Array | null {
    const [bytes, id] = [record[role], findSchemaId(record, role)];
    const mapped = id === undefined ? id : this.ids[role].get(id);
    if (!bytes || typeof mapped !== "number" || mapped === id) return bytes;
    if (namedSchema(bytes, { role, headers: record.headers })?.begin !== FRAME_BYTES)
      throw mismatch(notTranslatable(`${id}`));
    const copy = Buffer.from(bytes);
    copy.writeInt32BE(mapped, 1);
    return copy;
  }

  private async lookUp({ registry, signal }: KafkaEditContext, record: FileRecord, note: SchemaNote): Promise<void> {
    const { schemaId: id, part } = note;
    const source = recordValueSource(this.topic, record, part);
    const found = registry && (await new RegistryLookup(registry).find(id, source, signal).catch(orFailure(signal)));
    // An outage passes, but a wrong ID stays in the log.
    if (isFailure(found) && endsAll(found)) throw found;
    this.ids[part].set(id, id);
    const isLate = this.unproven[part].delete(id) || this.unproven[part].size >= MAX_UNKNOWN_IDS;
    if (!registry || !found || (isFailure(found) && found.code !== "notFound")) return void this.unknown.add(id);
    if (!isFailure(found) && isSame(found.schema, note)) return;
    if (typeof id !== "number") throw mismatch(notTranslatable(id));
    const subject = defaultSubject(source);
    for (const candidate of new Set([subject, ...note.subjects])) {
      const mapped = await findVersion(registry, candidate, note, signal);
      // Another subject may be in another context, whose IDs the topic's consumers do not use.
      if (typeof mapped !== "number" || !isSame(await registry.schema(mapped, signal, subject), note)) continue;
      this.ids[part].set(id, mapped);
      this.hasLateChange ||= isLate;
      this.changes.push(
        part === "key"
          ? text(
              "In keys, schema ID {0} becomes {1}. That changes their hash, so their partitions are chosen anew.",
              `${id}`,
              `${mapped}`,
            )
          : text(
              "In values, schema ID {0} becomes {1}, which is the same schema in the target's registry.",
              `${id}`,
              `${mapped}`,
            ),
      );
      return;
    }
    throw mismatch(
      isFailure(found)
        ? text("The target's registry has no schema with the ID {0}.", `${id}`)
        : text("In the target's registry, the ID {0} belongs to a different schema.", `${id}`),
      text("Register the schema under the subject {0}, and try again. An export has its text.", subject),
    );
  }
}

/** Whether the schema is registered for the record's topic, or for the one that a dead letter or a mirror comes from. */
function isOwnSchema({ topic, part, subjects }: SchemaNote, record: FileRecord): boolean {
  const source = recordValueSource(topic, record, part);
  const schema = { subjects: subjects.map((subject) => ({ subject })) };
  return [topic, ...sourceTopics(source)].some((owner) => subjectFit(schema, source, owner) === "own");
}

async function findVersion(registry: SchemaRegistry, subject: string, wanted: SchemaDefinition, signal: AbortSignal) {
  const load = (version: number | "latest") =>
    registry.version?.(subject, version, signal).catch((error: unknown) => {
      if (!hasCode(error, "notFound") && !hasCode(error, "denied")) throw error;
      return undefined;
    });
  const latest = await load("latest");
  const newest = latest?.subjects[0]?.version ?? 1;
  for (let age = 0; age < Math.min(newest, MAX_COMPARED_VERSIONS); age++) {
    const schema = age ? await load(newest - age) : latest;
    if (schema && isSame(schema, wanted)) return schema.id;
  }
  return undefined;
}

const notTranslatable = (id: string): Text =>
  text(
    "The target's registry does not have the same schema as {0}, and only IDs in Confluent's five-byte prefix can be translated.",
    id,
  );

const mismatch = (
  why: Text,
  fix: Text = text(
    "Send them to a connection with the same registry, or copy them with a tool that translates schema IDs.",
  ),
): Failure =>
  new Failure({ code: "invalid", what: text("Nothing was sent: consumers would misread the records."), why, fix });

const isSame = (schema: RegisteredSchema, other: SchemaDefinition): boolean =>
  fingerprint(toDefinition(schema)) === fingerprint(other);

/** Equal for schemas that differ only in the white space of JSON. References and transform rules are part of the meaning. */
function fingerprint(root: SchemaDefinition): string {
  const [own, ...referenced] = [root, ...root.references].map(({ type, schema }) => `${type} ${normalize(schema)}`);
  return JSON.stringify([own, referenced.sort(), root.transforms]);
}

function normalize(schema: string): string {
  try {
    return decodedJson(parseJson(schema));
  } catch {
    return schema.trim();
  }
}
