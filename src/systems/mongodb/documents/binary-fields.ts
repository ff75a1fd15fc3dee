import { decodedLine } from "../../../core/values/decoded-json";
import { type DocumentDecoder, decodedField } from "../../kit/decoded-value";
import { isProgramsOwn } from "../bson/decoded";
import { eachOffset, TYPE } from "../bson/elements";

/**
 * fields of one document that are decoded, and levels in which they are looked for
 * @limit Decoded values | Binary fields of a MongoDB document | {count}
 */
const MAX_FIELDS = 1_000;
const MAX_DEPTH = 100;

interface BinaryField {
  /** as a rule names it, without the positions in arrays: `shop.orders.lines.label` */
  readonly name: string;
  /** the offset of its value in the document */
  readonly at: number;
  readonly bytes: Buffer;
}

/**
 * The binary fields of a document that have a known format, as JSON, by the offsets of their values.
 * @param collection `shop.orders`
 */
export async function decodeFields(
  document: Buffer,
  collection: string,
  decoder: DocumentDecoder,
): Promise<ReadonlyMap<number, string>> {
  const decoded = new Map<number, string>();
  for (const { name, at, bytes } of binaryFields(document, collection)) {
    const field = decodedField(await decoder.decode(bytes, { name, role: "value" }));
    if (field !== undefined) decoded.set(at, decodedLine(field));
  }
  return decoded;
}

export const binaryFields = (document: Buffer, collection: string): readonly BinaryField[] =>
  findBinaries(document, collection, (subtype, length) => isProgramsOwn(subtype) && length > 0, MAX_FIELDS);

export function findBinaries(
  document: Buffer,
  collection: string,
  isWanted: (subtype: number | undefined, length: number) => boolean,
  max = Number.POSITIVE_INFINITY,
): readonly BinaryField[] {
  const found: BinaryField[] = [];
  const look = (from: number, to: number, above: string, isArray: boolean, depth: number): void =>
    eachOffset(document, from, to, (type, nameAt, at, end) => {
      const isNested = (type === TYPE.document || type === TYPE.array) && depth < MAX_DEPTH;
      // Four bytes of length and one of the subtype come first.
      const isBinary = type === TYPE.binary && isWanted(document[at + 4], end - at - 5);
      if (!isNested && !isBinary) return false;
      const name = isArray ? above : `${above}.${document.toString("utf8", nameAt, at - 1)}`;
      if (isNested) look(at, end, name, type === TYPE.array, depth + 1);
      else found.push({ name, at, bytes: document.subarray(at + 5, end) });
      return found.length >= max;
    });
  look(0, document.length, collection, false, 0);
  return found;
}
