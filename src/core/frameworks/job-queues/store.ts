import { getOrCreate } from "../../collections/group-by";
import type { Decoded } from "../../values/decoded";

/** A read-only command on one key. */
export type KeyRead = readonly [command: string, key: string, ...args: string[]];

/** One database during one call, as the Redis source provides it. */
export interface JobDatabase {
  readonly db: number;
  /** Milliseconds since 1970 by the server's clock. */
  readonly now: number;
  /** Milliseconds that the server's clock is ahead of ours. */
  readonly clockOffset: number;
  /**
   * Sends commands together. A response has Buffers, numbers, nulls and arrays, as in RESP2 or RESP3. It is null for a
   * key of another type, and an Error if the command failed.
   */
  read(reads: readonly KeyRead[]): Promise<readonly unknown[]>;
  /** The connections of other programs to all masters, in any database; undefined unless all are known. */
  listClients(): Promise<readonly RedisClient[] | undefined>;
  /** Returns the bytes if they do not decode. @param format as in a rule, such as `zlib > text`; absent: detected */
  decode(bytes: Uint8Array, key: string, format?: string): Promise<Decoded>;
}

/** The fields `name`, `addr`, `db` and `cmd` of CLIENT LIST. */
export interface RedisClient {
  readonly name: string;
  readonly address: string;
  /** The server that has listed it. */
  readonly node: string;
  readonly db: number;
  readonly command: string;
}

export interface Collection {
  readonly key: string;
  readonly type: "list" | "zset" | "set" | "hash";
  /** True: a list or sorted set is read from its end. */
  readonly isReversed?: boolean;
  /** Limits of the scores that `page` returns, for a sorted set that is read from its start. */
  readonly aboveScore?: number;
  readonly upToScore?: number;
}

export interface StoredEntry {
  /** The key of its collection. */
  readonly key: string;
  /** An element, a member, or the value of a hash field. */
  readonly value: Buffer;
  readonly score?: number;
}

export interface EntryPage {
  readonly entries: readonly StoredEntry[];
  /** Absent on the last page. */
  readonly cursor?: string;
}

export interface StreamEvent {
  readonly id: string;
  readonly at: number;
  readonly fields: ReadonlyMap<string, string>;
}

interface PendingRead {
  readonly read: KeyRead;
  resolve(response: unknown): void;
  reject(error: unknown): void;
}

const COUNT = { list: "LLEN", zset: "ZCARD", set: "SCARD", hash: "HLEN" } as const;
/** Max members of a registry of queues or workers. */
const MAX_MEMBERS = 10_000;
/** Max jobs that one refresh reads to tell their states, in all queues together. */
const MAX_INSPECTED = 1_000;

/**
 * The reads of job libraries. Those that start together share a round trip, across all queues. A key that is missing or
 * has another type reads as empty.
 */
export class JobStore {
  readonly now: number;
  private pending: PendingRead[] = [];
  private inspected = 0;
  private readonly shared = new Map<unknown, Map<string, unknown>>();
  private clients?: Promise<readonly RedisClient[] | undefined>;

  constructor(private readonly database: JobDatabase) {
    this.now = database.now;
  }

  /** Calls `read(store, name)` once for all queues that pass the same function and name. */
  share<T>(read: (store: JobStore, name: string) => T, name: string): T {
    const results = getOrCreate(this.shared, read, () => new Map());
    return getOrCreate(results, name, () => read(this, name)) as T;
  }

  /** The connections of other programs to this database; undefined if the server does not tell. */
  listClients(): Promise<readonly RedisClient[] | undefined> {
    this.clients ??= this.database.listClients().then((all) => all?.filter(({ db }) => db === this.database.db));
    return this.clients;
  }

  /** Whether it is certain that no such connection exists. A live worker has one, unlike a killed one whose keys remain. */
  async hasNoClient(matches: (client: RedisClient) => boolean = () => true): Promise<boolean> {
    return (await this.listClients())?.some(matches) === false;
  }

  /** Whether this refresh may read that many more jobs. One caller gets at most half of what is left. */
  mayInspect(jobs: number): boolean {
    const isAllowed = jobs <= (MAX_INSPECTED - this.inspected) / 2;
    if (isAllowed) this.inspected += jobs;
    return isAllowed;
  }

  /** Counts jobs whose number was not known before they were read. */
  spendInspected(jobs: number): void {
    this.inspected = Math.min(this.inspected + jobs, MAX_INSPECTED);
  }

  /** Returns the bytes if they do not decode. @param format as in a rule, such as `pickle`; absent: detected */
  async decode(bytes: Uint8Array | undefined, key: string, format?: string): Promise<Decoded | undefined> {
    return bytes && this.database.decode(bytes, key, format);
  }

  /** "none" for a missing key. Unlike the other reads, it leaves the key's idle time unchanged. */
  type(key: string): Promise<string> {
    return this.send(["TYPE", key]).then(String);
  }

  async exists(key: string): Promise<boolean> {
    return (await this.type(key)) !== "none";
  }

  /** The milliseconds until a key expires; negative if it is missing or never does. It leaves the idle time unchanged. */
  timeToLive(key: string): Promise<number> {
    return this.send(["PTTL", key]).then(Number);
  }

  count({ key, type }: Collection): Promise<number> {
    return this.send([COUNT[type], key]).then(Number);
  }

  /** Like `count` for each, with one promise for all. Most of a refresh's time goes to promises. */
  countAll(collections: readonly Collection[]): Promise<number[]> {
    return new Promise((resolve, reject) => {
      const sizes: number[] = [];
      const take = (size: unknown) => sizes.push(Number(size)) === collections.length && resolve(sizes);
      for (const { key, type } of collections) this.enqueue({ read: [COUNT[type], key], resolve: take, reject });
      if (!collections.length) resolve(sizes);
    });
  }

  /** The bounds are those of ZCOUNT: `-inf`, `5`, `(5`. */
  countScores(key: string, min: string, max: string): Promise<number> {
    return this.send(["ZCOUNT", key, min, max]).then(Number);
  }

  async score(key: string, member: string): Promise<number | undefined> {
    const score = await this.send(["ZSCORE", key, member]);
    return score === null ? undefined : Number(String(score));
  }

  async isMember(key: string, member: string): Promise<boolean> {
    return Number(await this.send(["SISMEMBER", key, member])) === 1;
  }

  async string(key: string): Promise<Buffer | undefined> {
    return toBytes(toArray(await this.send(["MGET", key]))[0]);
  }

  async fields<Name extends string>(key: string, ...names: Name[]): Promise<Partial<Record<Name, Buffer>>> {
    const values = toArray(await this.send(["HMGET", key, ...names]));
    const fields: Partial<Record<Name, Buffer>> = Object.create(null);
    for (const [index, name] of names.entries()) fields[name] = toBytes(values[index]);
    return fields;
  }

  /** The members of a set that lists queues or workers. */
  async members(key: string): Promise<string[]> {
    return [...new Set((await this.first({ key, type: "set" }, MAX_MEMBERS)).map(({ value }) => String(value)))];
  }

  /** The first entries of a collection. */
  first(collection: Collection, max: number): Promise<readonly StoredEntry[]> {
    const isOrdered = collection.type === "list" || collection.type === "zset";
    return isOrdered && max > 0 ? this.range(collection, 0, max - 1) : this.scanFirst(collection, max);
  }

  private async scanFirst(collection: Collection, max: number): Promise<readonly StoredEntry[]> {
    let { entries, cursor } = await this.page(collection, max);
    while (cursor !== undefined && entries.length < max) {
      const next = await this.page(collection, max - entries.length, cursor);
      entries = entries.concat(next.entries);
      cursor = next.cursor;
    }
    return entries.slice(0, max);
  }

  /** Up to `max` entries from each end of a list or sorted set, so that one unusual job does not stand for all. */
  async ends(collection: Collection, max: number): Promise<readonly StoredEntry[]> {
    return (
      await Promise.all([false, true].map((isReversed) => this.first({ ...collection, isReversed }, max)))
    ).flat();
  }

  /** All entries of a collection; undefined if it has more than `max`. */
  async all(collection: Collection, max: number): Promise<readonly StoredEntry[] | undefined> {
    const size = await this.count(collection);
    if (size > max) return undefined;
    return size ? this.first(collection, max) : [];
  }

  /** @param cursor for a list or sorted set, the number of entries to skip */
  async page(collection: Collection, size: number, cursor = "0"): Promise<EntryPage> {
    const { key, type, aboveScore, upToScore = Number.POSITIVE_INFINITY } = collection;
    if (type === "list" || type === "zset") {
      const start =
        Number(cursor) || (aboveScore === undefined ? 0 : await this.countScores(key, "-inf", `${aboveScore}`));
      const entries = (await this.range(collection, start, start + size - 1)).filter(
        ({ score = 0 }) => score <= upToScore,
      );
      return { entries, cursor: entries.length < size ? undefined : `${start + size}` };
    }
    const command = type === "set" ? "SSCAN" : "HSCAN";
    const [next = "0", items] = toArray(await this.send([command, key, cursor, "COUNT", `${size}`]));
    const values = type === "set" ? toArray(items) : toPairs(items).map(([, value]) => value);
    return { entries: toEntries(key, values), cursor: String(next) === "0" ? undefined : String(next) };
  }

  /** The last entries of a stream, with the newest first. @param upTo the ID of the newest entry to return */
  async lastEvents(key: string, max: number, upTo = "+"): Promise<StreamEvent[]> {
    const entries = toArray(await this.send(["XREVRANGE", key, upTo, "-", "COUNT", `${max}`]));
    return entries.map(toArray).map(([id, fields]) => ({
      id: String(id),
      at: Number.parseInt(String(id), 10),
      fields: new Map(toPairs(fields).map(([name, value]) => [String(name), String(value)])),
    }));
  }

  private async range({ key, type, isReversed }: Collection, from: number, to: number): Promise<StoredEntry[]> {
    if (type === "zset") {
      const members = await this.send([isReversed ? "ZREVRANGE" : "ZRANGE", key, `${from}`, `${to}`, "WITHSCORES"]);
      return toPairs(members).flatMap(([value, score]) =>
        Buffer.isBuffer(value) ? { key, value, score: Number(String(score)) } : [],
      );
    }
    const bounds = isReversed ? [-to - 1, -from - 1] : [from, to];
    const entries = toEntries(key, toArray(await this.send(["LRANGE", key, ...bounds.map(String)])));
    return isReversed ? entries.reverse() : entries;
  }

  private send(read: KeyRead): Promise<unknown> {
    return new Promise((resolve, reject) => this.enqueue({ read, resolve, reject }));
  }

  private enqueue(read: PendingRead): void {
    if (this.pending.push(read) === 1) setImmediate(() => void this.flush());
  }

  private async flush(): Promise<void> {
    const batch = this.pending;
    this.pending = [];
    try {
      const responses = await this.database.read(batch.map(({ read }) => read));
      batch.forEach(({ resolve, reject }, index) => {
        const response = responses[index] ?? null;
        if (response instanceof Error) reject(response);
        else resolve(response);
      });
    } catch (error) {
      for (const { reject } of batch) reject(error);
    }
  }
}

const toArray = (response: unknown): readonly unknown[] => (Array.isArray(response) ? response : []);

const toBytes = (response: unknown): Buffer | undefined => (Buffer.isBuffer(response) ? response : undefined);

const toEntries = (key: string, values: readonly unknown[]): StoredEntry[] =>
  values.filter(Buffer.isBuffer).map((value) => ({ key, value }));

function toPairs(response: unknown): (readonly [unknown, unknown])[] {
  const items = toArray(response).flat();
  return Array.from({ length: items.length >> 1 }, (_, index) => [items[2 * index], items[2 * index + 1]]);
}
