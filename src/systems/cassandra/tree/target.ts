import { type Address, child, segmentText } from "../../../core/address";
import { nothingAt } from "../../../core/failure";
import { type Text, text } from "../../../core/text";

/** What an address below a connection refers to. The keys are written as `keyText` does. */
export type Target =
  | { readonly is: "top" }
  | { readonly is: "nodes" }
  | { readonly is: "node"; readonly node: string }
  | { readonly is: "keyspace"; readonly keyspace: string }
  | ({ readonly is: "table" } & InTable)
  | ({ readonly is: "partition"; readonly partition: string } & InTable)
  | ({ readonly is: "row"; readonly partition: string; readonly row: string } & InTable);

export interface InTable {
  readonly keyspace: string;
  readonly table: string;
}

/** The rows of a table, or of one of its partitions. */
export interface RowSet extends InTable {
  readonly partition?: string;
}

/** Undefined unless the address is a table or a partition. */
export function parseRowSet(address: Address): RowSet | undefined {
  const target = parseTarget(address);
  return target?.is === "table" || target?.is === "partition" ? target : undefined;
}

/** the segment of the nodes beside the keyspaces, whose names cannot have a hyphen */
export const NODES = "token-ring";

/** Undefined if nothing can have the address. */
export function parseTarget(address: Address): Target | undefined {
  const [keyspace, table, partition, row, ...more] = address.path.map(segmentText);
  const isText = !address.path.includes("") && address.path.every((name) => segmentText(name) !== undefined);
  if (!isText || more.length) return undefined;
  if (keyspace === undefined) return { is: "top" };
  if (keyspace === NODES) {
    if (partition !== undefined) return undefined;
    return table === undefined ? { is: "nodes" } : { is: "node", node: table };
  }
  if (table === undefined) return { is: "keyspace", keyspace };
  if (partition === undefined) return { is: "table", keyspace, table };
  if (row === undefined) return { is: "partition", keyspace, table, partition };
  return { is: "row", keyspace, table, partition, row };
}

/** Like `parseTarget`, but throws a failure "notFound". */
export function requireTarget(address: Address): Target {
  const target = parseTarget(address);
  if (target) return target;
  throw nothingAt(address);
}

/** Reads the input of “Go to…”: `shop`, `shop.orders` or `shop.orders/C-2001`. */
export function parsePartition(typed: string, root: Address): Address | Text {
  const [, keyspace, table, partition] = /^\s*(\w+)(?:\.(\w+)(?:\/(.+))?)?\s*$/s.exec(typed) ?? [];
  if (keyspace === undefined) return text("Type {0} or {1}", "shop.orders", "shop.orders/C-2001");
  return child(root, ...[keyspace, table, partition].filter((name) => name !== undefined));
}
