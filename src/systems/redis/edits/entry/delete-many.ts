import type { Address } from "../../../../core/address";
import { clip, shown } from "../../../../core/bytes";
import { chunks } from "../../../../core/collections/chunks";
import { formatFirstNames, obviousLoss } from "../../../../core/edits/edit-plan";
import { asFailure, Failure } from "../../../../core/failure";
import { plural, type Text, text } from "../../../../core/text";
import { COLLECTION_WORDS } from "../../../../core/wording/collection-words";
import { type EditDraft, invalid, reviewNames, Tally } from "../../../kit/edits";
import { keyChanged, shownKey } from "../../../kit/keys/edited-key";
import type { RedisEditContext } from "../../keys/edit-context";
import { computeVersion, parseEntry } from "../../values/entry-target";
import { findElements, toSeen } from "../../values/find-elements";
import type { KeyReader } from "../../values/key-reader";
import { readContent } from "../../values/stored-entry";
import { createReader } from "../context";
import { readStored } from "../stored";
import { type FoundEntry, measureEntry, undoOfDeletion } from "../undo/deleted-entries";
import { checkLongValue, collectionType, type SeenEntry } from "./edited-entry";
import { removeEntries } from "./remove";

/** The entries of one transaction. The longer their comparison takes, the likelier another write aborts it. */
const BATCH_SIZE = 100;

/** Plans to delete several entries of one collection. Those that have changed since they were read are left alone. */
export async function draftDeletions(
  context: RedisEditContext,
  targets: readonly Address[],
): Promise<EditDraft<RedisEditContext>> {
  const { collection, seen } = await readTargets(context, targets);
  const { type, key } = collection;
  const reader = createReader(context, collection);
  // Deleting an element changes the surroundings of others, so a list has one transaction.
  const batchSize = type === "list" ? seen.length : BATCH_SIZE;
  const entries: (SeenEntry & { readonly row: number; readonly label: string; readonly bytes: number })[] = [];
  for (const batch of chunks(seen, batchSize))
    for (const { content, ...entry } of await selectUnchanged(reader, batch))
      entries.push({
        ...entry,
        row: entries.length,
        label: toLabel(type === "list" && typeof content !== "number" ? content : entry.name),
        bytes: measureEntry({ ...entry, content }),
      });
  if (entries.length === 0)
    throw new Failure({
      code: "changed",
      what: text("Nothing was deleted: all of these rows have changed since they were read."),
      fix: text("Refresh, review the change, and try again."),
    });
  const { count } = COLLECTION_WORDS[type];
  const isAll = (await readStored(reader))?.length === entries.length;
  return {
    question: text("Delete {0} of {1}?", count(entries.length), shownKey(key)),
    undo: await undoOfDeletion(context, collection, entries),
    destroys: obviousLoss(text("Deletes {0}.", count(entries.length))),
    sideEffects:
      type === "stream"
        ? [text("Consumer groups that have not read or acknowledged them will not get them again.")]
        : isAll
          ? [text("Nothing else is left, so the key is deleted with its time to live.")]
          : [],
    warnings: describeSkipped(seen.length - entries.length),
    writes: [],
    detail: [],
    review: reviewNames(
      text("Rows"),
      entries.map(({ label }) => label),
    ),
    button: text("Delete"),
    async run(context, progress, copy) {
      const tally = new Tally();
      let [deleted, passed] = [0, 0];
      const changed: string[] = [];
      const describe = () => text("Deleted {0} of {1}.", count(deleted), shownKey(key));
      await tally.each(
        chunks(entries, batchSize),
        context.signal,
        async (batch, id) => {
          let found: readonly (typeof batch)[number][] = [];
          const find = async (own: KeyReader) => {
            const unchanged = await selectUnchanged(own, batch);
            found = unchanged;
            return unchanged;
          };
          deleted += await removeEntries(context, collection, find, copy, id);
          passed += batch.length;
          const same = new Set(found.map(({ row }) => row));
          for (const { row, label } of batch) if (!same.has(row)) changed.push(label);
          progress({ text: describe(), fraction: passed / entries.length });
        },
        (error) => asFailure(error),
        (batches) => text("Not attempted: {0}.", count(batches.flat().length)),
        () => true,
      );
      tally.warn(...describeSkipped(seen.length - entries.length + passed - deleted));
      if (changed.length) tally.warn(text("Changed since the plan: {0}.", formatFirstNames(changed)));
      tally.change(...keyChanged(context, collection, describe()).changed);
      return tally.outcome(deleted ? [describe()] : []);
    },
  };
}

async function readTargets(context: RedisEditContext, targets: readonly Address[]) {
  const parsed = targets.map(parseEntry);
  const [first] = parsed;
  if (!first || !parsed.every((one) => one?.db === first.db && one.key.equals(first.key)))
    throw invalid(text("Choose entries of one key."));
  const type = await collectionType(createReader(context, first));
  const seen = parsed.flatMap((one, at): SeenEntry[] =>
    one ? [{ ...one, type, version: targets[at]?.part ?? "" }] : [],
  );
  return { collection: { ...first, type }, seen };
}

const describeSkipped = (skipped: number): readonly Text[] =>
  skipped
    ? [
        plural(
          skipped,
          "1 row is left alone, since it has changed or cannot be found again.",
          "{0} rows are left alone, since they have changed or cannot be found again.",
        ),
      ]
    : [];

const toLabel = (bytes: Buffer): string => clip(shown(bytes.subarray(0, 800)), 200);

/** An element has its present index as its name, and keeps the other members of its entry. */
async function selectUnchanged<Entry extends SeenEntry>(
  reader: KeyReader,
  entries: readonly Entry[],
): Promise<readonly (Entry & FoundEntry)[]> {
  const unchanged: (Entry & FoundEntry)[] = [];
  // Long values are read one at a time.
  for (const entry of await selectSameVersion(reader, entries)) {
    const checked = await checkLongValue(reader, entry);
    if (checked) unchanged.push({ ...entry, ...checked });
  }
  return unchanged;
}

async function selectSameVersion<Entry extends SeenEntry>(
  reader: KeyReader,
  entries: readonly Entry[],
): Promise<readonly (Entry & FoundEntry)[]> {
  if (entries[0]?.type === "list") {
    const found = (await findElements(reader, entries)).flatMap((one, at) =>
      typeof one === "string"
        ? []
        : [[one.index, { ...(entries[at] as Entry), ...toSeen(one), content: one.content }] as const],
    );
    // A list that shifted between two pages has some elements in two rows.
    return [...new Map(found).values()];
  }
  const compare = async (entry: Entry) => {
    const { type, name, version } = entry;
    const content = await readContent(reader, type, name);
    return content !== undefined && computeVersion(content, type) === version ? [{ ...entry, content }] : [];
  };
  return (await Promise.all(entries.map(compare))).flat();
}
