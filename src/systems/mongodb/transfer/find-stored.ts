import { type BsonValue, valueAt } from "../bson/elements";
import { encodeDocument, type Fields } from "../bson/write";
import type { CollectionName } from "../client/queries";
import { identifyKey } from "../documents/id";
import type { MongodbEditContext } from "../edits/changes";
import { MAX_BATCH } from "../listing/batches";
import { NULL } from "../listing/keys";

export type ReadContext = Pick<MongodbEditContext, "queries" | "signal">;

/**
 * Pairs each item with the stored document of its `_id`, one response at a time. Those without one come last.
 * @param narrowing further conditions, for a collection without an index on `_id`
 */
export async function* findStored<T extends { readonly id: BsonValue; readonly key: string }>(
  { queries, signal }: ReadContext,
  name: CollectionName,
  items: readonly T[],
  narrowing?: Fields,
): AsyncGenerator<readonly (readonly [T, stored?: Buffer])[]> {
  const pending = new Map(items.map((item) => [item.key, item]));
  for (let skip = 0, isDone = false; pending.size && !isDone;) {
    const filter = encodeDocument({ _id: { $in: [...pending.values()].map(({ id }) => id) }, ...narrowing });
    const { documents, isComplete } = await queries.find(
      name,
      { filter, skip: skip || undefined, limit: MAX_BATCH },
      signal,
    );
    const pairs = documents.flatMap((stored) => {
      const item = pending.get(identifyKey(valueAt(stored, "_id") ?? NULL));
      return item && pending.delete(item.key) ? [[item, stored] as const] : [];
    });
    // Under a collation, a whole response can consist of other spellings.
    skip = pairs.length ? 0 : skip + documents.length;
    isDone = isComplete || !documents.length;
    yield pairs;
  }
  yield [...pending.values()].map((item) => [item]);
}
