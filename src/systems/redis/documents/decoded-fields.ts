import { utf8 } from "../../../core/bytes";
import type { DocumentPart } from "../../../core/contract/document";
import { isValidJson } from "../../../core/json/json-layout";
import { memberJson } from "../values/json-text";
import { isJson, type MemberWriter } from "../values/member-writer";

/**
 * Decodes the binary fields of a hash that also has JSON fields, so that one editor shows the former and saves the
 * latter. They come from the document itself, since another read could return other bytes.
 * @param decoding a writer with a decoder
 */
export async function decodeFields(
  { bytes, hasEntries, decodable }: DocumentPart,
  decoding: MemberWriter,
): Promise<Pick<DocumentPart, "decodedFields">> {
  const document = hasEntries && decodable ? utf8(bytes) : undefined;
  // Other collections are lists, and so is a hash with binary names.
  if (!document?.startsWith("{")) return {};
  const fields = Object.entries<ExactMember>(JSON.parse(document)).map(([name, one]) => [name, toBytes(one)] as const);
  const others = fields.filter(([, value]) => !isJson(value));
  if (others.length === fields.length) return {};
  const decodedFields = new Map<string, string>();
  for (const [name, value] of others) {
    const json = await decoding.member(value);
    if (json !== memberJson(value) && isValidJson(json)) decodedFields.set(name, json);
  }
  return decodedFields.size ? { decodedFields } : {};
}

/** A member as `memberJson` writes it in a document that can be saved. */
type ExactMember = string | { readonly base64: string };

const toBytes = (member: ExactMember): Buffer =>
  typeof member === "string" ? Buffer.from(member) : Buffer.from(member.base64, "base64");
