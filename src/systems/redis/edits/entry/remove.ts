import { randomUUID } from "node:crypto";
import type { UndoCopy } from "../../../../core/contract/undo";
import { Failure, isFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { unsure } from "../../../kit/edits";
import { shownKey } from "../../../kit/keys/edited-key";
import type { Command } from "../../allowed";
import { isOutOfMemory } from "../../client/refusals";
import type { RedisEditContext } from "../../keys/edit-context";
import { TooBusy } from "../../transactions/transaction";
import type { KeyReader } from "../../values/key-reader";
import { REMOVALS } from "../commands";
import { createReader } from "../context";
import { deleteSavedEntries, type FoundEntry, type SelectSaved } from "../undo/deleted-entries";
import { assertType, changeCollection, type SeenEntry } from "./edited-entry";

type Collection = Omit<SeenEntry, "name" | "version">;

/**
 * Deletes entries in one transaction, and resolves with their number.
 * @param find gives those that are still as the user saw them
 * @param id tells the batches of one edit apart in its copy
 */
export async function removeEntries(
  context: RedisEditContext,
  collection: Collection,
  find: (reader: KeyReader) => Promise<readonly FoundEntry[]>,
  copy: UndoCopy | undefined,
  id?: number,
): Promise<number> {
  const reader = createReader(context, collection);
  const remove = async (selectSaved?: SelectSaved): Promise<readonly FoundEntry[]> => {
    let entries: readonly FoundEntry[] = [];
    const prepare = async (): Promise<readonly Command[]> => {
      const found = await find(reader);
      entries = selectSaved ? await selectSaved(found) : found;
      return entries.length ? buildRemoval(collection, entries) : [];
    };
    await changeCollection(context, collection, prepare).catch(async (error: unknown) => {
      if (isFailure(error) && isOutOfMemory(error)) throw adviseConsole(error, collection);
      // Additions abort every transaction of a busy stream, but cannot change an entry between two commands.
      if (collection.type !== "stream" || !(error instanceof TooBusy)) throw error;
      if ((await prepare()).length === 0) return;
      await reader
        .ask("XDEL", ...entries.map(({ name }) => name))
        .catch((failure: unknown) => Promise.reject(unsure(failure, shownKey(collection.key))));
    });
    return entries;
  };
  if (!copy) return (await remove()).length;
  await assertType(reader, collection.type);
  const entries = await find(reader);
  return entries.length && (await deleteSavedEntries(context, collection, { entries, copy, id }, remove)).length;
}

/** A full Redis 7.0 or older refuses every command in a transaction, but accepts a removal by itself. */
function adviseConsole(refusal: Failure, { type }: Collection): Failure {
  const command = type === "list" ? "LREM" : REMOVALS[type];
  return new Failure({
    ...refusal,
    fix: text("To free memory, run {0} in the console, or delete whole keys.", command),
  });
}

function buildRemoval({ type, key }: Collection, entries: readonly FoundEntry[]): readonly Command[] {
  const names = entries.map(({ name }) => name);
  if (type !== "list") return [[REMOVALS[type], key, ...names]];
  // Redis removes elements only by value, which may occur several times.
  const marker = randomUUID();
  return [...names.map((index): Command => ["LSET", key, index, marker]), ["LREM", key, `${names.length}`, marker]];
}
