import { type Address, child } from "../../../core/address";
import type {
  ErrorCounts,
  ItemName,
  ItemPage,
  ItemSource,
  KeptState,
  ScannedItem,
  ScanRequest,
} from "../../../core/contract/changes";
import type { Gap } from "../../../core/contract/coverage";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import { gap } from "../../../core/coverage";
import { type Failure, formatReason, isFailure, orFailure } from "../../../core/failure";
import type { Text } from "../../../core/text";
import { ByteList } from "../../kit/names/byte-list";
import { keyName, keyValue } from "../../kit/names/name-address";
import { describeIdleReset } from "../../kit/search/trace";
import type { Opened } from "../client/connect";
import { knowsFieldTtls } from "../client/identity";
import { countKeys, findUsedDatabases, readDatabases } from "../keys/databases";
import type { IdleTimeKeeper } from "../keys/idle-times";
import { KEYS_MOVED, KeyWalk, planWalk, toPrefixPattern, type WalkPosition } from "../keys/key-walk";
import { USUAL_COUNT } from "../keys/scan-count";
import { type KeyTarget, type RedisTarget, requireTarget } from "../keys/target";
import { BulkReader } from "../values/bulk-reader";
import { MemberWriter } from "../values/member-writer";
import { countErrors } from "./error-counters";
import { describeHidden, toKeptDocument } from "./kept-key";
import { KeyBatch } from "./key-batch";

/** A page lists keys until it has this many, for this many milliseconds, or until a step has this many bytes. */
const [PAGE_KEYS, LISTING_MS, LONG_NAMES_BYTES] = [8_000, 200, 1024 * 1024];
/** Number of deferred keys in one batch. */
const MAX_DEFERRED_BATCH = 128;
/** Where a scan continues. */
interface Position {
  readonly walk: WalkPosition;
  /** listed keys that are still to be read, in Latin-1 */
  readonly deferred: readonly string[];
  /** whether the scanned key may exist */
  readonly isFound: boolean;
}

/** The keys of a connection, a database or a prefix, or one key. Always reads from the primaries. */
export class RedisChanges implements ItemSource {
  readonly kind = "items";
  readonly describeChange = describeHidden;
  private readonly accepted = new Set<string>();

  /** @param timeout of one call in milliseconds */
  constructor(
    private readonly opened: Opened,
    private readonly delimiter: () => string,
    private readonly timeout: () => number,
    private readonly locks: IdleTimeKeeper,
    private readonly decoder?: ValueDecoder,
  ) {}

  get nameItem(): (address: Address) => ItemName {
    return nameKeys(this.delimiter());
  }

  async trace(address: Address): Promise<Text | undefined> {
    requireTarget(address);
    return this.opened.noTouch ? undefined : describeIdleReset(0, true);
  }

  async scan(address: Address, { cursor, readsValues }: ScanRequest, signal: AbortSignal): Promise<ItemPage> {
    const target = requireTarget(address);
    const { position, gaps } =
      cursor === undefined ? await this.begin(target, signal) : { position: JSON.parse(cursor) as Position, gaps: [] };
    const pattern = target.kind === "namespace" ? toPrefixPattern(target.prefix) : undefined;
    const walk = new KeyWalk(this.opened.deployment, position.walk, { pattern, maxNames: USUAL_COUNT });
    const { page, deferred } = await this.readStep(address, target, walk, position.deferred, readsValues, signal);
    const isFound = position.isFound || page.items.length > 0 || !!page.unlisted?.length;
    const all = [...gaps, ...(page.gaps ?? [])];
    const rest: Position = { walk: walk.position, deferred, isFound };
    if (!walk.isDone) return { ...page, gaps: all, cursor: JSON.stringify(rest) };
    if (await walk.hasMoved(signal))
      return { ...page, gaps: [...all, gap(KEYS_MOVED)], unlisted: [toScope(address, target)] };
    return { ...page, gaps: all, isAbsent: target.kind === "key" && !isFound };
  }

  async countItems(address: Address, signal: AbortSignal): Promise<number | undefined> {
    const target = requireTarget(address);
    if (target.kind === "database") return countKeys(this.opened, target.db, signal);
    const known = target.kind === "root" ? await readDatabases(this.opened, signal) : undefined;
    if (!known || isFailure(known) || known.missing) return undefined;
    return [...known.facts.values()].reduce((sum, { keys }) => sum + keys, 0);
  }

  countErrors(since: string | undefined, signal: AbortSignal): Promise<ErrorCounts | undefined> {
    return countErrors(this.opened, since, signal);
  }

  async toDocument(address: Address, state: KeptState, signal: AbortSignal): Promise<DocumentPart> {
    const { key } = requireTarget(address) as KeyTarget;
    return { ...(await toKeptDocument(state, new MemberWriter(key, signal, this.decoder))), source: keyValue(key) };
  }

  private async begin(target: RedisTarget, signal: AbortSignal): Promise<{ position: Position; gaps: readonly Gap[] }> {
    const { deployment } = this.opened;
    if (target.kind === "key") {
      const { hostPort } = (await deployment.locate(signal))(target.key);
      return { position: { walk: { parts: [[target.db, hostPort]] }, deferred: [], isFound: false }, gaps: [] };
    }
    const { databases, gaps } = await findUsedDatabases(this.opened, target, signal);
    return {
      position: { walk: await planWalk(deployment, databases, signal), deferred: [], isFound: false },
      gaps,
    };
  }

  /** If one of several nodes or databases fails, the others are still read. */
  private async readStep(
    address: Address,
    target: RedisTarget,
    walk: KeyWalk,
    waiting: readonly string[],
    readsValues: boolean,
    signal: AbortSignal,
  ): Promise<{ page: ItemPage; deferred: readonly string[] }> {
    const { db } = walk;
    const database = child({ ...address, path: [] }, `${db}`);
    const nodes = await this.opened.deployment.nodes(signal);
    const read = async () => {
      const { node } = await walk.findPart(signal);
      const bulk = new BulkReader(this.opened.deployment, node, db, this.accepted, signal);
      const options = {
        readsValues,
        hasFieldTtls: knowsFieldTtls(this.opened.identity),
        timeout: this.timeout(),
        isDeferred: waiting.length > 0,
      };
      const { batches, tooLong } = await listKeys(walk, target, waiting, signal);
      if (readsValues)
        await Promise.all(batches.map((keys) => this.locks.beforeReading(this.opened, db, keys, signal)));
      const results = await Promise.all(batches.map((keys) => new KeyBatch(bulk, database, keys, options).read()));
      const deferred = results.flatMap((result) => result.deferred.map((key) => key.toString("latin1")));
      const page = {
        items: ([] as ScannedItem[]).concat(...results.map(({ items }) => items)),
        gaps: [...results.flatMap(({ gaps }) => gaps), ...(tooLong ? [gap(tooLong.what)] : [])],
        unlisted: tooLong ? [database] : results.flatMap(({ unlisted }) => unlisted),
      };
      return { page, deferred: [...waiting.slice(MAX_DEFERRED_BATCH), ...deferred] };
    };
    const result = await read().catch(orFailure(signal));
    if (isFailure(result) || (walk.isPartListed && result.deferred.length === 0)) walk.nextPart();
    if (!isFailure(result)) return result;
    if (target.kind === "root" && result.code === "notFound") return { page: { items: [] }, deferred: [] };
    if (nodes.length === 1 && (target.kind !== "root" || db === this.opened.home)) throw result;
    return { page: { items: [], gaps: [gap(formatReason(result))], unlisted: [database] }, deferred: [] };
  }
}

/** The next keys, in two batches if there are many: see `BulkReader.inTurn`. */
async function listKeys(
  walk: KeyWalk,
  target: RedisTarget,
  deferred: readonly string[],
  signal: AbortSignal,
): Promise<{ batches: readonly ByteList[]; tooLong?: Failure }> {
  if (deferred.length)
    return { batches: [ByteList.of(deferred.slice(0, MAX_DEFERRED_BATCH).map((key) => Buffer.from(key, "latin1")))] };
  if (target.kind === "key") return { batches: [ByteList.of([target.key])] };
  const lists: ByteList[] = [];
  const endsAt = performance.now() + LISTING_MS;
  for (let keys = 0; ;) {
    const { items, tooLong } = await walk.scan(signal);
    lists.push(items);
    keys += items.length;
    const isFull = keys >= PAGE_KEYS || items.bytes.length >= LONG_NAMES_BYTES || performance.now() >= endsAt;
    if (!walk.isPartListed && !tooLong && !isFull) continue;
    const half = keys < PAGE_KEYS / 2 ? lists.length : Math.ceil(lists.length / 2);
    return { batches: [lists.slice(0, half), lists.slice(half)].map(ByteList.concat), tooLong };
  }
}

/** The address that all items of a scan are at or below. A prefix is not a parent in the path of a key. */
const toScope = (address: Address, target: RedisTarget): Address =>
  target.kind === "root" ? address : target.database;

const nameKeys =
  (delimiter: string) =>
  ({ path: [db, key = ""] }: Address): ItemName => ({
    path: keyName(key),
    delimiter: delimiter || undefined,
    scope: `db${db}`,
  });
