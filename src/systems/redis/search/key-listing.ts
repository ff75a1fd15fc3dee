// Lists the keys of a table whose conditions need no value. A click starts it, so unlike a walk, it shares a large scan
// with the tree, and pauses at the tree's scan limit.

import { child } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { SearchHit, SearchRequest, SearchStep } from "../../../core/contract/search";
import { coverageOf, gap, IN_PROGRESS, pendingGap, searchStatus } from "../../../core/coverage";
import { hasCode, isFailure } from "../../../core/failure";
import { text, time } from "../../../core/text";
import { countBelow, namesAfter } from "../../kit/names/level";
import { countText, MIN_LONG_NAME_BYTES } from "../../kit/names/name-tree";
import { NamedItem, UNREAD_CONTENT } from "../../kit/search/items";
import { LONG_NAMES } from "../../kit/search/listings/keys";
import { toItemFacts, type WalkOptions } from "../../kit/search/walk-options";
import type { RedisTarget } from "../keys/target";
import type { RedisTree } from "../tree/redis-tree";

export type KeyFolder = Extract<RedisTarget, { kind: "database" | "namespace" }>;

/** A database with up to this many keys is scanned again for a click, too. */
const MAX_RESCANNED = 20_000;
/** The names that one step tests. */
const MAX_TESTED = 2_000;
/** More names are tested in the order of their bytes, which needs no sorting. */
const MAX_IN_TREE_ORDER = 20_000;

const UNTESTED = text("The condition could not be tested on them. Check the user's permissions.");

/** The content of a cursor. It is the whole state, so a canceled step can be repeated. */
interface Position {
  /** When the listing began, in milliseconds since 1970. */
  readonly begun: number;
  /** True if the next step continues the scan. */
  readonly scans?: boolean;
  /** The last name that was tested, in hex. */
  readonly after?: string;
  /** Whether `after` is a position in the order of the tree, instead of that of the bytes. */
  readonly inTreeOrder?: boolean;
  /**
   * True if the scan was incomplete at the last step, so keys before `after` may have been missed.
   * The listing begins again once the scan is complete.
   */
  readonly hadGaps?: boolean;
  readonly tested?: number;
  readonly untested?: number;
  readonly long?: number;
}

/** The hits have only names. After a scan has been continued, they begin again, so the caller must merge them by address. */
export async function listKeys(
  tree: RedisTree,
  readFacts: WalkOptions["keyFacts"],
  folder: KeyFolder,
  { cursor, filter, limit, keyTable }: SearchRequest,
  signal: AbortSignal,
): Promise<SearchStep> {
  const { db, database } = folder;
  const prefix = folder.kind === "namespace" ? folder.prefix : Buffer.alloc(0);
  const position: Position = cursor ? JSON.parse(cursor) : { begun: Date.now() };
  const { begun, scans } = position;
  const isLarge = (tree.keyspaces.peek(db)?.size ?? 0) > MAX_RESCANNED;
  const { view, gaps = [] } = await tree.knownNames(
    db,
    {
      level: `table ${prefix.toString("hex")}`,
      begins: !cursor,
      current: !cursor && !(isLarge && keyTable?.sharesScan),
      resume: scans,
    },
    signal,
  );
  const pending = pendingGap({ read: 0, gaps });
  if (pending?.state === "scanning") {
    const status = searchStatus(coverageOf(0, pending), JSON.stringify({ ...position, scans: true }));
    return { hits: [], searched: [], progress: pending.why, read: { records: 0, bytes: 0 }, ...status };
  }

  const start: Position = position.hadGaps && !gaps.length ? { begun } : position;
  let { after, tested = 0, untested = 0, long = 0 } = start;
  const from = after === undefined ? undefined : Buffer.from(after, "hex");
  const known = countBelow(view.names, prefix);
  const { inTreeOrder = keyTable?.isBrowsed || known <= MAX_IN_TREE_ORDER } = start;
  const names = inTreeOrder
    ? await view.listAfter(prefix, from, MAX_TESTED, signal)
    : namesAfter(view.names, prefix, from, MAX_TESTED).toArray();
  const allFacts =
    filter.readsKeyFacts && names[0]
      ? await readFacts?.(names, child(database, names[0]), signal, filter.readsKeySize)
      : undefined;
  const hits: SearchHit[] = [];
  let records = 0;
  for (const name of names) {
    if (hits.length >= limit) break;
    const facts = allFacts?.[records];
    records++;
    if (name.length >= MIN_LONG_NAME_BYTES) long++;
    else if (isFailure(facts)) untested += Number(!hasCode(facts, "notFound"));
    else {
      const named = { name: Buffer.from(name), facts: facts && toItemFacts(facts) };
      const item = new NamedItem(named, UNREAD_CONTENT, signal);
      const found = await filter.matches(item);
      if (typeof found === "string") hits.push({ address: child(database, name), found: "", item });
      else if (found) untested++;
    }
  }
  tested += records;
  after = names[records - 1]?.toString("hex") ?? after;

  const hasMore = records < names.length || names.length === MAX_TESTED;
  const next: Position | undefined = hasMore
    ? { begun, after, inTreeOrder, tested, untested, long, hadGaps: gaps.length > 0 }
    : pending && { begun, scans: true };
  const skipped = (keys: number, why: Gap["why"]) => (keys ? gap(why, { count: keys, unit: "keys" }) : undefined);
  const coverage = coverageOf(
    tested,
    hasMore ? IN_PROGRESS : undefined,
    ...gaps,
    skipped(untested, UNTESTED),
    skipped(long, LONG_NAMES.why),
  );
  const total = countText({ keys: known, isLowerBound: gaps.length > 0 });
  const { listedAt = begun } = tree.keyspaces.peek(db) ?? {};
  return {
    hits,
    searched: [],
    progress: listedAt < begun ? text("{0} as of {1}", total, time(listedAt)) : total,
    read: { records, bytes: 0 },
    ...searchStatus(coverage, next && JSON.stringify(next)),
  };
}
