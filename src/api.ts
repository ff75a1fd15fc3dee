import type { Uri } from "vscode";

/**
 * What `activate()` returns: the typed exports for other extensions and for tests. Everything here looks only.
 * Every method rejects with an `Error` whose message says what happened, why, and what to do; its `code` is one of
 * `FailureCode` in core/failure.ts.
 */
export interface ClusterObserverApi<Link = Uri> {
  readonly version: 1;

  /** The profiles of the settings that passed the checks. */
  profiles(): readonly ApiProfile<Link>[] & ApiCompleteness;

  /**
   * One page of what is below an address. `limit` rows at most (500 if absent); `cursor` is that of the page before.
   * `complete` is false when the rows and what is behind `cursor` may not be all there is.
   */
  list(uri: Link, options?: ListOptions): Promise<ApiPage<Link>>;

  /** A piece of the document at an address: `length` bytes at most (1 MiB if absent) from `offset` (0 if absent). */
  read(uri: Link, options?: ReadOptions): Promise<ApiContent>;

  /**
   * What is at an address, decoded as the views do it: by a rule, by the schema registry, or by what the bytes say. Files of
   * rows, and directories of them, give a page of rows; everything else a value, and a Kafka record
   * `{ key, value, headers }`. What cannot be decoded is given as its bytes, and `problem` says why.
   *
   * Values are plain: `bigint` for whole numbers beyond 2^53, `Uint8Array` for bytes, text for decimals and for times
   * (ISO 8601). A map is an object, or a list of pairs where not all of its keys are text.
   */
  decode(uri: Link, options?: DecodeOptions): Promise<ApiDecoded>;

  /** What the tooltip of an address says. */
  describe(uri: Link, options?: { readonly signal?: AbortSignal }): Promise<readonly ApiFact[] & ApiCompleteness>;

  /**
   * Whether the cluster of a connection works, and how many more of its nodes may fail, from one new reading. A cluster
   * that cannot be reached or read is no error: its state is "unknown", and `missing` says why.
   */
  health(uri: Link, options?: { readonly signal?: AbortSignal }): Promise<ApiHealth<Link>>;

  /**
   * How far consumer groups are behind, and what is thought of it, as the Consumer Lag panel sees it: one reading,
   * together with the history that the panel has collected. `uri` is that of a connection to Kafka, or of one of its
   * groups; `groups` are ids, all if absent. Members and the exact times of records are read of the groups that are
   * named, and of all where they are at most 100. Nothing joins, commits or creates. For Redis, `uri` is that of a
   * connection or a stream, and an id is `<database>/<stream>/<group>`.
   */
  lag(uri: Link, options?: LagOptions): Promise<ApiLag>;

  /**
   * Who holds which locks, as the Lock Status panel sees it: one reading, together with the history that the panel has
   * collected. `uri` is that of a connection to Redis, or of one of its keys; `patterns` are globs of names (`*`, `?`,
   * `[a-z]`), searched for as far as `coverage` says; absent: what the profile names and what a bounded scan has found.
   * Nothing is subscribed, acquired or changed.
   */
  locks(uri: Link, options?: LocksOptions): Promise<ApiLocks>;

  /**
   * Finds records of Kafka by text, field, key and time, the newest first, and keys and files by their names and contents.
   * `uri` is that of a connection, a topic, a partition, a database, a prefix or a folder, or that of a profile
   * (`cluster://local`), whose usual places are searched one after the other. All conditions have to hold. It ends when `limit` were found (100 if absent), or when everything asked for
   * was looked at: only then `complete` is true. `cursor` goes on where an answer ended, with the same options. No group is
   * needed, and none is left behind.
   */
  search(uri: Link, options?: SearchOptions): Promise<ApiSearch<Link>>;
}

/** Every result has these members. On an array they are not enumerable. */
export interface ApiCompleteness {
  /** false: a part of what was requested was not read */
  readonly complete: boolean;
  /** what is missing and why, one line for each reason; absent if the result is complete */
  readonly why?: string;
}

export interface ApiMissing {
  readonly what: string;
  readonly why: string;
}

export interface ApiProfile<Link = Uri> {
  readonly id: string;
  readonly name: string;
  readonly access: "observe" | "edit";
  readonly connections: readonly ApiConnection<Link>[];
}

export interface ApiConnection<Link = Uri> {
  readonly name: string;
  readonly system: string;
  readonly uri: Link;
  readonly state: "closed" | "connecting" | "connected" | "failed";
}

export interface ListOptions {
  readonly cursor?: string;
  readonly limit?: number;
  /** a part of the name, or a pattern with `*` and `?` */
  readonly filter?: string;
  /** go on with a scan that the page before left unfinished */
  readonly resume?: boolean;
  readonly signal?: AbortSignal;
}

export interface ApiPage<Link = Uri> {
  readonly nodes: readonly ApiNode<Link>[];
  readonly cursor?: string;
  readonly complete: boolean;
  readonly coverage: ApiCoverage;
  /** the warning that the tree shows */
  readonly why?: string;
}

/** What was read and what was not. A result is `complete` exactly if it has no gaps. */
export interface ApiCoverage {
  /** rows, records, keys or files */
  readonly read: number;
  /** how many there are, if known; may be an estimate */
  readonly of?: number;
  readonly gaps: readonly ApiGap[];
}

export interface ApiGap {
  readonly why: string;
  /** how much was skipped, if known */
  readonly count?: number;
  /** `records`, `offsets`, `rows`, `keys`, `files`, `folders`, `items` or `bytes` */
  readonly unit?: string;
  /** true: `cursor` or `resume` continues there */
  readonly resumable: boolean;
}

export interface ApiNode<Link = Uri> {
  readonly uri: Link;
  readonly label: string;
  /** `<system>.<what>`: `hdfs.file`, `redis.key`, `kafka.topic` */
  readonly kind: string;
  readonly detail?: string;
  readonly expandable: boolean;
}

export interface ReadOptions {
  readonly offset?: number;
  readonly length?: number;
  readonly signal?: AbortSignal;
}

/** For connections with `"readFrom": "replica"`. */
export interface ApiOrigin {
  /** set if at least a part was read from a replica, and may be stale */
  readonly fromReplica?: true;
}

export interface ApiContent extends ApiOrigin, ApiCompleteness {
  readonly bytes: Uint8Array;
  /** bytes of the whole document, where known */
  readonly total?: number;
}

export interface DecodeOptions {
  /** as a rule of `decode` in the settings writes it: `gzip > csv`, `proto/user.proto:shop.User` */
  readonly as?: string;
  /** names of the columns that are wanted; all if absent */
  readonly columns?: readonly string[];
  readonly cursor?: string;
  /** rows at most (500 if absent) */
  readonly limit?: number;
  readonly signal?: AbortSignal;
}

/** A part of a Kafka record whose format is a guess. */
export interface ApiGuess {
  readonly part: "key" | "value" | "header";
  /** of a header */
  readonly name?: string | Uint8Array;
  readonly format: readonly string[];
}

export interface ApiDecoded extends ApiOrigin {
  /** the outermost first: `["gzip", "csv"]`; `["bytes"]` where nothing fits. Of a Kafka record, that of its value */
  readonly format: readonly string[];
  /** who chose the format: a rule, the schema that the value names, the bytes, or `as`; "guess": other bytes may look the same */
  readonly chosen: "rule" | "registry" | "content" | "asked" | "guess";
  /** of a Kafka record; absent if nothing is guessed */
  readonly guesses?: readonly ApiGuess[];
  readonly schema?: {
    readonly name: string;
    readonly version?: number;
    readonly id?: number | string;
    readonly text: string;
  };
  readonly value?: unknown;
  readonly columns?: readonly { readonly name: string; readonly type: string }[];
  /** for each row a value for each column; `undefined` where the row lacks it */
  readonly rows?: readonly (readonly unknown[])[];
  /** there are more rows: ask again with it */
  readonly cursor?: string;
  /** false: something is missing that no cursor leads to, and `problem` says why */
  readonly complete: boolean;
  readonly coverage: ApiCoverage;
  readonly why?: string;
  /** the same as `why` */
  readonly problem?: string;
}

export interface ApiFact {
  readonly label: string;
  readonly value: string;
}

/** Nodes are named by their id in Kafka and ZooKeeper, and elsewhere by `host:port`. */
export interface ApiHealth<Link = Uri> extends ApiCompleteness {
  /** milliseconds since 1970 */
  readonly takenAt: number;
  /** "degraded": all data can be read and written, but a member is down or behind · "unavailable": some reads or writes fail */
  readonly state: "available" | "degraded" | "unavailable" | "unknown";
  /** further node failures, in the worst case, after which all data can still be read and written; null: unknown */
  readonly tolerates: number | null;
  /** the nodes whose failure alone stops some reads or writes */
  readonly critical: readonly string[];
  readonly summary: string;
  readonly quorums: readonly ApiQuorum[];
  /** the most severe first */
  readonly findings: readonly ApiFinding<Link>[];
  /** `what` is `leaders`, `bytes`, `slots`, `keys`, `space`, `queues`, `ownership` or `connections` */
  readonly balance: readonly {
    readonly what: string;
    readonly shares: readonly { readonly node: string; readonly value: number }[];
  }[];
  /** what could not be read, with the missing permission if that is the cause */
  readonly missing: readonly ApiMissing[];
}

export interface ApiQuorum {
  readonly name: string;
  readonly protocol: string;
  /** null: there is none, or it is unknown */
  readonly leader: string | null;
  /** term or epoch */
  readonly term?: number;
  readonly members: readonly ApiQuorumMember[];
}

export interface ApiQuorumMember {
  readonly id: string;
  readonly role: string;
  /** null: unknown, for example because it is unreachable from here */
  readonly up: boolean | null;
  /** how far it is behind the leader, in `lagUnit` */
  readonly lag?: number;
  readonly lagUnit?: "entries" | "bytes" | "ms";
}

export interface ApiFinding<Link = Uri> {
  readonly rule: string;
  readonly severity: "error" | "warning" | "info";
  readonly text: string;
  /** what to do */
  readonly fix: string;
  readonly uri?: Link;
}

export interface LagOptions {
  readonly groups?: readonly string[];
  readonly signal?: AbortSignal;
}

export interface ApiLag extends ApiCompleteness {
  /** milliseconds since 1970 at which the commits were read; the ends were read after them */
  readonly takenAt: number;
  /** worst first */
  readonly groups: readonly ApiGroupLag[];
  /** what could not be read: a broker that did not answer */
  readonly missing: readonly ApiMissing[];
}

export interface ApiGroupLag {
  readonly group: string;
  /** `classic`, `consumer`, `share`, `streams`; `stream` for Redis */
  readonly type: string | null;
  /** as Kafka writes it: `Stable`, `Empty` */
  readonly state: string | null;
  readonly verdict: {
    /** `OK`, `STALLED`, …: one of `VERDICTS` in lag/snapshot.ts */
    readonly state: string;
    readonly rule: string;
    readonly inputs: Readonly<Record<string, string | number | boolean | null>>;
    readonly text: string;
  };
  /** the sum over the partitions whose lag is known, in decimal digits; null where it is of none */
  readonly lag: string | null;
  /** false: the lag of some partitions is not known, so `lag` is the least that it can be */
  readonly complete: boolean;
  readonly partitions: readonly ApiPartitionLag[];
  /** only for the group of a Redis stream, whose one partition has no offsets */
  readonly stream?: ApiStreamGroup;
  readonly problem?: ApiLagProblem;
}

/** Counts in decimal digits; null: unknown. */
export interface ApiStreamGroup {
  readonly undelivered: string | null;
  /** false: `undelivered` is unknown, or is the server's unverified figure */
  readonly exact: boolean;
  readonly pending: string;
  /** entries that were trimmed or deleted before they were delivered */
  readonly lost: string | null;
  readonly lastDeliveredId: string;
  /** null if they were not read */
  readonly consumers: readonly { readonly name: string; readonly pending: string; readonly idleMs: number }[] | null;
}

/** Offsets in decimal digits; null: there is none, or `problem` says why it is not known. */
export interface ApiPartitionLag {
  readonly topic: string;
  readonly partition: number;
  readonly logStart: string | null;
  readonly committed: string | null;
  readonly lastStable: string | null;
  readonly end: string | null;
  readonly lag: string | null;
  readonly timeLag?: { readonly ms: number; readonly method: "record" | "interpolated" };
  /** the id of the member that it is assigned to */
  readonly member?: string;
  readonly problem?: ApiLagProblem;
}

export interface ApiLagProblem {
  /** `denied`, `unreachable`, `leaderless`, `deleted`, `loading`, `unsupported`, `failed` */
  readonly kind: string;
  readonly why: string;
}

export interface LocksOptions {
  readonly patterns?: readonly string[];
  readonly signal?: AbortSignal;
}

export interface ApiLocks extends ApiCompleteness {
  /** milliseconds since 1970, before the first question was sent */
  readonly takenAt: number;
  /** what the scan for names has seen so far; null where nothing was scanned */
  readonly coverage: { readonly scanned: number; readonly of?: number; readonly complete: boolean } | null;
  /** worst first */
  readonly locks: readonly ApiLock[];
  /** what could not be read: a master that did not answer */
  readonly missing: readonly ApiMissing[];
}

export interface ApiLock {
  readonly name: string;
  /** `redlock`, `cas`, `redisson-lock`, …: an id in `CONVENTIONS` in locks/conventions.ts, or `own:<pattern>` */
  readonly convention: string;
  readonly confidence: "pattern" | "shape" | "guess";
  /** `held`, `leaked`, `split`, …: one of `LOCK_STATES` in locks/snapshot.ts */
  readonly state: string;
  /** in its library's own terms; absent where nobody holds it */
  readonly holder?: string;
  /** all of them; where nobody has a quorum, those whose values are there */
  readonly holders?: readonly ApiHolder[];
  /** null: it never expires, or nobody holds it (see `state`) */
  readonly ttlMs: number | null;
  readonly acquiredCount?: number;
  readonly fencing?: string;
  /** `of` is the number of masters that the profile names */
  readonly quorum?: { readonly have: number; readonly need: number; readonly of: number; readonly unreachable: number };
  readonly waiters: { readonly count: number; readonly order?: readonly ApiWaiter[] } | "unknown";
  /** sentences that can be checked with redis-cli, the rule of the state first */
  readonly evidence: readonly string[];
}

export interface SearchOptions {
  /** occurs in the key, the value or the headers, as a reader sees them */
  readonly text?: string;
  /** of `text` and `contains`; case does not matter if absent */
  readonly matchCase?: boolean;
  /** `field` is a path such as `value.customer`, `headers.trace-id`, `key` or `partition` */
  readonly where?: readonly ApiFieldCondition[];
  /** The key's bytes, or the text of its row. It is looked for where Java's producers put it, and elsewhere if it is not there. */
  readonly key?: string | Uint8Array;
  /** `value.amount > 100 and not headers.test` */
  readonly expression?: string;
  /** milliseconds since 1970, an offset, or what a consumer group has not read yet */
  readonly from?: ApiPosition;
  /** the first one that does not count any more; absent: the end at this moment */
  readonly to?: ApiPosition;
  readonly order?: "newest" | "oldest";
  /** of times without an offset in `expression`, such as `Asia/Shanghai`; absent: that of this machine */
  readonly timeZone?: string;
  /**
   * For servers on which reading values leaves a trace, such as a reset idle time in Redis. true: values are searched.
   * false: only names are, and `why` says so. Absent: in the extension API, the search pauses before it reads values, and
   * `cursor` continues it; elsewhere the same as false.
   */
  readonly allowTrace?: boolean;
  readonly limit?: number;
  readonly cursor?: string;
  readonly signal?: AbortSignal;
}

export type ApiFieldCondition =
  | { readonly field: string; readonly equals: string | number | bigint | boolean | null }
  | { readonly field: string; readonly contains: string };

export type ApiPosition = number | { readonly offset: number | bigint } | { readonly group: string };

export interface ApiSearch<Link = Uri> extends ApiOrigin {
  readonly hits: readonly ApiHit<Link>[];
  /** Offsets from `from` to before `to` were read, of `of` that were asked for (absent where that is not known); or so many things. */
  readonly searched: readonly ApiSearched[];
  readonly complete: boolean;
  readonly coverage: ApiCoverage;
  /** why it is not complete, where it is not for the limit: a broker is down */
  readonly why?: string;
  readonly cursor?: string;
}

export interface ApiHit<Link = Uri> {
  readonly uri: Link;
  /** milliseconds since 1970; absent where there is none */
  readonly time?: number;
  /** the place that matches, with a few words around it */
  readonly found: string;
  /** set if `read_committed` consumers do not get the record, or not yet; `found` then begins with a mark */
  readonly transaction?: "aborted" | "open";
}

export interface ApiSearched {
  /** `orders/2` */
  readonly what: string;
  readonly from: number;
  readonly to: number;
  readonly of?: number;
  readonly problem?: string;
}

export interface ApiHolder {
  readonly id: string;
  readonly mode?: "read" | "write";
  readonly count?: number;
  /** its entry of CLIENT LIST, where one is surely its */
  readonly client?: { readonly address: string; readonly name?: string };
}

export interface ApiWaiter {
  readonly id: string;
  /** when it will be passed over, in milliseconds since 1970 by the server's clock */
  readonly deadline?: number;
}
