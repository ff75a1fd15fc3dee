// Chooses how the documents of a search are read, and in which order.
import type { FieldSort, TableResult } from "../../../core/contract/search";
import { type Text, text } from "../../../core/text";
import type { ItemRequest } from "../../kit/search/walk-options";
import { TYPE, valueAt } from "../bson/elements";
import { encodeDocument, type Fields } from "../bson/write";
import type { Entry } from "../listing/batches";
import { hasIdOrder } from "../listing/layout";
import { type Collection, findFilter } from "./narrow";
import { isOwnFilter } from "./own-filter";
import { findLeadingDocument, parseStatement, type Statement } from "./parse-statement";
import { listFullIndexes } from "./plans";
import { type Found, Scan, type ScanRequest } from "./scan";
import { keepsValues, type QueriedCollection, StatementReader } from "./statement-reader";

export interface DocumentReader {
  read(request: ScanRequest & Pick<ItemRequest, "limit">, signal: AbortSignal): Promise<Found>;
  /** Present if it can leave out fields. */
  complete?(entries: readonly Entry[], signal: AbortSignal): Promise<readonly Entry[]>;
}

const SORTED = text("Sorted by the server");
const NEWEST_FIRST = text("Newest first");

export async function openReader(
  collection: QueriedCollection,
  request: ItemRequest,
  signal: AbortSignal,
): Promise<DocumentReader> {
  const { queries, name, layout } = collection;
  const { statement, table, filter, constraint } = request;
  if (statement) {
    const leading = findLeadingDocument(statement, name);
    const isFilter = leading && (await isOwnFilter(collection, leading, signal));
    return openTyped(collection, parseStatement(statement, name, isFilter), table?.sort, signal);
  }
  if (!table) return new Scan(collection);
  // A text is compared here, so sorting its matches would make the server sort and send all documents.
  const sortable = filter?.text ? [] : "any";
  const sort = filter?.text || !canSort(table.sort) ? undefined : table.sort;
  const describe = (...facts: readonly Text[]): TableResult => ({ facts, sortable, isSorted: sort !== undefined });
  if (sort?.field === "_id" && hasIdOrder(layout)) return scanById(collection, sort.descending, describe(SORTED));
  if (sort || layout.isView) {
    const query = {
      filter: await findFilter(collection, request, signal),
      sort: sort && (await toSort(collection, sort, signal)),
    };
    return readStatement(collection, query, describe(sort ? SORTED : text("In the order of the view")));
  }
  if (layout.kind === "timed" && layout.sort) return scanById(collection, false, describe(NEWEST_FIRST));
  if (layout.kind === "timed" || layout.kind === "natural")
    return scanById(collection, false, describe(text("Oldest first")));
  const highest = { filter: encodeDocument({}), sort: { _id: -1 }, projection: { _id: 1 }, limit: 1 };
  const id = valueAt((await queries.find(name, highest, signal)).documents[0], "_id");
  // An ObjectId begins with its time. Other documents are stored in the order of their insertion, which has no index.
  if (!id || id.type === TYPE.objectId) return scanById(collection, true, describe(NEWEST_FIRST));
  if (constraint || filter?.text || layout.mayRepeat || layout.kind !== "indexed" || queries.isFerretDb1)
    return scanById(collection, true, describe(text("Highest _id first")));
  return readStatement(collection, { sort: { $natural: -1 } }, describe(NEWEST_FIRST));
}

async function openTyped(
  collection: QueriedCollection,
  typed: Statement,
  wanted: FieldSort | undefined,
  signal: AbortSignal,
): Promise<DocumentReader> {
  const { pipeline, projection, limit, skip } = typed;
  // Another sort would make a limit select other documents, and does not see the fields that a projection computes.
  const isSortable = pipeline !== undefined || (!limit && !skip && keepsValues(typed));
  const sort = isSortable && canSort(wanted) ? await toSort(collection, wanted, signal) : undefined;
  const sorted = pipeline ? { pipeline: [...pipeline, encodeDocument({ $sort: sort })] } : { sort };
  return readStatement(
    collection,
    sort ? { ...typed, ...sorted } : typed,
    {
      facts: [],
      sortable: isSortable ? "any" : [],
      isSorted: sort !== undefined,
      isComputed: projection !== undefined || !keepsValues(typed),
    },
    { isDescribed: true },
  );
}

const canSort = (sort: FieldSort | undefined): sort is FieldSort =>
  sort?.field.split(".").every((name) => /^[^$\0[\]]+$/.test(name)) === true;

/** `_id` orders equal values, except where that would keep the server from using an index. Paging does not rely on it. */
async function toSort(
  { queries, name, layout }: Collection,
  { field, descending }: FieldSort,
  signal: AbortSignal,
): Promise<Fields> {
  const direction = descending ? -1 : 1;
  const indexes = hasIdOrder(layout) ? await listFullIndexes(queries, name, signal) : undefined;
  const needsId = indexes?.every(({ fields }) => fields[0] !== field);
  return { [field]: direction, ...(needsId && { _id: direction }) };
}

function scanById(collection: Collection, isDescending: boolean, table: TableResult): DocumentReader {
  const layout = isDescending ? { ...collection.layout, sort: { _id: -1 }, isDescending } : collection.layout;
  const scan = new Scan({ ...collection, layout });
  return {
    read: async (request, signal) => ({ ...(await scan.read(request, signal)), table }),
    complete: (entries, signal) => scan.complete(entries, signal),
  };
}

function readStatement(
  collection: QueriedCollection,
  statement: Statement,
  table: TableResult,
  { isDescribed = false } = {},
): DocumentReader {
  const reader = new StatementReader(collection, statement, isDescribed);
  return {
    async read({ limit }, signal) {
      const found = await reader.read(limit, signal);
      return { ...found, table: { ...table, facts: [...reader.facts, ...table.facts] } };
    },
  };
}
