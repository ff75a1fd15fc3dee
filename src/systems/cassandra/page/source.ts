// The facts and tabs of a table's page. They come from the schema, so that polling them reads none of its rows.
import { type Address, child } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { PageFact, PageSource, PageSummary, TabContent, TabRow } from "../../../core/contract/place-page";
import { nothingAt, orUnknown } from "../../../core/failure";
import { count, duration, type Text, text, verbatim } from "../../../core/text";
import { MAX_RESPONSE_BYTES, orUnsupported } from "../client/failures";
import { type Columns, type DeclaredColumn, readSystem } from "../client/schema";
import { listColumns, readCql } from "../documents/document";
import { requireColumns } from "../tree/rows";
import { estimatePartitions } from "../tree/tables";
import { type InTable, parseRowSet, type RowSet } from "../tree/target";
import type { View } from "../tree/view";

export const createPages = (view: View): PageSource => ({
  readSummary: async (address, signal) => readSummary(view, requireRowSet(address), signal),
  async readTab(address, tab, signal) {
    const target = requireRowSet(address);
    const table = child(view.top, target.keyspace, target.table);
    if (tab === "columns") return buildColumnTable(table, await requireColumns(view, target, signal));
    if (tab === "indexes") return buildIndexTable(table, await readIndexes(view, target, signal));
    if (tab !== "definition") return undefined;
    const whole = { offset: 0, length: MAX_RESPONSE_BYTES };
    const { bytes, notice } = await readCql(view, { ...target, is: "table" }, undefined, whole, signal);
    const title = verbatim(shown(`${target.keyspace}.${target.table}`));
    return {
      documents: [{ address: table, title, note: notice ?? verbatim("CQL"), content: Buffer.from(bytes).toString() }],
    };
  },
});

function requireRowSet(address: Address): RowSet {
  const target = parseRowSet(address);
  if (!target) throw nothingAt(address);
  return target;
}

async function readSummary(view: View, target: RowSet, signal: AbortSignal): Promise<PageSummary> {
  const { keyspace, table, partition } = target;
  const columns = await requireColumns(view, target, signal);
  const estimate =
    partition === undefined ? await estimatePartitions(view, keyspace, table, signal).catch(orUnknown) : undefined;
  const where = { keyspace_name: keyspace, table_name: table };
  const [[ttl] = []] =
    (await readSystem(view.client, "system_schema.tables", { default_time_to_live: "int" }, signal, where).catch(
      orUnknown,
    )) ?? [];
  const indexes = await readIndexes(view, target, signal).catch(orUnknown);
  const order = columns.clustering.map(({ name, isDescending }) => (isDescending ? `${name} DESC` : name)).join(", ");
  const facts: PageFact[] = [];
  if (estimate?.isKnown) facts.push({ text: text("about {0} partitions on this node", count(estimate.partitions)) });
  facts.push({ text: text("partition key {0}", columns.partition.map(({ name }) => name).join(", ")) });
  if (order) facts.push({ text: text("clustered by {0}", order) });
  if (ttl) facts.push({ text: text("default TTL {0}", duration(Number(ttl) * 1_000)) });
  return {
    facts,
    tabs: { columns: { count: listColumns(columns).length }, ...(indexes && { indexes: { count: indexes.length } }) },
  };
}

const buildRow = (address: Address, name: string, cells: Readonly<Record<string, Text>>): TabRow => ({
  id: name,
  title: verbatim(shown(name)),
  address,
  cells: Object.fromEntries(
    Object.entries({ name: verbatim(shown(name)), ...cells }).map(([id, cell]) => [id, { text: cell }]),
  ),
});

function buildColumnTable(table: Address, { partition, clustering, fixed, regular }: Columns): TabContent {
  const toRow = ({ name, declared }: DeclaredColumn, kind: Text) =>
    buildRow(table, name, { type: verbatim(shown(declared)), kind });
  return {
    columns: [
      { id: "name", label: text("Name"), content: "text" },
      { id: "type", label: text("Type"), content: "text", minWidth: 320 },
      { id: "kind", label: text("Kind"), content: "prose" },
    ],
    rows: [
      ...partition.map((column) => toRow(column, text("Partition key"))),
      ...clustering.map((column) =>
        toRow(column, text("Clustering column, {0}", column.isDescending ? "DESC" : "ASC")),
      ),
      ...fixed.map((column) => toRow(column, text("Static column"))),
      ...regular.map((column) => toRow(column, verbatim(""))),
    ],
    missing: [],
  };
}

interface Index {
  readonly name: string;
  /** A column, or a part of one, such as `keys(tags)`. */
  readonly target: string;
  /** Absent for the built-in secondary index. */
  readonly className?: string;
}

async function readIndexes(
  { client }: View,
  { keyspace, table }: InTable,
  signal: AbortSignal,
): Promise<readonly Index[]> {
  const selected = { index_name: "text", options: "map<text, text>" };
  const where = { keyspace_name: keyspace, table_name: table };
  const rows = await readSystem(client, "system_schema.indexes", selected, signal, where).catch(orUnsupported);
  return (rows ?? []).map(([name, options]) => {
    const readOption = (option: string) =>
      options instanceof Map && options.has(option) ? String(options.get(option)) : undefined;
    return { name: String(name), target: readOption("target") ?? "", className: readOption("class_name") };
  });
}

function buildIndexTable(table: Address, indexes: readonly Index[]): TabContent | undefined {
  if (!indexes.length) return undefined;
  return {
    columns: [
      { id: "name", label: text("Name"), content: "text" },
      { id: "target", label: text("Column"), content: "text", minWidth: 240 },
      { id: "kind", label: text("Kind"), content: "prose" },
    ],
    rows: indexes.map(({ name, target, className }) =>
      buildRow(table, name, {
        target: verbatim(shown(target)),
        kind: className ? verbatim(shown(className.replace(/^.*\./, ""))) : text("Secondary index"),
      }),
    ),
    missing: [],
  };
}
