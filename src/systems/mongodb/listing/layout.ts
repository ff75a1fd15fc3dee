import { documentsIn, isTrue, textIn, valueAt } from "../bson/elements";
import type { Fields } from "../bson/write";
import type { CollectionName, Queries } from "../client/queries";

/** How the documents of a collection or view are ordered and identified. */
export interface Layout {
  /**
   * - "indexed", "clustered": ascending `_id`, which is unique on each shard.
   * - "view": ascending `_id`, which may be missing, repeated or an array. Also for a collection of unknown type.
   * - "timed": descending time, or without `sort` ascending, as they are stored. An `_id` has no index, and need not be unique.
   * - "natural": the order in which they are stored.
   */
  readonly kind: "indexed" | "clustered" | "view" | "timed" | "natural";
  /** the field by which documents are ordered and looked up */
  readonly key: string;
  readonly sort?: Fields;
  /** True: `sort` is by descending `_id`, as on the page of a collection. */
  readonly isDescending?: boolean;
  /** false: no two documents have the same key */
  readonly mayRepeat: boolean;
  /** true for a view that groups, so that each query computes all of it */
  readonly isGrouped?: boolean;
  /** true if it does not sort its groups, so that each query may return them in another order */
  readonly isUnordered?: boolean;
  /** true if the server has said that it is a view */
  readonly isView?: boolean;
  /** estimated bytes of a document */
  readonly average: number;
}

/** Whether the server can begin to read at any `_id`. */
export const hasIdOrder = ({ kind }: Layout): boolean => kind === "indexed" || kind === "clustered";

const BY_ID = { key: "_id", sort: { _id: 1 } };
const GROUPING_STAGES = ["$group", "$bucket", "$bucketAuto", "$sortByCount"];

export async function findLayout(queries: Queries, name: CollectionName, signal: AbortSignal): Promise<Layout> {
  const { index, mayBeSharded, average } = await queries.storage(name, signal);
  if (index === "id") return { ...BY_ID, kind: "indexed", mayRepeat: mayBeSharded, average };
  const timed = (key: string, sort?: Fields): Layout => ({ kind: "timed", key, sort, mayRepeat: true, average });
  const [db, collection] = [name.db, name.collection].map((bytes) => Buffer.from(bytes).toString());
  // The server seeks to a `ts` of the oplog only in a forward scan. Newest first would take quadratic time.
  if (db === "local" && collection === "oplog.rs") return timed("ts");
  if (collection === "system.profile") return timed("ts", { ts: -1 });
  const definition = await queries.definition(name, signal);
  const type = textIn(valueAt(definition, "type"));
  const option = (...path: readonly string[]) => valueAt(definition, "options", ...path);
  if (type === "timeseries") {
    const key = textIn(option("timeseries", "timeField"));
    return timed(key, { [key]: -1 });
  }
  if (isTrue(option("clusteredIndex")) || option("clusteredIndex", "key"))
    return { ...BY_ID, kind: "clustered", mayRepeat: mayBeSharded, average };
  if (index === "none" && type === "collection") return { kind: "natural", key: "_id", mayRepeat: true, average };
  const stages = documentsIn(option("pipeline"));
  const grouping = stages.findLastIndex((stage) => GROUPING_STAGES.some((one) => valueAt(stage, one)));
  const isUnordered = grouping > stages.findLastIndex((stage) => valueAt(stage, "$sort"));
  const view = { isGrouped: grouping >= 0, isUnordered, isView: type === "view" };
  return { ...BY_ID, ...view, kind: "view", mayRepeat: true, average };
}
