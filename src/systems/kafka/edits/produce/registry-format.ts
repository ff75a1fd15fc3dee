import { isReadable, utf8 } from "../../../../core/bytes";
import type { RegisteredSchema, ValueSource } from "../../../../core/contract/decoding";
import type { EditInput } from "../../../../core/contract/edit";
import { Failure, hasCode, orFailure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { RegistryLookup } from "../../../../decoders/schemas/registry-lookup";
import { MAX_LIKELY_ID, namedSchema } from "../../../../decoders/schemas/wire-format";
import { unusable } from "../../../kit/edits";
import type { KafkaEditContext } from "../context";

/** The format of the newest keys or values of a topic, if most of them begin with a schema ID. */
export interface Framing {
  /** the schema ID of the newest one */
  readonly schema: number;
  /** true if most of them continue with JSON, false for encodings such as Avro and Protobuf */
  readonly json: boolean;
}

/**
 * The format of most records, newest first. Null values are ignored, and a single record without a schema does not
 * change the result.
 */
export function detectFraming(newestFirst: readonly (Uint8Array | null)[]): Framing | undefined {
  const all = newestFirst.filter((bytes) => bytes !== null);
  const framed = all.filter((bytes) => readSchemaId(bytes) !== undefined);
  const schema = framed[0] && readSchemaId(framed[0]);
  if (schema === undefined || framed.length * 2 < all.length) return undefined;
  const json = framed.filter((bytes) => isPlainlyJson(bytes.subarray(HEADER)));
  return { schema, json: json.length * 2 > framed.length };
}

const HEADER = 5;

/** The schema ID after the zero byte at the beginning of such keys and values. */
export function readSchemaId(bytes: Uint8Array): number | undefined {
  const { writer, id } = namedSchema(bytes, { role: "value" }) ?? {};
  return writer === "confluent" && typeof id === "number" ? id : undefined;
}

/** Whether an ID names no schema, so that its bytes only begin with a zero. Without a registry, its size decides. */
export async function isNoSchema(
  { registry, signal }: Pick<KafkaEditContext, "registry" | "signal">,
  id: number,
  source: Pick<ValueSource, "name" | "role">,
): Promise<boolean> {
  if (!registry) return id > MAX_LIKELY_ID;
  return hasCode(await new RegistryLookup(registry).find(id, source, signal).catch(orFailure(signal)), "notFound");
}

export const describeNoSchema = (label: Text, id: number): Text =>
  text("{0} begins like the schema ID {1}, but no such schema is known. It is sent as it is.", label, `${id}`);

/** The start of Confluent's frame, in hex: a zero byte, then the schema ID in four bytes. */
export const confluentHeader = (id: number): string => `00${id.toString(16).padStart(8, "0")}`;

/** "7 (orders-value v2)" */
export const nameSchema = ({ id, subjects: [first] }: RegisteredSchema): string =>
  first ? `${id} (${first.subject} v${first.version})` : `${id}`;

export function isJson(bytes: Uint8Array): boolean {
  try {
    JSON.parse(utf8(bytes) ?? "");
    return true;
  } catch {
    return false;
  }
}

/** A JSON object, list or string. A number could be a byte or two of anything. */
export const isPlainlyJson = (bytes: Uint8Array): boolean => /[{["]/.test(firstCharacter(bytes)) && isJson(bytes);

const firstCharacter = (bytes: Uint8Array): string =>
  Buffer.from(bytes.subarray(0, 100)).toString("latin1").trimStart()[0] ?? "";

type Part = "key" | "value";

/** The bytes of a key or a value to send, with remarks for the user. */
interface Encoded {
  readonly bytes: Uint8Array;
  readonly detail: readonly Text[];
}

const AS_IT_IS = "none";

/** Asks for a schema ID if the newest records have one and the typed data does not. */
export const schemaInput = (part: Part, { schema, json }: Framing): EditInput => ({
  name: SCHEMA_OF[part],
  type: "choice",
  label: part === "key" ? text("Key Schema") : text("Schema"),
  fallback: String(schema),
  onlyIf: (answers) => {
    const bytes = answers[part];
    if (part === "value" && answers.kind === "tombstone") return false;
    return bytes instanceof Uint8Array && readSchemaId(bytes) !== schema;
  },
  options: [
    {
      value: String(schema),
      label: text("With schema {0}, like the newest records", String(schema)),
      detail: json
        ? text("The schema ID is prepended to the JSON, which is not checked against the schema.")
        : text(
            "The schema ID is prepended. Avro strings and integers are encoded for you. Other data must already be encoded, for example in a file.",
          ),
    },
    {
      value: AS_IT_IS,
      label: part === "key" ? text("Send the key as is") : text("Send the value as is"),
      detail: text("Consumers that expect a schema ID cannot read it."),
    },
  ],
});

/** Names of the inputs. */
export const SCHEMA_OF = { key: "keySchema", value: "schema" } as const;

/**
 * Puts the chosen schema ID in front. Throws if consumers could not read the result.
 * @param typed the answer; "" if the question was not asked
 * @param newest the format of the newest records
 */
export function encoded(part: Part, bytes: Uint8Array, typed: string, newest: Framing | undefined): Encoded {
  const schema = schemaIn(typed);
  const own = readSchemaId(bytes);
  if (schema === undefined) {
    if (!newest) return { bytes, detail: [] };
    return { bytes, detail: [own === undefined ? asItIs(part, newest.schema) : hasOne(part, own)] };
  }
  if (own === schema)
    throw new Failure({
      code: "invalid",
      what: hasOne(part, own),
      why: text("With a second ID prepended, consumers would misread the data."),
      fix: text("Send it as is."),
    });
  // Text can decode by accident, as something else: "7" is the Avro long -28.
  const fits = newest?.json ? isJson(bytes) : bytes.length === 0 || !isReadable(bytes);
  if (newest?.schema === schema && !fits) throw misfit(part, newest);
  return framedAs(part, schema, bytes);
}

/** @param bytes already encoded with the schema */
export function framedAs(part: Part, schema: number, bytes: Uint8Array): Encoded {
  const detail =
    part === "key"
      ? text("The schema ID {0} is prepended to the key.", String(schema))
      : text("The schema ID {0} is prepended to the value.", String(schema));
  return { bytes: Buffer.concat([Buffer.from(confluentHeader(schema), "hex"), bytes]), detail: [detail] };
}

function schemaIn(typed: string): number | undefined {
  if (typed === "" || typed === AS_IT_IS) return undefined;
  if (/^[1-9]\d{0,9}$/.test(typed) && Number(typed) < 2 ** 31) return Number(typed);
  throw unusable(typed, text("is not a schema ID"));
}

const hasOne = (part: Part, schema: number): Text =>
  part === "key"
    ? text("The key already begins with a schema ID: {0}.", String(schema))
    : text("The value already begins with a schema ID: {0}.", String(schema));

const asItIs = (part: Part, schema: number): Text =>
  part === "key"
    ? text(
        "Most of the newest keys begin with a registry schema ID ({0}). This one is sent without an ID: consumers that expect one cannot read it, and it will not match those keys.",
        String(schema),
      )
    : text(
        "Most of the newest values begin with a registry schema ID ({0}). This one is sent without an ID: consumers that expect one cannot read it.",
        String(schema),
      );

function misfit(part: Part, { schema, json }: Framing): Failure {
  if (json)
    return new Failure({
      code: "invalid",
      what:
        part === "key"
          ? text("The key is not JSON, unlike the newest keys with schema {0}.", String(schema))
          : text("The value is not JSON, unlike the newest values with schema {0}.", String(schema)),
      fix: text("Correct it, or send it as is."),
    });
  return new Failure({
    code: "invalid",
    what:
      part === "key"
        ? text("The key is text, but the newest keys with schema {0} are encoded.", String(schema))
        : text("The value is text, but the newest values with schema {0} are encoded.", String(schema)),
    why: text("Avro and Protobuf are binary: consumers could not read this one."),
    fix: text("Use “Produce Record…”, or choose a file with the encoded bytes, beginning with the schema ID."),
  });
}
