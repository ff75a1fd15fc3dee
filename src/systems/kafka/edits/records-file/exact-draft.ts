import { type Example, exampleLines } from "../../../../decoders/encode/example";
import { writeJson } from "../../records/json";
import { type ExistingRecord, exactPart, existingPart, toValueSource } from "../compose/existing-part";
import { loadSchema } from "../compose/part-encoder";
import { formatJson, type PartFormat } from "../compose/part-format";
import { preferSubject } from "../compose/portable-format";
import type { DocumentSource, PartSource, Role } from "../compose/source";
import { headersJson } from "../compose/write-document";

/** It goes into a repository, so it is not translated. */
const RAW_COMMENT = "kept as it is, since fields would be encoded to other bytes";

/** A draft that encodes to the bytes of a record. It has no partition, since another cluster may have fewer. */
export const writeExactDraft = (source: DocumentSource, record: ExistingRecord): Promise<string> =>
  writeDraft(source, record, exactPart);

/** The same draft with fields where `exact` has a string or Base64 only to keep the bytes of the value. */
export const writeEditableDraft = async (
  source: DocumentSource,
  record: ExistingRecord,
  exact: string,
): Promise<string> => (exact.includes(RAW_COMMENT) ? writeDraft(source, record, existingPart) : exact);

async function writeDraft(source: DocumentSource, record: ExistingRecord, readPart: typeof exactPart): Promise<string> {
  const fields = new Map<string, Example>([["topic", { value: JSON.stringify(source.topic.name) }]]);
  const formats: string[] = [];
  const addPart = async (role: Role, bytes: Uint8Array) => {
    const partSource = { ...source, role };
    const { format, json, note } = await readPart(bytes, toValueSource(partSource, record), partSource);
    fields.set(role, { value: json, comment: note === "raw" ? RAW_COMMENT : undefined });
    formats.push(`"${role}": ${formatJson(await toPortable(format, partSource))}`);
  };
  if (record.key) await addPart("key", record.key);
  if (record.headers.length) fields.set("headers", { value: writeJson(headersJson(record.headers)) });
  if (record.value) await addPart("value", record.value);
  else fields.set("value", { value: "null" });
  if (formats.length) fields.set("format", { value: `{ ${formats.join(", ")} }` });
  return exampleLines({ value: fields }).join("\n");
}

async function toPortable(format: PartFormat, source: PartSource): Promise<PartFormat> {
  if (typeof format === "string" || format.id === undefined) return format;
  return preferSubject(format, await loadSchema(format, source), source);
}
