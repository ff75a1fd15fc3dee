import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf } from "../../../core/coverage";
import { type Failure, isFailure } from "../../../core/failure";
import { count, size, type Text, text } from "../../../core/text";
import { buildPage, filtered, rankName, sliceNames } from "../../kit/paging";
import type { CollectionName, Databases, Listed, Queries, Statistics } from "../client/queries";
import { isQuery } from "./filter";

interface Database {
  readonly name: Uint8Array;
  readonly size?: number;
}

/** what the server keeps for itself */
const OWN: ReadonlySet<string> = new Set(["admin", "config", "local"]);
export const isOwnDatabase = (name: Uint8Array): boolean => OWN.has(shown(name));

/** The server's own databases come last. */
export function databasesPage(root: Address, { databases, skipped }: Databases, request: PageRequest): Page {
  const sortKey = (database: Database) =>
    rankName(Number(isOwnDatabase(database.name)), Buffer.from(database.name).toString("latin1"));
  const piece = sliceNames(databases, request, sortKey);
  const nodes = piece.items.map((database) => databaseNode(root, database));
  return { ...buildPage(nodes, piece), coverage: coverageOf(nodes.length, skipped) };
}

export function databaseNode(root: Address, database: Database): Node {
  const { name, size: bytes } = database;
  return {
    address: child(root, name),
    kind: "mongodb.database",
    label: shown(name),
    detail: bytes === undefined ? [] : [size(bytes)],
    icon: "database",
    ...(isOwnDatabase(name) ? { tone: "muted" } : {}),
    expandable: true,
    readable: false,
    role: text("database"),
  };
}

/** A filter by name is for collections, one by a query for documents. */
export async function collectionsPage(
  queries: Queries,
  parent: Address,
  db: Uint8Array,
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page> {
  const filter = isQuery(request.filter) ? undefined : request.filter;
  const wanted = filtered(await queries.collections(db, signal), filter, ({ name }) => shown(name));
  const piece = sliceNames(wanted, request, ({ name }) => Buffer.from(name).toString("latin1"));
  return buildPage(await collectionNodes(queries, parent, db, piece.items, signal, request.isPoll), piece);
}

export async function findCollection(
  queries: Queries,
  address: Address,
  { db, collection }: CollectionName,
  signal: AbortSignal,
): Promise<Node | undefined> {
  const found = (await queries.collections(db, signal)).filter(({ name }) => Buffer.from(name).equals(collection));
  return (await collectionNodes(queries, { ...address, path: address.path.slice(0, -1) }, db, found, signal))[0];
}

async function collectionNodes(
  queries: Queries,
  parent: Address,
  db: Uint8Array,
  collections: readonly Listed[],
  signal: AbortSignal,
  isPoll = false,
): Promise<readonly Node[]> {
  const stored = collections.filter(
    ({ name, type }) => type !== "view" && !(isPoll && queries.isDenied({ db, collection: name })),
  );
  const names = stored.map(({ name }) => name);
  const statistics = await queries.statistics(db, names, signal);
  return collections.map((listed) => collectionNode(parent, listed, statistics[stored.indexOf(listed)]));
}

function collectionNode(parent: Address, { name, type }: Listed, known: Statistics | Failure | undefined): Node {
  const label = shown(name);
  const facts = formatDetail(type, known);
  // A time series has its size instead of a count.
  const shownFacts = type === "timeseries" ? 2 : 1;
  return {
    address: child(parent, name),
    kind: type === "view" ? "mongodb.view" : "mongodb.collection",
    label,
    detail: facts.slice(0, shownFacts),
    moreDetail: facts.slice(shownFacts),
    icon: type === "view" ? "eye" : type === "timeseries" ? "graph-line" : "files",
    ...(label.startsWith("system.") ? { tone: "muted" } : {}),
    expandable: true,
    readable: true,
    opens: "search",
    role: type === "view" ? text("view") : text("collection"),
  };
}

function formatDetail(type: string, known: Statistics | Failure | undefined): readonly Text[] {
  if (type === "view") return [text("view")];
  const kind = type === "timeseries" ? [text("time series")] : [];
  if (!known || isFailure(known)) return [...kind, text("unknown")];
  return [
    ...kind,
    ...(known.count === undefined
      ? []
      : [known.count === 1 ? text("1 document") : text("{0} documents", count(known.count))]),
    size(known.size),
    ...(known.isCapped ? [text("capped")] : []),
  ];
}
