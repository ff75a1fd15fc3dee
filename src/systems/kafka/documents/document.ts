import { isReadable } from "../../../core/bytes";
import type { SchemaText } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import type { Range } from "../../../core/contract/system";
import { Failure } from "../../../core/failure";
import { plural, size, type Text, text, time } from "../../../core/text";
import { findJsonError } from "../../../decoders/json-error";
import { findDecodedJsonError } from "../../kit/decoded-value";
import { partOfBytes } from "../../kit/document-part";
import { RecentCache } from "../../kit/recent-cache";
import type { CallContext } from "../call-context";
import { registryAddress } from "../connection/registry-service";
import { findEntry } from "../records/find-entry";
import { type JsonObject, writeJson } from "../records/json";
import { recordValueSource } from "../records/record-decoder";
import type { KafkaTarget } from "../target";
import {
  brokerDocument,
  groupDocument,
  memberDocument,
  orReason,
  partitionDocument,
  topicDocument,
} from "./descriptions";
import { readVersion } from "./read-version";
import { listSchemas, markDocument, newestRecords, rawParts, recordDocument, wantsRegistry } from "./records";
import { schemaDocument } from "./schema";

/** The default length of the API's `read`. Callers parse one result as JSON, so extra fields must not truncate it. */
const MAX_EXTENDED_BYTES = 1024 * 1024;

interface Content {
  readonly document: JsonObject;
  /** fields that are appended if the document stays within `MAX_EXTENDED_BYTES` */
  readonly extra?: JsonObject;
  /** milliseconds since 1970 */
  readonly modified?: number;
  /** the parts that are missing, and why */
  readonly missing?: Text;
  readonly warning?: Text;
  /** the schemas with which values were decoded */
  readonly schemas?: readonly SchemaText[];
  readonly wantsRegistry?: boolean;
  readonly hasBinaryValue?: boolean;
  readonly facts?: readonly Text[];
}

interface Written extends Omit<Content, "document" | "extra"> {
  readonly bytes: Uint8Array;
  /** default: JSON */
  readonly language?: string;
}

/** The documents of a session. One that is read in several parts is generated only once. */
export class Documents {
  private readonly written = new RecentCache<Written>(60_000);

  /** Reads a part of the document for an address. */
  async read(call: CallContext, target: KafkaTarget, part: string | undefined, range: Range): Promise<DocumentPart> {
    const key = JSON.stringify(target, (_, value: unknown) => (typeof value === "bigint" ? String(value) : value));
    const isFirst = !part && range.offset === 0;
    const known = isFirst ? undefined : this.written.get(key);
    const written = known ?? (await write(call, target));
    const { bytes, language = "json", modified, missing, warning, schemas, wantsRegistry, hasBinaryValue } = written;
    const documentPart = partOfBytes(bytes, part, range);
    // Only documents with several parts are cached.
    if (documentPart.bytes.length < bytes.length) this.written.set(key, written);
    else this.written.clear();
    const notice =
      missing && documentPart.notice
        ? text("{0} · {1}", missing, documentPart.notice)
        : (missing ?? documentPart.notice);
    return {
      ...documentPart,
      ...(notice ? { notice } : {}),
      ...(missing && (target.is === "topic" || target.is === "partition") ? { omitted: missing } : {}),
      ...(warning ? { warning } : {}),
      language,
      ...(modified === undefined ? {} : { modified }),
      ...(schemas?.length ? { schemas } : {}),
      ...(range.lines && written.facts && { facts: written.facts }),
      ...(hasBinaryValue ? { hasBinaryValue } : {}),
      ...(wantsRegistry && !registryAddress(call.connection.values) ? { lacks: "registry.url" } : {}),
    };
  }
}

/** The exact bytes of a record's value. Undefined if there is no record. */
export async function readValue(
  call: CallContext,
  target: KafkaTarget,
  range: Range,
): Promise<DocumentPart | undefined> {
  const entry = target.is === "record" ? await findEntry(call, target, target.offset) : undefined;
  if (target.is !== "record" || entry?.is !== "record") return undefined;
  const { record } = entry;
  const documentPart = partOfBytes(record.value ?? new Uint8Array(), undefined, range);
  return {
    ...documentPart,
    source: recordValueSource(target.topic, record),
    ...(record.value ? {} : { isNull: true }),
  };
}

async function write(call: CallContext, target: KafkaTarget): Promise<Written> {
  if (target.is === "subject" || target.is === "version") return schemaDocument(await readVersion(call, target));
  const { document, extra, ...rest } = await readContent(call, target);
  const serialize = (json: JsonObject) => Buffer.from(`${writeJson(json)}\n`);
  const bytes = serialize(document);
  const extended = extra && bytes.length < MAX_EXTENDED_BYTES ? serialize({ ...document, ...extra }) : bytes;
  return { bytes: extended.length <= MAX_EXTENDED_BYTES ? extended : bytes, ...rest };
}

async function readContent(call: CallContext, target: KafkaTarget): Promise<Content> {
  const { cluster } = call;
  switch (target.is) {
    case "topic":
      return topicContent(call, target.topic, undefined);
    case "partition":
      return topicContent(call, target.topic, target.partition);
    case "configuration":
      return { document: await topicDocument(cluster, target.topic) };
    case "record":
      return recordContent(call, target);
    case "group":
      return { document: await groupDocument(cluster, target.group) };
    case "member":
      return { document: await memberDocument(cluster, target.group, target.member) };
    case "broker":
      return { document: await brokerDocument(cluster, target.id) };
    default:
      throw new Failure({ code: "invalid", what: text("This is a list, not a document.") });
  }
}

/** The newest records of a topic or partition, followed by its description. */
async function topicContent(call: CallContext, topic: string, partition: number | undefined): Promise<Content> {
  const { cluster } = call;
  const description =
    partition === undefined ? topicDocument(cluster, topic) : partitionDocument(cluster, topic, partition);
  const [content, extra] = await Promise.all([
    newestRecords(call, topic, partition),
    description.catch((error) => ({ description: orReason(cluster)(error) })),
  ]);
  return { ...content, extra };
}

async function recordContent(call: CallContext, target: KafkaTarget & { is: "record" }): Promise<Content> {
  const { topic, partition, offset } = target;
  const entry = await findEntry(call, target, offset);
  if (!entry) {
    throw new Failure({
      code: "notFound",
      what: text("There is no record at offset {0} of {1}, partition {2}.", offset, topic, partition),
      fix: text("It was deleted by retention or compaction, or not written yet. Check the partition's offsets."),
    });
  }
  if (entry.is === "unreadable") throw entry.failure;
  if (entry.is === "mark") return { document: markDocument(target, entry) };
  const { timestamp, value, headers } = entry.record;
  const meanings = await call.decoder.meanings(topic, entry.record, call.cluster.signal);
  return {
    document: recordDocument(target, entry, meanings),
    extra: rawParts(entry, meanings),
    warning: meanings.value ? findDecodedJsonError(meanings.value) : findJsonError(value ?? new Uint8Array()),
    schemas: listSchemas(meanings),
    wantsRegistry: wantsRegistry(meanings),
    hasBinaryValue: value !== null && !isReadable(value),
    facts: [
      text("partition {0}, offset {1}", partition, offset),
      ...(timestamp >= 0n ? [time(Number(timestamp))] : []),
      value === null ? text("tombstone") : size(value.length),
      ...(headers.length ? [plural(headers.length, "1 header", "{0} headers")] : []),
    ],
    ...(timestamp >= 0n ? { modified: Number(timestamp) } : {}),
  };
}
