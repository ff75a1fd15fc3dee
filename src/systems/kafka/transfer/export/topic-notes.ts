import type { Gap } from "../../../../core/contract/coverage";
import type { SchemaRegistry } from "../../../../core/contract/decoding";
import { gap } from "../../../../core/coverage";
import { isFailure, orFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { RegistryLookup, type SchemaMatch } from "../../../../decoders/schemas/registry-lookup";
import { originTopic } from "../../../../decoders/schemas/subjects";
import type { RunCall } from "../../call-context";
import { needTopic } from "../../client/metadata";
import type { Role } from "../../edits/compose/source";
import type { RecordContent } from "../../edits/produce/usual-headers";
import { topicNameProblem } from "../../edits/typed";
import { recordValueSource } from "../../records/record-decoder";
import { type Note, toDefinition } from "../lines";
import { findSchemaId, LONG_BYTES, MAX_UNKNOWN_IDS, mayBeLong, ROLES } from "../schema-use";

const MAX_ORIGIN_TOPICS = 200;
/** Records that may fail to decode with the schema of their ID, for each topic and role. An import then warns of the ID. */
const MAX_FAILED_PROOFS = 10_000;

/** The schema of an ID that no record has decoded with yet. */
interface Candidate extends SchemaMatch {
  /** true: a part of a Long's size was tried. Others of that size would prove no more. */
  hasTriedLong?: boolean;
}

/** Finds what an import must know about the records of a topic: their schemas, and the topics that dead letters come from. */
export class TopicNotes {
  /** An ID without a candidate is settled: it has its note, or the registry has no schema for it. */
  private readonly ids = {
    key: new Map<number | string, Candidate | undefined>(),
    value: new Map<number | string, Candidate | undefined>(),
  };
  private readonly failedProofs = { key: 0, value: 0 };
  private readonly unknownIds = { key: 0, value: 0 };
  private readonly origins = new Set<string>();

  constructor(
    private readonly topic: string,
    private readonly run: RunCall,
    private readonly registry: SchemaRegistry | undefined,
    private readonly gaps: Gap[],
  ) {}

  areNeeded(record: RecordContent): boolean {
    return (
      (this.findNewId(record, "key") ?? this.findNewId(record, "value") ?? this.findNewOrigin(record)) !== undefined
    );
  }

  async *read(record: RecordContent, signal: AbortSignal): AsyncGenerator<Note> {
    for (const part of ROLES) {
      const schemaId = this.findNewId(record, part);
      if (schemaId === undefined) continue;
      const earlier = this.ids[part].get(schemaId);
      const candidate: Candidate | undefined = earlier ?? (await this.readSchema(schemaId, record, part, signal));
      const isUsed = candidate !== undefined && (await this.usesSchema(record, part, candidate, signal));
      this.ids[part].set(schemaId, isUsed ? undefined : candidate);
      if (isUsed) yield { schemaId, topic: this.topic, part, ...toDefinition(candidate.schema) };
      else if (earlier) this.failedProofs[part]++;
      else this.unknownIds[part]++;
    }
    const topic = this.findNewOrigin(record);
    if (topic === undefined) return;
    this.origins.add(topic);
    if (topicNameProblem(topic)) return;
    const found = await this.run(signal, ({ cluster }) => needTopic(cluster, topic)).catch(orFailure(signal));
    if (!isFailure(found)) yield { topic, partitionCount: found.partitions.length };
  }

  private findNewId(record: RecordContent, role: Role): number | string | undefined {
    const id = this.registry && this.unknownIds[role] < MAX_UNKNOWN_IDS ? findSchemaId(record, role) : undefined;
    if (id === undefined || !this.ids[role].has(id)) return id;
    const candidate = this.ids[role].get(id);
    if (!candidate || this.failedProofs[role] >= MAX_FAILED_PROOFS) return undefined;
    return candidate.hasTriedLong && mayBeLong(record, role) ? undefined : id;
  }

  private findNewOrigin(record: RecordContent): string | undefined {
    if (!record.headers.length || this.origins.size >= MAX_ORIGIN_TOPICS) return undefined;
    const topic = originTopic(recordValueSource(this.topic, record));
    return !topic || this.origins.has(topic) ? undefined : topic;
  }

  private async readSchema(id: number | string, record: RecordContent, role: Role, signal: AbortSignal) {
    if (!this.registry) return undefined;
    const source = recordValueSource(this.topic, record, role);
    const match = await new RegistryLookup(this.registry).find(id, source, signal).catch(orFailure(signal));
    if (isFailure(match)) {
      if (match.code !== "notFound")
        this.gaps.push(gap(text("Schemas of {0} could not be read. {1}", this.topic, match.what)));
      return undefined;
    }
    return match;
  }

  /** A number can begin like the ID of any schema, and an import must not change it. */
  private async usesSchema(record: RecordContent, role: Role, candidate: Candidate, signal: AbortSignal) {
    const [bytes, source] = [record[role], recordValueSource(this.topic, record, role)];
    if (!bytes || candidate.fit === "own") return bytes !== null;
    candidate.hasTriedLong ||= mayBeLong(record, role);
    const decodes = async (part: Uint8Array) =>
      (await this.run(signal, ({ decoder }) => decoder.decode(part, source, signal))).schema !== undefined;
    if (!(await decodes(bytes))) return false;
    // Kafka Streams appends a window to a key, which may be a Long.
    const start = { ...record, key: bytes.subarray(0, LONG_BYTES) };
    return !(role === "key" && bytes.length >= 2 * LONG_BYTES && mayBeLong(start, role) && (await decodes(start.key)));
  }
}
