import type { Job } from "../../core/contract/job-queues";
import { HiddenValues } from "../../features/masking/hidden-values";
import type { Mask } from "../../features/masking/mask";
import { maskValue } from "../../features/masking/mask-value";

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
  const hidden = new HiddenValues(keyMask.item.secrets);
  const maskPart = (part: keyof typeof STORED_AS) => {
    const value = job[part];
    if (value === undefined || value === "") return value;
    return hides(part) ? hidden.hide(value) : maskValue(value, mask, hidden);
  };
  const values = await maskPart("arguments");
  const texts = [await maskPart("id"), await maskPart("task"), await maskPart("error"), await maskPart("traceback")];
  // An error often quotes an argument.
  const [id = "", task, error, traceback] = texts.map((one) =>
    typeof one === "string" ? hidden.hideInText(one) : undefined,
  );
  return { ...job, id, task, arguments: values === undefined ? undefined : hidden.hideIn(values), error, traceback };
}
