import type { Decoded } from "../../../core/values/decoded";
import { orUnsupported } from "../client/failures";
import { asList, type Column, type Columns, readSystem, type Table } from "../client/schema";
import { quoted } from "../client/select";
import { requireColumns } from "../tree/rows";
import { noKeyspace, noTable } from "../tree/tables";
import type { View } from "../tree/view";

/**
 * CQL from the schema tables, for servers without DESCRIBE: replication, types, columns and keys.
 * @param table absent: the whole keyspace
 */
export async function outline(
  view: View,
  keyspace: string,
  table: string | undefined,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const tables = (await view.schema.tables(signal, keyspace)).filter(
    ({ name }) => table === undefined || name === table,
  );
  if (table !== undefined && !tables.length) throw noTable(keyspace, table);
  const statements = table === undefined ? await keyspaceStatements(view, keyspace, signal) : [];
  for (const one of tables)
    statements.push(tableStatement(one, await requireColumns(view, { keyspace, table: one.name }, signal)));
  return statements;
}

const literal = (value: Decoded): string => `'${String(value).replaceAll("'", "''")}'`;
const block = (lines: readonly string[]): string => `(\n${lines.map((line) => `    ${line}`).join(",\n")}\n)`;
const names = (columns: readonly Column[]): string[] => columns.map(({ name }) => quoted(name));

async function keyspaceStatements({ client, schema }: View, keyspace: string, signal: AbortSignal): Promise<string[]> {
  const found = (await schema.keyspaces(signal)).find(({ name }) => name === keyspace);
  if (!found) throw noKeyspace(keyspace);
  const replication = [...(found.replication ?? [])].map((entry) => entry.map(literal).join(": "));
  const selected = { type_name: "text", field_names: "list<text>", field_types: "list<text>" };
  const where = { keyspace_name: keyspace };
  const types = (await readSystem(client, "system_schema.types", selected, signal, where).catch(orUnsupported)) ?? [];
  return [
    `CREATE KEYSPACE ${quoted(keyspace)} WITH replication = {${replication.join(", ")}};`,
    ...types.map(([name, fields, declared]) => {
      const lines = asList(fields).map((field, index) => `${quoted(String(field))} ${asList(declared)[index]}`);
      return `CREATE TYPE ${quoted(keyspace)}.${quoted(String(name))} ${block(lines)};`;
    }),
  ];
}

function tableStatement({ keyspace, name, base }: Table, { partition, clustering, fixed, regular }: Columns): string {
  const all = [...partition, ...clustering, ...fixed, ...regular];
  const key = `PRIMARY KEY (${[`(${names(partition).join(", ")})`, ...names(clustering)].join(", ")})`;
  const orders = clustering.map((column) => `${quoted(column.name)} ${column.isDescending ? "DESC" : "ASC"}`);
  const order = orders.length ? ` WITH CLUSTERING ORDER BY (${orders.join(", ")})` : "";
  const inKeyspace = (table: string) => `${quoted(keyspace)}.${quoted(table)}`;
  if (base !== undefined) {
    const query = `SELECT ${names(all).join(", ")} FROM ${inKeyspace(base)} WHERE …`;
    return `CREATE MATERIALIZED VIEW ${inKeyspace(name)} AS\n    ${query}\n    ${key}${order};`;
  }
  const lines = all.map(
    (column) => `${quoted(column.name)} ${column.declared}${fixed.includes(column) ? " static" : ""}`,
  );
  return `CREATE TABLE ${inKeyspace(name)} ${block([...lines, key])}${order};`;
}
