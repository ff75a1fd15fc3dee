// The table of a server, database or prefix. Its hits come from a listing or a walk, and then get their facts and small values.
import type { SearchedItem, SearchFilter, SearchHit, SearchSource, SearchStep } from "../../../core/contract/search";
import { isFailure, isUnanswered } from "../../../core/failure";
import { UNDECODED } from "../../kit/decoded-value";
import { ByteList } from "../../kit/names/byte-list";
import { RecentCache } from "../../kit/recent-cache";
import { ContentSearch } from "../../kit/search/content-search";
import { NamedItem, UNREAD_CONTENT } from "../../kit/search/items";
import type { SearchedSession } from "../../kit/search/reading";
import { toItemFacts, type WalkOptions } from "../../kit/search/walk-options";
import type { IdleTimeKeeper } from "../keys/idle-times";
import { parseTarget } from "../keys/target";
import type { RedisTree } from "../tree/redis-tree";
import { listKeys } from "./key-listing";

/** The value of a key that takes more memory is not read merely to fill its row. */
const MAX_ROW_BYTES = 32 * 1024;
/** The limits for the steps that wait for their repetition. */
const MAX_WAIT_MS = 30 * 60_000;
const MAX_WAITING = 8;

const EVERYTHING: SearchFilter = { matches: async () => "" };

interface KeyTableParts extends Pick<WalkOptions, "keyFacts" | "prefetch"> {
  readonly tree: RedisTree;
  readonly session: SearchedSession;
  /** Absent if values are read from replicas. */
  readonly locks?: IdleTimeKeeper;
}

interface KeyRow {
  readonly name: Buffer;
  readonly type: string;
  readonly facts: SearchedItem["facts"];
  hit: SearchHit;
}

/** Undefined for a hit that is no key, such as a database whose name matches. */
function findDatabase({ address }: SearchHit): number | undefined {
  const target = parseTarget(address);
  return target?.kind === "key" ? target.db : undefined;
}

/** Adds `SearchRequest.keyTable` to a search. */
export function withKeyTable(walk: SearchSource, parts: KeyTableParts): SearchSource {
  const { tree, session, locks, keyFacts, prefetch } = parts;
  /** A walk returns each hit once, so its step is kept until the rows are complete. */
  const waiting = new RecentCache<SearchStep>(MAX_WAIT_MS, MAX_WAITING);
  return {
    async search(address, request, signal) {
      const { keyTable, sink, filter, cursor, from, to } = request;
      const target = parseTarget(address);
      const folder = target?.kind === "database" || target?.kind === "namespace" ? target : undefined;
      if (!keyTable || sink || (!folder && address.path.length > 0)) return walk.search(address, request, signal);
      const mayRead = request.allowTrace === true || tree.mayTouch;
      const complete = async ({ hits }: SearchStep) => {
        const completed: (readonly SearchHit[])[] = [];
        for (const [db, own] of Map.groupBy(hits, (hit) => folder?.db ?? findDatabase(hit)))
          completed.push(db === undefined ? own : await completeHits(db, own, mayRead, signal));
        return completed.flat();
      };
      if (folder && filter.readsOnlyKeys && !from && !to) {
        const step = await listKeys(tree, keyFacts, folder, request, signal);
        const hits: SearchHit[] = [];
        // The facts may have changed meanwhile, and a rule of the settings may hide a value.
        for (const hit of await complete(step)) if ((await filter.matches(hit.item)) !== undefined) hits.push(hit);
        return { ...step, hits };
      }
      const id = `${cursor} `;
      const step = waiting.get(id) ?? (await walk.search(address, request, signal));
      if (cursor) waiting.set(id, step);
      const hits = await complete(step);
      signal.throwIfAborted();
      waiting.clear(id);
      return { ...step, hits };
    },
  };

  /** Leaves out the keys that are gone. */
  async function completeHits(db: number, hits: readonly SearchHit[], mayRead: boolean, signal: AbortSignal) {
    const names = hits.map(({ item }) => Buffer.from(item.key ?? []));
    const summaries = await tree.summaries.read(tree.scanRoute(db), db, names, ["type", "ttl", "memory"], signal);
    const delimiter = tree.delimiter().toString();
    const rows = hits.flatMap((hit, at): KeyRow[] => {
      const [name, summary] = [names[at] as Buffer, summaries[at]];
      const { type = "", ttl, memory } = !summary || isFailure(summary) ? {} : summary;
      if (type === "none") return [];
      const size = memory === undefined ? undefined : Number(memory);
      const current = toItemFacts({ type: type || undefined, ttlMs: ttl === -1 ? null : ttl, size, delimiter });
      const facts = new Map([...hit.item.facts, ...current]);
      if (hit.item.value && hit.item instanceof NamedItem)
        return [{ name, type, facts, hit: { ...hit, item: hit.item.withFacts(facts) } }];
      const item = new NamedItem({ name, address: hit.address, facts }, UNREAD_CONTENT, signal);
      const unread = (size ?? 0) > MAX_ROW_BYTES ? "large" : mayRead || !type ? "unavailable" : "trace";
      return [{ name, type, facts, hit: { ...hit, item, unread } }];
    });
    const readable = rows.filter(({ type, hit }) => type && hit.unread === "unavailable");
    await readValues(db, readable, signal).catch((error: unknown) => {
      // A user who may not read values still gets the rows.
      if (signal.aborted || !isFailure(error) || isUnanswered(error)) throw error;
    });
    return rows.map(({ hit }) => hit);
  }

  /** Replaces the hit of each row whose value can be read in one piece. */
  async function readValues(db: number, rows: readonly KeyRow[], signal: AbortSignal): Promise<void> {
    if (!rows[0]) return;
    const names = rows.map(({ name }) => name);
    await locks?.beforeReading(tree.opened, db, ByteList.of(names), signal);
    const types = rows.map(({ type }) => type);
    const values = await prefetch?.(names, types, rows[0].hit.address, session.decoder ?? UNDECODED, signal);
    for (const [at, row] of rows.entries()) {
      const value = values?.[at];
      // A value is deferred only after megabytes of others, where the server has not told their sizes.
      if (!value || value === "deferred") continue;
      const content = new ContentSearch(session, { address: row.hit.address }, row.name);
      content.type = row.type;
      content.keyFacts = row.facts;
      content.takePrefetched(value);
      const found: SearchHit[] = [];
      await content.next({ filter: EVERYTHING, limit: 1 }, signal, found);
      if (found[0]) row.hit = { ...found[0], found: row.hit.found };
    }
  }
}
