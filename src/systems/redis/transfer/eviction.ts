// A server that evicts confirms every write, and deletes other keys for it.

import { setTimeout as sleep } from "node:timers/promises";
import type { SideLoss } from "../../../core/contract/side-loss";
import { throwIfAborted } from "../../../core/deadline";
import { adviseOn } from "../../../core/edits/side-losses";
import { Failure } from "../../../core/failure";
import { plural, size, type Text, text } from "../../../core/text";
import type { Opened } from "../client/connect";
import type { RedisEditContext } from "../keys/edit-context";
import type { NamedKey } from "../keys/target";
import { readInfo } from "../values/reply-room";

/** A key takes about this much memory beside its content, and a collection up to several times its bytes. */
const [KEY_OVERHEAD, MARGIN] = [100, 4];
/** The buffers of the connection that writes. */
const CONNECTION_BYTES = 64 * 1024;
const [FREEING_POLL_MS, MAX_FREEING_MS] = [20, 10_000];

export const UNKNOWN_LIMIT = text("The server does not report its memory limit, so it may evict keys to make room.");

/** A section of INFO for each primary; empty where it is refused. */
export async function readInfos({ deployment, home }: Opened, section: string, signal: AbortSignal) {
  const nodes = await deployment.nodes(signal);
  return Promise.all(
    nodes.map(async (node) => ({ hostPort: node.hostPort, facts: await readInfo(node, home, section, signal) })),
  );
}

/** What a plan says if its data may not fit. */
export interface RoomForecast {
  readonly sideLosses: readonly SideLoss[];
  readonly warnings: readonly Text[];
}

/** The amount that a plan writes. */
export interface NeededRoom {
  readonly keys: number;
  readonly bytes: number;
}

/** All keys may belong to one node. */
export async function foreseeEviction(opened: Opened, needed: NeededRoom, signal: AbortSignal): Promise<RoomForecast> {
  const isAny = needed.keys > 0 && countBytes(needed) > 0;
  return judgeRoom(isAny ? await readInfos(opened, "memory", signal) : [], needed);
}

/** The evictions that one write of so many bytes may cause on the node of its key. */
export async function foreseeEvictionBy(
  { opened, signal }: RedisEditContext,
  { key }: NamedKey,
  bytes: number,
): Promise<readonly SideLoss[]> {
  const node = (await opened.deployment.locate(signal))(key);
  const facts = await readInfo(node, opened.home, "memory", signal);
  return judgeRoom([{ hostPort: node.hostPort, facts }], { keys: 1, bytes }).sideLosses;
}

const countBytes = ({ keys, bytes }: NeededRoom): number => bytes + keys * KEY_OVERHEAD;

function judgeRoom(nodes: Awaited<ReturnType<typeof readInfos>>, needed: NeededRoom): RoomForecast {
  const sideLosses: SideLoss[] = [];
  const warnings: Text[] = [];
  const bytes = countBytes(needed);
  for (const { hostPort, facts } of nodes) {
    const free = findFreeBytes(facts);
    if (free > MARGIN * bytes + CONNECTION_BYTES) continue;
    const policy = facts.get("maxmemory_policy") ?? "?";
    const room = text(
      "Redis at {0} has only {1} free, which may be too little to write {2} of data.",
      hostPort,
      size(free),
      size(bytes),
    );
    if (policy === "noeviction")
      warnings.push(text("{0} When it is full, it refuses the writes of all clients.", room));
    else
      sideLosses.push({
        kind: "evictions",
        what: text("{0} When it is full, it evicts keys of any database and prefix ({1}).", room, policy),
      });
  }
  if (!nodes.every(({ facts }) => facts.has("maxmemory"))) warnings.push(UNKNOWN_LIMIT);
  return { sideLosses, warnings };
}

/** Infinite without a known limit. */
function findFreeBytes(memory: ReadonlyMap<string, string>): number {
  const limit = Number(memory.get("maxmemory"));
  return limit ? Math.max(0, limit - Number(memory.get("used_memory"))) : Number.POSITIVE_INFINITY;
}

/** Whether this much data fits. UNLINK frees large values in the background, so it waits a moment for that. */
export async function waitForRoom(opened: Opened, keys: number, bytes: number, signal: AbortSignal): Promise<boolean> {
  for (let waited = 0; ; waited += FREEING_POLL_MS) {
    const tight = (await readInfos(opened, "memory", signal)).filter(
      ({ facts }) => findFreeBytes(facts) < bytes + keys * KEY_OVERHEAD,
    );
    const isFreeing = tight.some(({ facts }) => Number(facts.get("lazyfree_pending_objects")) > 0);
    if (!isFreeing || waited >= MAX_FREEING_MS) return tight.length === 0;
    await sleep(FREEING_POLL_MS);
    throwIfAborted(signal);
  }
}

/** Counts the evictions during an edit. */
export class EvictionWatch {
  private constructor(
    private readonly opened: Opened,
    private readonly before: number,
  ) {}

  static async begin(opened: Opened, signal: AbortSignal): Promise<EvictionWatch> {
    return new EvictionWatch(opened, await countEvicted(opened, signal));
  }

  /** Rejects once the server has evicted a key. A server that does not tell is not asked again. */
  async assertNone(signal: AbortSignal): Promise<void> {
    if (Number.isNaN(this.before) || !((await countEvicted(this.opened, signal)) > this.before)) return;
    throw new Failure({
      code: "changed",
      what: text("The writes were stopped, because the server began to evict keys."),
      fix: adviseOn("evictions"),
    });
  }

  /** Reports the evictions since the beginning, also after a stop. */
  async describe(): Promise<readonly Text[]> {
    const evicted =
      (await countEvicted(this.opened, new AbortController().signal).catch(() => this.before)) - this.before;
    if (!(evicted > 0)) return [];
    return [
      plural(
        evicted,
        "The server evicted at least 1 key meanwhile, of any database and prefix.",
        "The server evicted at least {0} keys meanwhile, of any database and prefix.",
      ),
    ];
  }
}

const countEvicted = async (opened: Opened, signal: AbortSignal): Promise<number> =>
  (await readInfos(opened, "stats", signal)).reduce((sum, { facts }) => sum + Number(facts.get("evicted_keys")), 0);

/** Whether any primary has a limit at which it evicts. */
export const mayEvict = async (opened: Opened, signal: AbortSignal): Promise<boolean> =>
  (await readInfos(opened, "memory", signal)).some(
    ({ facts }) => Number.isFinite(findFreeBytes(facts)) && facts.get("maxmemory_policy") !== "noeviction",
  );
