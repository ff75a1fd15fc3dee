// What `retry`, `promote` and `remove` of a job do in BullMQ 5 and 6.
import { text } from "../../../text";
import { toKey } from "../bull-keys";
import type { JobStore } from "../store";
import { parseRecord, toText } from "../values";
import { BULL_RETRY_LOSS } from "./bull";
import { type JobChanger, type Obstacles, REFUSALS, type Refusal, unlessObstructed } from "./change";
import { buildScript } from "./script";

/**
 * Versions before 5 wake their workers in another way, and BullMQ Pro has groups. The ports cannot be told from those:
 * Python's records no version, and that for .NET records its own.
 */
const VERSION = /^bullmq:[56]\./;
const OTHER_VERSION: Refusal = {
  refused: text(
    "The queue does not name BullMQ 5 or 6 for Node.js as its version, so it is unknown how its workers expect a job. The ports for Python and .NET and early releases of BullMQ 5 do not name it. Use the library's own tools.",
  ),
};
const QUEUE_PARTS = ["meta", "events", "wait", "paused", "active", "marker", "prioritized", "pc"];
/** The keys in which a parent has its children, apart from those that have succeeded. */
const OPEN_CHILDREN = ["dependencies", "failed", "unsuccessful"];

/**
 * Version 5 ignores the priority in a retry. A marker wakes a worker.
 *
 * In a paused queue, version 5 keeps the jobs in the list `paused`, and resumes by renaming that over `wait`. Version 6
 * keeps them in `wait`, and merges `paused` into it. The recorded version does not tell which of them will resume, since
 * any client overwrites it, even a dashboard. So a job joins the list that is in use, or else `paused`, which both read.
 */
const PART = `
local version, paused, concurrency, maxEvents =
  unpack(call('HMGET', key.meta, 'version', 'paused', 'concurrency', 'opts.maxLenEvents'))
local major = version and version:match('^bullmq:([56])%.')
if not major then return 'left' end
local exists = call('EXISTS', key.job) == 1
local function log(event)
  if not maxEvents then write('HSET', key.meta, 'opts.maxLenEvents', 10000) end
  write('XADD', key.events, 'MAXLEN', '~', maxEvents or 10000, '*', 'event', event, 'jobId', id, 'prev', given.state)
end
if action == 'remove' then
  write('DEL', key.job, key.logs)
  if key.unique and call('GET', key.unique) == id then write('DEL', key.unique) end
  if exists then log('removed') end
else
  if not exists or key.siblings and call('SISMEMBER', key.siblings, key.job) == 0 then return 'left' end
  local priority = tonumber(call('HGET', key.job, 'priority')) or 0
  if priority == 0 or action == 'retry' and major == '5' then
    local usesPaused = paused and (call('EXISTS', key.paused) == 1 or call('EXISTS', key.wait) == 0)
    write(given.push, usesPaused and key.paused or key.wait, id)
  else
    local order = (tonumber(call('GET', key.pc)) or 0) + 1
    write('ZADD', key.prioritized, priority * 2 ^ 32 + order % 2 ^ 32, id)
    write('INCR', key.pc)
  end
  if not paused and not (concurrency and call('LLEN', key.active) >= tonumber(concurrency)) then
    write('ZADD', key.marker, 0, '0')
  end
  if action == 'retry' then write('HDEL', key.job, 'finishedOn', 'processedOn', 'failedReason')
  else write('HSET', key.job, 'delay', 0) end
  log('waiting')
end
`;

export const bullmqChanger: JobChanger = {
  script: buildScript(PART),
  retryLoss: BULL_RETRY_LOSS,

  async prepare(store, queue, entry, action) {
    const id = String(entry.member);
    const job = toKey(queue, id);
    const [version, { opts, parentKey, rjk, deid }] = await Promise.all([
      store.share(readVersion, toKey(queue, "meta")),
      store.fields(job, "opts", "parentKey", "rjk", "deid"),
    ]);
    if (!VERSION.test(version)) return OTHER_VERSION;
    const [isRemoval, state] = [action === "remove", entry.key === toKey(queue, "failed") ? "failed" : "delayed"];
    if (!opts && !isRemoval) return REFUSALS.noData;
    if (rjk || id.startsWith("repeat:")) {
      // A scheduler continues from its latest job, so only an earlier one can go.
      const latest = rjk && `repeat:${rjk}:${await store.score(toKey(queue, "repeat"), `${rjk}`)}`;
      if (!isRemoval || state !== "failed" || id === latest) return REFUSALS.repeats;
    }
    const parent = toText(parentKey);
    // A parent that still waits for its failed child needs no change when the child is retried.
    const siblings = parent && action === "retry" ? `${parent}:dependencies` : undefined;
    if (parent && (isRemoval || (siblings && !(await store.isMember(siblings, job))))) return REFUSALS.flow;
    const children = { runNow: [], retry: OPEN_CHILDREN, remove: [...OPEN_CHILDREN, "processed"] }[action];
    const isUnique = isRemoval && deid;
    const obstacles: Obstacles = [
      [`${job}:lock`, REFUSALS.locked],
      ...children.map((part) => [`${job}:${part}`, REFUSALS.flow] as const),
      // The data of the job that is to follow this one.
      ...(isUnique ? [[toKey(queue, `dn:${deid}`), REFUSALS.unique] as const] : []),
    ];
    const push = action === "retry" && parseRecord(opts).lifo ? "RPUSH" : "LPUSH";
    return unlessObstructed(store, obstacles, {
      keys: {
        ...Object.fromEntries(QUEUE_PARTS.map((part) => [part, toKey(queue, part)])),
        job,
        logs: `${job}:logs`,
        siblings,
        unique: isUnique ? toKey(queue, `de:${deid}`) : undefined,
      },
      listArguments: () => ({ state, push }),
    });
  },
};

const readVersion = async (store: JobStore, meta: string): Promise<string> =>
  toText((await store.fields(meta, "version")).version) ?? "";
