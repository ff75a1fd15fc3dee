import { usesShortcuts } from "../../../core/shortcuts";
import type { Content, DecodedContent } from "../../kit/search/items";
import { decodeDocument, isMarkName } from "../../kit/search/read-value";
import { decodeValue, MAX_DIRECT_BYTES, MAX_DIRECT_DEPTH, readName } from "../bson/decoded";
import { eachOffset, TYPE } from "../bson/elements";
import { laidOut } from "./documents";

const UUID = { subtype: 4, bytes: 21 };
/** The type and name of an `_id` that is an ObjectId, as four bytes. */
const OBJECT_ID_FIELD = Buffer.from("\x07_id").readInt32LE();

/** Whether a search finds nothing in a document but its Extended JSON, and has no gap for it. */
export function isPlain(bytes: Buffer, from = 0, to = bytes.length, depth = 0): boolean {
  if (!usesShortcuts() || depth >= MAX_DIRECT_DEPTH || to - from > MAX_DIRECT_BYTES) return false;
  let isSoFar = true;
  eachOffset(bytes, from, to, (type, nameAt, begin, end) => {
    const name = readName(bytes, nameAt, begin - 1);
    if (isMarkName(name) || type === TYPE.codeWithScope) isSoFar = false;
    else if (type === TYPE.document || type === TYPE.array) isSoFar = isPlain(bytes, begin, end, depth + 1);
    else if (type === TYPE.binary) isSoFar = bytes[begin + 4] === UUID.subtype && end - begin === UUID.bytes;
    return !isSoFar;
  });
  return isSoFar;
}

/** A plain document as a filter sees it. Conditions on fields and exports never need its JSON. */
export class PlainDocument implements Content {
  readonly size: number;
  private json: Buffer | undefined;

  constructor(private readonly stored: Buffer) {
    this.size = stored.length;
  }

  get bytes(): Buffer {
    this.json ??= laidOut(this.stored);
    return this.json;
  }

  get text(): string {
    return this.bytes.toString();
  }

  writeBeginning(length: number): string {
    const { stored } = this;
    const hasObjectId = stored[8] === 0 && stored.readInt32LE(4) === OBJECT_ID_FIELD;
    const beginning = hasObjectId ? `{\n  "_id": { "$oid": "${stored.toString("hex", 9, 21)}" }` : "";
    return beginning.length >= length ? beginning : this.text;
  }

  async decode(signal: AbortSignal): Promise<DecodedContent> {
    const value = decodeValue(TYPE.document, this.stored, 0, this.size);
    return value === undefined ? decodeDocument(this.text, [], signal) : { value };
  }
}
