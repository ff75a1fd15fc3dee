import { type Address, connectionAddress, formatAddress } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import type { Fact } from "../../core/contract/fact";
import { CONNECTION_KIND, type Connection, type Node, type Tone } from "../../core/contract/system";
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
  /** The rows may be outdated. `age` is the milliseconds since they were read. */
  | { readonly kind: "stale"; readonly age: number }
  | { readonly kind: "empty"; readonly filter?: string };

/** Whether a row belongs to a connection. The sidebar also has rows for favorites, profiles and pages. */
export const isRow = (row: { readonly type: string }): row is Row => ["connection", "node", "note"].includes(row.type);

export const isParent = (row: Row): row is ParentRow => row.type !== "note";

/** Whether a row only groups others, as a directory or a prefix does. A topic or a table is an item with parts. */
export const isFolder = ({ expandable, readable, opens }: Node): boolean =>
  expandable && !readable && opens !== "search";

/** Whether a row is `top`, or is below it. */
export const isWithin = (row: Row, top: Row): boolean =>
  row === top || (row.type !== "connection" && isWithin(row.parent, top));

/** Returns a row's node for an overlay, and makes one up for a connection. */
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

/** Returns an ID that is unique in a view and the same after a reload. */
export function rowId(row: Row): string {
  const id = formatAddress(addressOfRow(row));
  return row.type === "note" ? `${id}#${row.note.kind}` : id;
}

/** The ID of a node's place in its level, which a folder shares with a row that it is joined to. */
export const getPlaceId = ({ joinedFolder, address }: Node): string => formatAddress(joinedFolder ?? address);

/**
 * Carries a row's joined folder and label over to a newer node, which lacks them because it was read outside the row's
 * level.
 */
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
  /** Returns what to add to a node's row, or undefined if there is nothing. */
  of(node: Node): Extra | undefined;
  /** Returns the facts for the top of the tooltip. */
  facts(node: Node): readonly Fact[];
  /** Receives the expanded rows while the view is visible: only what is below them needs updates. */
  seen(unfolded: readonly Node[]): void;
  /** Returns the number for the view's icon, or undefined if there is none or it is unknown. */
  badge(): { readonly value: number; readonly tooltip: string } | undefined;
  /** Adds a listener for changes of the overlay, and returns a function that removes it. */
  onDidChange(listener: () => void): () => void;
}

export interface Extra {
  /** The texts that come before the node's own detail. */
  readonly detail?: readonly Text[];
  /** True to hide the node's own detail, which would only repeat `detail`. */
  readonly replacesDetail?: boolean;
  readonly icon?: string;
  readonly tone?: Tone;
  /** The words for the `when` clauses of menus. */
  readonly marks?: string;
}
