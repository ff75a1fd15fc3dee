// What `requeue` of a registry and `delete` of a job do in RQ 1 to 3.
import { text } from "../../../text";
import { toKey } from "../rq";
import { toNumber, toText } from "../values";
import { type JobChanger, type Obstacles, REFUSALS, unlessObstructed } from "./change";
import { buildScript } from "./script";

/**
 * The scheduler reads the due jobs, and enqueues them later without another check. A job that is due by its clock would
 * therefore run twice, or come back. This is the allowance for that clock.
 */
const DUE_MARGIN_MS = 10_000;
/** An empty text, compressed with zlib. */
const NO_TRACEBACK = Buffer.from("789c030000000001", "hex");
/**
 * The schedule of the package rq-scheduler, which ignores RQ's prefix. All runs of a recurring job share one hash, and
 * the scheduler silently drops a job whose hash is gone.
 */
const RECURRING_JOBS = "rq:scheduler:scheduled_jobs";
/** The names in a job's pickled `meta` that make rq-scheduler repeat it. Other jobs need no access to its key. */
const RECURRING_META = /interval|cron_string/;

/** With `failure_ttl=-1`, each failure has the same score, so only `ended_at` shows a further attempt. */
const PART = `
local status, endedAt, ttl = unpack(call('HMGET', key.job, 'status', 'ended_at', 'ttl'))
if status ~= given.status or (endedAt or '') ~= given.endedAt then return 'left' end
if key.recurring and call('ZSCORE', key.recurring, id) then return 'left' end
if given.dueBy and tonumber(score) <= tonumber(given.dueBy) then return 'due' end
if action == 'remove' then
  write('DEL', key.job, key.dependencies, key.results)
else
  write('RPUSH', key.queue, id)
  write('HSET', key.job, 'status', 'queued', 'enqueued_at', given.now, 'started_at', '', 'ended_at', '',
    'exc_info', given.traceback)
  if (tonumber(ttl) or 0) > 0 then
    for _, name in ipairs({key.job, key.dependents, key.dependencies}) do write('EXPIRE', name, ttl) end
  end
end
`;

const FIELDS = ["status", "origin", "ended_at", "rate_limit_key", "group_id", "repeats_left", "meta"] as const;

export const rqChanger: JobChanger = {
  script: buildScript(PART),
  retryLoss: text("The times of the last attempt are deleted, and its traceback unless RQ keeps that as a result."),

  async prepare(store, queue, entry, action) {
    const [{ prefix }, id] = [queue, String(entry.member)];
    const job = `${prefix}job:${id}`;
    const fields = await store.fields(job, ...FIELDS);
    const [status, isScheduled] = [toText(fields.status), entry.key === toKey(queue, "scheduled")];
    if (!status) return REFUSALS.noData;
    const recurring =
      action === "remove" && RECURRING_META.test(toText(fields.meta) ?? "") ? RECURRING_JOBS : undefined;
    if (recurring && (await store.score(recurring, id)) !== undefined) return REFUSALS.repeats;
    const statuses = isScheduled ? ["scheduled"] : ["failed", "stopped"];
    if (!statuses.includes(status) || toText(fields.origin) !== queue.name) return REFUSALS.left;
    if (toText(fields.rate_limit_key)) return REFUSALS.rateLimit;
    if (isScheduled && toNumber(fields.repeats_left)) return REFUSALS.repeats;
    if (isScheduled && entry.score * 1_000 <= store.now + DUE_MARGIN_MS) return REFUSALS.due;
    if (action === "remove" && toText(fields.group_id)) return REFUSALS.group;
    const dependents = `${job}:dependents`;
    const obstacles: Obstacles = [
      // They would wait forever.
      [dependents, REFUSALS.flow],
      [`${prefix}executions:${id}`, REFUSALS.locked],
    ];
    return unlessObstructed(store, action === "remove" ? obstacles : [], {
      keys: {
        job,
        queue: toKey(queue, "queue"),
        dependents,
        recurring,
        // RQ writes this name with two colons.
        dependencies: `${prefix}job::${id}:dependencies`,
        results: `${prefix}results:${id}`,
      },
      listArguments: (now) => ({
        status,
        endedAt: fields.ended_at ?? "",
        now: new Date(now).toISOString().replace("Z", "000Z"),
        dueBy: isScheduled ? `${(now + DUE_MARGIN_MS) / 1_000}` : undefined,
        traceback: NO_TRACEBACK,
      }),
    });
  },
};
