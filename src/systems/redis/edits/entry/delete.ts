import { clip, shown } from "../../../../core/bytes";
import { knownLoss } from "../../../../core/edits/edit-plan";
import { size, type Text, text } from "../../../../core/text";
import { changedMeanwhile } from "../../../kit/keys/edited-key";
import { shortestScore } from "../../values/entry-target";
import type { KeyReader } from "../../values/key-reader";
import { createReader, type RedisEditKind } from "../context";
import { readStored } from "../stored";
import { measureEntry, undoOfDeletion } from "../undo/deleted-entries";
import { draftDeletions } from "./delete-many";
import { type EditedEntry, entryChanged, entryName, findUnchanged, readEdited } from "./edited-entry";
import { removeEntries } from "./remove";

/** Deletes entries of one collection. */
export const entryDeletion: RedisEditKind = {
  form: async () => [],

  async draft(context, targets) {
    if (targets.length > 1) return draftDeletions(context, targets);
    const entry = await readEdited(context, targets);
    const length = (await readStored(createReader(context, entry)))?.length;
    return {
      question: text("Delete {0}?", entryName(entry)),
      destroys: knownLoss(describeLoss(entry)),
      sideEffects: listSideEffects(entry, length),
      writes: [],
      detail: [],
      button: text("Delete"),
      undo: await undoOfDeletion(context, entry, [{ name: entry.name, bytes: measureEntry(entry) }]),
      async run(context, _progress, copy) {
        const find = (reader: KeyReader) => findUnchanged(reader, entry).then((found) => [found]);
        if ((await removeEntries(context, entry, find, copy)) === 0) throw changedMeanwhile(entry.key);
        return entryChanged(context, entry, entry.name, text("Deleted {0}.", entryName(entry)));
      },
    };
  },
};

function describeLoss({ type, content }: EditedEntry): Text {
  if (type === "set") return text("Deletes one member.");
  if (type === "stream") return text("Deletes one entry.");
  if (type === "zset") return text("Deletes one member with the score {0}.", shortestScore(`${content}`));
  if (typeof content === "number") return text("Deletes one value ({0}).", size(content));
  const beginning = clip(shown(content.subarray(0, 800)), 200);
  return content.length > 200
    ? text("Deletes one value ({0}): {1}", size(content.length), beginning)
    : text("Deletes one value: {0}", beginning || '""');
}

function listSideEffects({ type }: EditedEntry, length: number | undefined): readonly Text[] {
  if (type === "stream") return [text("Consumer groups that have not read or acknowledged it will not get it again.")];
  if (length === 1) return [text("It is the last entry, so the key is deleted with its time to live.")];
  return type === "list" ? [text("The elements after it move up by one index.")] : [];
}
