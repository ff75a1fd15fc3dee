import { type Address, connectionAddress, formatAddress } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import { CONNECTION_KIND, type Connection, type Fact, type Node, type Tone } from "../../core/contract/system";
import type { Failure } from "../../core/failure";
import type { Text } from "../../core/text";

/**
 * A row of a tree view. VS Code identifies rows by object identity, so a row stays the same object as long as
 * the item exists; only its data change.
 */
export type Row = ConnectionRow | NodeRow | NoteRow;

export interface ConnectionRow {
  readonly type: "connection";
  readonly connection: Connection;
}

export interface NodeRow {
  readonly type: "node";
  node: Node;
  readonly parent: ParentRow;
}

export type ParentRow = ConnectionRow | NodeRow;

/** A row about other rows: “Load more”, a failure, “Nothing here”. */
export interface NoteRow {
  readonly type: "note";
  readonly parent: ParentRow;
  note: Note;
}

export type Note =
  | { readonly kind: "more"; readonly cursor: string; readonly left?: number }
  | { readonly kind: "partial"; readonly partial: Gap }
  | { readonly kind: "failure"; readonly failure: Failure }
  | { readonly kind: "full"; readonly shown: number; readonly left?: number }
  | { readonly kind: "stopped" }
  /** `age`: milliseconds since the rows were read */
  | { readonly kind: "stale"; readonly age: number }
  | { readonly kind: "empty"; readonly filter?: string };

/** False for the rows of profiles, which the single tree has too. */
export const isRow = (row: { readonly type: string }): row is Row => ["connection", "node", "note"].includes(row.type);

export const isParent = (row: Row): row is ParentRow => row.type !== "note";

/** Whether a row only groups others, as a directory or a prefix does. A topic or a table is an item with parts. */
export const isFolder = ({ expandable, readable, opens }: Node): boolean =>
  expandable && !readable && opens !== "search";

/** Whether a row is `top`, or is below it. */
export const isWithin = (row: Row, top: Row): boolean =>
  row === top || (row.type !== "connection" && isWithin(row.parent, top));

/** What an overlay sees of a row. */
export function toNode(row: ParentRow): Node {
  if (row.type === "node") return row.node;
  const address = connectionAddress(row.connection);
  return { address, kind: CONNECTION_KIND, label: address.connection, icon: "", expandable: true, readable: false };
}

/** The address of a row; for a note, that of its parent. */
export function addressOfRow(row: Row): Address {
  if (row.type === "connection") return connectionAddress(row.connection);
  return row.type === "node" ? row.node.address : addressOfRow(row.parent);
}

/** The full name of what a row shows; undefined for a note. */
export function nameOfRow(row: Row): string | undefined {
  if (row.type === "note") return undefined;
  return row.type === "node" ? (row.node.name ?? row.node.label) : row.connection.name;
}

/** Unique in a view and the same after a reload. */
export function rowId(row: Row): string {
  const id = formatAddress(addressOfRow(row));
  return row.type === "note" ? `${id}#${row.note.kind}` : id;
}

/** The ID of a node's place in its level, which a folder shares with a row that it is joined to. */
export const getPlaceId = ({ joinedFolder, address }: Node): string => formatAddress(joinedFolder ?? address);

/** A newer node for a row, which was read outside the row's level and so lacks the label of a joined folder. */
export function keepJoined({ node: { joinedFolder, label, name } }: NodeRow, newer: Node): Node {
  if (!joinedFolder) return newer;
  const { name: _unjoined, ...rest } = newer;
  return { ...rest, joinedFolder, label, ...(name === undefined ? {} : { name }) };
}

export function connectionOf(row: Row): Connection {
  return row.type === "connection" ? row.connection : connectionOf(row.parent);
}

/**
 * Additional information about rows that changes while they are shown, such as verdicts. The nodes stay as
 * they are, and only rows that look different are repainted.
 */
export interface Overlay {
  /** undefined if there is nothing to add */
  of(node: Node): Extra | undefined;
  /** facts for the top of the tooltip */
  facts(node: Node): readonly Fact[];
  /** Receives the expanded rows while the view is visible: only what is below them needs updates. */
  seen(unfolded: readonly Node[]): void;
  /** A number for the view's icon; undefined: none, or not known. */
  badge(): { readonly value: number; readonly tooltip: string } | undefined;
  /** Returns a function that removes the listener. */
  onDidChange(listener: () => void): () => void;
}

export interface Extra {
  /** before the node's own detail */
  readonly detail?: readonly Text[];
  /** True: the node's own detail would only repeat it. */
  readonly replacesDetail?: boolean;
  readonly icon?: string;
  readonly tone?: Tone;
  /** words for the `when` clauses of menus */
  readonly marks?: string;
}
