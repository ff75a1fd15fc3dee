// Fields that job queues store as Base64. Programs read them as they are, so their content is added beside them.
import type { Decoding, ValueSource } from "../../core/contract/decoding";
import { DECODED_MEMBER, type Decoded, NAMELESS_FORMATS } from "../../core/values/decoded";

export type DecodePart = (bytes: Uint8Array) => Promise<Decoding>;

/**
 * Decodes Base64 content, but only if its format is certain. Neither a reader nor a mask could tell a guess from stored
 * data here.
 */
async function unpack(base64: string, decode: DecodePart): Promise<Decoded | undefined> {
  if (!base64 || base64.length % 4 !== 0 || /[^A-Za-z0-9+/=]/.test(base64)) return undefined;
  const { value, format, chosen, problems } = await decode(Buffer.from(base64, "base64"));
  const isKnown =
    chosen === "content" &&
    !problems?.length &&
    !format.some((one) => one === "bytes" || NAMELESS_FORMATS.includes(one));
  return isKnown ? value : undefined;
}

/** A message of kombu with its decoded body; undefined for any other JSON. */
export async function addKombuBody(json: Decoded, decode: DecodePart): Promise<Decoded | undefined> {
  const [message, ...route]: readonly Decoded[] = Array.isArray(json) ? json : [json];
  if (!(message instanceof Map) || message.has(DECODED_MEMBER)) return undefined;
  const [packed, properties] = [message.get("body"), message.get("properties")];
  if (typeof packed !== "string" || !(properties instanceof Map) || properties.get("body_encoding") !== "base64")
    return undefined;
  const body = await unpack(packed, decode);
  if (body === undefined) return undefined;
  const extended = new Map<Decoded, Decoded>(message).set(DECODED_MEMBER, new Map([["body", body]]));
  return Array.isArray(json) ? [extended, ...route] : extended;
}

const RQ_FIELDS: readonly string[] = ["exc_string", "return_value"];

/** Whether the entries of a Redis stream have packed fields. RQ keeps the results of each job in one. */
export const hasPackedFields = ({ name }: ValueSource): boolean => name.includes("rq:results:");

/**
 * The content of the packed fields of such an entry, by name.
 * @param fields The names and values, alternating.
 */
export async function unpackFields(
  fields: readonly Buffer[],
  decode: DecodePart,
): Promise<ReadonlyMap<string, Decoded> | undefined> {
  const contents = new Map<string, Decoded>();
  for (let at = 0; at + 1 < fields.length; at += 2) {
    const name = String(fields[at]);
    if (name === DECODED_MEMBER) return undefined;
    const content = RQ_FIELDS.includes(name) ? await unpack(String(fields[at + 1]), decode) : undefined;
    if (content !== undefined) contents.set(name, content);
  }
  return contents.size ? contents : undefined;
}
