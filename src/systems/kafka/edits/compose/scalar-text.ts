import { encodeUtf8 } from "../../../../core/bytes";
import { isRecord } from "../../../../core/collections/is-record";
import type { Decoding } from "../../../../core/contract/decoding";
import { type Text, text } from "../../../../core/text";
import type { Input } from "../../../../decoders/encode/json-input";
import { Problems } from "../../../../decoders/encode/problems";
import { schemaEncoder } from "../../../../decoders/encode/schema-encoder";
import type { AvroDefinition } from "../../../../decoders/schemas/avro-names";
import { parseSchemaJson } from "../../../../decoders/schemas/schema-json";
import { isJson } from "../produce/registry-format";
import { scalarEncoder } from "../produce/scalars";

/**
 * Encodes the text of Produce from File with the schema of an existing record. Returns the bytes without a frame, the
 * reason for a refusal, or undefined if the schema is not a string, bytes or an integer. Unlike a document, the text is
 * not validated against the schema's constraints, such as a pattern or the logical type `uuid`.
 */
export async function encodeScalarText(
  { format, schema }: Pick<Decoding, "format" | "schema">,
  typed: string,
  signal: AbortSignal,
): Promise<Uint8Array | Text | undefined> {
  if (schema?.language !== "json") return undefined;
  const root = parseSchemaJson(schema.text);
  if (format.join() === "json-schema" && isRecord(root) && root.type === "string")
    return encodeUtf8(typed.startsWith('"') && isJson(encodeUtf8(typed)) ? typed : JSON.stringify(typed));
  if (format.join() !== "avro") return undefined;
  // Behind Confluent's schema ID, these bytes have no length.
  if (root === "bytes" || (isRecord(root) && root.type === "bytes" && !root.logicalType)) return encodeUtf8(typed);

  const [branch, ...others] = Array.isArray(root) ? root.filter((type) => type !== "null") : [root];
  const type = others.length ? undefined : findScalarType(branch);
  if (!type) return undefined;
  const input = type === "string" ? parseString(typed) : parseInteger(typed.trim(), type);
  if (!("offset" in input)) return input;
  const unconstrained = JSON.stringify(Array.isArray(root) ? root.map((one) => (one === branch ? type : one)) : type);
  const encoder = schemaEncoder({ type: "AVRO", id: "", subjects: [], text: unconstrained, references: new Map() });
  const problems = new Problems();
  const bytes = await encoder.encode(input, problems, signal);
  return problems.all[0]?.message ?? bytes;
}

function findScalarType(schema: unknown): "string" | "int" | "long" | undefined {
  const { type, logicalType, "connect.name": meaning }: AvroDefinition = isRecord(schema) ? schema : { type: schema };
  if (type === "string") return type;
  // Rows show an integer with a logical type as a date or time, not as the number that is stored.
  return (type === "int" || type === "long") && !logicalType && !meaning ? type : undefined;
}

function parseString(value: string): Input | Text {
  const bytes = encodeUtf8(value);
  // A file with an encoded UUID is printable, too: "H" is the length 36.
  if (bytes.length <= 64 && bytes[0] === 2 * (bytes.length - 1))
    return text("It may already be encoded. Choose a file with the encoded bytes, beginning with the schema ID.");
  return { type: "string", value, offset: 0, length: value.length };
}

function parseInteger(digits: string, type: "int" | "long"): Input | Text {
  const checked = scalarEncoder(type === "int" ? "int32" : "int64")?.(digits);
  if (checked && !(checked instanceof Uint8Array)) return checked;
  return { type: "number", digits, offset: 0, length: digits.length };
}
