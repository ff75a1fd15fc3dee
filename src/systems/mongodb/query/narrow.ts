// The requests around the filter of a search: what it needs to know of the indexes, and what explains an empty result.
import type { Constraint } from "../../../core/contract/constraint";
import { orUnknown } from "../../../core/failure";
import type { Narrowing } from "../../kit/search/walk-options";
import { valueAt } from "../bson/elements";
import { encodeDocument, type Fields } from "../bson/write";
import type { CollectionName, Queries } from "../client/queries";
import { hasIdOrder, type Layout } from "../listing/layout";
import { buildFilter, listPaths } from "./build-filter";
import { listFullIndexes, mayHaveLists } from "./plans";

export interface Collection {
  readonly queries: Queries;
  readonly name: CollectionName;
  readonly layout: Layout;
}

/**
 * Always true. If a filter is only an `$or`, the server plans each branch by itself, and then sorts all matches for each
 * page. With this beside it, the server also tries reading in the order of the sort, which is faster if many match.
 */
const WHOLE_PLAN = { _: { $not: { $size: 2 ** 31 - 1 } } };

/** Undefined if the server cannot rule out anything. */
export async function findFilter(
  { queries, name, layout }: Collection,
  { constraint, isMasked }: Narrowing,
  signal: AbortSignal,
): Promise<Buffer | undefined> {
  // FerretDB 1 lacks most of the types and operators.
  if (!constraint || queries.isFerretDb1) return undefined;
  const paths = [...new Set(listPaths(constraint))];
  const needsIndexes = isMasked || paths.length > 1 || paths.some((path) => path.includes("."));
  const indexes = needsIndexes && hasIdOrder(layout) ? await listFullIndexes(queries, name, signal) : [];
  const keptLists = new Set<string>();
  for (const path of isMasked ? paths : []) {
    const index = indexes.find(({ fields }) => fields.includes(path));
    if (!index || (await mayHaveLists(queries, name, index, signal))) keptLists.add(path);
  }
  const filter = buildFilter(constraint, {
    indexes: indexes.map(({ fields }) => fields),
    keptLists,
    isNamedById: hasIdOrder(layout),
    timeField: layout.kind === "timed" && layout.sort ? layout.key : undefined,
  });
  return filter && encodeDocument({ $and: [filter, WHOLE_PLAN] });
}

const SAMPLES = 20;
/** Milliseconds for each request of a sample. Proving that no document has a field can take a whole scan. */
export const SAMPLE_TIME_MS = 500;

/** A few documents, by which a search without results can tell a misspelled field from a value that does not occur. */
export async function readSamples(
  { queries, name }: Collection,
  constraint: Constraint,
  signal: AbortSignal,
): Promise<readonly Buffer[]> {
  const find = async (filter: Fields, limit: number) => {
    const query = { filter: encodeDocument(filter), limit, maxTimeMS: Math.min(SAMPLE_TIME_MS, queries.time()) };
    return (await queries.find(name, query, signal).catch(orUnknown))?.documents ?? [];
  };
  const paths = [...new Set(listPaths(constraint))];
  const samples = [...(await find({}, SAMPLES))];
  const unseen = paths.filter((path) => !samples.some((sample) => valueAt(sample, ...path.split("."))));
  for (const [found] of await Promise.all(unseen.map((path) => find({ [path]: { $exists: true } }, 1))))
    if (found && !samples.some((sample) => sample.equals(found))) samples.push(found);
  return samples;
}
