import type { Address } from "../../../core/address";
import { ANY_VERSION } from "../../../core/contract/entries";
import { NO_LOSS } from "../../../core/edits/edit-plan";
import { undoFromValues, withCaveat } from "../../../core/edits/undo";
import { Failure } from "../../../core/failure";
import { plural, type Text, text } from "../../../core/text";
import { type EditDraft, invalid } from "../../kit/edits";
import { changedMeanwhile, keyChanged, shownKey } from "../../kit/keys/edited-key";
import { ttlText } from "../../kit/keys/ttl";
import { lineBreakChange } from "../../kit/overwrite";
import { numberIn } from "../client/replies";
import type { RedisEditContext } from "../keys/edit-context";
import { parseTarget } from "../keys/target";
import { inTransaction, MAX_ATTEMPTS } from "../transactions/transaction";
import { foreseeEvictionBy } from "../transfer/eviction";
import { changes, hasMembers, listEntryChanges } from "./commands";
import { createReader, readWhole, type WholeValue } from "./context";
import { compareSaved, OVERWRITES_LATER, saveLoss, writtenParts } from "./effects";
import { compareFields, fieldTtlEffects, readKeptTtls, restoreFieldTtls, warnOfDroppedTtls } from "./field-ttls";
import { listJsonChanges } from "./json-changes";
import { findOnlyChange } from "./list-changes";
import { remainingTtl } from "./stored";
import { describeEntries } from "./undo/entries";
import { correctNote, isOutdated, writeNote } from "./undo/notes";
import { findKeyCaveat } from "./undo/permissions";
import { saveReplaced } from "./undo/whole-keys";
import { parseValue, type Value } from "./value";

/**
 * Saves the document of a key. The transaction compares the key with what was loaded, and changes nothing if they
 * differ. Of a hash, it compares only the fields that it writes, since programs often keep a counter in another.
 * With `ANY_VERSION`, it writes the edited fields of a hash without comparing them.
 */
export async function savePlan(
  context: RedisEditContext,
  address: Address,
  content: Uint8Array,
  loaded: Uint8Array,
): Promise<EditDraft<RedisEditContext>> {
  const found = parseTarget({ ...address, part: undefined });
  if (found?.kind !== "key") throw invalid(text("Only keys can be written."));
  const { db, key } = found;
  const name = shownKey(key);
  const { namesOnly } = context.opened;
  const reader = createReader(context, found);
  const now = await readWhole(reader, namesOnly);
  if (!now) {
    throw new Failure({
      code: "unsupported",
      what: text("{0} cannot be edited here: it is too large, or of a type that can only be viewed.", name),
      fix: text("Change it with redis-cli."),
    });
  }
  const overwrites = address.part === ANY_VERSION;
  const findVersions = (stored: WholeValue): Versions => {
    if (overwrites && stored.type === "hash" && tryReadFields(loaded))
      return applyEditedFields(stored, loaded, content);
    if (overwrites || !maySave(stored, loaded, content)) throw changedMeanwhile(key);
    return { after: parseValue(stored.type, content), before: parseValue(stored.type, loaded) };
  };
  const versions = findVersions(now);
  const { before, after } = versions;
  const ttl = numberIn(await reader.ask("PTTL"));
  const element =
    before.type === "list" && after.type === "list" ? findOnlyChange(before.items, after.items) : undefined;
  const planned = changes(key, before, after, undefined);
  const fields = compareFields(before, after);
  const lives = await readKeptTtls(reader, fields);
  const caveat = hasMembers(before) ? undefined : await findKeyCaveat(context, [found], "swapped");
  return {
    question:
      element === undefined
        ? text("Save {0}?", name)
        : text("Change {0}?", text("element {0} of {1}", `${element}`, name)),
    ...(planned.length > 0 && { undo: withCaveat(undoFromValues(now.bytes.length + content.length), caveat) }),
    destroys: planned.length ? saveLoss(before, after) : NO_LOSS,
    sideLosses: planned.length ? await foreseeEvictionBy(context, found, content.length) : [],
    sideEffects: [
      ...(overwrites ? [OVERWRITES_LATER] : []),
      ...(now.type === "string" ? lineBreakChange(loaded, content) : []),
      ...warnOfRounding(before, after),
      ...fieldTtlEffects(lives),
      ...(await warnOfDroppedTtls(reader, fields)),
    ],
    writes: writtenParts(key, after, before),
    compared: compareSaved(key, after, before),
    detail: [
      ...(planned.length ? [] : [text("There is nothing to change.")]),
      ...(planned.length && after.type === "list" && element === undefined
        ? [plural(after.items.length, "The list will have 1 element.", "The list will have {0} elements.")]
        : []),
      ...(ttl >= 0 ? [text("It keeps its time to live: {0}.", ttlText(ttl))] : []),
    ],
    button: overwrites ? text("Overwrite") : text("Save"),
    async run(context, _progress, copy) {
      const again = createReader(context, { db, key });
      // Members are saved one by one, so that a change of the others prevents neither the save nor its undo.
      const note = ({ before, after }: Versions) =>
        hasMembers(before) && hasMembers(after)
          ? describeEntries(context, found, before.type, listEntryChanges(before, after))
          : undefined;
      const noted = copy && (await note(versions));
      if (noted) await writeNote(copy, noted);
      const saved = copy && !noted ? await saveReplaced(context, copy, found, after) : undefined;
      let written = noted;
      const prepare = async () => {
        const latest = await readWhole(again, namesOnly);
        if (!latest || latest.type !== now.type) throw changedMeanwhile(key);
        await saved?.assertUnchanged([found]);
        const { before, after } = findVersions(latest);
        // Another client may have set an expiry since the note was written.
        const [ttl, described] = await Promise.all([remainingTtl(again), noted && note({ before, after })]);
        written = described;
        const commands = changes(key, before, after, ttl);
        return [...commands, ...restoreFieldTtls(key, await readKeptTtls(again, compareFields(before, after)))];
      };
      const changed = await inTransaction(context, db, key, prepare, now.type === "hash" ? MAX_ATTEMPTS : undefined);
      if (noted && written && (overwrites || isOutdated(noted, written))) await correctNote(copy, written);
      const done = changed ? text("{0} was saved.", name) : text("{0} is unchanged: there was nothing to do.", name);
      return keyChanged(context, found, done);
    },
  };
}

interface Versions {
  readonly before: Value;
  readonly after: Value;
}

/** The stored hash before and after the fields that the user has edited are written into it. */
function applyEditedFields(stored: WholeValue, loaded: Uint8Array, content: Uint8Array): Versions {
  const [seen, edited] = [readFields(loaded), readFields(content)];
  const merged = new Map(readFields(stored.bytes));
  for (const name of seen.keys()) if (!edited.has(name)) merged.delete(name);
  for (const [name, value] of edited) if (seen.get(name) !== value) merged.set(name, value);
  const fields = [...merged].map(
    ([name, value]) => [Buffer.from(name, "latin1"), Buffer.from(value, "latin1")] as const,
  );
  return { before: parseValue("hash", stored.bytes), after: { type: "hash", fields } };
}

function maySave(now: WholeValue, loaded: Uint8Array, content: Uint8Array): boolean {
  if (isSame(now, loaded)) return true;
  // What was loaded may have been of another type.
  const [stored, before] = [now.bytes, loaded].map((bytes) => (now.type === "hash" ? tryReadFields(bytes) : undefined));
  if (!stored || !before) return false;
  const after = readFields(content);
  return [...before.keys(), ...after.keys()].every(
    (name) => after.get(name) === before.get(name) || stored.get(name) === before.get(name),
  );
}

/** The names and values of a hash's document, with one character for each byte. */
function readFields(document: Uint8Array): ReadonlyMap<string, string> {
  const value = parseValue("hash", document);
  const fields = value.type === "hash" ? value.fields : [];
  return new Map(fields.map(([name, content]) => [name.toString("latin1"), content.toString("latin1")]));
}

function tryReadFields(document: Uint8Array): ReadonlyMap<string, string> | undefined {
  try {
    return readFields(document);
  } catch {
    return undefined;
  }
}

/** The order does not matter for the members of a set, and for the fields of a large hash. */
function isSame({ type, bytes }: WholeValue, loaded: Uint8Array): boolean {
  if (Buffer.from(bytes).equals(loaded)) return true;
  if (type === "string" || type === "ReJSON-RL") return false;
  try {
    const key = Buffer.alloc(0);
    return changes(key, parseValue(type, bytes), parseValue(type, loaded), undefined).length === 0;
  } catch {
    return false; // what was loaded was of another type
  }
}

function warnOfRounding(before: Value, after: Value): readonly Text[] {
  if (before.type !== "ReJSON-RL" || after.type !== "ReJSON-RL") return [];
  const { endangered } = listJsonChanges(before.json, after.json);
  if (!endangered) return [];
  return [
    plural(
      endangered,
      "RedisJSON may round the last digit of 1 number that you did not change, since its array or object is written again.",
      "RedisJSON may round the last digit of {0} numbers that you did not change, since their array or object is written again.",
    ),
  ];
}
