// What `RunTask` and `DeleteTask` of asynq's inspector do.
import { toKey } from "../asynq";
import { toText } from "../values";
import { type JobChanger, REFUSALS } from "./change";
import { buildScript } from "./script";

/** `RunTask` omits `pending_since`. It is set as for any other pending task, since the queue would have no age without it. */
const PART = `
if call('HGET', key.job, 'state') ~= given.state then return 'left' end
if action == 'remove' then
  write('DEL', key.job)
  if key.unique and call('GET', key.unique) == id then write('DEL', key.unique) end
else
  write('LPUSH', key.pending, id)
  write('HSET', key.job, 'state', 'pending', 'pending_since', given.now)
end
`;

export const asynqChanger: JobChanger = {
  script: buildScript(PART),

  async prepare(store, queue, entry, action) {
    const job = toKey(queue, `t:${entry.member}`);
    const fields = await store.fields(job, "state", "group", "unique_key");
    // The state of a task is the name of its sorted set.
    const state = toText(fields.state);
    if (!state) return REFUSALS.noData;
    if (toKey(queue, state) !== entry.key) return REFUSALS.left;
    // When it is due, it would be merged with the others of its group, and not run by itself.
    if (action === "runNow" && toText(fields.group)) return REFUSALS.group;
    return {
      keys: { job, pending: toKey(queue, "pending"), unique: toText(fields.unique_key) },
      listArguments: (now) => ({ state, now: `${Math.round(now)}000000` }),
    };
  },
};
