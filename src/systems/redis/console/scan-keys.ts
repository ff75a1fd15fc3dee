import type { Gap } from "../../../core/contract/coverage";
import { gap, mergeGaps } from "../../../core/coverage";
import { formatReason, orFailure } from "../../../core/failure";
import { count, text } from "../../../core/text";
import { MAX_RESPONSE_ELEMENTS } from "../commands/command";
import { KEYS_MOVED, KeyWalk, planWalk } from "../keys/key-walk";
import type { RedisTree } from "../tree/redis-tree";
import { MAX_RESPONSE_BYTES } from "./size-check";

/**
 * The matches so far are returned after this many keys, or on a very slow link after this many timeouts.
 * @limit Views | Redis console: keys that `KEYS` scans | {count}
 */
const MAX_SCANNED_KEYS = 10_000_000;
const MAX_TIMEOUTS = 6;

/** Answers KEYS as the tree would scan: on every shard, and on replicas if the profile says so. */
export async function scanKeys(
  { opened: { deployment }, reads, context }: RedisTree,
  db: number,
  pattern: Buffer,
  signal: AbortSignal,
) {
  const end = performance.now() + context.timeout() * MAX_TIMEOUTS;
  let route = reads.route("names");
  const walk = new KeyWalk(deployment, await planWalk(deployment, [db], signal), {
    pattern,
    send: ({ node, nodes }, command, inner) => route.at(node).scan(nodes, db, command, inner),
  });
  const names = new Set<string>();
  const gaps: Gap[] = [];
  let bytes = 0;
  let scanned = 0;
  const isFull = () => names.size > MAX_RESPONSE_ELEMENTS || bytes > MAX_RESPONSE_BYTES;
  do {
    try {
      const { items, asked, tooLong } = await walk.scan(signal);
      scanned += asked;
      if (tooLong) gaps.push(gap(formatReason(tooLong)));
      for (const name of items.toArray()) {
        names.add(name.toString("latin1"));
        bytes += name.length;
      }
      if (!walk.isPartListed) continue;
    } catch (error) {
      if (deployment.mode !== "cluster") throw error;
      gaps.push(gap(formatReason(orFailure(signal)(error))));
    }
    walk.nextPart();
    route = route.fork();
  } while (!walk.isDone && !isFull() && scanned < MAX_SCANNED_KEYS && performance.now() < end);
  const keys = [...names]
    .slice(0, MAX_RESPONSE_ELEMENTS)
    .sort()
    .map((name) => Buffer.from(name, "latin1"));
  if (!walk.isDone || keys.length < names.size)
    gaps.push(
      gap(text("The scan stopped early, with {0} of the matching keys. “Search Keys…” finds all.", count(keys.length))),
    );
  else if (!gaps.length && (await walk.hasMoved(signal))) gaps.push(gap(KEYS_MOVED));
  const notes = [
    text("Read with SCAN, which does not block the server."),
    ...(route.origin ? [route.origin.label] : []),
  ];
  return { keys, notes, gaps: mergeGaps(gaps) };
}
