import type { Address } from "../address";
import type { Text } from "../text";
import type { Gap } from "./coverage";
import type { DocumentPart } from "./document";
import type { LogSource } from "./log-changes";

/**
 * What a system contributes to “what changed since the mark”. A source keeps nothing of a mark, so a mark outlives the
 * session that took it.
 */
export type ChangeSource = ItemSource | LogSource;

/** Lists the current state of all items. The observer keeps a copy of one scan, and compares later scans with it. */
export interface ItemSource {
  readonly kind: "items";
  /** The trace that reading values leaves on the server; undefined if there is none. */
  trace?(address: Address, signal: AbortSignal): Promise<Text | undefined>;
  /**
   * Reads the next items at or below an address, well within the timeout of a call. It reads from the server, never
   * from a cache or a replica that may be behind. An item may be returned more than once.
   */
  scan(address: Address, request: ScanRequest, signal: AbortSignal): Promise<ItemPage>;
  /** About how many items a scan would return; undefined unless the server knows that without listing them. */
  countItems?(address: Address, signal: AbortSignal): Promise<number | undefined>;
  /**
   * Asks for items of the mark that an incomplete scan did not return, and returns those that certainly no longer
   * exist. It leaves no trace.
   */
  confirmDeleted?(addresses: readonly Address[], signal: AbortSignal): Promise<readonly Address[]>;
  /**
   * Reads the server's counters of error responses; undefined if it has none, or does not tell.
   * @param since the `cursor` of the mark; absent while marking
   */
  countErrors?(since: string | undefined, signal: AbortSignal): Promise<ErrorCounts | undefined>;
  /** Turns a scanned value into the part that `decode` would have read at that time. Never asks the server. */
  toDocument(address: Address, state: KeptState, signal: AbortSignal): Promise<DocumentPart>;
  /** Never asks the server. The function must stay valid after the session is closed. */
  readonly nameItem: (address: Address) => ItemName;
  /** Says in a few words what differs, for values that are metadata or counters. It quotes no stored value. Valid like `nameItem`. */
  readonly describeChange?: (before: ItemState | undefined, after: ItemState | undefined) => Text | undefined;
  /** Present if a connection can have a chroot: the segments of that path, which its addresses lack. */
  readonly root?: readonly string[];
  /** Present if the items of the type `file` have a content beside their value, which is their metadata. */
  readonly files?: FileSource;
}

export interface ErrorCounts {
  /** Equal for two connections that lead to the same servers. */
  readonly server: string;
  /** The state of the counters. */
  readonly cursor: string;
  /** Those of all clients since the given cursor, less our own and the routine ones. */
  readonly failed: readonly FailedCommand[];
  /** false: some may be missing, as after a restart. */
  readonly isWhole: boolean;
}

export interface FailedCommand {
  readonly command: string;
  readonly count: number;
  /** The codes that its errors may have had; empty if they are unknown. */
  readonly codes: readonly string[];
  /** false: the count is a lower bound. */
  readonly isExact: boolean;
}

export interface FileSource {
  /** What `read` leaves on the server. Without it, a comparison is still complete. */
  readonly trace: Text;
  /** The bytes from an offset to the end; undefined if there are more than `maxBytes`. */
  read(address: Address, offset: number, maxBytes: number, signal: AbortSignal): Promise<Uint8Array | undefined>;
  /** Whether both states are of one file, which was not replaced. Valid like `nameItem`. */
  readonly isSameFile: (before: ItemState, after: ItemState) => boolean;
}

export interface ScanRequest {
  /** that of the previous page */
  readonly cursor?: string;
  /** false: reading values would leave a trace, so items have only a type, an expiry and a size */
  readonly readsValues: boolean;
  /** true: a launch waits for this scan, so the source does not wait for delayed statistics */
  readonly isUrgent?: boolean;
}

export interface ItemPage {
  readonly items: readonly ScannedItem[];
  /** absent on the last page */
  readonly cursor?: string;
  /** of this page only */
  readonly gaps?: readonly Gap[];
  /**
   * Where items may be missing from the scan, with a gap that says why. An item at or below such an address that
   * only the other scan has counts as neither added nor deleted.
   */
  readonly unlisted?: readonly Address[];
  /** The highest `sequence` that the scan has met. An unlisted item with a higher one counts as written since. */
  readonly lastSequence?: bigint;
  /** Places below an unlisted one whose own items are all in the scan, unless they are unlisted themselves. */
  readonly listed?: readonly Address[];
  /**
   * true: there is nothing at the scanned address. That is no failure, since the run may create it. A prefix is never
   * absent: having no keys is its normal state between runs.
   */
  readonly isAbsent?: boolean;
  /** What limits the meaning of later changes, although the scan has no gap for it. */
  readonly caveat?: Text;
  /** What the server cannot show, although nothing suggests that it happened. A comparison without changes says it. */
  readonly blindSpot?: Text;
  /** Files of this or an earlier page that a writer has not closed. */
  readonly openFiles?: readonly Address[];
}

export interface ScannedItem extends ItemState {
  readonly address: Address;
  /** When a file was last written, in milliseconds since 1970. */
  readonly modifiedAt?: number;
  /** The number of its last write, if the server numbers the writes of all items. It is not compared. */
  readonly sequence?: bigint;
}

/** The state of an item at one moment. With neither `value` nor `digest`, its content is unknown. */
export interface ItemState {
  /** one of a few names of the system: `hash`, `file` */
  readonly type: string;
  /** Equal exactly if the contents are equal: members without an order are sorted, and nothing depends on the time. */
  readonly value?: Uint8Array;
  /** Replaces a value of more than `MAX_ITEM_BYTES`. Equal if the contents are. */
  readonly digest?: Uint8Array;
  /** in bytes; compared only if the content is unknown in both scans */
  readonly size?: number;
  /** milliseconds since 1970 by the local clock; null: it could expire but does not; absent: unknown or not applicable */
  readonly expiresAt?: number | null;
  /** What `toDocument` needs beside the value, such as a table's columns. It is kept once for all items, and not compared. */
  readonly schema?: string;
  /** The queues whose rejected messages end in this queue. It is not compared, and a mark does not keep it. */
  readonly deadLettersFrom?: readonly string[];
}

export interface KeptState extends ItemState {
  readonly value: Uint8Array;
}

/** Largest value that is kept for showing it before and after. */
export const MAX_ITEM_BYTES = 1024 * 1024;

/** The name of an item as the application's code writes it. */
export interface ItemName {
  /** of a key, znode, file or queue: its own name; of a record, document or row: that of its topic, collection or table */
  readonly path: string;
  /** splits `path` into prefixes or directories; absent: it has no levels */
  readonly delimiter?: string;
  /** identifies a record, document or row within `path`: `2@1042`, an `_id`, a primary key */
  readonly member?: string;
  /** the database, keyspace or virtual host in which `path` is unique, as the tree labels it */
  readonly scope?: string;
}
