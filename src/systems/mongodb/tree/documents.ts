import { type Address, child, formatAddress } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf, gap } from "../../../core/coverage";
import { count, size, type Text, text } from "../../../core/text";
import { type BsonValue, eachElement, TYPE, valueAt } from "../bson/elements";
import { jsonOfValue } from "../bson/json";
import { encodeDocument } from "../bson/write";
import type { CollectionName, Queries } from "../client/queries";
import { idText } from "../documents/id";
import { afterId } from "./after-id";
import { isQuery, parseQuery } from "./filter";

/** bytes of documents on one page, by their average size */
const PAGE_BYTES = 4 * 1024 * 1024;

/**
 * One page of documents in the order of their `_id`. The next page begins after the last `_id`, so that it takes no
 * longer than the first.
 */
export async function documentsPage(
  queries: Queries,
  parent: Address,
  name: CollectionName,
  request: PageRequest,
  signal: AbortSignal,
  listed: (documents: readonly Buffer[]) => void = () => {},
): Promise<Page> {
  const query = isQuery(request.filter) ? parseQuery(request.filter) : undefined;
  const { isOrdered, average } = await queries.storage(name, signal);
  const limit = Math.max(1, Math.min(request.limit, Math.floor(PAGE_BYTES / average)));
  const later = request.cursor === undefined ? [] : [afterId(valueIn(request.cursor), queries.isFerretDb1)];
  const conditions = [...(query ? [query] : []), ...later];
  const { documents, isComplete } = await queries.find(
    name,
    {
      filter: encodeDocument(conditions.length ? { $and: conditions } : {}),
      sort: isOrdered ? { _id: 1 } : undefined,
      limit: limit + 1,
    },
    signal,
  );
  const rows = documents.slice(0, limit);
  listed(rows);
  const all = documents.map((document, index) => documentNode(parent, document, index));
  const seen = new Set<string>();
  const distinct = new Set(all.filter(({ address }) => seen.size < seen.add(formatAddress(address)).size));
  const nodes = all.slice(0, limit).filter((node) => distinct.has(node));
  const last = valueAt(rows.at(-1), "_id");
  const isLast = documents.length <= limit && isComplete;
  // In a view, _id can be an array. That sorts by its smallest item, but matches by any.
  const hasArray = rows.some((row) => valueAt(row, "_id")?.type === TYPE.array);
  if (isLast || (isOrdered && last && !hasArray)) {
    const next = isLast || !last ? {} : { next: encodeCursor(last) };
    if (distinct.size === all.length) return { nodes, ...next, coverage: coverageOf(nodes.length) };
    return { nodes, ...next, coverage: coverageOf(nodes.length, gap(REPEATED)) };
  }
  const why = text(
    "Only the first {0} documents are shown: paging requires an index on _id. Use a filter to find others.",
    count(nodes.length),
  );
  return { nodes, coverage: coverageOf(nodes.length, gap(why)) };
}

/** A view with `$unwind`, for example. The next page begins after all documents with the last `_id`. */
const REPEATED = text("Several documents here have the same _id: only one of each is shown.");

/** The exact value of any type. */
const encodeCursor = ({ type, bytes }: BsonValue): string => Buffer.concat([Buffer.of(type), bytes]).toString("base64");

function valueIn(cursor: string): BsonValue {
  const [type = 0, ...bytes] = Buffer.from(cursor, "base64");
  return { type, bytes: Buffer.from(bytes) };
}

/** @param index of a document without `_id` in its list, since it has no address that lasts */
export function documentNode(parent: Address, document: Buffer, index: number): Node {
  const id = valueAt(document, "_id");
  const name = id ? idText(id) : `[${index}]`;
  const label = clip(shown(name), LABEL);
  return {
    address: child(parent, name),
    kind: "mongodb.document",
    label,
    ...(typeof name === "string" && name !== label ? { name } : {}),
    detail: summarizeDocument(document),
    icon: "json",
    expandable: false,
    readable: id !== undefined,
    ...(id ? { copyable: true } : {}),
    role: text("document"),
  };
}

/** characters of an _id, and of another value, in a row */
const LABEL = 100;
const VALUE = 40;
/** fields in a row */
const FIELDS = 5;

/** The first fields after `_id`. */
function summarizeDocument(document: Buffer): readonly Text[] {
  const parts: Text[] = [];
  eachElement(document, ({ name, ...value }) => {
    const label = clip(shown(name.subarray(0, 4 * VALUE)), VALUE);
    if (label !== "_id") {
      const isBinary = value.type === TYPE.binary;
      parts.push(text("{0}: {1}", label, isBinary ? size(value.bytes.length - 5) : shortText(value)));
    }
    return parts.length === FIELDS;
  });
  return parts;
}

function shortText({ type, bytes }: BsonValue): string {
  if (type === TYPE.document) return bytes.length > 5 ? "{…}" : "{}";
  if (type === TYPE.array) return bytes.length > 5 ? "[…]" : "[]";
  if (type === TYPE.string) return clip(shown(bytes.subarray(4, Math.min(bytes.length - 1, 4 + 4 * VALUE))), VALUE);
  if (bytes.length > 4 * VALUE) return "…";
  // The value itself: {"$date":"2026-01-02T03:04:05.000Z"}
  return clip(jsonOfValue({ type, bytes }).replace(/^\{"\$\w+":"(.*)"\}$/, "$1"), VALUE);
}
