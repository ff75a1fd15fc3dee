// Writes a new value, score or member.

import { isDeepStrictEqual } from "node:util";
import type { EditOutcome } from "../../../../core/contract/edit";
import type { UndoCopy } from "../../../../core/contract/undo";
import { text } from "../../../../core/text";
import { changedMeanwhile } from "../../../kit/keys/edited-key";
import type { Command } from "../../allowed";
import type { RedisEditContext } from "../../keys/edit-context";
import { computeVersion, digest } from "../../values/entry-target";
import { findElements } from "../../values/find-elements";
import type { FieldValue } from "../../values/hash-fields";
import type { KeyReader } from "../../values/key-reader";
import { NO_BYTES, readWholeContent } from "../../values/stored-entry";
import { readSurrounded, withoutProof } from "../../values/surroundings";
import { createReader } from "../context";
import { readFieldTtls, restoreFieldTtls } from "../field-ttls";
import { describeChangedElement } from "../undo/elements";
import { describeEntries } from "../undo/entries";
import { correctNote, type Note, writeNote } from "../undo/notes";
import {
  assertAbsent,
  assertType,
  changeChecked,
  type EditedEntry,
  entryChanged,
  entryName,
  findUnchanged,
} from "./edited-entry";

/** An entry before and after its write. */
interface Replacement {
  readonly old: EditedEntry;
  readonly written: EditedEntry;
  readonly value: Buffer;
}

/** @param build makes the new value from the one that is stored at the write */
export async function replaceEntry(
  context: RedisEditContext,
  entry: EditedEntry,
  build: (old: FieldValue) => Buffer,
  copy: UndoCopy | undefined,
  onWritten?: (written: EditedEntry) => void,
): Promise<EditOutcome> {
  const reader = createReader(context, entry);
  // What takes long comes before the transaction, which any write to the key would abort.
  await assertType(reader, entry.type);
  const found = await findUnchanged(reader, entry);
  const hasTwin = entry.type === "list" && (await hasElement(reader, found.name, build(found.content)));
  const replace = async (old: EditedEntry): Promise<Replacement> => {
    const value = build(getValue(old));
    return { old, value, written: await withValue(reader, old, value, hasTwin) };
  };
  const planned = await replace(found);
  const long =
    copy && typeof found.content === "number" ? await readWholeContent(reader, "hash", found.name) : undefined;
  if (copy) await writeNote(copy, await describe(context, planned, long));
  let actual = planned;
  await changeChecked(context, found, async (latest) => {
    // The user may have chosen to overwrite any version, but the copy must have a long one.
    if (copy && typeof latest.content === "number" && latest.longDigest !== (long && digest(long)))
      throw changedMeanwhile(entry.key);
    actual = await replace(latest);
    return prepareWrite(reader, latest, actual.value);
  });
  onWritten?.(actual.written);
  // An element may have moved, or the user has chosen to overwrite whatever another client writes.
  if (copy && !isDeepStrictEqual(actual, planned))
    await describe(context, actual, long).then(
      (note) => correctNote(copy, note),
      () => {},
    );
  return entryChanged(context, entry, actual.old.name, text("Changed {0}.", entryName(actual.old)));
}

const getValue = ({ type, name, content }: EditedEntry): FieldValue => (type === "set" ? name : content);

const hasElement = async (reader: KeyReader, index: Buffer, value: Buffer): Promise<boolean> =>
  (await findElements(reader, [{ name: index, version: computeVersion(value) }]))[0] !== "missing";

/**
 * The entry as it will be after the write.
 * @param hasTwin true if the list has an equal element, which must not be taken for this one after a shift
 */
async function withValue(reader: KeyReader, entry: EditedEntry, value: Buffer, hasTwin: boolean): Promise<EditedEntry> {
  const { type, name } = entry;
  if (type === "set") return { ...entry, name: value };
  const own = computeVersion(value, type);
  const element = type === "list" && (await readSurrounded(reader, Number(`${name}`), value));
  const surroundings = element && (hasTwin ? withoutProof(element.surroundings) : element.surroundings);
  return { ...entry, content: value, version: surroundings ? `${own}@${surroundings}` : own };
}

/** @param long the old value of a field that is too long to be part of its entry */
async function describe(
  context: RedisEditContext,
  { old, written, value }: Replacement,
  long: Buffer = NO_BYTES,
): Promise<Note> {
  const { type, name, content } = old;
  const before = typeof content === "number" ? long : content;
  if (type === "list") return describeChangedElement(written, before, value);
  if (type !== "set") return describeEntries(context, old, type, [{ name, before, after: value }]);
  const members = [
    { name, before: NO_BYTES },
    { name: value, after: NO_BYTES },
  ];
  return { ...(await describeEntries(context, old, type, members)), isOneChange: true };
}

async function prepareWrite(reader: KeyReader, entry: EditedEntry, value: Buffer): Promise<readonly Command[]> {
  const { type, key, name } = entry;
  if (type === "list") return [["LSET", key, name, value]];
  if (type === "zset") return [["ZADD", key, value, name]];
  if (type === "hash")
    return [["HSET", key, name, value], ...restoreFieldTtls(key, await readFieldTtls(reader, [name]))];
  await assertAbsent(reader, { ...entry, name: value });
  // In this order, since a set without members is deleted with its time to live.
  return [
    ["SADD", key, value],
    ["SREM", key, name],
  ];
}
