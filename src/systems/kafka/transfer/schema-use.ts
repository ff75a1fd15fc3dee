import { namedSchema } from "../../../decoders/schemas/wire-format";
import type { Role } from "../edits/compose/source";
import type { RecordContent } from "../edits/produce/usual-headers";

export const ROLES: readonly Role[] = ["key", "value"];

/** Binary numbers can look like another schema ID in every record. So many unknown ones are handled for each topic and role. */
export const MAX_UNKNOWN_IDS = 200;

/** A Long from 2²⁴ on begins like a schema ID, and its last three bytes may even decode with that schema. */
export const LONG_BYTES = 8;

/** Whether a part whose prefix names a schema may just as well be a Long. An ID in a header leaves no doubt. */
export function mayBeLong(record: RecordContent, role: Role): boolean {
  const [bytes, { headers }] = [record[role], record];
  return bytes?.length === LONG_BYTES && namedSchema(bytes, { role, headers })?.begin !== 0;
}

/** The ID of a part's schema, if it belongs to a registry. Fingerprints and Glue's version IDs mean the same everywhere. */
export function findSchemaId(record: RecordContent, role: Role): number | string | undefined {
  const bytes = role === "key" ? record.key : record.value;
  const { headers } = record;
  // Frames begin with 0 or 1.
  if (!bytes || ((bytes[0] ?? 0) > 1 && !headers.some(mayNameSchema))) return undefined;
  const named = namedSchema(bytes, { role, headers });
  return named?.writer === "confluent" || named?.writer === "apicurio" ? named.id : undefined;
}

const MIN_NAME_LENGTH = "__key_schema_id".length;
const mayNameSchema = ({ key }: RecordContent["headers"][number]): boolean => key.length >= MIN_NAME_LENGTH;
