import { child } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { Gap } from "../../../core/contract/coverage";
import type { Fact } from "../../../core/contract/fact";
import type { Node, Page, PageRequest } from "../../../core/contract/system";
import { coverageOf } from "../../../core/coverage";
import { Failure, orUnknown } from "../../../core/failure";
import { matcher } from "../../../core/names/matcher";
import { count, size, type Text, text, verbatim } from "../../../core/text";
import { inSense } from "../../../core/wording/in-sense";
import { buildPage, filtered, rankName, sliceNames } from "../../kit/paging";
import { type Columns, type Keyspace, readSystem, type Table } from "../client/schema";
import { NODES } from "./target";
import type { View } from "./view";

/** The server's own keyspaces all have such names. */
const isSystem = (keyspace: string): boolean => /^system(_|$)/.test(keyspace);

/** Sorts the keyspaces of the users first, then the nodes, then the server's own. */
const rank = (name: string): number => (isSystem(name) ? 2 : name === NODES ? 1 : 0);

export async function topPage(view: View, request: PageRequest, signal: AbortSignal): Promise<Page> {
  const { filter } = request;
  const gaps: Gap[] = [];
  const keyspaces = await view.schema.keyspaces(signal, gaps);
  const tables = filter ? await view.schema.tables(signal, undefined, gaps) : [];
  const matches = matcher(filter);
  const withMatch = new Set(tables.filter(({ name }) => matches(name)).map(({ keyspace }) => keyspace));
  const nodes = [...keyspaces.map((keyspace) => keyspaceNode(view, keyspace)), nodesNode(view)];
  const wanted = nodes.filter(({ label }) => matches(label) || withMatch.has(label));
  const sortKey = (node: Node) => {
    const [name = ""] = node.address.path;
    return rankName(rank(name), name === NODES ? "" : name);
  };
  const piece = sliceNames(wanted, request, sortKey);
  return { ...buildPage(piece.items, piece), coverage: coverageOf(piece.items.length, ...gaps) };
}

export async function findKeyspace(view: View, name: string, signal: AbortSignal): Promise<Node | undefined> {
  const found = (await view.schema.keyspaces(signal)).find((keyspace) => keyspace.name === name);
  return found && keyspaceNode(view, found);
}

export const nodesNode = ({ top }: View): Node => ({
  address: child(top, NODES),
  kind: "cassandra.nodes",
  label: "Nodes",
  title: text("Nodes"),
  icon: "server-environment",
  expandable: true,
  readable: false,
});

function keyspaceNode({ top }: View, { name, replication }: Keyspace): Node {
  return {
    address: child(top, name),
    kind: "cassandra.keyspace",
    label: shown(name),
    detail: [replicationText(replication)],
    icon: "database",
    ...(isSystem(name) ? { tone: "muted" } : {}),
    expandable: true,
    readable: true,
    role: text("keyspace"),
  };
}

/** `{ class: "org.….NetworkTopologyStrategy", berlin: "3" }` as `berlin 3` */
function replicationText(replication: Keyspace["replication"]): Text {
  if (!replication) return text("virtual");
  const options = [...replication].filter(([name]) => name !== "class");
  const written = options.map(([name, value]) => (name === "replication_factor" ? value : `${name} ${value}`));
  const strategy = String(replication.get("class") ?? "").replace(/^.*\./, "");
  return written.length ? text("replication {0}", written.join(", ")) : verbatim(strategy);
}

export async function tablePage(
  view: View,
  keyspace: string,
  request: PageRequest,
  signal: AbortSignal,
): Promise<Page> {
  const gaps: Gap[] = [];
  const tables = await view.schema.tables(signal, keyspace, gaps);
  if (!tables.length && !(await findKeyspace(view, keyspace, signal))) throw noKeyspace(keyspace);
  const named = filtered(tables, request.filter, ({ name }) => name);
  // A keyspace that matches by its own name is shown as a whole.
  const wanted = named.length || !matcher(request.filter)(keyspace) ? named : tables;
  const piece = sliceNames(wanted, request, ({ name }) => name);
  const nodes = piece.items.map((table) => tableNode(view, table));
  return { ...buildPage(nodes, piece), coverage: coverageOf(nodes.length, ...gaps) };
}

export async function findTable(view: View, keyspace: string, name: string, signal: AbortSignal) {
  const found = (await view.schema.tables(signal, keyspace)).find((table) => table.name === name);
  return found && tableNode(view, found);
}

function tableNode({ top }: View, { keyspace, name, comment, base, isVirtual }: Table): Node {
  return {
    address: child(top, keyspace, name),
    kind: "cassandra.table",
    label: shown(name),
    detail: [
      ...(base === undefined ? [] : [text("view of {0}", base)]),
      ...(comment ? [verbatim(clip(comment, 80))] : []),
    ],
    icon: base === undefined ? (isVirtual ? "pulse" : "table") : "preview",
    ...(isSystem(keyspace) ? { tone: "muted" } : {}),
    expandable: true,
    readable: true,
    opens: "search",
    role: base === undefined ? text("table") : text("materialized view"),
  };
}

export async function keyspaceFacts(view: View, name: string, signal: AbortSignal): Promise<readonly Fact[]> {
  const found = (await view.schema.keyspaces(signal)).find((keyspace) => keyspace.name === name);
  if (!found) throw noKeyspace(name);
  const tables = await view.schema.tables(signal, name);
  const strategy = found.replication?.get("class");
  return [
    { label: inSense("strategy", text("Replication")), value: replicationText(found.replication) },
    ...(strategy ? [{ label: text("Strategy"), value: verbatim(String(strategy).replace(/^.*\./, "")) }] : []),
    { label: text("Tables"), value: count(tables.length) },
  ];
}

/** The partitions of a table on the node that is asked. */
export async function estimatePartitions({ client }: View, keyspace: string, table: string, signal: AbortSignal) {
  const where = { keyspace_name: keyspace, table_name: table };
  const ranges = await readSystem(client, "system.size_estimates", { partitions_count: "bigint" }, signal, where);
  const partitions = ranges.reduce((sum, [found]) => sum + Number(found), 0);
  // Of each range of tokens, up to 128 partitions too many are counted: one partition would be “about 128”.
  return { partitions, isKnown: partitions > 10 * 128 * ranges.length };
}

export async function tableFacts(view: View, keyspace: string, table: string, signal: AbortSignal) {
  const columns = await view.schema.columns(keyspace, table, signal);
  if (!columns) throw noTable(keyspace, table);
  const where = { keyspace_name: keyspace, table_name: table };
  const estimate = await estimatePartitions(view, keyspace, table, signal).catch(orUnknown);
  const disk = await readSystem(view.client, "system_views.disk_usage", { mebibytes: "bigint" }, signal, where).catch(
    orUnknown,
  );
  const [[mebibytes] = []] = disk ?? [];
  const names = (of: Columns["partition"]): Text => verbatim(of.map(({ name }) => name).join(", "));
  return [
    { label: text("Partition key"), value: names(columns.partition) },
    ...(columns.clustering.length ? [{ label: text("Sorted by"), value: names(columns.clustering) }] : []),
    ...(estimate?.isKnown
      ? [{ label: text("Partitions on this node"), value: text("about {0}", count(estimate.partitions)) }]
      : []),
    ...(!mebibytes
      ? []
      : [{ label: text("Disk space on this node"), value: text("at most {0}", size(Number(mebibytes) * 1_048_576)) }]),
    ...(estimate && disk
      ? []
      : [{ label: text("Missing details"), value: text("the size could not be read"), isMissing: true }]),
  ];
}

export const noKeyspace = (name: string): Failure =>
  new Failure({
    code: "notFound",
    what: text("There is no keyspace {0}.", name),
    fix: text("Keyspace names are case-sensitive."),
  });

export const noTable = (keyspace: string, table: string): Failure =>
  new Failure({
    code: "notFound",
    what: text("There is no table {0}.", `${keyspace}.${table}`),
    fix: text("Table names are case-sensitive."),
  });
