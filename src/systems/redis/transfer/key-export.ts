import { chunks } from "../../../core/collections/chunks";
import { getOrCreate } from "../../../core/collections/group-by";
import type { ExportPage, ExportRequest } from "../../../core/contract/transfer";
import { gap } from "../../../core/coverage";
import { hasCode } from "../../../core/failure";
import { plural } from "../../../core/text";
import { keyNotFound } from "../../kit/keys/not-found";
import { ByteList } from "../../kit/names/byte-list";
import type { Opened } from "../client/connect";
import type { ServerNode } from "../client/deployment";
import { countKeys, findUsedDatabases } from "../keys/databases";
import type { IdleTimeKeeper } from "../keys/idle-times";
import { KEYS_MOVED, KeyWalk, planWalk, toPrefixPattern } from "../keys/key-walk";
import { USUAL_COUNT } from "../keys/scan-count";
import { type KeyTarget, type NamedKey, type RedisTarget, requireTarget } from "../keys/target";
import { BulkReader } from "../values/bulk-reader";
import { countEvicted, findReplyRoom } from "../values/reply-room";
import { SeenNames } from "../values/seen-names";
import { BATCH_KEYS, exportBatch } from "./export-batch";
import { exportKey } from "./export-key";
import { ExportScope } from "./export-scope";

/** A batch lists keys until it is full, has this many bytes of names, or has taken this many milliseconds. */
const [BATCH_BYTES, LISTING_MS] = [1024 * 1024, 200];

const selectKeys = (targets: readonly RedisTarget[]): readonly KeyTarget[] =>
  targets.filter((target) => target.kind === "key");

/** One export: finds the keys of its places or hits, and has each read once. */
export class KeyExport {
  /** By database. SCAN may repeat keys, places may overlap, and a key may have several hits. */
  private readonly seen = new Map<number, SeenNames>();
  private readonly accepted = new Set<string>();
  /** The counter of evicted keys before the first read, for each node that evicts. */
  private readonly evictedBefore = new Map<ServerNode, number>();
  private readonly targets: readonly RedisTarget[];
  private readonly namesDatabases: boolean;

  constructor(
    private readonly opened: Opened,
    private readonly locks: IdleTimeKeeper | undefined,
    private readonly request: ExportRequest,
    private readonly startedAt: number,
    private readonly signal: AbortSignal,
  ) {
    this.targets = request.places.map(requireTarget);
    const databases = new Set(this.targets.map((target) => (target.kind === "root" ? undefined : target.db)));
    this.namesDatabases = request.isCheckpoint === true || databases.size > 1 || databases.has(undefined);
  }

  async *read(): AsyncGenerator<ExportPage> {
    yield* this.readKeys();
    for (const names of this.seen.values()) names.release();
    let evicted = 0;
    for (const [node, before] of this.evictedBefore)
      evicted += (await countEvicted(node, this.opened.home, this.signal)) - before;
    if (evicted <= 0) return;
    const why = plural(
      evicted,
      "The server evicted 1 key meanwhile, which may be missing.",
      "The server evicted {0} keys meanwhile, which may be missing.",
    );
    yield { lines: [], items: 0, gaps: [gap(why)] };
  }

  /** Reads keys that it may have read before. Those that do not exist are left out. */
  readAgain(keys: readonly NamedKey[]): AsyncGenerator<ExportPage> {
    this.seen.clear();
    return this.readNamed(keys, false);
  }

  private async *readKeys(): AsyncGenerator<ExportPage> {
    const { hits, isCheckpoint } = this.request;
    if (hits) {
      // The hit of an entry stands for its key.
      for await (const page of hits)
        yield* this.readNamed(
          selectKeys(page.map(({ address }) => requireTarget({ ...address, path: address.path.slice(0, 2) }))),
          false,
        );
      return;
    }
    yield* this.readNamed(selectKeys(this.targets), !isCheckpoint);
    for (const target of this.targets) if (target.kind !== "key") yield* this.readPlace(target);
  }

  private async *readNamed(named: readonly NamedKey[], mustExist: boolean): AsyncGenerator<ExportPage> {
    const locate = await this.opened.deployment.locate(this.signal);
    for (const [db, inDatabase] of Map.groupBy(named, (target) => target.db))
      for (const [node, keys] of Map.groupBy(
        inDatabase.map(({ key }) => key),
        locate,
      ))
        for (const batch of chunks(keys, BATCH_KEYS)) {
          const scope = await this.openScope(node, db);
          yield* this.readBatches(scope, [ByteList.of(batch)]);
          const missing = mustExist ? scope.missing.map(keyNotFound) : [];
          if (mustExist && missing.length === this.targets.length) throw missing[0];
          if (missing.length) yield { lines: [], items: 0, gaps: missing.map(({ what }) => gap(what)) };
        }
  }

  private async *readPlace(target: Exclude<RedisTarget, KeyTarget>): AsyncGenerator<ExportPage> {
    const { opened, signal } = this;
    const { databases, gaps } = await findUsedDatabases(opened, target, signal);
    const isCounted = target.kind === "database" && this.targets.length === 1;
    const of = isCounted ? await countKeys(opened, target.db, signal) : undefined;
    const walk = new KeyWalk(opened.deployment, await planWalk(opened.deployment, databases, signal), {
      maxNames: USUAL_COUNT,
      pattern: target.kind === "namespace" ? toPrefixPattern(target.prefix) : undefined,
      // No node may be left out, so each gets the whole timeout.
      send: ({ node, db }, command, inner) => node.scan(1, db, command, inner),
    });
    while (!walk.isDone) {
      const scope = await this.openScope((await walk.findPart(signal)).node, walk.db);
      const first = await this.listBatch(walk, scope).catch((error: unknown) => {
        // Without INFO, the databases are guessed.
        if (gaps.length === 0 || !hasCode(error, "notFound")) throw error;
      });
      if (first)
        for await (const page of this.readBatches(scope, [first, await this.listBatch(walk, scope)], of))
          yield { ...page, of };
      if (!first || walk.isPartListed) walk.nextPart();
    }
    yield { lines: [], items: 0, of, gaps: (await walk.hasMoved(signal)) ? [...gaps, gap(KEYS_MOVED)] : gaps };
  }

  private async listBatch(walk: KeyWalk, scope: ExportScope): Promise<ByteList> {
    const lists: ByteList[] = [];
    const endsAt = performance.now() + LISTING_MS;
    for (let keys = 0, bytes = 0; !walk.isPartListed && keys < BATCH_KEYS && bytes < BATCH_BYTES;) {
      const { items, tooLong } = await walk.scan(this.signal);
      if (tooLong) scope.skip(tooLong);
      lists.push(items);
      keys += items.length;
      bytes += items.bytes.length;
      if (performance.now() > endsAt) break;
    }
    return ByteList.concat(lists);
  }

  /** With two batches, the server works on one while the other is formatted: see `BulkReader.inTurn`. */
  private async *readBatches(scope: ExportScope, listed: readonly ByteList[], of?: number): AsyncGenerator<ExportPage> {
    const { db } = scope.bulk;
    const seen = getOrCreate(this.seen, db, () => new SeenNames(of));
    let batches = listed.map((keys) => seen.addKeys(keys));
    for (const keys of batches) await this.locks?.beforeReading(this.opened, db, keys, this.signal);
    while (batches.length) {
      const results = await Promise.all(batches.map((keys) => exportBatch(scope, keys)));
      for (const { page, alone } of results) {
        yield page;
        for (const key of alone) yield* exportKey(scope, key, this.request.isCheckpoint);
      }
      batches = results.map(({ deferred }) => deferred).filter(({ length }) => length > 0);
    }
  }

  private async openScope(node: ServerNode, db: number): Promise<ExportScope> {
    const { home } = this.opened;
    if (!this.evictedBefore.has(node) && Number.isFinite(await findReplyRoom(node, home, this.signal)))
      this.evictedBefore.set(node, await countEvicted(node, home, this.signal));
    const bulk = new BulkReader(this.opened.deployment, node, db, this.accepted, this.signal);
    return new ExportScope(this.opened, bulk, this.namesDatabases ? db : undefined, this.startedAt);
  }
}
