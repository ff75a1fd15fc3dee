import { type Address, child } from "../../../core/address";
import type {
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
import { Failure, formatReason, isFailure, orFailure } from "../../../core/failure";
import { count, type Text, text } from "../../../core/text";
import { ByteList } from "../../kit/names/byte-list";
import { keyName, keyValue } from "../../kit/names/name-address";
import { describeIdleReset } from "../../kit/search/trace";
import type { Opened } from "../client/connect";
import type { ServerNode } from "../client/deployment";
import { knowsFieldTtls } from "../client/identity";
import { refusalText } from "../client/refusals";
import { readKey } from "../documents/document";
import { KeyReader } from "../documents/key-reader";
import type { RedisLocks } from "../locks/source";
import { readDatabases } from "../tree/databases";
import { Scan } from "../tree/scanner";
import { type KeyTarget, type RedisTarget, requireTarget } from "../tree/target";
import { BulkReader } from "./bulk-reader";
import { describeHidden, KeptKey } from "./kept-key";
import { KeyBatch } from "./key-batch";

/** A page lists keys until it has this many, for this many milliseconds, or until a step has this many bytes. */
const [PAGE_KEYS, LISTING_MS, LONG_NAMES_BYTES] = [8_000, 200, 1024 * 1024];
/** Number of deferred keys in one batch. */
const DEFERRED_AT_ONCE = 128;
/** Number of databases that a server has by default. */
const USUAL_DATABASES = 16;
/** More than the document of any kept value. */
const WHOLE = { offset: 0, length: 16 * 1024 * 1024 };

const MOVED = gap(text("Keys may have moved between the nodes of the cluster while they were read."));

/** Where a scan continues. */
interface Position {
  /** the databases of each node that are left, beginning with the current one */
  readonly steps: readonly (readonly [db: number, hostPort: string])[];
  /** of SCAN; absent: the current step has listed all its keys */
  readonly cursor?: string;
  /** listed keys that are still to be read, in Latin-1 */
  readonly deferred: readonly string[];
  /** of the deployment when the scan began */
  readonly topology?: string;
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
    private readonly locks: Pick<RedisLocks, "beforeReading">,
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
    const { page, next } = await this.readStep(address, target, position, readsValues, signal);
    const isFound = next.isFound || page.items.length > 0 || !!page.unlisted?.length;
    const isStepDone = next.cursor === undefined && next.deferred.length === 0;
    const rest: Position = { ...next, isFound, ...(isStepDone && { steps: next.steps.slice(1), cursor: "0" }) };
    const all = [...gaps, ...(page.gaps ?? [])];
    if (rest.steps.length) return { ...page, gaps: all, cursor: JSON.stringify(rest) };
    if (target.kind !== "key" && (await this.hasMoved(position, signal)))
      return { ...page, gaps: [...all, MOVED], unlisted: [toScope(address, target)] };
    return { ...page, gaps: all, isAbsent: target.kind === "key" && !isFound };
  }

  async toDocument(address: Address, state: KeptState, signal: AbortSignal): Promise<DocumentPart> {
    const { db, key } = requireTarget(address) as KeyTarget;
    const kept = new KeptKey(state);
    const reader = new KeyReader(kept, db, key, signal, this.decoder);
    const { writable: _, ...part } = await readKey(reader, undefined, WHOLE, false);
    const notice = kept.total === undefined ? undefined : text("The newest of {0} entries", count(Number(kept.total)));
    return { ...part, source: keyValue(key), ...(notice && { notice }) };
  }

  private async begin(target: RedisTarget, signal: AbortSignal): Promise<{ position: Position; gaps: readonly Gap[] }> {
    const { deployment, home } = this.opened;
    if (target.kind === "key") {
      const { hostPort } = (await deployment.locate(signal))(target.key);
      return { position: { steps: [[target.db, hostPort]], cursor: "0", deferred: [], isFound: false }, gaps: [] };
    }
    const topology = await deployment.topology(signal);
    const nodes = await deployment.nodes(signal);
    const known = target.kind === "root" ? await readDatabases(this.opened, signal) : undefined;
    const usual = deployment.mode === "cluster" ? [0] : Array.from({ length: USUAL_DATABASES }, (_, db) => db);
    const others = isFailure(known) ? usual : (known?.facts.keys() ?? []);
    const databases = target.kind === "root" ? [...new Set([home, ...others])].sort((a, b) => a - b) : [target.db];
    const steps = databases.flatMap((db) => nodes.map(({ hostPort }) => [db, hostPort] as const));
    return {
      position: { steps, cursor: "0", deferred: [], topology, isFound: false },
      gaps: isFailure(known) ? [gap(text("Other databases may hold keys, too: {0}.", refusalText("INFO", known)))] : [],
    };
  }

  /** If one of several nodes or databases fails, the others are still read. */
  private async readStep(
    address: Address,
    target: RedisTarget,
    position: Position,
    readsValues: boolean,
    signal: AbortSignal,
  ): Promise<{ page: ItemPage; next: Position }> {
    const [db = 0, hostPort] = position.steps[0] ?? [];
    const database = child({ ...address, path: [] }, `${db}`);
    const nodes = await this.opened.deployment.nodes(signal);
    // A single server keeps its place when a Sentinel names another one; `hasMoved` notices that.
    const node = nodes.length === 1 ? nodes[0] : nodes.find((one) => one.hostPort === hostPort);
    const read = async () => {
      if (!node) throw new Failure({ code: "unavailable", what: MOVED.why });
      const bulk = new BulkReader(this.opened.deployment, node, db, this.accepted, signal);
      const options = {
        readsValues,
        hasFieldTtls: knowsFieldTtls(this.opened.identity),
        timeout: this.timeout(),
        isDeferred: position.deferred.length > 0,
      };
      const { batches, next, tooLong } = await this.listKeys(node, nodes.length, db, target, position, signal);
      if (readsValues)
        await Promise.all(batches.map((keys) => this.locks.beforeReading(this.opened, db, keys, signal)));
      const results = await Promise.all(batches.map((keys) => new KeyBatch(bulk, database, keys, options).read()));
      const deferred = results.flatMap((result) => result.deferred.map((key) => key.toString("latin1")));
      const page = {
        items: ([] as ScannedItem[]).concat(...results.map(({ items }) => items)),
        gaps: [...results.flatMap(({ gaps }) => gaps), ...(tooLong ? [gap(tooLong.what)] : [])],
        unlisted: tooLong ? [database] : results.flatMap(({ unlisted }) => unlisted),
      };
      return { page, next: { ...next, deferred: [...next.deferred, ...deferred] } };
    };
    const result = await read().catch(orFailure(signal));
    if (!isFailure(result)) return result;
    const next = { ...position, cursor: undefined, deferred: [] };
    if (target.kind === "root" && result.code === "notFound") return { page: { items: [] }, next };
    if (nodes.length === 1 && (target.kind !== "root" || db === this.opened.home)) throw result;
    return { page: { items: [], gaps: [gap(formatReason(result))], unlisted: [database] }, next };
  }

  /** The next keys, in two batches if there are many: see `BulkReader.inTurn`. */
  private async listKeys(
    node: ServerNode,
    nodes: number,
    db: number,
    target: RedisTarget,
    position: Position,
    signal: AbortSignal,
  ): Promise<{ batches: readonly ByteList[]; next: Position; tooLong?: Failure }> {
    const { deferred, cursor = "0" } = position;
    if (deferred.length) {
      const keys = ByteList.of(deferred.slice(0, DEFERRED_AT_ONCE).map((key) => Buffer.from(key, "latin1")));
      return { batches: [keys], next: { ...position, deferred: deferred.slice(DEFERRED_AT_ONCE) } };
    }
    if (target.kind === "key")
      return { batches: [ByteList.of([target.key])], next: { ...position, cursor: undefined } };
    const pattern = target.kind === "namespace" ? toPattern(target.prefix) : undefined;
    const scan = new Scan((command, inner) => node.scan(nodes, db, command, inner), pattern);
    const lists: ByteList[] = [];
    const endsAt = performance.now() + LISTING_MS;
    for (let [at, keys] = [cursor, 0]; ; ) {
      const { cursor: next, items, tooLong } = await scan.scanPacked(at, signal);
      lists.push(items);
      [at, keys] = [next, keys + items.length];
      if (
        at !== "0" &&
        !tooLong &&
        keys < PAGE_KEYS &&
        items.bytes.length < LONG_NAMES_BYTES &&
        performance.now() < endsAt
      )
        continue;
      const half = keys < PAGE_KEYS / 2 ? lists.length : Math.ceil(lists.length / 2);
      const batches = [lists.slice(0, half), lists.slice(half)].map(ByteList.concat);
      return { batches, next: { ...position, cursor: at === "0" ? undefined : at }, tooLong };
    }
  }

  private async hasMoved({ topology }: Position, signal: AbortSignal): Promise<boolean> {
    return topology === undefined || topology !== (await this.opened.deployment.topology(signal));
  }
}

/** The address that all items of a scan are at or below. A prefix is not a parent in the path of a key. */
const toScope = (address: Address, target: RedisTarget): Address =>
  target.kind === "root" ? address : target.database;

const toPattern = (prefix: Buffer): Buffer =>
  Buffer.from(`${prefix.toString("latin1").replace(/[*?[\]\\]/g, "\\$&")}*`, "latin1");

const nameKeys =
  (delimiter: string) =>
  ({ path: [db, key = ""] }: Address): ItemName => ({
    path: keyName(key),
    delimiter: delimiter || undefined,
    scope: `db${db}`,
  });
