import type { Address } from "../address";
import type { Text } from "../text";
import type { Gap } from "./coverage";
import type { DocumentPart } from "./document";
import type { LogSource } from "./log-changes";

/**
 * A system's way to find what has changed since a mark. A source keeps nothing of a mark, so a mark outlives the
 * session that took it.
 */
export type ChangeSource = ItemSource | LogSource;

/** Lists the current state of all items. The observer keeps a copy of one scan, and compares later scans with it. */
export interface ItemSource {
  readonly kind: "items";
  /** Describes the trace that reading values leaves on the server. Returns undefined if there is none. */
  trace?(address: Address, signal: AbortSignal): Promise<Text | undefined>;
  /**
   * Reads the next items at or below an address, well within the timeout of a call. It reads from the server, never
   * from a cache or a replica that may be behind. An item may be returned more than once.
   */
  scan(address: Address, request: ScanRequest, signal: AbortSignal): Promise<ItemPage>;
  /** Estimates how many items a scan would return. Returns undefined if the server would have to list them. */
  countItems?(address: Address, signal: AbortSignal): Promise<number | undefined>;
  /**
   * Asks for items of the mark that an incomplete scan did not return, and returns those that certainly no longer
   * exist. It leaves no trace.
   */
  confirmDeleted?(addresses: readonly Address[], signal: AbortSignal): Promise<readonly Address[]>;
  /**
   * Reads the server's counters of error responses. Returns undefined if the server does not report any.
   * @param since The `cursor` that was stored with the mark. It is absent while the mark is being taken.
   */
  countErrors?(since: string | undefined, signal: AbortSignal): Promise<ErrorCounts | undefined>;
  /** Turns a scanned value into the part that `decode` would have read at that time. Never asks the server. */
  toDocument(address: Address, state: KeptState, signal: AbortSignal): Promise<DocumentPart>;
  /** Names an item without asking the server. The function must still work after the session is closed. */
  readonly nameItem: (address: Address) => ItemName;
  /**
   * Says in a few words what differs, for values that are metadata or counters. It quotes no stored value, and must
   * still work after the session is closed.
   */
  readonly describeChange?: (before: ItemState | undefined, after: ItemState | undefined) => Text | undefined;
  /** The segments of the connection's chroot, which its addresses omit. Only systems with chroots set it. */
  readonly root?: readonly string[];
  /**
   * Reads the content of items of the type `file`, whose scanned value is only their metadata. The observer calls it to
   * show how a text file has changed, if the user allows its trace.
   */
  readonly files?: FileSource;
}

export interface ErrorCounts {
  /** Identifies the servers. It is equal for two connections that lead to the same ones. */
  readonly server: string;
  /** The current state of the counters, which a later call of `countErrors` takes as `since`. */
  readonly cursor: string;
  /** The commands that failed for any client since the given cursor, except for our own and routine failures. */
  readonly failed: readonly FailedCommand[];
  /** False if some failures may be missing, as after a restart of the server. */
  readonly isWhole: boolean;
}

export interface FailedCommand {
  readonly command: string;
  readonly count: number;
  /** The error codes that the command may have failed with. The list is empty if they are unknown. */
  readonly codes: readonly string[];
  /** False if `count` is only a lower bound. */
  readonly isExact: boolean;
}

export interface FileSource {
  /** The trace that `read` leaves on the server. If the user declines it, the comparison is still complete. */
  readonly trace: Text;
  /** Reads a file from an offset to its end. Returns undefined if that is more than `maxBytes`. */
  read(address: Address, offset: number, maxBytes: number, signal: AbortSignal): Promise<Uint8Array | undefined>;
  /** Whether both states belong to one file that was not replaced. It must still work after the session is closed. */
  readonly isSameFile: (before: ItemState, after: ItemState) => boolean;
}

export interface ScanRequest {
  /** The cursor that the previous page returned. */
  readonly cursor?: string;
  /** False if values must not be read because of their trace. Items then have only a type, an expiry and a size. */
  readonly readsValues: boolean;
  /** True if a program's launch waits for this scan. The source then does not wait for delayed statistics. */
  readonly isUrgent?: boolean;
}

export interface ItemPage {
  readonly items: readonly ScannedItem[];
  /** The cursor of the next page. It is absent on the last page. */
  readonly cursor?: string;
  /** The gaps of this page, without those of earlier pages. */
  readonly gaps?: readonly Gap[];
  /**
   * The places whose items may be missing from the scan; a gap says why. If only the other scan has an item at or below
   * such an address, the item counts as neither added nor deleted.
   */
  readonly unlisted?: readonly Address[];
  /** The highest `sequence` that the scan has met. An unlisted item with a higher one counts as written since. */
  readonly lastSequence?: bigint;
  /** The places below an `unlisted` one whose own items are all in the scan, unless they are unlisted themselves. */
  readonly listed?: readonly Address[];
  /**
   * True if nothing exists at the scanned address. That is not a failure, since the run may create it. A prefix is
   * never absent, because having no keys is its normal state between runs.
   */
  readonly isAbsent?: boolean;
  /** A warning that is shown if a later comparison finds changes, such as that some may be older than the mark. */
  readonly caveat?: Text;
  /** Describes changes that this server cannot reveal. It is shown when a comparison finds no changes. */
  readonly blindSpot?: Text;
  /** Files of this or an earlier page that a writer has not closed. */
  readonly openFiles?: readonly Address[];
}

export interface ScannedItem extends ItemState {
  readonly address: Address;
  /** When a file was last written, in milliseconds since 1970. */
  readonly modifiedAt?: number;
}

/** The state of an item at one moment. With neither `value` nor `digest`, its content is unknown. */
export interface ItemState {
  /** The system's name for the kind of item, such as `hash` or `file`. A system has only a few of them. */
  readonly type: string;
  /**
   * The content in a canonical form, so that two values are equal exactly if their contents are. Unordered members are
   * sorted, and nothing depends on the time of reading.
   */
  readonly value?: Uint8Array;
  /** A digest that replaces a value of more than `MAX_ITEM_BYTES`. Equal contents have equal digests. */
  readonly digest?: Uint8Array;
  /** The size in bytes. It is compared only if the content is unknown in both scans. */
  readonly size?: number;
  /** The number of the item's last write, if the server numbers all writes in one sequence. It is compared like `size`. */
  readonly sequence?: bigint;
  /**
   * When the item expires, in milliseconds since 1970 by the local clock. It is null if the item could have an expiry
   * but has none, and absent if the expiry is unknown or does not apply.
   */
  readonly expiresAt?: number | null;
  /** What `toDocument` needs besides the value, such as a table's columns. It is kept once, and is not compared. */
  readonly schema?: string;
  /** The queues whose rejected messages end in this queue. It is not compared, and a mark does not keep it. */
  readonly deadLettersFrom?: readonly string[];
}

export interface KeptState extends ItemState {
  readonly value: Uint8Array;
}

/** The size of the largest value that a mark keeps in order to show it before and after a change. */
export const MAX_ITEM_BYTES = 1024 * 1024;

/** The name of an item as the application's code writes it. */
export interface ItemName {
  /** The name of a key, znode, file or queue, or that of the topic, collection or table which contains the item. */
  readonly path: string;
  /** The delimiter that splits `path` into prefixes or directories. It is absent if the name has no levels. */
  readonly delimiter?: string;
  /** Identifies a record, document or row within `path`, for example by `2@1042`, an `_id` or a primary key. */
  readonly member?: string;
  /** The database, keyspace or virtual host in which `path` is unique, as the tree labels it. */
  readonly scope?: string;
}
