import { isRecord } from "../../core/collections/is-record";
import { avroNames, definedName, listFields, MAX_SCHEMA_DEPTH, parseNamespace, qualified } from "./avro-names";

/**
 * CRC-64-AVRO of the Parsing Canonical Form, as hex in the byte order of the single-object encoding.
 * @param references other schemas, which define types that this one uses
 */
export function avroFingerprint(schema: unknown, references: readonly unknown[] = []): string {
  let crc = EMPTY;
  for (const byte of Buffer.from(canonicalForm(schema, references)))
    crc = (crc >> 8n) ^ (TABLE[Number(crc & 0xffn) ^ byte] ?? 0n);
  const bytes = Buffer.alloc(8);
  bytes.writeBigUInt64LE(crc);
  return bytes.toString("hex");
}

const EMPTY = 0xc15d213aa4d7a795n;
const TABLE = Array.from({ length: 256 }, (_, byte) => {
  let crc = BigInt(byte);
  for (let bit = 0; bit < 8; bit++) crc = crc & 1n ? (crc >> 1n) ^ EMPTY : crc >> 1n;
  return crc;
});

/** Each named type is written out where it is first used, whichever file defines it. */
function canonicalForm(root: unknown, references: readonly unknown[]): string {
  const { defined } = avroNames([...references, root]);
  const written = new Set<string>();
  const strip = (schema: unknown, outer: string, depth: number): unknown => {
    if (depth > 2 * MAX_SCHEMA_DEPTH) return null;
    const inner = (part: unknown, namespace = outer) => strip(part, namespace, depth + 1);
    if (Array.isArray(schema)) return schema.map((branch) => inner(branch));
    if (typeof schema === "string") {
      const name = [qualified(schema, outer), schema].find((candidate) => defined.has(candidate));
      return name === undefined ? schema : inner(defined.get(name), parseNamespace(name));
    }
    if (!isRecord(schema)) return null;
    const { type } = schema;
    if (type === "array") return { type, items: inner(schema.items) };
    if (type === "map") return { type, values: inner(schema.values) };
    const name = definedName(schema, outer);
    if (name === undefined) return inner(type);
    if (written.has(name)) return name;
    written.add(name);
    if (type === "enum") return { name, type, symbols: schema.symbols };
    if (type === "fixed") return { name, type, size: Number(schema.size) };
    const fields = listFields(schema).map((field) => ({
      name: field.name,
      type: inner(field.type, parseNamespace(name)),
    }));
    return { name, type: "record", fields };
  };
  return JSON.stringify(strip(root, "", 0));
}
