import type { Gap } from "../../../../core/contract/coverage";
import type { SchemaRegistry } from "../../../../core/contract/decoding";
import { gap } from "../../../../core/coverage";
import { isFailure, orFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { RegistryLookup } from "../../../../decoders/schemas/registry-lookup";
import { originTopic } from "../../../../decoders/schemas/subjects";
import type { RunCall } from "../../call-context";
import { needTopic } from "../../client/metadata";
import type { Role } from "../../edits/compose/source";
import type { RecordContent } from "../../edits/produce/usual-headers";
import { topicNameProblem } from "../../edits/typed";
import { recordValueSource } from "../../records/record-decoder";
import { type Note, toDefinition } from "../lines";
import { findSchemaId, MAX_UNKNOWN_IDS, ROLES } from "../schema-use";

const MAX_ORIGIN_TOPICS = 200;

/** Finds what an import must know about the records of a topic: their schemas, and the topics that dead letters come from. */
export class TopicNotes {
  private readonly ids = { key: new Set<number | string>(), value: new Set<number | string>() };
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
      this.ids[part].add(schemaId);
      const schema = await this.readSchema(schemaId, record, part, signal);
      if (schema) yield { schemaId, topic: this.topic, part, ...toDefinition(schema) };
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
    return id === undefined || this.ids[role].has(id) ? undefined : id;
  }

  private findNewOrigin(record: RecordContent): string | undefined {
    if (!record.headers.length || this.origins.size >= MAX_ORIGIN_TOPICS) return undefined;
    const topic = originTopic(recordValueSource(this.topic, record));
    return !topic || this.origins.has(topic) ? undefined : topic;
  }

  private async readSchema(id: number | string, record: RecordContent, role: Role, signal: AbortSignal) {
    const [bytes, source] = [record[role], recordValueSource(this.topic, record, role)];
    if (!this.registry || !bytes) return undefined;
    const match = await new RegistryLookup(this.registry).find(id, source, signal).catch(orFailure(signal));
    if (isFailure(match)) {
      if (match.code !== "notFound")
        this.gaps.push(gap(text("Schemas of {0} could not be read. {1}", this.topic, match.what)));
      return undefined;
    }
    if (match.fit === "own") return match.schema;
    // A number can begin like the ID of any schema, and an import must not change it.
    const { schema } = await this.run(signal, ({ decoder }) => decoder.decode(bytes, source, signal));
    return schema && match.schema;
  }
}
