import { randomUUID } from "node:crypto";
import type { Address } from "../../../../core/address";
import { clip, shown } from "../../../../core/bytes";
import { chunks } from "../../../../core/collections/chunks";
import { knownLoss } from "../../../../core/edits/edit-plan";
import { asFailure, Failure } from "../../../../core/failure";
import { plural, type Text, text } from "../../../../core/text";
import { COLLECTION_WORDS } from "../../../../core/wording/collection-words";
import { type EditDraft, invalid, reviewNames, Tally, unsure } from "../../../kit/edits";
import { keyChanged, shownKey } from "../../../kit/keys/edited-key";
import type { Command } from "../../allowed";
import { numberIn } from "../../client/replies";
import type { RedisEditContext } from "../../keys/edit-context";
import { computeVersion, parseEntry } from "../../values/entry-target";
import { findElements, toSeen } from "../../values/find-elements";
import type { KeyReader } from "../../values/key-reader";
import { readContent } from "../../values/stored-entry";
import { createReader } from "../context";
import { readStored } from "../stored";
import { changeCollection, collectionType, type SeenEntry } from "./edited-entry";

/** The entries of one transaction. The longer their comparison takes, the likelier another write aborts it. */
const BATCH_SIZE = 100;

type Collection = Omit<SeenEntry, "name" | "version">;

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
  const entries: LabeledEntry[] = [];
  for (const batch of chunks(seen, batchSize)) entries.push(...(await selectUnchanged(reader, batch)));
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
    destroys: knownLoss(text("Deletes {0}.", count(entries.length))),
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
    async run(context, progress) {
      const tally = new Tally();
      let [deleted, passed] = [0, 0];
      const describe = () => text("Deleted {0} of {1}.", count(deleted), shownKey(key));
      await tally.each(
        chunks(entries, batchSize),
        context.signal,
        async (batch) => {
          deleted += await deleteUnchanged(context, collection, batch);
          passed += batch.length;
          progress({ text: describe(), fraction: passed / entries.length });
        },
        (error) => asFailure(error),
        (batches) => text("Not attempted: {0}.", count(batches.flat().length)),
        () => true,
      );
      tally.warn(...describeSkipped(seen.length - entries.length + passed - deleted));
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

type LabeledEntry = SeenEntry & { readonly label: string };

const toLabel = (bytes: Buffer): string => clip(shown(bytes.subarray(0, 800)), 200);

async function selectUnchanged(reader: KeyReader, entries: readonly SeenEntry[]): Promise<readonly LabeledEntry[]> {
  const [first] = entries;
  if (first?.type === "list") {
    const found = (await findElements(reader, entries)).filter((one) => typeof one !== "string");
    // A list that shifted between two pages has some elements in two rows.
    const distinct = new Map(found.map((one) => [one.index, one]));
    return [...distinct.values()].map((one) => ({ ...first, ...toSeen(one), label: toLabel(one.content) }));
  }
  const compare = async (entry: SeenEntry) => {
    const { type, name, version } = entry;
    const content = await readContent(reader, type, name);
    return content !== undefined && computeVersion(content, type) === version
      ? [{ ...entry, label: toLabel(name) }]
      : [];
  };
  return (await Promise.all(entries.map(compare))).flat();
}

/** Resolves with the number of deleted entries. */
async function deleteUnchanged(
  context: RedisEditContext,
  collection: Collection,
  entries: readonly SeenEntry[],
): Promise<number> {
  let names = entries.map(({ name }) => name);
  if (collection.type === "stream")
    return createReader(context, collection)
      .ask("XDEL", ...names)
      .then(numberIn, (error: unknown) => Promise.reject(unsure(error, shownKey(collection.key))));
  await changeCollection(context, collection, async (reader) => {
    names = (await selectUnchanged(reader, entries)).map(({ name }) => name);
    return names.length ? buildRemoval(collection, names) : [];
  });
  return names.length;
}

export function buildRemoval({ type, key }: Collection, names: readonly Buffer[]): readonly Command[] {
  if (type !== "list") return [[type === "hash" ? "HDEL" : type === "set" ? "SREM" : "ZREM", key, ...names]];
  // Redis removes elements only by value, which may occur several times.
  const marker = randomUUID();
  return [...names.map((index): Command => ["LSET", key, index, marker]), ["LREM", key, `${names.length}`, marker]];
}
