import type { Address } from "../address";
import type { Text } from "../text";
import type { Coverage } from "./coverage";
import type { Missing, Problem } from "./lag";
import type { LockActions } from "./lock-actions";
import type { FeedSink, LockFeed } from "./lock-feed";

/**
 * Reads the locks of Redis, ZooKeeper or Cassandra, as `session.locks`. The work is divided in two:
 *
 * - The source (`systems/<id>/locks/`) knows servers, but no libraries. It is told which entries to read, and returns
 *   their type, bytes and time to live from each master. It judges nothing.
 * - The conventions (`features/locks/conventions/`) know libraries, but no servers. They say which entries belong to a
 *   lock (`LockReads`), which scanned names to look at (`ScanFilter`), what the entries mean, and what a safe release
 *   compares (`ReleasePlan`).
 *
 * Neither imports the other, so the requests carry functions and plans. Only `actions` changes data.
 */
export interface LockSource {
  readonly settings: LockSettings;
  /**
   * The servers that are read, in the profile's order. Their number is the N of a quorum, and none is a replica. If the
   * profile names no masters, there is only one: a server, or a whole cluster with each name on one node.
   */
  readonly masters: readonly Master[];
  /**
   * The types of entries that this system's locks consist of. Only the conventions for these types are tried. The
   * default is the types of Redis.
   */
  readonly entryTypes?: readonly EntryType[];
  /** The source's own database, written as in `LockTarget.database`. It is absent if the system has no databases. */
  readonly database?: string;
  /**
   * Whether its servers can select names by a glob, so that it follows `DiscoverRequest.match`. With a `budget` of 0,
   * such a source only counts its names.
   */
  readonly canMatch?: boolean;
  /**
   * Reads the requested locks once, from all masters in parallel. A master that does not respond has a `problem`.
   * Rejects with a `Failure` only if no master responded.
   */
  sample(request: LockRequest, signal: AbortSignal): Promise<LockSample>;
  /**
   * Runs one bounded step of a scan of all masters and databases for names, continuing at `cursor`. Never waits for the
   * whole scan.
   */
  discover(request: DiscoverRequest, signal: AbortSignal): Promise<Discovery>;
  /**
   * Explains why a scan skips all names with this prefix, and what to set. Returns undefined if it looks at some of
   * them. A source without this method scans everywhere.
   */
  explainUnscanned?(prefix: Uint8Array): Text | undefined;
  /** Returns the address of a lock's entry for the tree and documents. `database` defaults to the connection's own. */
  address(name: Uint8Array, database?: string): Address;
  /** Decodes a lock's value to one line, as its document shows it. Returns undefined for text and unknown formats. */
  decode?(name: Uint8Array, value: Uint8Array, signal: AbortSignal): Promise<string | undefined>;
  /** Releases and extends locks. It needs `access: "edit"`, and a server that can compare and change in one step. */
  readonly actions?: LockActions;
  /**
   * Passes on the servers' own notifications about this lock until `signal` is aborted. Resolves once it is
   * subscribed at every master, with the kinds of events that they will report. Rejects with "unsupported" if their
   * notifications are off (they are never switched on). Call it only when the user asks for it, since it subscribes.
   */
  listen?(lock: LockName, listener: (notice: Notice) => void, signal: AbortSignal): Promise<readonly Notice["what"][]>;
  /**
   * Passes on the commands of all masters until `signal` is aborted. Resolves once they are being received. Call it
   * only when the user asks for it, since it slows the servers down.
   */
  record?(sink: FeedSink, signal: AbortSignal): Promise<LockFeed>;
}

/** Identifies a lock within its connection. */
export interface LockName {
  readonly name: Uint8Array;
  /** The lock's database. It is absent for the source's own database, and in a system without databases. */
  readonly database?: string;
}

/**
 * The meaning of an address for locks: one name, or the names that begin with a prefix. If both are set, the address
 * may be a lock or have locks below it.
 */
export interface LockTarget {
  /** The database of the address, if the system has several that each have their own names. */
  readonly database?: string;
  readonly name?: Uint8Array;
  readonly prefix?: Uint8Array;
}

/** The checked lock settings of a profile: `"locks": { "masters": […], "patterns": […], "conventions": […] }`. */
export interface LockSettings {
  /** The URLs of the masters as the profile writes them. An empty list stands for the connection's own server. */
  readonly masters: readonly string[];
  /** Globs for lock names, as in Redis' SCAN MATCH. A name without special characters is looked up directly. */
  readonly patterns: readonly string[];
  readonly conventions: readonly OwnConvention[];
}

/** A convention of the user's own. */
export interface OwnConvention {
  /** A glob as in `LockSettings.patterns`. The names that match it are taken as locks. */
  readonly pattern: string;
  /** How the lock is stored: as a plain "string", as a "json" object in a string, or as the fields of a "hash". */
  readonly type: "string" | "json" | "hash";
  /**
   * Where the holder is. For "json", this is a path such as `owner.id`, and for "hash" a field. For "string", it is a
   * template such as `{holder}:{fencing}`, in which `{*}` matches anything; by default, the whole string is the holder.
   */
  readonly holder?: string;
  /**
   * Where the fencing token is. For "json", this is a path, and for "hash" a field. A "string" has the token in its
   * template instead. `key:<name>` names a separate entry, with `{name}` for the lock's name.
   */
  readonly fencing?: string;
}

export interface Master {
  /** The master's `host:port` as it is shown. It stays the same from one sample to the next. */
  readonly id: string;
  /** True for the connection's own server, whose entries the tree shows. A profile may keep its locks on others. */
  readonly isOwn: boolean;
}

export interface LockRequest {
  readonly locks: readonly LockReads[];
  /** True to also list the clients, in order to find a holder's address. It costs one command for each master. */
  readonly clients?: boolean;
}

/**
 * The entries to read for one lock. A sample takes at most one round trip for each master, however many locks it has.
 */
export interface LockReads extends LockName {
  /** The lock's own entry, followed by its side entries. */
  readonly entries: readonly EntryRead[];
  /** The channels that waiters subscribe to. Their subscribers are counted with `PUBSUB NUMSUB`. */
  readonly channels?: readonly Uint8Array[];
}

export interface EntryRead {
  readonly key: Uint8Array;
  /**
   * The expected type. "any" reads every type; the source may remember the type that it found. An entry of another type
   * is returned as `other` with its type, and never fails the whole sample.
   */
  readonly as: EntryType | "any";
  /** The most elements to read of a collection, by default 100. A sorted set is read from its lowest score. */
  readonly max?: number;
}

/** The type of a stored entry. "children" are the nodes below a znode, and a Cassandra row counts as a "hash". */
export type EntryType = "string" | "hash" | "list" | "set" | "sortedSet" | "children";

/** The most bytes that a sample holds of one value. The entry's `length` shows whether it has more. */
export const MAX_SAMPLED_VALUE_BYTES = 4096;

export interface LockSample {
  /** The time just before the first request was sent, in milliseconds since 1970. */
  readonly takenAt: number;
  /** One sample for each of `LockSource.masters`, in the same order. */
  readonly masters: readonly MasterSample[];
  /** The parts that could not be read, such as "The clients of redis-2:6379", apart from unreachable masters. */
  readonly missing: readonly Missing[];
}

export interface MasterSample {
  readonly id: string;
  /** Why the master could not be read. `locks` is then empty. */
  readonly problem?: Problem;
  /** The entries were read between `sentAt` and `receivedAt`, in milliseconds since 1970 by the local clock. */
  readonly sentAt: number;
  readonly receivedAt: number;
  /** The server's time between `sentAt` and `receivedAt`, in milliseconds since 1970, if the server reports it. */
  readonly clock?: number;
  /** The local times between which `clock` was read, if they are closer together than `sentAt` and `receivedAt`. */
  readonly clockBetween?: readonly [sent: number, received: number];
  /** The unit in milliseconds to which the server rounds times to live. It is absent if they are exact. */
  readonly ttlUnit?: number;
  /** The entries of each requested lock, in the order of the request. */
  readonly locks: readonly LockEntries[];
  readonly clients?: readonly LockClient[];
}

export interface LockEntries {
  /** The entries that were read, in the order of `LockReads.entries`. */
  readonly entries: readonly Entry[];
  /** The number of subscribers for each of `LockReads.channels`, or null where they could not be counted. */
  readonly subscribers?: readonly (number | null)[];
  /** What the server knows about the age of the first entry. Later samples may not repeat it. */
  readonly age?: EntryAge;
}

/** A lower bound for how long a lock has had its present holder without being renewed. */
export interface EntryAge {
  /** The start of that period, in milliseconds since 1970 by the local clock. */
  readonly since: number;
  /**
   * The evidence for `since`. With "idle", no client has used the key since then. With "created", a node was created
   * then, and none was removed afterwards.
   */
  readonly by: "idle" | "created";
}

/** One entry as the server stores it, not interpreted. */
export type Entry =
  | { readonly type: "none" }
  | ({ readonly type: "string"; readonly value: Uint8Array } & Extent)
  | ({ readonly type: "hash"; readonly fields: readonly (readonly [field: Uint8Array, value: Uint8Array])[] } & Extent)
  /** The items begin at the head of the list. */
  | ({ readonly type: "list"; readonly items: readonly Uint8Array[] } & Extent)
  | ({ readonly type: "set"; readonly members: readonly Uint8Array[] } & Extent)
  /** The members begin at the lowest score. */
  | ({
      readonly type: "sortedSet";
      readonly members: readonly (readonly [member: Uint8Array, score: number])[];
    } & Extent)
  /**
   * The children are in the order of their creation, so the first holds the lock and the others wait. They disappear
   * with their sessions.
   */
  | ({
      readonly type: "children";
      readonly children: readonly ChildEntry[];
      /** The data of the parent node itself. */
      readonly value?: Uint8Array;
    } & Extent)
  /**
   * The entry has a type that never holds a lock, or a type other than the requested one. In the second case, the next
   * sample reads it again.
   */
  | { readonly type: "other"; readonly is: string; readonly ttl: number | null }
  /** The entry could not be read, because an ACL denies it or its cluster node is unavailable. */
  | { readonly type: "failed"; readonly problem: Problem; readonly ttl?: number | null };

interface Extent {
  /** The number of bytes in the whole string, or of elements in the whole collection. */
  readonly length: number;
  /** The remaining time to live in milliseconds, or null if the entry never expires. */
  readonly ttl: number | null;
}

interface ChildEntry {
  readonly name: Uint8Array;
  readonly value: Uint8Array;
  /** The session that owns this ephemeral node. It is absent for a persistent node. */
  readonly session?: string;
  /** When the node was created, as a transaction ID and in milliseconds since 1970 by the server's clock. */
  readonly created?: { readonly zxid: bigint; readonly at: number };
}

/** The fields of a `CLIENT LIST` line that identify a client. */
export interface LockClient {
  readonly id: string;
  /** The client's `ip:port`. */
  readonly address: string;
  readonly name?: string;
  readonly library?: string;
  /** How long the client has been connected, in milliseconds. */
  readonly age?: number;
  /** The client's last command, such as `blpop` for a waiter. */
  readonly command?: string;
}

/** An event that a server reported by itself (keyspace notifications; ZooKeeper's watches). */
export interface Notice extends LockName {
  readonly master: string;
  /** When the notice arrived, in milliseconds since 1970 by the local clock. */
  readonly at: number;
  /** What happened to the lock. "written" means set or changed, and "extended" means given a new time to live. */
  readonly what: "written" | "extended" | "deleted" | "expired" | "evicted";
}

export interface DiscoverRequest {
  /**
   * The globs of which a name must match one. If the list is empty, `filter` chooses among all names. If no glob has a
   * wildcard, a source with databases looks the names up instead of scanning.
   */
  readonly patterns: readonly string[];
  readonly filter: ScanFilter;
  /** The most names to scan at each server in this step. */
  readonly budget: number;
  /**
   * Lets the servers select the names that are worth sending. `budget` then counts only those, and the step also ends
   * when a server has looked at `keys` names. All steps of a scan must have the same glob.
   */
  readonly match?: { readonly glob: Uint8Array; readonly keys: number };
  /** The only database to scan, by its number. Without it, all are scanned. */
  readonly database?: string;
  /** Whether the scan is repeated anyway, so that it may use names that another scan has listed a little earlier. */
  readonly isPoll?: boolean;
  /** The cursor that the previous step returned. Without it, a new scan begins. */
  readonly cursor?: string;
}

/** Selects the names of a scan that may be locks. Called for every name, so it is cheap and never throws. */
export interface ScanFilter {
  /** Judges a name alone. "lock" keeps it, "look" lets `shape` decide, and "no" skips it, as for a side entry. */
  name(name: Uint8Array, database?: string): "lock" | "look" | "no";
  /**
   * Whether to inspect a name for which `name` returned "look". A source asks only if that takes further requests. A
   * refused name comes up again in the next round. Without this method, every such name is inspected.
   */
  mayInspect?(name: Uint8Array): boolean;
  /** Whether the name is reason enough to read its key where that changes what a cache evicts. By default, none is. */
  suggestsLock?(name: Uint8Array): boolean;
  /**
   * Returns the milliseconds within which a key of this name must expire for `shape` to accept it, or undefined if it
   * need not expire. A source can then rule out most keys by one request.
   */
  maxTtl?(name: Uint8Array): number | undefined;
  /**
   * Returns the greatest length that `shape` accepts for this key, or undefined if the length does not matter. The
   * source then need not read the length, which counts as an access. Without this method, every length is read.
   */
  maxLength?(found: Omit<ScannedKey, "length">): number | undefined;
  shape(found: ScannedKey): boolean;
}

export interface ScannedKey extends LockName {
  readonly type: EntryType | "other";
  /** The number of bytes in a string, or of elements in a collection. */
  readonly length: number;
  readonly ttl: number | null;
}

export interface Discovery {
  /** The names that were found. Each appears once, however many masters have it. */
  readonly names: readonly LockName[];
  readonly coverage: DiscoveryCoverage;
  /** The parts that could not be searched, because the user lacks a permission. */
  readonly missing: readonly Missing[];
  /** The cursor of the next step. It is absent when the round is complete, so the next step begins a new one. */
  readonly cursor?: string;
}

/** How far the current round of a scan has come. */
export interface DiscoveryCoverage extends Coverage {
  /** The progress as a sentence, such as "Scanned 12,000 of about 1,000,000 keys." */
  readonly text: Text;
  /** The share of each database that has keys, by `LockName.database`. The source's own one is "". */
  readonly databases?: Readonly<Record<string, Pick<Coverage, "read" | "of">>>;
}

/** An expiring key that may be a lock, and whose idle time a read is about to reset. */
export interface OpenedLock extends Required<LockName> {
  /** When the key was last used, in milliseconds since 1970. */
  readonly since: number;
  /** When the key expires, in milliseconds since 1970. */
  readonly end: number;
}
