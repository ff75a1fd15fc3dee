// What `retry`, `promote` and `remove` of a job do in Bull 4. Bull 3 has the same keys.
import { text } from "../../../text";
import { toKey } from "../bull-keys";
import { parseRecord, toText } from "../values";
import { type JobChanger, REFUSALS, unlessObstructed } from "./change";
import { buildScript } from "./script";

/** BullMQ deletes the same fields. */
export const BULL_RETRY_LOSS = text("The last error and the times of that attempt are deleted.");

/** Jobs with a priority are at the end of the list that workers read, in the order of a sorted set. */
const PART = `
if action == 'remove' then
  write('DEL', key.job, key.logs)
  write('ZREM', key.priority, id)
  if key.unique and call('GET', key.unique) == id then write('DEL', key.unique) end
  if key.limited then
    write('SREM', key.limited, id)
    write('HDEL', key.limiters, id)
  end
else
  if call('EXISTS', key.job) == 0 then return 'left' end
  local list = call('EXISTS', key.isPaused) == 1 and key.paused or key.wait
  local priority = action == 'runNow' and tonumber(call('HGET', key.job, 'priority')) or 0
  if priority == 0 then
    write(given.push, list, id)
  else
    local ahead = call('ZCOUNT', key.priority, 0, priority) - (call('ZSCORE', key.priority, id) and 1 or 0)
    local last = ahead > 0 and call('LINDEX', list, -ahead)
    if last then write('LINSERT', list, 'BEFORE', last, id) else write('RPUSH', list, id) end
    write('ZADD', key.priority, priority, id)
  end
  if action == 'retry' then
    write('HDEL', key.job, 'finishedOn', 'processedOn', 'failedReason')
    write('HSET', key.job, 'retriedOn', given.now)
  else
    write('HSET', key.job, 'delay', 0)
  end
  announcement = given.channel
end
`;

export const bullChanger: JobChanger = {
  script: buildScript(PART),
  retryLoss: BULL_RETRY_LOSS,

  async prepare(store, queue, entry, action) {
    const id = String(entry.member);
    const [job, limiters] = [toKey(queue, id), toKey(queue, "limiter:index")];
    const [{ opts, deid }, limited] = await Promise.all([
      store.fields(job, "opts", "deid"),
      store.fields(limiters, id),
    ]);
    const isRemoval = action === "remove";
    if (!opts && !isRemoval) return REFUSALS.noData;
    const { repeat, lifo } = parseRecord(opts);
    // A worker adds the next job of a series when it takes one, so a failed job has its successor.
    if (repeat && !(isRemoval && entry.key === toKey(queue, "failed"))) return REFUSALS.repeats;
    const push = action === "retry" && lifo ? "RPUSH" : "LPUSH";
    return unlessObstructed(store, [[`${job}:lock`, REFUSALS.locked]], {
      keys: {
        ...Object.fromEntries(["wait", "paused", "priority"].map((part) => [part, toKey(queue, part)])),
        isPaused: toKey(queue, "meta-paused"),
        job,
        logs: `${job}:logs`,
        unique: deid && toKey(queue, `de:${deid}`),
        limiters,
        limited: toText(limited[id]),
      },
      // The channel ends with the token of the sender.
      listArguments: (now) => ({ push, now: `${now}`, channel: toKey(queue, "waiting@cluster-observer") }),
    });
  },
};
