import { DecodeError } from "../../../decoders/budget";
import { laidOut } from "../../../decoders/schemas/schema-layout";
import type { SubjectVersion } from "../registry/subjects";

/** The schema alone, with one field per line, so that a diff shows only what has changed. */
export function schemaDocument(schema: SubjectVersion) {
  const language = schema.type === "PROTOBUF" ? "proto" : "json";
  try {
    return { bytes: Buffer.from(laidOut(schema)), language };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return { bytes: Buffer.from(schema.text), language, missing: error.why };
  }
}
