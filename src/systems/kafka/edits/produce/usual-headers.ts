import { shown } from "../../../../core/bytes";
import { isDiagnosticHeader } from "../../../../core/frameworks/dead-letters";
import { type Text, text } from "../../../../core/text";
import type { NewRecord } from "./record-batch";

export type RecordContent = Pick<NewRecord, "key" | "value" | "headers">;
type Header = RecordContent["headers"][number];
type Role = "key" | "value";

/** Share of the sampled records that makes something usual. A few may have been written by hand. */
export const USUAL_SHARE = 0.8;
/** Number of records from which a likeness is more than chance. */
export const MIN_NEIGHBORS = 3;

/** Some serializers name the schema in headers instead of a frame. */
const namesSchema = (name: string, role: Role): boolean =>
  name === `__${role}_schema_id` ||
  name.startsWith(`apicurio.${role}.`) ||
  (role === "value" && name === "apicurio.protobuf.type");

/** Headers by which deserializers choose a class or a format: those of Spring and CloudEvents, and the content type. */
const TYPE =
  /^(__(Content|Key)?TypeId__|__Key_(Content|Key)?TypeId__|spring_json_header_types|content.?type|ce_(type|specversion|source|dataschema))$/i;
const KEY_TYPE = /^__Key_/;
const TRACING = /trace|span.?id|^b3$|^x-b3-|^x-request-id$|baggage|^x-datadog-|^dd-pathway|^newrelic$|^sw8/i;
/** IDs by which consumers recognize a record that they have already processed. */
const RECORD_ID = /^(x.)?(ce.|event.?|message.?|msg.?)?id$|idempoten/i;
/** These differ between records, even if a burst of records shares them. */
const PER_RECORD = /correlat|causation|request.?id|time|date|seq|signature|checksum|digest/i;
/** A draft is saved unencrypted, and its record must not act in another's name. */
const CREDENTIAL = /auth|token|secret|passw|pwd|credential|(api|access|private).?key|cookie|session|jwt|bearer/i;
const CREDENTIAL_VALUE = /^(Bearer |Basic |eyJ[\w-]+\.)/;

/** Whether consumers do not need a header. */
const isOptional = (name: string): boolean => TRACING.test(name) || isDiagnosticHeader(name);

const headerName = ({ key }: Header): string => shown(key.subarray(0, 200));

/** The headers of a record that say how its key or value is decoded. */
export const listFormatHeaders = (record: RecordContent, role: Role): readonly Header[] =>
  record.headers.filter((header) => {
    const name = headerName(header);
    return namesSchema(name, role) || (TYPE.test(name) && KEY_TYPE.test(name) === (role === "key"));
  });

/** A warning if copies of these records would have the ID of their original in a header. */
export function describeRepeatedIds(records: readonly RecordContent[]): readonly Text[] {
  const name = records.flatMap(({ headers }) => headers.map(headerName)).find((one) => RECORD_ID.test(one));
  return name ? [text("Consumers that detect duplicates by the header {0} skip a copy with the same ID.", name)] : [];
}

/** The headers that most records have, by name: one of each record. */
function groupUsualHeaders(records: readonly RecordContent[]): readonly (readonly [string, readonly Header[]])[] {
  const all = records.flatMap(({ headers }) => [...new Map(headers.map((one) => [headerName(one), one])).values()]);
  return [...Map.groupBy(all, headerName)].filter(
    ([name, headers]) => headers.length >= records.length * USUAL_SHARE && !isOptional(name),
  );
}

const isFormatHeader = (name: string): boolean =>
  TYPE.test(name) || namesSchema(name, "key") || namesSchema(name, "value");

/** Headers with the same value in the newest records, such as a tenant. A new draft starts with them. */
export function listConstantHeaders(sample: readonly RecordContent[]): readonly Header[] {
  return groupUsualHeaders(sample.filter(({ value }) => value)).flatMap(([name, [first, ...others]]) => {
    if (!first?.value || others.length + 1 < MIN_NEIGHBORS) return [];
    if (isFormatHeader(name) || RECORD_ID.test(name) || PER_RECORD.test(name)) return [];
    const { value: own } = first;
    if (CREDENTIAL.test(name) || CREDENTIAL_VALUE.test(shown(own.subarray(0, 1_024)))) return [];
    return others.every(({ value }) => value && Buffer.compare(value, own) === 0) ? [first] : [];
  });
}

/** Returns a function that lists the headers that most of the newest records have, and a given record lacks. */
export function missingHeaderFinder(sample: readonly RecordContent[]): (record: RecordContent) => readonly string[] {
  const usual = groupUsualHeaders(sample.filter(({ value }) => value))
    .filter(([name, headers]) => headers.length >= MIN_NEIGHBORS || isFormatHeader(name))
    .map(([name]) => name);
  return ({ key, value, headers }) => {
    const own = new Set(headers.map(headerName));
    // Deserializers are not called for a missing key, or for the value of a tombstone.
    return usual.filter((name) => !own.has(name) && (KEY_TYPE.test(name) || namesSchema(name, "key") ? key : value));
  };
}
