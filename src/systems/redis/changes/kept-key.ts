// Shows the value that a mark has kept of a key.
import type { ItemState, KeptState } from "../../../core/contract/changes";
import type { DocumentPart } from "../../../core/contract/document";
import { count, type Text, text } from "../../../core/text";
import { partOfBytes, readPiece } from "../../kit/document-part";
import { arrayIn, numberIn } from "../client/replies";
import { linkByIndex } from "../documents/collections";
import { PieceWriter } from "../documents/piece-writer";
import { ReplyReader } from "../values/encoding";
import { listEntries } from "../values/entries";
import type { MemberWriter } from "../values/member-writer";
import { COLLECTIONS, isCollection, MAX_ELEMENTS } from "../values/types";

/** More than the document of any kept value. */
const WHOLE = { offset: 0, length: 16 * 1024 * 1024 };

/** The first piece of the document that the key had. A set is shown whole. */
export async function toKeptDocument(state: KeptState, members: MemberWriter): Promise<DocumentPart> {
  const { type } = state;
  const value = Buffer.from(state.value);
  if (type === "string") return partOfBytes(value, "", WHOLE);
  if (!isCollection(type)) return readPiece("", WHOLE, async () => ({ json: value.toString() }));
  const entries = listEntries(type, value);
  const writer = new PieceWriter(members, type);
  if (type === "set") for (const entry of entries) await writer.add(entry);
  else await writer.fill(entries);
  const { length } = writer.lines;
  // Of a long stream, only the newest entries are kept, and its length follows them.
  const [total] = type === "stream" ? arrayIn(new ReplyReader(value, new ReplyReader(value).skip(1)).read()) : [];
  const links = linkByIndex(0, length, entries.length, length < entries.length ? `${length}` : undefined);
  const notice = total === undefined ? {} : { notice: text("The newest of {0} entries", count(numberIn(total))) };
  const piece = { json: await writer.toJson(), ...links, ...notice };
  const part = await readPiece("", WHOLE, async () => piece);
  return { ...part, hasEntries: true, ...(members.hasEncodedMembers && { decodable: true }) };
}

/** Names a difference that the documents of the two states may not show. */
export function describeHidden(before: ItemState | undefined, after: ItemState | undefined): Text | undefined {
  if (!before?.value || !after?.value || before.type !== after.type || !isCollection(after.type)) return undefined;
  // That a time to live was set or removed matters more.
  if ((before.expiresAt === null) !== (after.expiresAt === null)) return undefined;
  const [one, other] = [new ReplyReader(before.value), new ReplyReader(after.value)];
  const { width } = COLLECTIONS[after.type];
  const [from, to] = [arrayIn(one.read()).length / width, arrayIn(other.read()).length / width];
  const isSame = Buffer.compare(before.value.subarray(0, one.at), after.value.subarray(0, other.at)) === 0;
  if (isSame && Buffer.compare(before.value, after.value) !== 0)
    return after.type === "hash"
      ? text("The time to live of a field was set or removed.")
      : text("Older entries were deleted.");
  if (isSame || after.type === "set" || Math.max(from, to) <= MAX_ELEMENTS) return undefined;
  return text("It had {0} elements and has {1}. Only the first ones are shown.", count(from), count(to));
}
