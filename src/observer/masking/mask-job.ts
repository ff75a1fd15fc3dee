import type { Job } from "../../core/contract/job-queues";
import { MASKED, type Mask } from "../../features/masking/mask";
import { maskText, maskValue } from "../../features/masking/mask-value";

const ERROR_FIELDS = [
  "error",
  "failedReason",
  "error_message",
  "exc_message",
  "exc_string",
  "exc_info",
  "result",
  "traceback",
  "stacktrace",
  "error_backtrace",
  "msg",
];

/**
 * The fields in which libraries store each part of a job. A part is masked if one of them is, so that the list shows no
 * more than the key. An error and its traceback repeat each other.
 */
const STORED_AS = {
  id: ["id", "jid", "message_id"],
  task: ["task", "name", "class", "actor_name"],
  arguments: ["arguments", "args", "kwargs", "data", "body", "payload", "msg", "description"],
  error: ERROR_FIELDS,
  traceback: ERROR_FIELDS,
};

/** @param keyMask from `maskAt` */
export async function maskJob(job: Job, keyMask: Mask): Promise<Job> {
  // The levels above a part are unknown here, so the last name of a path is enough.
  const mask = keyMask.withoutPaths();
  const hides = (part: keyof typeof STORED_AS) => STORED_AS[part].some((name) => mask.hides(name));
  const maskPart = async (part: Exclude<keyof typeof STORED_AS, "arguments">) => {
    const value = job[part];
    return value && (hides(part) ? MASKED : maskText(value, mask));
  };
  const values =
    job.arguments === undefined ? undefined : hides("arguments") ? MASKED : await maskValue(job.arguments, mask);
  return {
    ...job,
    id: (await maskPart("id")) ?? "",
    task: await maskPart("task"),
    arguments: values,
    error: await maskPart("error"),
    traceback: await maskPart("traceback"),
  };
}
