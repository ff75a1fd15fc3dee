// What `retry`, `add_to_queue` and `delete` of an entry in a sorted set do in Sidekiq.
import { text } from "../../../text";
import { locateList, MIN_MILLISECONDS, SETS } from "../sidekiq";
import { parseRecord, toNumber } from "../values";
import { type JobChanger, REFUSALS } from "./change";
import { setJsonNumbers } from "./json-numbers";
import { buildScript } from "./script";

/** The fields of Sidekiq Enterprise and sidekiq-unique-jobs. Their middleware keeps locks beside the job. */
const UNIQUE_FIELDS = ["unique_for", "unique_token", "lock", "lock_digest", "unique_digest"];

const NO_MIDDLEWARE = text("The application's client middleware does not run.");
/** That gem leaves no sign in a job of Active Job, and releases the lock by patching Sidekiq's `delete`. */
const LOCK_STAYS = text(
  "If the application uses activejob-uniqueness, the lock of a removed job is not released. The same job cannot be enqueued again until that lock expires.",
);

const PART = `
if action ~= 'remove' then
  write('LPUSH', key.list, given.job)
  write('SADD', key.queues, given.queue)
end
`;

export const sidekiqChanger: JobChanger = {
  script: buildScript(PART),

  async prepare(_store, queue, { key, member }, action) {
    const job = parseRecord(member);
    // A batch of Sidekiq Pro counts its jobs.
    if (job.bid) return REFUSALS.flow;
    if (UNIQUE_FIELDS.some((field) => job[field])) return REFUSALS.unique;
    if (action === "remove")
      return { keys: {}, caveat: job.wrapped ? LOCK_STAYS : undefined, listArguments: () => ({}) };
    const retries = key === queue.prefix + SETS.delayed ? undefined : job.retry_count;
    const unit = (toNumber(job.enqueued_at ?? job.created_at) ?? 0) > MIN_MILLISECONDS ? 1 : 1_000;
    // An attempt on request does not use up a retry.
    const counted = typeof retries === "number" ? { retry_count: `${retries - 1}` } : undefined;
    return {
      keys: { list: locateList(queue).key, queues: `${queue.prefix}queues` },
      caveat: NO_MIDDLEWARE,
      listArguments: (now) => ({
        queue: queue.name,
        job: setJsonNumbers(member, { ...counted, enqueued_at: (now / unit).toFixed(unit === 1 ? 0 : 3) }),
      }),
    };
  },
};
