import type { Address } from "../../../../core/address";
import type { EditOutcome } from "../../../../core/contract/edit";
import { ANY_VERSION, type CollectionType } from "../../../../core/contract/entries";
import { Failure } from "../../../../core/failure";
import { type Text, text } from "../../../../core/text";
import { invalid } from "../../../kit/edits";
import { gone, keyChanged, shownKey } from "../../../kit/keys/edited-key";
import type { Command } from "../../allowed";
import type { RedisEditContext } from "../../keys/edit-context";
import type { KeyTarget } from "../../keys/target";
import { computeVersion, type EntryTarget, entryAddress, parseEntry } from "../../values/entry-target";
import type { FieldValue } from "../../values/hash-fields";
import type { KeyReader } from "../../values/key-reader";
import { readType } from "../../values/read-type";
import { readContent } from "../../values/stored-entry";
import { hasSurroundings } from "../../values/surroundings";
import { isCollection } from "../../values/types";
import { inTransaction, MAX_ATTEMPTS } from "../commands";
import { createReader } from "../context";

/** An entry that still has the content that the user saw. */
export interface EditedEntry extends EntryTarget {
  readonly type: CollectionType;
  readonly content: FieldValue;
  /** The `part` of its address, which is checked again when the edit is applied. */
  readonly version: string;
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
  const version = address?.part ?? "";
  return { ...target, type, version, content: await unchangedContent(reader, { ...target, type }, version) };
}

type Named = Pick<EditedEntry, "type" | "key" | "name">;

async function unchangedContent(reader: KeyReader, entry: Named, version: string): Promise<FieldValue> {
  const content = await readContent(reader, entry.type, entry.name);
  const mayOverwrite = content !== undefined && (entry.type === "hash" || entry.type === "zset");
  if (mayOverwrite && version === ANY_VERSION) return content;
  const [own, surroundings] = version.split("@");
  const isSame = content !== undefined && computeVersion(content, entry.type) === own;
  if (isSame && (!surroundings || (await hasSurroundings(reader, Number(`${entry.name}`), surroundings))))
    return content;
  throw new Failure({
    code: "changed",
    what:
      content === undefined
        ? text("Nothing was changed: {0} no longer exists.", entryName(entry))
        : isSame
          ? text("Nothing was changed: {0} has other neighbors now, so the list may have shifted.", entryName(entry))
          : text("Nothing was changed: {0} has changed since it was read.", entryName(entry)),
    fix: mayOverwrite
      ? text("Refresh, and try again. To overwrite a value that keeps changing, double-click its cell in the table.")
      : text("Refresh, review the change, and try again."),
  });
}

export async function assertAbsent(reader: KeyReader, entry: Named): Promise<void> {
  if ((await readContent(reader, entry.type, entry.name)) === undefined) return;
  throw new Failure({
    code: "changed",
    what: text("Nothing was changed: {0} already exists.", entryName(entry)),
    fix: text("Choose another name, or find that entry in the table and change it."),
  });
}

/** Runs the commands if the key still has its type, and the entry, unless it is new, still has its content. */
export async function changeChecked(
  context: RedisEditContext,
  entry: EntryTarget & Named & { readonly version?: string },
  prepare: (reader: KeyReader, content?: FieldValue) => Promise<readonly Command[]>,
): Promise<void> {
  const reader = createReader(context, entry);
  const checked = async (): Promise<readonly Command[]> => {
    await assertType(reader, entry.type);
    if (entry.version !== undefined) return prepare(reader, await unchangedContent(reader, entry, entry.version));
    await assertAbsent(reader, entry);
    return prepare(reader);
  };
  await inTransaction(context, entry.db, entry.key, checked, MAX_ATTEMPTS);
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

/** "the field plan of user:42" */
export function entryName({ type, key, name }: Named): Text {
  const names = [shownKey(name), shownKey(key)];
  if (type === "hash") return text("the field {0} of {1}", ...names);
  if (type === "list") return text("element {0} of {1}", ...names);
  return type === "stream" ? text("the entry {0} of {1}", ...names) : text("the member {0} of {1}", ...names);
}

export function entryChanged(context: RedisEditContext, target: KeyTarget, name: Buffer, done: Text): EditOutcome {
  const outcome = keyChanged(context, target, done);
  return { ...outcome, changed: [...outcome.changed, entryAddress(target, name)] };
}
