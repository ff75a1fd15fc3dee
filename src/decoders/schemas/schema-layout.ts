import type { RegisteredSchema } from "../../core/contract/decoding";
import { decodedJson } from "../../core/values/decoded-json";
import { parseJson } from "../values/json";
import { isDescriptor, readProto } from "./proto-descriptor";
import { writeProto } from "./proto-writer";

/** Formats a schema for display. Registries store JSON on one line, and Protobuf also as a base64 descriptor. */
export function laidOut({ type, text }: Pick<RegisteredSchema, "type" | "text">): string {
  if (type === "PROTOBUF") return isDescriptor(text) ? writeProto(readProto(text)) : text;
  try {
    return `${decodedJson(parseJson(text))}\n`;
  } catch {
    return text;
  }
}
