import type { Address } from "../../../../core/address";
import type { EditOutcome } from "../../../../core/contract/edit";
import { ANY_VERSION, type CollectionType } from "../../../../core/contract/entries";
import { Failure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { COLLECTION_WORDS } from "../../../../core/wording/collection-words";
import { inSense } from "../../../../core/wording/in-sense";
import { invalid } from "../../../kit/edits";
import { gone, keyChanged, shownKey } from "../../../kit/keys/edited-key";
import type { Command } from "../../allowed";
import { MAX_REPLY_BYTES } from "../../client/client";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { inTransaction, MAX_ATTEMPTS } from "../../transactions/transaction";
import { computeVersion, digest, type EntryTarget, entryAddress, parseEntry } from "../../values/entry-target";
import { findElement, toSeen } from "../../values/find-elements";
import { type FieldValue, MAX_FIELD_BYTES } from "../../values/hash-fields";
import type { KeyReader } from "../../values/key-reader";
import { readType } from "../../values/read-type";
import { readContent, readWholeContent } from "../../values/stored-entry";
import { isCollection } from "../../values/types";
import { createReader } from "../context";

/** An entry that still has the content that the user saw. */
export interface EditedEntry extends EntryTarget {
  readonly type: CollectionType;
  readonly content: FieldValue;
  /** The `part` of its address, which is checked again when the edit is applied. */
  readonly version: string;
  /** The digest that the plan has taken of a long value, whose `version` has only its length. */
  readonly longDigest?: string;
}

export async function collectionType(reader: KeyReader): Promise<CollectionType> {
  const type = await readType(reader);
  if (isCollection(type)) return type;
  throw type === "none" ? gone(reader.key) : otherType(reader.key);
}

/** Rejects "changed" if the entry is not as the `part` of its address says. */
export async function readEdited(
  context: RedisEditContext,
  [address, other]: readonly Address[],
): Promise<EditedEntry> {
  const target = address && !other ? parseEntry(address) : undefined;
  if (!target) throw invalid(text("Choose one entry."));
  const reader = createReader(context, target);
  const type = await collectionType(reader);
  return findUnchanged(reader, { ...target, type, version: address?.part ?? "" });
}

type Named = Pick<EditedEntry, "type" | "key" | "name">;

export type SeenEntry = Omit<EditedEntry, "content">;

/** An element that has moved is returned with its new index. */
export async function findUnchanged(reader: KeyReader, entry: SeenEntry): Promise<EditedEntry> {
  const found = await checkLongValue(reader, await findVersion(reader, entry));
  if (found) return found;
  throw hasChanged(entry);
}

/** Takes the digest of a long value. Returns undefined if the entry had another one. */
export async function checkLongValue(reader: KeyReader, entry: EditedEntry): Promise<EditedEntry | undefined> {
  const { type, name, content } = entry;
  if (typeof content !== "number" && content.length <= MAX_FIELD_BYTES) return entry;
  // What is too large for a response can still be replaced or deleted.
  const whole =
    typeof content === "number" && content < MAX_REPLY_BYTES ? await readWholeContent(reader, type, name) : content;
  const longDigest = typeof whole === "object" ? digest(whole) : `${whole}`;
  const isSame = entry.version === ANY_VERSION || (entry.longDigest ?? longDigest) === longDigest;
  return isSame ? { ...entry, longDigest } : undefined;
}

async function findVersion(reader: KeyReader, entry: SeenEntry): Promise<EditedEntry> {
  const { type, name, version } = entry;
  if (type === "list") {
    const found = await findElement(reader, entry);
    if (typeof found !== "string") return { ...entry, ...toSeen(found), content: found.content };
    // These name no index, since the table may show another one by now.
    throw refusal(
      found === "missing"
        ? text(
            "Nothing was changed: this element of {0} was changed, removed or moved far away since it was read.",
            shownKey(entry.key),
          )
        : text(
            "Nothing was changed: {0} may have shifted, and this element cannot be told apart from an equal one.",
            shownKey(entry.key),
          ),
    );
  }
  const content = await readContent(reader, type, name);
  if (content === undefined) throw refusal(text("Nothing was changed: {0} no longer exists.", entryName(entry)));
  if (version === ANY_VERSION || computeVersion(content, type) === version) return { ...entry, content };
  throw hasChanged(entry);
}

const hasChanged = (entry: Named): Failure =>
  refusal(
    text("Nothing was changed: {0} has changed since it was read.", entryName(entry)),
    text("Refresh, and try again. To overwrite a value that keeps changing, double-click its cell in the table."),
  );

const refusal = (what: Text, fix = text("Refresh, review the change, and try again.")): Failure =>
  new Failure({ code: "changed", what, fix });

export async function assertAbsent(reader: KeyReader, entry: Named): Promise<void> {
  if ((await readContent(reader, entry.type, entry.name)) === undefined) return;
  throw new Failure({
    code: "changed",
    what: text("Nothing was changed: {0} already exists.", entryName(entry)),
    fix: text("Choose another name, or find that entry in the table and change it."),
  });
}

/** Runs the commands if the key still has its type, and nothing that `prepare` has read has changed. */
export async function changeCollection(
  context: RedisEditContext,
  target: KeyTarget & Pick<Named, "type">,
  prepare: (reader: KeyReader) => Promise<readonly Command[]>,
): Promise<void> {
  const reader = createReader(context, target);
  const checked = () => assertType(reader, target.type).then(() => prepare(reader));
  await inTransaction(context, target.db, target.key, checked, MAX_ATTEMPTS);
}

/** Runs the commands if the entry still has its content. Resolves with the entry as it was just before them. */
export async function changeChecked(
  context: RedisEditContext,
  entry: EditedEntry,
  prepare: (latest: EditedEntry, reader: KeyReader) => Promise<readonly Command[]>,
): Promise<EditedEntry> {
  let latest = entry;
  await changeCollection(context, entry, async (reader) => {
    latest = await findUnchanged(reader, latest);
    return prepare(latest, reader);
  });
  return latest;
}

export async function assertType(reader: KeyReader, type: CollectionType): Promise<void> {
  if ((await collectionType(reader)) !== type) throw otherType(reader.key);
}

const otherType = (key: Buffer): Failure =>
  new Failure({
    code: "changed",
    what: text("The key {0} now holds a value of another type.", shownKey(key)),
    fix: text("Refresh, and open it again."),
  });

/** "the field “plan” of user:42" */
export function entryName({ type, key, name }: Named): Text {
  const names = [shownKey(name), shownKey(key)];
  if (type === "hash") return text("the field “{0}” of {1}", ...names);
  if (type === "list") return text("element {0} of {1}", ...names);
  return type === "stream" ? text("the entry {0} of {1}", ...names) : text("the member “{0}” of {1}", ...names);
}

/** "3 fields of user:42" */
export const countEntriesOf = (type: CollectionType, amount: number, key: Buffer): Text =>
  inSense("entries", text("{0} of {1}", COLLECTION_WORDS[type].count(amount), shownKey(key)));

export function entryChanged(context: RedisEditContext, target: KeyTarget, name: Buffer, done: Text): EditOutcome {
  const outcome = keyChanged(context, target, done);
  return { ...outcome, changed: [...outcome.changed, entryAddress(target, name)] };
}
